package types

import (
	"bytes"
	"encoding/binary"
	"math"
	"math/bits"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgwire/pgerr"
)

// The hash functions of the types whose values have several parts or several spellings. Each gives PostgreSQL's number.

// Hasher is one of the two families of hash functions. Those of 32 bits have their result in the lower half.
type Hasher struct {
	Extended bool // of 64 bits, with a seed
	Seed     uint64
}

// HashesParts tells whether Hasher.Hash knows a type that Hashes does not.
func HashesParts(oid OID) bool {
	switch oid {
	case Float4OID, Float8OID, NumericOID, ByteaOID, IntervalOID, TimetzOID, JSONBOID, OidvectorOID, AclitemOID:
		return true
	}
	return false
}

// hashesKeys tells whether Hasher.Hash can hash a partition key of a type. It could fail for the fields of a row.
func hashesKeys(oid OID) bool {
	switch t := ByOID(oid); {
	case t == nil || t.Kind == 'e':
		return false
	case Hashes(hashedAs(oid)) || HashesParts(oid):
		return true
	case t.Kind == 'r' || t.Kind == 'm':
		return hashesKeys(RangeElem(oid))
	}
	return ElemOf(oid) != 0 && hashesKeys(ElemOf(oid))
}

// Hash returns the hash of a value that is not NULL. It fails for a type that has none, also within an array or a row.
func (h Hasher) Hash(oid OID, v Value) (uint64, error) {
	switch oid {
	case Float4OID, Float8OID:
		return h.float(v.Float8()), nil
	case NumericOID:
		return h.numeric(v.Bytes), nil
	case ByteaOID:
		return h.bytes(v.Bytes), nil
	case IntervalOID:
		days, micros := IntervalOf(v).span()
		return h.int8(days*usPerDay + micros), nil
	case TimetzOID:
		t := TimetzOf(v)
		return h.int8(t.Time) ^ h.int4(uint32(-t.Offset)), nil
	case JSONBOID:
		return h.jsonb(v.Bytes), nil
	case OidvectorOID:
		var oids []byte
		for r := ReadArray(v.Bytes); r.Next(); {
			oids = hashedInt4(oids, r.Elem, nil)
		}
		return h.bytes(oids), nil
	case AclitemOID:
		return h.aclitem(v)
	}
	switch t := ByOID(hashedAs(oid)); {
	case t == nil:
	case t.hashed != nil && t.Kind != 'e': // PostgreSQL hashes the OID of an enum's value, which no other server has
		return h.bytes(t.hashed(nil, v, nil)), nil
	case ElemOf(oid) != 0:
		return h.array(ElemOf(oid), v)
	case IsRow(oid):
		return h.record(v)
	case t.Kind == 'r' || t.Kind == 'm':
		return h.ranges(t, v)
	}
	kind := "a"
	if h.Extended {
		kind = "an extended"
	}
	return 0, pgerr.New(pgerr.UndefinedFunction, "could not identify %s hash function for type %s", kind, FormatType(oid, -1))
}

func (h Hasher) bytes(b []byte) uint64 {
	if h.Extended {
		return hashBytesExtended(b, h.Seed)
	}
	return uint64(hashBytes(b))
}

func (h Hasher) int4(n uint32) uint64 { return h.bytes(binary.LittleEndian.AppendUint32(nil, n)) }

func (h Hasher) int8(n int64) uint64 { return h.bytes(hashedInt8(nil, IntValue(n), nil)) }

// rotate turns each half of a hash by one bit, between two parts that are combined by exclusive or.
func rotate(hash uint64) uint64 {
	return uint64(bits.RotateLeft32(uint32(hash>>32), 1))<<32 | uint64(bits.RotateLeft32(uint32(hash), 1))
}

// float gives both zeros one hash, and all NaNs another.
func (h Hasher) float(f float64) uint64 {
	const quietNaN = 0x7ff8 << 48
	pattern := math.Float64bits(f)
	if f == 0 {
		return h.Seed
	} else if math.IsNaN(f) {
		pattern = quietNaN
	}
	return h.bytes(binary.LittleEndian.AppendUint64(nil, pattern))
}

// numeric hashes the digits of base 10,000 and the weight of the first, as the binary format has them. The sign does not count.
func (h Hasher) numeric(text []byte) uint64 {
	const header, special = 8, 0xc0
	sent := numericSend(nil, TextBytes(text), nil)
	if len(sent) < header || sent[4] >= special {
		return h.Seed
	} else if len(sent) == header {
		return h.Seed - 1
	}
	digits := sent[header:]
	for i := 0; i < len(digits); i += 2 {
		digits[i], digits[i+1] = digits[i+1], digits[i]
	}
	return h.bytes(digits) ^ uint64(int16(binary.BigEndian.Uint16(sent[2:])))
}

func (h Hasher) aclitem(v Value) (uint64, error) {
	item, err := acl.Parse(string(v.Bytes), nil)
	sum := uint32(item.Rights) + item.Grantee + item.Grantor
	if h.Seed == 0 {
		return uint64(sum), err
	}
	return h.int4(sum), err
}

// fold adds an element or a field to the hash of those before it. NULL counts as 0.
func (h Hasher) fold(hash uint64, oid OID, v Value) (uint64, error) {
	if v.IsNull() {
		return 31 * hash, nil
	}
	own, err := h.Hash(oid, v)
	return 31*hash + own, err
}

func (h Hasher) array(elem OID, v Value) (hash uint64, err error) {
	hash = 1
	for r := ReadArray(v.Bytes); err == nil && r.Next(); {
		hash, err = h.fold(hash, elem, r.Elem)
	}
	return hash, err
}

func (h Hasher) record(v Value) (hash uint64, err error) {
	for r := ReadRecord(v.Bytes); err == nil && r.Next(); {
		hash, err = h.fold(hash, r.Type, r.Value)
	}
	return hash, err
}

// The flags of a range in PostgreSQL's binary format.
const (
	hashedEmpty = 1 << iota
	hashedLowerInclusive
	hashedUpperInclusive
	hashedNoLower
	hashedNoUpper
)

// ranges hashes a range or a multirange.
func (h Hasher) ranges(t *Type, v Value) (uint64, error) {
	all, hash := ParseRanges(v.Bytes), uint64(1)
	if t.Kind == 'r' && len(all) == 0 {
		return rotate(h.int4(hashedEmpty)), nil
	}
	for _, r := range all {
		own, err := h.oneRange(RangeElem(t.OID), r)
		if err != nil || t.Kind == 'r' {
			return own, err
		}
		hash = 31*hash + own
	}
	return hash, nil
}

func (h Hasher) oneRange(elem OID, r Range) (uint64, error) {
	var flags uint32
	var ends [2]uint64
	for i, b := range [...]Bound{r.Lower, r.Upper} {
		if b.Value == nil {
			flags |= hashedNoLower << i
			continue
		} else if b.Inclusive {
			flags |= hashedLowerInclusive << i
		}
		var err error
		if ends[i], err = h.Hash(elem, BoundValue(elem, b.Value)); err != nil {
			return 0, err
		}
	}
	return rotate(h.int4(flags)^ends[0]) ^ ends[1], nil
}

// jsonb hashes the keys and values of a document in their order. A scalar counts as an array of one.
func (h Hasher) jsonb(text []byte) uint64 {
	if kind := JSONKind(text); kind != '{' && kind != '[' {
		return h.addJSON(bothHalves(jsonbArray), text)
	} else if JSONLen(text) == 0 {
		return h.Seed
	}
	return h.addJSON(0, text)
}

// The marks of PostgreSQL's jsonb for the two kinds of containers.
const jsonbObject, jsonbArray = 0x20000000, 0x40000000

func bothHalves(n uint64) uint64 { return n<<32 | n }

func (h Hasher) addJSON(hash uint64, text []byte) uint64 {
	var own uint64
	switch kind := JSONKind(text); kind {
	case '{', '[':
		hash ^= bothHalves(map[byte]uint64{'{': jsonbObject, '[': jsonbArray}[kind])
		for it := IterJSON(text); it.Next(); {
			if it.Key != nil {
				hash = h.addJSON(hash, it.Key)
			}
			hash = h.addJSON(hash, it.Value)
		}
		return hash
	case 's':
		own = h.bytes(JSONUnquote(nil, bytes.TrimSpace(text)))
	case 'n':
		own = h.numeric(bytes.TrimSpace(text))
	case 't':
		if own = 2; h.Seed != 0 {
			own = h.int4(1)
		}
	case 'f':
		if own = 4; h.Seed != 0 {
			own = h.int4(0)
		}
	default:
		own = h.Seed + 1
	}
	return rotate(hash) ^ own
}
