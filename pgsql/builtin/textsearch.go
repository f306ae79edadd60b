package builtin

import (
	"cmp"
	"strings"

	"polyreme/pgsql/builtin/textsearch"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// registerTextSearch implements full text search; what it does is in pgsql/builtin/textsearch. Many
// functions have a form with a configuration before their arguments, whose key ends in _byid, and
// one that takes the session's.
func registerTextSearch(r *registry) {
	configured := func(key string, f func(e *Env, c *textsearch.Config, a []types.Value) (types.Value, error)) {
		r.scalar(key, func(e *Env, a []types.Value) (types.Value, error) {
			c, err := defaultTextConfig(e)
			if err != nil {
				return types.Value{}, err
			}
			return f(e, c, a)
		})
		r.scalar(byID(key), func(e *Env, a []types.Value) (types.Value, error) {
			c, err := textConfig(e, a[0])
			if err != nil {
				return types.Value{}, err
			}
			return f(e, c, a[1:])
		})
	}
	r.scalar("get_current_ts_config", currentTextConfig)
	configured("to_tsvector", func(e *Env, c *textsearch.Config, a []types.Value) (types.Value, error) {
		d := textsearch.NewDocument(c, e.meter)
		if err := d.Add(a[0].Bytes); err != nil {
			return types.Value{}, err
		}
		return d.Vector().Value()
	})
	for _, q := range []struct {
		name   string
		syntax types.TSSyntax
		join   types.TSOp
	}{
		{"to_tsquery", types.TSStandard, types.TSPhrase},
		{"plainto_tsquery", types.TSPlain, types.TSAnd},
		{"phraseto_tsquery", types.TSPlain, types.TSPhrase},
		{"websearch_to_tsquery", types.TSWeb, types.TSPhrase},
	} {
		configured(q.name, func(e *Env, c *textsearch.Config, a []types.Value) (types.Value, error) {
			if err := e.meter.Charge(16 * len(a[0].Bytes)); err != nil {
				return types.Value{}, err
			}
			query, err := c.Query(a[0].Bytes, q.syntax, q.join, e.Format.Has(raftlog.LongSearchWords), e.meter)
			if err == nil && query == nil {
				e.noticeEmptyQuery(a[0].Bytes, q.syntax)
			}
			return query.Value(), err
		})
	}
	registerTextMatches(r)
	registerTextRanks(r)
	registerHeadlines(configured)
	registerTextJSON(configured)
	registerTextTokens(r)
	registerVectors(r)
	registerQueries(r)
}

// byID returns the key of the form with a configuration.
func byID(key string) string {
	if base, ok := strings.CutSuffix(key, "_opt"); ok {
		return base + "_byid_opt"
	}
	return key + "_byid"
}

// currentTextConfig is the OID of default_text_search_config.
func currentTextConfig(e *Env, _ []types.Value) (types.Value, error) {
	name, found := e.Types.OwnTextConfig, &e.ownTextConfig
	if name == "" {
		return types.IntValue(int64(cmp.Or(e.Types.TextConfig, types.DefaultTextConfig))), nil
	}
	if found.name != name || found.in != e.Catalog {
		oid, err := e.regIn(types.RegconfigOID, name)
		if err != nil {
			return types.Value{}, err
		}
		*found = foundTextConfig{name, e.Catalog, oid}
	}
	return types.IntValue(found.oid), nil
}

// foundTextConfig is a configuration of a schema that was looked up, so that the next row of the statement need not do that.
type foundTextConfig struct {
	name string
	in   Catalog
	oid  int64
}

func defaultTextConfig(e *Env) (*textsearch.Config, error) {
	oid, err := currentTextConfig(e, nil)
	if err != nil {
		return nil, err
	}
	return textConfig(e, oid)
}

func textConfig(e *Env, v types.Value) (*textsearch.Config, error) {
	if v.Int64() == 0 {
		return textsearch.ConfigOf(types.DefaultTextConfig)
	}
	if e.Catalog != nil && v.Int64() >= firstDeclaredOID {
		if c := e.Catalog.TextConfig(uint32(v.Int64())); c != nil {
			return c, c.Check()
		}
	}
	return textsearch.ConfigOf(types.OID(v.Int64()))
}

// firstDeclaredOID is the least that an object of a user has.
const firstDeclaredOID = 16384

func textDictionary(e *Env, v types.Value) (*textsearch.Dictionary, error) {
	if e.Catalog != nil && v.Int64() >= firstDeclaredOID {
		if d := e.Catalog.TextDictionary(uint32(v.Int64())); d != nil {
			return d, d.Check()
		}
	}
	return textsearch.DictionaryOf(types.OID(v.Int64()))
}

// query reads a stored tsquery. The same ones come again and again.
func (e *Env) query(v types.Value) (*types.TSQuery, error) {
	if err := e.meter.Charge(16 * len(v.Bytes)); err != nil {
		return nil, err
	}
	return template(&e.queries, v.Bytes, func(text string) (*types.TSQuery, error) { return types.ReadTSQuery([]byte(text)) })
}

func registerTextMatches(r *registry) {
	match := func(e *Env, vector, query types.Value) (types.Value, error) {
		q, err := e.query(query)
		if err != nil {
			return types.Value{}, err
		}
		is, err := textsearch.Matches(vector.Bytes, q, e.meter)
		return types.BoolValue(is), err
	}
	r.scalar("ts_match_vq", func(e *Env, a []types.Value) (types.Value, error) { return match(e, a[0], a[1]) })
	r.scalar("ts_match_qv", func(e *Env, a []types.Value) (types.Value, error) { return match(e, a[1], a[0]) })
	vectorOf := func(e *Env, text types.Value) (*textsearch.Config, types.Value, error) {
		c, err := defaultTextConfig(e)
		if err != nil {
			return nil, types.Value{}, err
		}
		d := textsearch.NewDocument(c, e.meter)
		if err := d.Add(text.Bytes); err != nil {
			return nil, types.Value{}, err
		}
		v, err := d.Vector().Value()
		return c, v, err
	}
	r.scalar("ts_match_tq", func(e *Env, a []types.Value) (types.Value, error) {
		_, v, err := vectorOf(e, a[0])
		if err != nil {
			return types.Value{}, err
		}
		return match(e, v, a[1])
	})
	r.scalar("ts_match_tt", func(e *Env, a []types.Value) (types.Value, error) {
		c, v, err := vectorOf(e, a[0])
		if err != nil {
			return types.Value{}, err
		}
		q, err := c.Query(a[1].Bytes, types.TSPlain, types.TSAnd, true, e.meter)
		if err != nil {
			return types.Value{}, err
		}
		is, err := textsearch.Matches(v.Bytes, q, e.meter)
		return types.BoolValue(is), err
	})
}

func registerTextRanks(r *registry) {
	for name, rank := range map[string]func(*textsearch.Ranker, []byte, *types.TSQuery, int) (float32, error){
		"ts_rank": (*textsearch.Ranker).Rank, "ts_rankcd": (*textsearch.Ranker).RankCovers,
	} {
		for _, weights := range []bool{false, true} {
			for _, method := range []bool{false, true} {
				key := name + "_" + map[bool]string{true: "w"}[weights] + "tt" + map[bool]string{true: "f"}[method]
				r.scalar(key, func(e *Env, a []types.Value) (types.Value, error) {
					ranker := textsearch.Ranker{Weights: textsearch.DefaultWeights, Exp: preciseExp, Log: preciseLog, Meter: e.meter}
					if weights {
						if err := readWeights(&ranker.Weights, a[0]); err != nil {
							return types.Value{}, err
						}
						a = a[1:]
					}
					q, err := e.query(a[1])
					if err != nil {
						return types.Value{}, err
					}
					value, err := rank(&ranker, a[0].Bytes, q, int(intArg(a, 2, 0)))
					return types.FloatValue(float64(value)), err
				})
			}
		}
	}
}

// readWeights reads the weights of D, C, B and A. One that is negative stays as it is.
func readWeights(into *[4]float32, v types.Value) error {
	array, err := types.DecodeArray(v.Bytes)
	switch {
	case err != nil:
		return err
	case len(array.Dims) != 1:
		return pgerr.New(pgerr.ArraySubscriptError, "array of weight must be one-dimensional")
	case len(array.Elems) < len(into):
		return pgerr.New(pgerr.ArraySubscriptError, "array of weight is too short")
	}
	for _, x := range array.Elems {
		if x.IsNull() {
			return pgerr.New(pgerr.NullValueNotAllowed, "array of weight must not contain nulls")
		}
	}
	for i := range into {
		if w := array.Elems[i].Float8(); w >= 0 {
			into[i] = float32(w)
		}
		if into[i] > 1 {
			return pgerr.New(pgerr.InvalidParameterValue, "weight out of range")
		}
	}
	return nil
}

// configuredFunc registers both forms of a function.
type configuredFunc = func(key string, f func(e *Env, c *textsearch.Config, a []types.Value) (types.Value, error))

func registerHeadlines(configured configuredFunc) {
	for _, suffix := range []string{"", "_opt"} {
		for _, of := range []string{"", "_json", "_jsonb"} {
			configured("ts_headline"+of+suffix, func(e *Env, c *textsearch.Config, a []types.Value) (types.Value, error) {
				if c.NoHeadlines {
					return types.Value{}, pgerr.New(pgerr.FeatureNotSupported, "text search parser does not support headline creation")
				}
				text := ""
				if len(a) > 2 {
					text = string(a[2].Bytes)
				}
				o, err := textsearch.ParseHeadlineOptions(text)
				if err != nil {
					return types.Value{}, err
				}
				q, err := e.query(a[1])
				if err != nil {
					return types.Value{}, err
				}
				if of == "" {
					b, err := c.Headline([]byte{}, a[0].Bytes, q, o, e.meter)
					return types.TextBytes(b), err
				}
				b, err := mapJSONStrings(e, nil, a[0].Bytes, of == "_jsonb", func(s []byte) ([]byte, error) { return c.Headline(nil, s, q, o, e.meter) })
				return types.TextBytes(b), err
			})
		}
	}
}

// mapJSONStrings appends JSON with other strings for values; keys stay.
func mapJSONStrings(e *Env, dst, text []byte, binary bool, f func([]byte) ([]byte, error)) ([]byte, error) {
	if err := e.meter.Charge(len(text)); err != nil {
		return nil, err
	}
	kind := types.JSONKind(text)
	switch kind {
	case 's':
		s, err := types.JSONString(trimJSON(text))
		if err != nil {
			return nil, err
		}
		if s, err = f(s); err != nil {
			return nil, err
		}
		dst = types.AppendJSONString(dst, s)
		return dst, e.meter.Extend(len(dst), len(s))
	case '{', '[':
	default:
		return append(dst, trimJSON(text)...), nil
	}
	comma, colon := ",", ":"
	if binary {
		comma, colon = ", ", ": "
	}
	dst = append(dst, kind)
	first := true
	for it := types.IterJSON(text); it.Next(); first = false {
		if !first {
			dst = append(dst, comma...)
		}
		if kind == '{' {
			dst = append(append(dst, it.Key...), colon...)
		}
		var err error
		if dst, err = mapJSONStrings(e, dst, it.Value, binary, f); err != nil {
			return nil, err
		}
	}
	return append(dst, kind+2), nil
}

func trimJSON(text []byte) []byte { return []byte(strings.Trim(string(text), " \t\r\n")) }

// jsonParts are the kinds of values that json_to_tsvector takes.
type jsonParts struct{ key, text, number, boolean bool }

func registerTextJSON(configured configuredFunc) {
	for _, j := range []string{"json", "jsonb"} {
		configured(j+"_string_to_tsvector", func(e *Env, c *textsearch.Config, a []types.Value) (types.Value, error) {
			return jsonVector(e, c, a[0].Bytes, jsonParts{text: true})
		})
		configured(j+"_to_tsvector", func(e *Env, c *textsearch.Config, a []types.Value) (types.Value, error) {
			parts, err := readJSONParts(a[1].Bytes)
			if err != nil {
				return types.Value{}, err
			}
			return jsonVector(e, c, a[0].Bytes, parts)
		})
	}
}

func jsonVector(e *Env, c *textsearch.Config, text []byte, parts jsonParts) (types.Value, error) {
	d := textsearch.NewDocument(c, e.meter)
	if err := parts.add(e, d, text); err != nil {
		return types.Value{}, err
	}
	return d.Vector().Value()
}

func (p jsonParts) add(e *Env, d *textsearch.Document, text []byte) error {
	if err := e.meter.Charge(len(text)); err != nil {
		return err
	}
	switch kind := types.JSONKind(text); {
	case kind == 's' && p.text:
		s, err := types.JSONString(trimJSON(text))
		if err != nil {
			return err
		}
		return d.Add(s)
	case kind == 'n' && p.number, (kind == 't' || kind == 'f') && p.boolean:
		return d.Add(trimJSON(text))
	case kind == '{' || kind == '[':
		for it := types.IterJSON(text); it.Next(); {
			if kind == '{' && p.key {
				key, err := types.JSONString(it.Key)
				if err != nil {
					return err
				}
				if err := d.Add(key); err != nil {
					return err
				}
			}
			if err := p.add(e, d, it.Value); err != nil {
				return err
			}
		}
	}
	return nil
}

func readJSONParts(text []byte) (jsonParts, error) {
	var p jsonParts
	const hint = "Possible values are: \"string\", \"numeric\", \"boolean\", \"key\", and \"all\"."
	list := [][]byte{text}
	switch types.JSONKind(text) {
	case '{':
		return p, pgerr.New(pgerr.InvalidParameterValue, "wrong flag type, only arrays and scalars are allowed")
	case '[':
		list = nil
		for it := types.IterJSON(text); it.Next(); {
			list = append(list, it.Value)
		}
	}
	for _, v := range list {
		if types.JSONKind(v) != 's' {
			return p, pgerr.New(pgerr.InvalidParameterValue, "flag array element is not a string").WithHint(hint)
		}
		name := string(types.JSONUnquote(nil, trimJSON(v)))
		switch strings.ToLower(name) {
		case "all":
			p = jsonParts{true, true, true, true}
		case "key":
			p.key = true
		case "string":
			p.text = true
		case "numeric":
			p.number = true
		case "boolean":
			p.boolean = true
		default:
			return p, pgerr.New(pgerr.InvalidParameterValue, "wrong flag in flag array: \"%s\"", name).WithHint(hint)
		}
	}
	return p, nil
}
