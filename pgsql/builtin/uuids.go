package builtin

import (
	"crypto/md5"
	"crypto/sha1"
	"encoding/binary"
	"hash"

	"polyreme/pgsql/types"
)

// registerUUIDs implements the extension uuid-ossp.
func registerUUIDs(r *registry) {
	for key, text := range map[string]string{
		"uuid_nil()": "00000000-0000-0000-0000-000000000000", "uuid_ns_dns()": "6ba7b810-9dad-11d1-80b4-00c04fd430c8",
		"uuid_ns_url()": "6ba7b811-9dad-11d1-80b4-00c04fd430c8", "uuid_ns_oid()": "6ba7b812-9dad-11d1-80b4-00c04fd430c8",
		"uuid_ns_x500()": "6ba7b814-9dad-11d1-80b4-00c04fd430c8",
	} {
		id, err := types.ParseText(types.UUIDOID, -1, []byte(text), nil)
		if err != nil {
			panic(err)
		}
		r.scalar(key, func(*Env, []types.Value) (types.Value, error) { return id, nil })
	}
	r.scalar("uuid_generate_v1()", timeUUID)
	r.scalar("uuid_generate_v1mc()", timeUUID)
	r.scalar("uuid_generate_v4()", randomUUID)
	r.scalar("uuid_generate_v3(uuid,text)", nameUUID(md5.New, 3))
	r.scalar("uuid_generate_v5(uuid,text)", nameUUID(sha1.New, 5))
}

// randomUUID is gen_random_uuid and uuid_generate_v4.
func randomUUID(e *Env, _ []types.Value) (types.Value, error) {
	b := append(e.buffer(), make([]byte, 16)...)
	source := e.randomSource()
	_, _ = source.Read(b)
	return e.uuid(b, 4), nil
}

// uuid marks b as a UUID of a version.
func (e *Env) uuid(b []byte, version byte) types.Value {
	b[6] = b[6]&0x0f | version<<4
	b[8] = b[8]&0x3f | 0x80
	return e.blob(b)
}

// timeUUID makes a UUID of the time and, for a node has no address that others would not share,
// of random bits: each call gives another one, though a write knows only when it began.
func timeUUID(e *Env, _ []types.Value) (types.Value, error) {
	const epoch = 0x01b21dd213814000 + postgresEpoch*10_000_000 // of PostgreSQL, in units of 100 ns since 1582-10-15
	b := append(e.buffer(), make([]byte, 16)...)
	source := e.randomSource()
	_, _ = source.Read(b)
	ticks := uint64(e.clockTime()*10 + epoch)
	binary.BigEndian.PutUint32(b, uint32(ticks))
	binary.BigEndian.PutUint16(b[4:], uint16(ticks>>32))
	binary.BigEndian.PutUint16(b[6:], uint16(ticks>>48))
	b[10] |= 1 // multicast: no network card has it
	return e.uuid(b, 1), nil
}

// nameUUID makes the UUID of a name in a name space.
func nameUUID(start func() hash.Hash, version byte) Scalar {
	return func(e *Env, a []types.Value) (types.Value, error) {
		h := start()
		h.Write(a[0].Bytes)
		if err := e.hash(h, a[1].Bytes); err != nil {
			return types.Value{}, err
		}
		return e.uuid(h.Sum(e.buffer())[:16], version), nil
	}
}
