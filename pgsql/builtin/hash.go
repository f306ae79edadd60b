package builtin

import (
	"strings"

	"polyreme/pgsql/types"
)

// registerHashes implements PostgreSQL's hash functions, which clients call in advisory
// locks and in sharding by key: one of each kind for each type that can hash.
func registerHashes(r *registry) {
	rows := functionRows()
	for i := range rows {
		f := &rows[i]
		plain := len(f.Args) == 1 && f.Result == types.Int4OID
		extended := len(f.Args) == 2 && f.Args[1] == types.Int8OID && f.Result == types.Int8OID
		if !strings.Contains(f.Source, "hash") || !plain && !extended || r.byKey[keyOf(f)] != nil {
			continue
		}
		switch oid := f.Args[0]; {
		case types.Hashes(oid) && plain:
			r.scalar(keyOf(f), func(_ *Env, a []types.Value) (types.Value, error) {
				return types.IntValue(int64(types.Hash(oid, a[0]))), nil
			})
		case types.Hashes(oid):
			r.scalar(keyOf(f), func(_ *Env, a []types.Value) (types.Value, error) {
				return types.IntValue(types.HashExtended(oid, a[0], a[1].Int64())), nil
			})
		case types.HashesParts(oid), oid == types.AnyarrayOID, oid == types.AnyrangeOID, oid == types.AnymultirangeOID, oid == types.RecordOID:
			args := "@1,$1"
			if extended {
				args += ",$2"
			}
			r.typed(keyOf(f), args, hashParts)
		}
	}
}

// hashParts gets a type, a value and perhaps a seed.
func hashParts(_ *Env, a []types.Value) (types.Value, error) {
	h := types.Hasher{Extended: len(a) > 2, Seed: uint64(intArg(a, 2, 0))}
	hash, err := h.Hash(types.OID(a[0].Int64()), a[1])
	if !h.Extended {
		return types.IntValue(int64(int32(hash))), err
	}
	return types.IntValue(int64(hash)), err
}
