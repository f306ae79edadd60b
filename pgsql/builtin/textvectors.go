package builtin

import (
	"bytes"
	"slices"

	"polyreme/pgsql/builtin/textsearch"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// checkParser fails unless a name or an OID is that of a parser. All parsers find the same tokens.
func checkParser(e *Env, v types.Value, byName bool) error {
	if byName {
		if name := string(v.Bytes); name == "default" || name == "pg_catalog.default" || e.Catalog != nil && e.Catalog.TextParser(name) != 0 {
			return nil
		}
		return pgerr.New(pgerr.UndefinedObject, "text search parser \"%s\" does not exist", v.Bytes)
	}
	const pgTSParser = 3601
	oid := uint32(v.Int64())
	known := oid == textsearch.DefaultParser
	if !known && e.Catalog != nil {
		_, known = e.Catalog.Describe(pgTSParser, oid, 0)
	}
	if !known {
		return pgerr.New(pgerr.InternalError, "cache lookup failed for text search parser %d", oid)
	}
	return nil
}

// registerTextTokens implements the functions that show how a text is taken apart.
func registerTextTokens(r *registry) {
	for suffix, byName := range map[string]bool{"_byid": false, "_byname": true} {
		r.set("ts_token_type"+suffix, "$1", []string{"tokid", "alias", "description"}, func(e *Env, a []types.Value) (Rows, error) {
			var rows listedRows
			for i, k := range textsearch.Kinds {
				rows = append(rows, []types.Value{types.IntValue(int64(i + 1)), types.TextValue(k[0]), types.TextValue(k[1])})
			}
			return &rows, checkParser(e, a[0], byName)
		})
		r.set("ts_parse"+suffix, "$1,$2", []string{"tokid", "token"}, func(e *Env, a []types.Value) (Rows, error) {
			if err := checkParser(e, a[0], byName); err != nil {
				return nil, err
			}
			var rows listedRows
			return &rows, textsearch.Tokens(a[1].Clone().Bytes, e.meter, func(t textsearch.Token) error {
				rows = append(rows, []types.Value{types.IntValue(int64(t.Kind)), types.TextBytes(t.Text)})
				return keepRow(e, len(rows), 2)
			})
		})
	}
	columns := []string{"alias", "description", "token", "dictionaries", "dictionary", "lexemes"}
	r.set("ts_debug(regconfig,text)", "$1,$2", columns, func(e *Env, a []types.Value) (Rows, error) { return debugText(e, a[0], a[1]) })
	r.set("ts_debug(text)", "$1", columns, func(e *Env, a []types.Value) (Rows, error) {
		config, err := currentTextConfig(e, nil)
		if err != nil {
			return nil, err
		}
		return debugText(e, config, a[0])
	})
	r.scalar("ts_lexize", func(e *Env, a []types.Value) (types.Value, error) {
		d, err := textDictionary(e, a[0])
		if err != nil {
			return types.Value{}, err
		}
		return lexemesOf(e, d, a[1].Bytes)
	})
}

// listedRows are rows that were all made at once.
type listedRows [][]types.Value

// Next implements Rows.
func (r *listedRows) Next() ([]types.Value, error) {
	if len(*r) == 0 {
		return nil, nil
	}
	row := (*r)[0]
	*r = (*r)[1:]
	return row, nil
}

// keepRow charges for a row of a list, or refuses it.
func keepRow(e *Env, rows, columns int) error {
	size := columns * valueOverhead
	return e.meter.Extend(rows*size, size)
}

// lexemes returns what a dictionary makes of a word, as an array; NULL if it does not know it.
func lexemesOf(e *Env, d *textsearch.Dictionary, word []byte) (types.Value, error) {
	forms, found, err := d.Forms(word, e.meter)
	if err != nil || !found {
		return types.Value{}, err
	}
	var texts []string
	for _, f := range forms {
		texts = append(texts, string(f.Text))
	}
	return e.textArray(texts), nil
}

// debugText shows the tokens of a text and what a configuration makes of them.
func debugText(e *Env, config, text types.Value) (Rows, error) {
	c, err := textConfig(e, config)
	if err != nil {
		return nil, err
	}
	var rows listedRows
	return &rows, textsearch.Tokens(text.Clone().Bytes, e.meter, func(t textsearch.Token) error {
		names := textsearch.Kinds[t.Kind-1]
		row := []types.Value{types.TextValue(names[0]), types.TextValue(names[1]), types.TextBytes(t.Text), {}, {}, {}}
		var list []types.Value
		for _, d := range c.Dictionaries(t.Kind) {
			list = append(list, types.IntValue(int64(d.OID())))
			lexemes, err := lexemesOf(e, d, t.Text)
			if err != nil {
				return err
			}
			if row[5].IsNull() && !lexemes.IsNull() {
				row[4], row[5] = list[len(list)-1], lexemes.Clone()
			}
		}
		array := types.NewArray(list)
		row[3] = array.Value()
		rows = append(rows, row)
		return keepRow(e, len(rows), len(row))
	})
}

// registerVectors implements the functions and operators of tsvector.
func registerVectors(r *registry) {
	r.scalar("tsvector_length", func(_ *Env, a []types.Value) (types.Value, error) {
		return types.IntValue(int64(types.TSVectorLen(a[0].Bytes))), nil
	})
	r.scalar("tsvector_strip", func(_ *Env, a []types.Value) (types.Value, error) {
		v := types.ReadTSVector(a[0].Bytes)
		for i := range v {
			v[i].At = nil
		}
		return v.Value()
	})
	r.scalar("tsvector_setweight", func(_ *Env, a []types.Value) (types.Value, error) {
		return setWeight(a, func([]byte) bool { return true })
	})
	r.scalar("tsvector_setweight_by_filter", func(e *Env, a []types.Value) (types.Value, error) {
		set, err := lexemeSet(e, a[2], false)
		if err != nil {
			return types.Value{}, err
		}
		return setWeight(a, func(text []byte) bool { return set[string(text)] })
	})
	r.scalar("tsvector_concat", func(e *Env, a []types.Value) (types.Value, error) {
		if err := e.meter.Charge(8 * (len(a[0].Bytes) + len(a[1].Bytes))); err != nil {
			return types.Value{}, err
		}
		return joinVectors(types.ReadTSVector(a[0].Bytes), types.ReadTSVector(a[1].Bytes)).Value()
	})
	r.scalar("tsvector_delete_str", func(_ *Env, a []types.Value) (types.Value, error) {
		return keepLexemes(a[0], func(l *types.Lexeme) bool { return !bytes.Equal(l.Text, a[1].Bytes) })
	})
	r.scalar("tsvector_delete_arr", func(e *Env, a []types.Value) (types.Value, error) {
		set, err := lexemeSet(e, a[1], false)
		if err != nil {
			return types.Value{}, err
		}
		return keepLexemes(a[0], func(l *types.Lexeme) bool { return !set[string(l.Text)] })
	})
	r.scalar("tsvector_filter", filterVector)
	r.scalar("tsvector_to_array", func(e *Env, a []types.Value) (types.Value, error) {
		var list []types.Value
		for it := types.IterTSVector(a[0].Bytes); it.Next(); {
			list = append(list, types.TextBytes(it.Text))
		}
		array := types.NewArray(list)
		return e.array(&array)
	})
	r.scalar("array_to_tsvector", func(e *Env, a []types.Value) (types.Value, error) {
		set, err := lexemeSet(e, a[0], true)
		if err != nil {
			return types.Value{}, err
		}
		var list []types.Lexeme
		for text := range set { // in any order: they are sorted next
			if text == "" {
				return types.Value{}, pgerr.New("2200F", "lexeme array may not contain empty strings")
			}
			list = append(list, types.Lexeme{Text: []byte(text)})
		}
		return types.NewTSVector(list).Value()
	})
	r.set("tsvector_unnest", "$1", []string{"lexeme", "positions", "weights"}, func(e *Env, a []types.Value) (Rows, error) {
		return &vectorRows{iter: types.IterTSVector(a[0].Clone().Bytes)}, nil
	})
}

// vectorRows are the lexemes of a tsvector.
type vectorRows struct {
	iter types.TSIter
	row  [3]types.Value
}

// Next implements Rows.
func (r *vectorRows) Next() ([]types.Value, error) {
	if !r.iter.Next() {
		return nil, nil
	}
	r.row = [3]types.Value{types.TextBytes(r.iter.Text)}
	if n := r.iter.Len(); n > 0 {
		places, weights := make([]types.Value, n), make([]types.Value, n)
		for i := range n {
			p := r.iter.Position(i)
			places[i], weights[i] = types.IntValue(int64(p.Place())), types.TextBytes([]byte{byte('D' - p.Weight())})
		}
		places2, weights2 := types.NewArray(places), types.NewArray(weights)
		r.row[1], r.row[2] = places2.Value(), weights2.Value()
	}
	return r.row[:], nil
}

// lexemeSet reads an array of lexemes. NULLs are left out, or with all set refused.
func lexemeSet(e *Env, v types.Value, all bool) (map[string]bool, error) {
	array, err := types.DecodeArray(v.Bytes)
	if err != nil {
		return nil, err
	}
	if err := e.meter.Charge(200 * len(array.Elems)); err != nil {
		return nil, err
	}
	set := make(map[string]bool, len(array.Elems))
	for _, x := range array.Elems {
		if !x.IsNull() {
			set[string(x.Bytes)] = true
		} else if all {
			return nil, pgerr.New(pgerr.NullValueNotAllowed, "lexeme array may not contain nulls")
		}
	}
	return set, nil
}

// setWeight gives the lexemes of a[0] that are chosen the weight a[1].
func setWeight(a []types.Value, chosen func(text []byte) bool) (types.Value, error) {
	letter := byte(0)
	if len(a[1].Bytes) > 0 {
		letter = a[1].Bytes[0]
	}
	weight, ok := types.TSWeight(letter)
	switch {
	case !ok && len(a) > 2:
		return types.Value{}, pgerr.New(pgerr.InternalError, "unrecognized weight: %c", letter)
	case !ok:
		return types.Value{}, pgerr.New(pgerr.InternalError, "unrecognized weight: %d", int8(letter))
	}
	v := types.ReadTSVector(a[0].Bytes)
	for i := range v {
		if chosen(v[i].Text) {
			for j, p := range v[i].At {
				v[i].At[j] = types.TSAt(p.Place(), weight)
			}
		}
	}
	return v.Value()
}

// keepLexemes leaves out the others. Keep may change a lexeme.
func keepLexemes(v types.Value, keep func(*types.Lexeme) bool) (types.Value, error) {
	all := types.ReadTSVector(v.Bytes)
	kept := all[:0]
	for i := range all {
		if l := all[i]; keep(&l) {
			kept = append(kept, l)
		}
	}
	return kept.Value()
}

// filterVector is ts_filter: it keeps the positions with some weights.
func filterVector(_ *Env, a []types.Value) (types.Value, error) {
	array, err := types.DecodeArray(a[1].Bytes)
	if err != nil {
		return types.Value{}, err
	}
	var kept [4]bool
	for _, x := range array.Elems {
		if x.IsNull() {
			return types.Value{}, pgerr.New(pgerr.NullValueNotAllowed, "weight array may not contain nulls")
		}
		w, ok := 0, false
		if len(x.Bytes) == 1 {
			w, ok = types.TSWeight(x.Bytes[0])
		}
		if !ok {
			return types.Value{}, pgerr.New(pgerr.InvalidParameterValue, "unrecognized weight: \"%s\"", x.Bytes)
		}
		kept[w] = true
	}
	return keepLexemes(a[0], func(l *types.Lexeme) bool {
		l.At = slices.DeleteFunc(l.At, func(p types.TSPosition) bool { return !kept[p.Weight()] })
		return len(l.At) > 0
	})
}

// positionsMax is how many positions a lexeme has at most.
const positionsMax = 256

// joinVectors is ||: the places of the second begin after the last one of the first.
func joinVectors(first, second types.TSVector) types.TSVector {
	last := 0
	for _, l := range first {
		for _, p := range l.At {
			last = max(last, p.Place())
		}
	}
	joined := make(types.TSVector, 0, len(first)+len(second))
	for _, l := range second {
		for len(first) > 0 && bytes.Compare(first[0].Text, l.Text) < 0 {
			joined, first = append(joined, first[0]), first[1:]
		}
		own := types.Lexeme{Text: l.Text}
		if len(first) > 0 && bytes.Equal(first[0].Text, l.Text) {
			own, first = first[0], first[1:]
		}
		for _, p := range l.At {
			if n := len(own.At); n == positionsMax || n > 0 && own.At[n-1].Place() == types.TSPlaceMax {
				break
			}
			own.At = append(own.At, types.TSAt(p.Place()+last, p.Weight()))
		}
		joined = append(joined, own)
	}
	return append(joined, first...)
}

// registerQueries implements the functions and operators of tsquery.
func registerQueries(r *registry) {
	for key, op := range map[string]types.TSOp{
		"tsquery_and": types.TSAnd, "tsquery_or": types.TSOr, "tsquery_phrase": types.TSPhrase, "tsquery_phrase_distance": types.TSPhrase,
	} {
		r.scalar(key, func(e *Env, a []types.Value) (types.Value, error) {
			distance := intArg(a, 2, 1)
			if distance < 0 || distance > types.TSPhraseMax {
				return types.Value{}, types.TSDistanceError()
			}
			x, err := e.query(a[0])
			if err != nil {
				return types.Value{}, err
			}
			y, err := e.query(a[1])
			switch {
			case err != nil:
				return types.Value{}, err
			case x == nil:
				return a[1], nil
			case y == nil:
				return a[0], nil
			}
			q, err := types.JoinTSQueries(op, int(distance), x, y)
			return q.Value(), err
		})
	}
	r.scalar("tsquery_not", func(e *Env, a []types.Value) (types.Value, error) {
		q, err := e.query(a[0])
		if err != nil || q == nil {
			return a[0], err
		}
		q, err = types.JoinTSQueries(types.TSNot, 0, nil, q)
		return q.Value(), err
	})
	r.scalar("tsquery_numnode", func(e *Env, a []types.Value) (types.Value, error) {
		q, err := e.query(a[0])
		return types.IntValue(int64(q.Size())), err
	})
	r.scalar("tsquerytree", func(e *Env, a []types.Value) (types.Value, error) {
		q, err := e.query(a[0])
		if err != nil || q == nil {
			return types.TextValue(""), err
		}
		if q = q.Required(); q == nil {
			return types.TextValue("T"), nil
		}
		return types.TextBytes(q.Append(nil)), nil
	})
	r.scalar("tsquery_rewrite", rewriteQuery)
	contains := func(e *Env, whole, part types.Value) (types.Value, error) {
		x, err := e.query(whole)
		if err != nil {
			return types.Value{}, err
		}
		y, err := e.query(part)
		if err != nil {
			return types.Value{}, err
		}
		set := map[string]bool{}
		x.Walk(func(q *types.TSQuery) { set[string(q.Word)] = true })
		all := true
		y.Walk(func(q *types.TSQuery) { all = all && (q.Op != types.TSWord || set[string(q.Word)]) })
		return types.BoolValue(all), nil
	}
	r.scalar("tsq_mcontains", func(e *Env, a []types.Value) (types.Value, error) { return contains(e, a[0], a[1]) })
	r.scalar("tsq_mcontained", func(e *Env, a []types.Value) (types.Value, error) { return contains(e, a[1], a[0]) })
}

// rewriteQuery replaces a part of a query by another.
func rewriteQuery(e *Env, a []types.Value) (types.Value, error) {
	var q [3]*types.TSQuery
	for i := range q {
		var err error
		if q[i], err = e.query(a[i]); err != nil {
			return types.Value{}, err
		}
	}
	// Each place may get the new part, and each part is compared with the old one.
	if err := e.meter.Room(len(a[0].Bytes) * (len(a[2].Bytes) + 1)); err != nil {
		return types.Value{}, err
	}
	if err := e.meter.Charge(len(a[0].Bytes) * (len(a[1].Bytes) + 64)); err != nil {
		return types.Value{}, err
	}
	rewritten, err := q[0].Rewrite(q[1], q[2])
	return rewritten.Value(), err
}
