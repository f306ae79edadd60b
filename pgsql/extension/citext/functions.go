package citext

import (
	"bytes"

	"polyreme/pgsql/builtin"

	"polyreme/pgsql/types"
)

// register implements those functions of the extension citext that PostgreSQL writes in SQL.
// The comparisons follow from the type.
func register(r builtin.Registry) {
	for name, op := range map[string]string{"lt": "<", "le": "<=", "gt": ">", "ge": ">="} {
		r.Native("($1 COLLATE "+types.CaselessCollation+" "+op+" $2)", "citext_pattern_"+name+"(citext,citext)")
	}
	r.Native("textpos(pg_lower($1),pg_lower($2))", "strpos(citext,citext)")
	r.Native("translate(translate($1,pg_lower($2),$3),pg_upper($2),$3)", "translate(citext,citext,text)")
	for _, flags := range []string{"", ",text"} {
		r.Scalar("regexp_match(citext,citext"+flags+")", withoutCase(builtin.RegexpMatch))
		r.Scalar("regexp_split_to_array(citext,citext"+flags+")", withoutCase(builtin.RegexpSplitArray))
		args := "$1,$2"
		if flags != "" {
			args += ",$3"
		}
		r.Set("regexp_matches(citext,citext"+flags+")", args, []string{"value"}, withoutCase(builtin.RegexpMatches))
		r.Set("regexp_split_to_table(citext,citext"+flags+")", args, []string{"value"}, withoutCase(builtin.RegexpSplitTable))
	}
	for _, key := range []string{"regexp_replace(citext,citext,text)", "regexp_replace(citext,citext,text,text)"} {
		r.Scalar(key, func(e *builtin.Env, a []types.Value) (types.Value, error) {
			return builtin.RegexpReplace(e, a, citextFlags(a[3:]), 1, -1)
		})
	}
	r.Scalar("replace(citext,citext,citext)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
		return builtin.RegexpReplace(e, []types.Value{a[0], literally(a[1]), a[2]}, []byte("gi"), 1, -1)
	})
	r.Scalar("split_part(citext,citext,int4)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
		return e.CaselessPiece(a[0].Bytes, literally(a[1]).Bytes, a[2].Int64())
	})
}

// withoutCase calls a function of a text, a regular expression and flags with the flag i.
func withoutCase[R any](f func(*builtin.Env, []types.Value) (R, error)) func(*builtin.Env, []types.Value) (R, error) {
	return func(e *builtin.Env, a []types.Value) (R, error) {
		return f(e, []types.Value{a[0], a[1], types.TextBytes(citextFlags(a[2:]))})
	}
}

// citextFlags are the flags of a call, if there are any, with i unless there is a c.
func citextFlags(a []types.Value) []byte {
	if len(a) == 0 {
		return []byte("i")
	}
	if bytes.IndexByte(a[0].Bytes, 'c') >= 0 {
		return a[0].Bytes
	}
	return append(bytes.Clone(a[0].Bytes), 'i')
}

// literally is the regular expression that matches a text.
func literally(v types.Value) types.Value {
	out := make([]byte, 0, 2*len(v.Bytes))
	for _, c := range string(v.Bytes) {
		word := c == '_' || c >= '0' && c <= '9' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z'
		if !word {
			out = append(out, '\\')
		}
		out = append(out, string(c)...)
	}
	return types.TextBytes(out)
}
