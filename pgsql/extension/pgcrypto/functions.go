package pgcrypto

import (
	"crypto/hmac"
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha3"
	"crypto/sha512"
	"hash"
	"strings"

	"polyreme/pgsql/builtin"

	"polyreme/pgsql/extension/pgcrypto/crypt"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// digests are the hash functions that the extension pgcrypto knows by name.
var digests = map[string]func() hash.Hash{
	"md5": md5.New, "sha1": sha1.New, "sha224": sha256.New224, "sha256": sha256.New, "sha384": sha512.New384, "sha512": sha512.New,
	"sha512-224": sha512.New512_224, "sha512-256": sha512.New512_256,
	"sha3-224": func() hash.Hash { return sha3.New224() }, "sha3-256": func() hash.Hash { return sha3.New256() },
	"sha3-384": func() hash.Hash { return sha3.New384() }, "sha3-512": func() hash.Hash { return sha3.New512() },
}

// register implements the extension pgcrypto.
func register(r builtin.Registry) {
	for _, of := range []string{"text", "bytea"} {
		r.Scalar("digest("+of+",text)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
			start, err := digestNamed(a[1])
			if err != nil {
				return types.Value{}, err
			}
			return digest(e, start(), a[0].Bytes)
		})
		r.Scalar("hmac("+of+","+of+",text)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
			start, err := digestNamed(a[2])
			if err != nil {
				return types.Value{}, err
			}
			return digest(e, hmac.New(start, a[1].Bytes), a[0].Bytes)
		})
	}
	r.Scalar("crypt(text,text)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
		hash, err := crypt.Password(string(a[0].Bytes), string(a[1].Bytes), e.Meter().Charge)
		return types.TextValue(hash), err
	})
	salt := func(e *builtin.Env, a []types.Value) (types.Value, error) {
		rounds := int(builtin.IntArg(a, 1, 0))
		text, err := crypt.Salt(string(a[0].Bytes), rounds, e.Random())
		return types.TextValue(text), err
	}
	r.Scalar("gen_salt(text)", salt)
	r.Scalar("gen_salt(text,int4)", salt)
	r.Scalar("gen_random_bytes(int4)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
		n := a[0].Int64()
		if n < 1 || n > 1024 {
			return types.Value{}, pgerr.New(pgerr.ExternalRoutineInvocationException, "Length not in range")
		}
		b := append(e.Buffer(), make([]byte, n)...)
		_, _ = e.Random().Read(b)
		return e.Blob(b), nil
	})
	r.Native("gen_random_uuid()", "gen_random_uuid()")
	registerCiphers(r)
	registerPGP(r)
}

func registerCiphers(r builtin.Registry) {
	for name, f := range map[string]func(data, key, vector []byte, kind string) ([]byte, error){"encrypt": crypt.Encrypt, "decrypt": crypt.Decrypt} {
		run := func(e *builtin.Env, data, key, vector, kind types.Value) (types.Value, error) {
			if err := e.Meter().Charge(cipherWork * len(data.Bytes)); err != nil {
				return types.Value{}, err
			}
			b, err := f(data.Bytes, key.Bytes, vector.Bytes, string(kind.Bytes))
			return types.BlobValue(b), err
		}
		r.Scalar(name+"(bytea,bytea,text)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
			return run(e, a[0], a[1], types.Value{}, a[2])
		})
		r.Scalar(name+"_iv(bytea,bytea,bytea,text)", func(e *builtin.Env, a []types.Value) (types.Value, error) { return run(e, a[0], a[1], a[2], a[3]) })
	}
}

// cipherWork is the work of encrypting a byte; DES is the slowest.
const cipherWork = 20

func digestNamed(name types.Value) (func() hash.Hash, error) {
	text := strings.ToLower(string(name.Bytes))
	if start := digests[text]; start != nil {
		return start, nil
	}
	return nil, pgerr.New(pgerr.InvalidParameterValue, "Cannot use \"%s\": %s", text, "No such hash algorithm")
}

func digest(e *builtin.Env, h hash.Hash, data []byte) (types.Value, error) {
	if err := e.Hash(h, data); err != nil {
		return types.Value{}, err
	}
	return e.Blob(h.Sum(e.Buffer())), nil
}
