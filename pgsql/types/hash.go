package types

import (
	"encoding/binary"
	"math/bits"
)

// Hashes tells whether PostgreSQL's hash function of type oid is there.
func Hashes(oid OID) bool {
	t := ByOID(oid)
	return t != nil && t.hashed != nil
}

// Hash is the hash function of type oid, which must be there. Clients shard and lock by
// it.
func Hash(oid OID, v Value) int32 {
	var buf [64]byte
	return int32(hashBytes(ByOID(oid).hashed(buf[:0], v, nil)))
}

// HashExtended is the hash function of 64 bits with a seed.
func HashExtended(oid OID, v Value, seed int64) int64 {
	var buf [64]byte
	return int64(hashBytesExtended(ByOID(oid).hashed(buf[:0], v, nil), uint64(seed)))
}

// hashedAs is the type whose hash function serves another.
func hashedAs(oid OID) OID {
	switch oid {
	case DateOID, BoolOID:
		return Int4OID
	case TimestamptzOID:
		return TimestampOID
	case VarcharOID:
		return TextOID
	}
	return oid
}

// HashesPartitions tells whether PartitionHash knows a type.
func HashesPartitions(oid OID) bool { return oid == HashedOID || HashesWhole(oid) || hashesKeys(oid) }

// HashesWhole tells whether the hash of a partition key of a type is that of one string of bytes. The others need a Hasher.
func HashesWhole(oid OID) bool { return Hashes(hashedAs(oid)) }

// PartitionSeed is the seed with which the columns of partition keys are hashed.
const PartitionSeed = 0x7A5B22367996DCFD

// HashedOID is the type of a column of a partition key that has been hashed already. No real column can have it.
const HashedOID = InternalOID

// PartitionHash adds a column to the hash of a partition key, which begins with 0. It is PostgreSQL's
// number, for dumps have the rows by partition.
func PartitionHash(hash uint64, oid OID, v Value) uint64 {
	const offset = 0x49a0f4dd15e5a8e3
	if v.IsNull() {
		return hash
	}
	var own uint64
	switch {
	case oid == HashedOID:
		own = uint64(v.Int64())
	case HashesWhole(oid):
		own = uint64(HashExtended(hashedAs(oid), v, PartitionSeed))
	default:
		own, _ = Hasher{Extended: true, Seed: PartitionSeed}.Hash(oid, v) // it fails only where HashesPartitions is false
	}
	return hash ^ (own + offset + hash<<54 + hash>>7)
}

// hashedInt4 is what hash_uint32 reads of a number.
func hashedInt4(dst []byte, v Value, _ *Env) []byte {
	return binary.LittleEndian.AppendUint32(dst, uint32(v.Int64()))
}

// hashedInt8 makes equal hashes for equal int4 and int8.
func hashedInt8(dst []byte, v Value, _ *Env) []byte {
	n := v.Int64()
	low, high := uint32(n), uint32(n>>32)
	if n < 0 {
		high = ^high
	}
	return binary.LittleEndian.AppendUint32(dst, low^high)
}

const hashSeed = 0x9e3779b9 + 3923095

// hashMix and hashFinal are Bob Jenkins' lookup3.
func hashMix(a, b, c uint32) (uint32, uint32, uint32) {
	a -= c
	a ^= bits.RotateLeft32(c, 4)
	c += b
	b -= a
	b ^= bits.RotateLeft32(a, 6)
	a += c
	c -= b
	c ^= bits.RotateLeft32(b, 8)
	b += a
	a -= c
	a ^= bits.RotateLeft32(c, 16)
	c += b
	b -= a
	b ^= bits.RotateLeft32(a, 19)
	a += c
	c -= b
	c ^= bits.RotateLeft32(b, 4)
	b += a
	return a, b, c
}

func hashFinal(a, b, c uint32) (uint32, uint32) {
	c ^= b
	c -= bits.RotateLeft32(b, 14)
	a ^= c
	a -= bits.RotateLeft32(c, 11)
	b ^= a
	b -= bits.RotateLeft32(a, 25)
	c ^= b
	c -= bits.RotateLeft32(b, 16)
	a ^= c
	a -= bits.RotateLeft32(c, 4)
	b ^= a
	b -= bits.RotateLeft32(a, 14)
	c ^= b
	c -= bits.RotateLeft32(b, 24)
	return b, c
}

func hashRounds(k []byte, a, b, c uint32) (uint32, uint32) {
	for len(k) >= 12 {
		a += binary.LittleEndian.Uint32(k)
		b += binary.LittleEndian.Uint32(k[4:])
		c += binary.LittleEndian.Uint32(k[8:])
		a, b, c = hashMix(a, b, c)
		k = k[12:]
	}
	// The lowest byte of c is left for the length.
	for i, x := range k {
		switch {
		case i < 4:
			a += uint32(x) << (8 * i)
		case i < 8:
			b += uint32(x) << (8 * (i - 4))
		default:
			c += uint32(x) << (8 * (i - 7))
		}
	}
	return hashFinal(a, b, c)
}

func hashBytes(k []byte) uint32 {
	start := uint32(hashSeed) + uint32(len(k))
	_, c := hashRounds(k, start, start, start)
	return c
}

func hashBytesExtended(k []byte, seed uint64) uint64 {
	a := uint32(hashSeed) + uint32(len(k))
	b, c := a, a
	if seed != 0 {
		a += uint32(seed >> 32)
		b += uint32(seed)
		a, b, c = hashMix(a, b, c)
	}
	b, c = hashRounds(k, a, b, c)
	return uint64(b)<<32 | uint64(c)
}
