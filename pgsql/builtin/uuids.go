package builtin

import (
	"encoding/binary"
	"hash"

	"polyreme/pgsql/types"
)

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
	b := append(e.buffer(), make([]byte, 16)...)
	source := e.randomSource()
	_, _ = source.Read(b)
	ticks := uint64(e.clockTime()*10 + gregorianTicks)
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
