package builtin

import (
	"bytes"
	"slices"
	"unicode/utf8"

	"polyreme/pgsql/collate"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// LIKE and searches for a part of a text under a nondeterministic collation
// https://www.postgresql.org/docs/18/functions-matching.html#FUNCTIONS-LIKE

// searchesUnder has the templates of the functions that can do that, with ? in the place of the collation's name.
var searchesUnder = map[string]string{
	"textlike": "pg_like_under(?,$1,$2)", "namelike": "pg_like_under(?,$1,$2)",
	"textnlike": "(NOT pg_like_under(?,$1,$2))", "namenlike": "(NOT pg_like_under(?,$1,$2))",
	"textpos": "pg_position_under(?,$1,$2)", "replace_text": "pg_replace_under(?,$1,$2,$3)", "split_part": "pg_split_part_under(?,$1,$2,$3)",
	"text_to_array": "pg_to_array_under(?,$1,$2,NULL)", "text_to_array_null": "pg_to_array_under(?,$1,$2,$3)",
	"text_to_table": "pg_to_table_under(?,$1,$2,NULL)", "text_to_table_null": "pg_to_table_under(?,$1,$2,$3)",
}

func registerSearchesUnder(r *registry) {
	support := func(name string, strict bool, f func(searcher, []types.Value) (types.Value, error)) {
		r.support(name, strict, func(e *Env, a []types.Value) (types.Value, error) {
			s, err := e.searcher(a[0])
			if err != nil {
				return types.Value{}, err
			}
			return f(s, a[1:])
		})
	}
	support("pg_like_under", true, searcher.like)
	support("pg_position_under", true, searcher.position)
	support("pg_replace_under", true, searcher.replace)
	support("pg_split_part_under", true, searcher.splitPart)
	support("pg_to_array_under", false, func(s searcher, a []types.Value) (types.Value, error) {
		fields, err := s.fields(a)
		if err != nil || a[0].IsNull() {
			return types.Value{}, err
		}
		return s.env.array(new(types.NewArray(fields)))
	})
	r.supportSet("pg_to_table_under", 4, []string{"value"}, func(e *Env, a []types.Value) (Rows, error) {
		s, err := e.searcher(a[0])
		if err != nil {
			return nil, err
		}
		fields, err := s.fields(a[1:])
		return &valueRows{values: fields}, err
	})
}

// searcher searches under one collation.
type searcher struct {
	env *Env
	*collate.Collation
}

func (e *Env) searcher(collation types.Value) (searcher, error) {
	o, err := e.order(collation.Bytes)
	if err == nil && o.Text == nil {
		err = pgerr.New(pgerr.InternalError, "unknown collation %q", collation.Bytes)
	}
	return searcher{e, o.Text}, err
}

// charge pays for weighing a text.
func (s searcher) charge(bytes int) error {
	const textWork, byteWork = 256, 32
	return s.env.meter.Charge(textWork + byteWork*bytes)
}

// like goes through the pattern, and keeps the places of the text at which the pattern so far can end.
func (s searcher) like(a []types.Value) (_ types.Value, err error) {
	text, pattern := a[0].Bytes, a[1].Bytes
	for places := []int{0}; len(places) > 0; {
		if err = s.env.meter.Charge(len(text) + 1); err != nil {
			break
		} else if len(pattern) == 0 {
			return types.BoolValue(places[len(places)-1] == len(text)), nil
		}
		switch pattern[0] {
		case '%':
			places, pattern = placesFrom(text, places[0]), pattern[1:]
		case '_':
			places, pattern = slices.DeleteFunc(places, func(at int) bool { return at == len(text) }), pattern[1:]
			for i, at := range places {
				places[i] += likeCharacter(text[at:], false)
			}
		default:
			var literal []byte
			if literal, pattern, err = cutLikeLiteral(pattern); err == nil {
				places, err = s.placesAfter(text, places, literal)
			}
			if err != nil {
				return types.Value{}, err
			}
		}
	}
	return types.BoolValue(false), err
}

// placesFrom returns the places between the characters of a text from one on, and its end.
func placesFrom(text []byte, at int) (places []int) {
	for ; at < len(text); at += likeCharacter(text[at:], false) {
		places = append(places, at)
	}
	return append(places, at)
}

// cutLikeLiteral takes the characters before the next wildcard from a pattern.
func cutLikeLiteral(pattern []byte) (literal, rest []byte, err error) {
	for len(pattern) > 0 && pattern[0] != '%' && pattern[0] != '_' {
		if pattern[0] == '\\' {
			if pattern = pattern[1:]; len(pattern) == 0 {
				return nil, nil, likeEndsInEscape()
			}
		}
		literal, pattern = append(literal, pattern[0]), pattern[1:]
	}
	return literal, pattern, nil
}

// placesAfter returns, in order, where the pieces of a text end that begin at some places and are equal to a literal.
func (s searcher) placesAfter(text []byte, places []int, literal []byte) (after []int, err error) {
	if err := s.charge(len(literal)); err != nil {
		return nil, err
	}
	part, ends := s.Part(literal), make([]bool, len(text)+1)
	for _, at := range places {
		if at == len(text) { // as in PostgreSQL, the end of the text is equal to nothing
			break
		}
		lengths, err := part.Lengths(text[at:], s.charge)
		if err != nil {
			return nil, err
		}
		for _, n := range lengths {
			ends[at+n] = true
		}
	}
	for at, is := range ends {
		if is {
			after = append(after, at)
		}
	}
	return after, nil
}

// find returns the first piece of a text that is equal to a part, as long as it can be. to is 0 where there is none.
func (s searcher) find(text []byte, part collate.Part) (from, to int, err error) {
	for ; from < len(text); from += likeCharacter(text[from:], false) {
		lengths, err := part.Lengths(text[from:], s.charge)
		if err != nil {
			return 0, 0, err
		} else if n := len(lengths); n > 0 && lengths[n-1] > 0 {
			return from, from + lengths[n-1], nil
		}
	}
	return 0, 0, nil
}

// split returns what stands between the separators of a text.
func (s searcher) split(text, separator []byte) (pieces [][]byte, err error) {
	if err := s.charge(len(separator)); err != nil || len(separator) == 0 {
		return [][]byte{text}, err
	}
	for part := s.Part(separator); len(pieces) < types.ArrayItemsMax; {
		from, to, err := s.find(text, part)
		if to == 0 {
			return append(pieces, text), err
		}
		pieces, text = append(pieces, text[:from]), text[to:]
	}
	return nil, types.ArrayTooLarge()
}

func (s searcher) position(a []types.Value) (types.Value, error) {
	if err := s.charge(len(a[1].Bytes)); err != nil || len(a[1].Bytes) == 0 {
		return types.IntValue(1), err
	}
	from, to, err := s.find(a[0].Bytes, s.Part(a[1].Bytes))
	if to == 0 {
		return types.IntValue(0), err
	}
	return types.IntValue(int64(utf8.RuneCount(a[0].Bytes[:from])) + 1), nil
}

func (s searcher) replace(a []types.Value) (types.Value, error) {
	pieces, err := s.split(a[0].Bytes, a[1].Bytes)
	if err == nil {
		err = s.env.meter.Room(len(a[0].Bytes) + (len(pieces)-1)*len(a[2].Bytes))
	}
	if err != nil {
		return types.Value{}, err
	}
	return types.TextBytes(bytes.Join(pieces, a[2].Bytes)), nil
}

func (s searcher) splitPart(a []types.Value) (types.Value, error) {
	n := int(a[2].Int64())
	if n == 0 {
		return splitPart(s.env, a) // it fails
	}
	pieces, err := s.split(a[0].Bytes, a[1].Bytes)
	if n < 0 {
		n += len(pieces) + 1
	}
	if n < 1 || n > len(pieces) {
		return types.TextBytes([]byte{}), err
	}
	return types.TextBytes(pieces[n-1]), err
}

// fields is splitText: it takes a text, the delimiter, and the text that stands for NULL.
func (s searcher) fields(a []types.Value) (fields []types.Value, err error) {
	if len(a[0].Bytes) == 0 || a[1].IsNull() {
		fields, err = splitText(s.env.meter, a[:2])
	} else {
		var pieces [][]byte
		pieces, err = s.split(a[0].Bytes, a[1].Bytes)
		for _, piece := range pieces {
			fields = append(fields, types.TextBytes(piece))
		}
	}
	for i := 0; i < len(fields) && !a[2].IsNull() && err == nil; i++ {
		if err = s.charge(len(fields[i].Bytes) + len(a[2].Bytes)); s.Compare(fields[i].Bytes, a[2].Bytes) == 0 {
			fields[i] = types.Value{}
		}
	}
	return fields, err
}
