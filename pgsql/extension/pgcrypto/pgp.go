package pgcrypto

import (
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/extension/pgcrypto/crypt"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// registerPGP implements those functions of pgcrypto that encrypt with a password, and armor.
func registerPGP(r builtin.Registry) {
	for _, kind := range []string{"text", "bytea"} {
		name, mode := "pgp_sym_encrypt", byte('t')
		if kind == "bytea" {
			name, mode = "pgp_sym_encrypt_bytea", 'b'
		}
		encrypt := func(e *builtin.Env, a []types.Value) (types.Value, error) {
			o, err := pgpOptions(a[2:])
			if err != nil {
				return types.Value{}, err
			}
			mode := mode
			if mode == 't' && o.Unicode {
				mode = 'u'
			}
			seconds := uint32(e.Types.TransactionTime/1_000_000 + builtin.PostgresEpoch)
			b, err := crypt.EncryptPGP(a[0].Bytes, string(a[1].Bytes), o, mode, seconds, e.Random(), e.Meter().Charge)
			return types.BlobValue(b), err
		}
		r.Scalar(name+"("+kind+",text)", encrypt)
		r.Scalar(name+"("+kind+",text,text)", encrypt)
		name = "pgp_sym_decrypt"
		if kind == "bytea" {
			name = "pgp_sym_decrypt_bytea"
		}
		decrypt := func(e *builtin.Env, a []types.Value) (types.Value, error) {
			o, err := pgpOptions(a[2:])
			if err != nil {
				return types.Value{}, err
			}
			b, err := crypt.DecryptPGP(a[0].Bytes, string(a[1].Bytes), o, kind == "text", types.ValueBytesMax, e.Meter().Charge)
			if err != nil || kind == "bytea" {
				return types.BlobValue(b), err
			}
			return types.TextBytes(b), types.CheckUTF8(b)
		}
		r.Scalar(name+"(bytea,text)", decrypt)
		r.Scalar(name+"(bytea,text,text)", decrypt)
	}
	registerArmor(r)
}

func pgpOptions(a []types.Value) (crypt.PGPOptions, error) {
	text := ""
	if len(a) > 0 {
		text = string(a[0].Bytes)
	}
	return crypt.ParsePGPOptions(text)
}

func registerArmor(r builtin.Registry) {
	r.Scalar("armor(bytea)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
		return types.TextValue(crypt.Armor(a[0].Bytes, nil)), e.Meter().Charge(armorWork * len(a[0].Bytes))
	})
	r.Scalar("armor(bytea,_text,_text)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
		names, err := types.DecodeArray(a[1].Bytes)
		if err != nil {
			return types.Value{}, err
		}
		values, err := types.DecodeArray(a[2].Bytes)
		if err != nil {
			return types.Value{}, err
		}
		if len(names.Elems) != len(values.Elems) || len(names.Dims) > 1 || len(values.Dims) > 1 {
			return types.Value{}, pgerr.New(pgerr.ArraySubscriptError, "mismatched array dimensions")
		}
		headers := make([][2]string, len(names.Elems))
		for i := range headers {
			if names.Elems[i].IsNull() || values.Elems[i].IsNull() {
				return types.Value{}, pgerr.New(pgerr.NullValueNotAllowed, "null value not allowed for header key")
			}
			headers[i] = [2]string{string(names.Elems[i].Bytes), string(values.Elems[i].Bytes)}
		}
		return types.TextValue(crypt.Armor(a[0].Bytes, headers)), e.Meter().Charge(armorWork * len(a[0].Bytes))
	})
	r.Scalar("dearmor(text)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
		if err := e.Meter().Charge(armorWork * len(a[0].Bytes)); err != nil {
			return types.Value{}, err
		}
		b, _, err := crypt.Dearmor(string(a[0].Bytes))
		return types.BlobValue(b), err
	})
	r.Set("pgp_armor_headers(text)", "$1", []string{"key", "value"}, func(e *builtin.Env, a []types.Value) (builtin.Rows, error) {
		if err := e.Meter().Charge(armorWork * len(a[0].Bytes)); err != nil {
			return nil, err
		}
		_, headers, err := crypt.Dearmor(string(a[0].Bytes))
		rows := make([][]types.Value, len(headers))
		for i, h := range headers {
			rows[i] = []types.Value{types.TextValue(h[0]), types.TextValue(h[1])}
		}
		return builtin.RowsOf(rows), err
	})
}

// armorWork is the work of a byte in armor, most of it its checksum.
const armorWork = 15
