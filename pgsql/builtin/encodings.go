package builtin

import (
	"cmp"
	"slices"

	"polyreme/pgsql/effect"
	"polyreme/pgsql/types"
	"polyreme/pgsql/types/charset"
	"polyreme/pgwire/pgerr"
)

// registerEncodings implements the functions about character sets.
func registerEncodings(r *registry) {
	r.scalar("PG_encoding_to_char", func(_ *Env, a []types.Value) (types.Value, error) {
		if n := a[0].Int64(); n >= 0 && n < int64(len(charset.All)) {
			return types.TextValue(charset.All[n].Name), nil
		}
		return types.TextValue(""), nil
	})
	r.scalar("PG_char_to_encoding", func(_ *Env, a []types.Value) (types.Value, error) {
		return types.IntValue(int64(slices.Index(charset.All, charset.Named(string(a[0].Bytes))))), nil
	})
	r.native("'UTF8'", "getdatabaseencoding")
	r.scalar("pg_client_encoding", needSession("pg_client_encoding", func(_ *Env, s Session, _ []types.Value) (types.Value, error) {
		name, _ := s.Setting("client_encoding")
		return types.TextValue(name), nil
	}))
	r.does(effect.AsksSettings, "pg_client_encoding")
	r.native("(CASE $1 WHEN 6 THEN 4 ELSE 1 END)", "pg_encoding_max_length_sql")
	r.scalar("pg_convert_from", convertFrom)
	r.scalar("pg_convert_to", convertTo)
	r.native("pg_convert_to(pg_convert_from($1,$2),$3)", "pg_convert")
}

func convertFrom(_ *Env, a []types.Value) (types.Value, error) {
	from := charset.Named(string(a[1].Bytes))
	if from == nil {
		return types.Value{}, pgerr.New(pgerr.InvalidParameterValue, "invalid source encoding name \"%s\"", a[1].Bytes)
	}
	text, err := from.Decode(a[0].Bytes)
	return types.TextBytes(text), cmp.Or(err, checkUTF8(text))
}

func convertTo(e *Env, a []types.Value) (types.Value, error) {
	to := charset.Named(string(a[1].Bytes))
	if to == nil {
		return types.Value{}, pgerr.New(pgerr.InvalidParameterValue, "invalid destination encoding name \"%s\"", a[1].Bytes)
	}
	data, err := to.Encode(a[0].Bytes)
	return types.BlobValue(data), err
}
