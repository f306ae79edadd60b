package crypt

import (
	"encoding/binary"
	"sync"
)

// DES as crypt(3) uses it: the salt swaps bits of the expansion, so that no chip for DES finds
// passwords. The tables are those of FIPS 46-3; bits are counted from 1, the highest.

// desWork is the work of one encryption.
const desWork = 250

// desPassword is the traditional form, two digits of salt and eleven of the hash, or the extended
// one: _, four digits of the number of encryptions, four of salt, and the hash.
func desPassword(password, setting string, charge Charge) (string, error) {
	var key [8]byte
	rest := []byte(password)
	take := func() {
		for i := range key {
			if len(rest) > 0 {
				key[i] ^= rest[0] << 1
				rest = rest[1:]
			}
		}
	}
	take()
	schedule := desSchedule(binary.BigEndian.Uint64(key[:]))
	count, salt, head := uint32(25), uint32(0), 2
	switch {
	case setting != "" && setting[0] == '_':
		if head = 9; len(setting) < head {
			return "", invalidSalt()
		}
		count = 0
		for i := range 4 {
			count |= digitValue(setting[1+i]) << (6 * i)
			salt |= digitValue(setting[5+i]) << (6 * i)
		}
		if count == 0 {
			return "", failure("crypt(3) returned NULL")
		}
		for len(rest) > 0 {
			if err := charge(2 * desWork); err != nil {
				return "", err
			}
			folded := schedule.encrypt(binary.BigEndian.Uint64(key[:]), 0, 1)
			binary.BigEndian.PutUint64(key[:], folded)
			take()
			schedule = desSchedule(binary.BigEndian.Uint64(key[:]))
		}
	case len(setting) < head:
		return "", invalidSalt()
	default:
		salt = digitValue(setting[0]) | digitValue(setting[1])<<6
	}
	block := uint64(0)
	const portion = 1000 // between two charges
	for ; count > 0; count -= min(count, portion) {
		n := min(count, portion)
		if err := charge(int(n) * desWork); err != nil {
			return "", err
		}
		block = schedule.encrypt(block, salt, n)
	}
	out := []byte(setting[:head])
	for shift := 58; shift >= -2; shift -= 6 {
		if shift < 0 {
			out = append(out, digits64[block<<2&0x3f])
		} else {
			out = append(out, digits64[block>>shift&0x3f])
		}
	}
	return string(out), nil
}

// desKeys are the keys of the sixteen rounds, of 48 bits each.
type desKeys [16]uint64

func desSchedule(key uint64) (keys desKeys) {
	k := permute(key, 64, desChoice1[:])
	left, right := uint32(k>>28), uint32(k&0xfffffff)
	for i := range keys {
		n := 2
		if i < 2 || i == 8 || i == 15 {
			n = 1
		}
		left, right = (left<<n|left>>(28-n))&0xfffffff, (right<<n|right>>(28-n))&0xfffffff
		keys[i] = permute(uint64(left)<<28|uint64(right), 56, desChoice2[:])
	}
	return keys
}

// encrypt encrypts a block count times.
func (k *desKeys) encrypt(block uint64, salt, count uint32) uint64 {
	block = permute(block, 64, desInitial[:])
	left, right := uint32(block>>32), uint32(block)
	boxes := desBoxes()
	var swap uint64 // the salt, its lowest bit first
	for i := range 24 {
		swap |= uint64(salt>>i&1) << (23 - i)
	}
	for range count {
		for i := range k {
			// Each group of four bits together with its neighbours.
			wide := uint64(right&1)<<33 | uint64(right)<<1 | uint64(right>>31)
			var expanded uint64
			for shift := 28; shift >= 0; shift -= 4 {
				expanded = expanded<<6 | wide>>shift&0x3f
			}
			swapped := (expanded>>24 ^ expanded) & swap
			expanded ^= swapped<<24 | swapped
			expanded ^= k[i]
			f := left
			for box := range boxes {
				f ^= boxes[box][expanded>>(42-6*box)&0x3f]
			}
			left, right = right, f
		}
		left, right = right, left
	}
	return permute(uint64(left)<<32|uint64(right), 64, desFinal[:])
}

// permute picks bits of a word that has size bits.
func permute(word uint64, size int, table []byte) (out uint64) {
	for _, bit := range table {
		out = out<<1 | word>>(size-int(bit))&1
	}
	return out
}

// desBoxes are the S-boxes, each followed by the permutation of their results.
var desBoxes = sync.OnceValue(func() *[8][64]uint32 {
	var boxes [8][64]uint32
	for box := range boxes {
		for in := range boxes[box] {
			row, column := in>>4&2|in&1, in>>1&15
			out := uint64(desSelect[box][16*row+column]) << (28 - 4*box)
			boxes[box][in] = uint32(permute(out, 32, desPermutation[:]))
		}
	}
	return &boxes
})

var (
	desInitial = [64]byte{
		58, 50, 42, 34, 26, 18, 10, 2, 60, 52, 44, 36, 28, 20, 12, 4, 62, 54, 46, 38, 30, 22, 14, 6, 64, 56, 48, 40, 32, 24, 16, 8,
		57, 49, 41, 33, 25, 17, 9, 1, 59, 51, 43, 35, 27, 19, 11, 3, 61, 53, 45, 37, 29, 21, 13, 5, 63, 55, 47, 39, 31, 23, 15, 7,
	}
	desFinal = [64]byte{
		40, 8, 48, 16, 56, 24, 64, 32, 39, 7, 47, 15, 55, 23, 63, 31, 38, 6, 46, 14, 54, 22, 62, 30, 37, 5, 45, 13, 53, 21, 61, 29,
		36, 4, 44, 12, 52, 20, 60, 28, 35, 3, 43, 11, 51, 19, 59, 27, 34, 2, 42, 10, 50, 18, 58, 26, 33, 1, 41, 9, 49, 17, 57, 25,
	}
	desChoice1 = [56]byte{
		57, 49, 41, 33, 25, 17, 9, 1, 58, 50, 42, 34, 26, 18, 10, 2, 59, 51, 43, 35, 27, 19, 11, 3, 60, 52, 44, 36,
		63, 55, 47, 39, 31, 23, 15, 7, 62, 54, 46, 38, 30, 22, 14, 6, 61, 53, 45, 37, 29, 21, 13, 5, 28, 20, 12, 4,
	}
	desChoice2 = [48]byte{
		14, 17, 11, 24, 1, 5, 3, 28, 15, 6, 21, 10, 23, 19, 12, 4, 26, 8, 16, 7, 27, 20, 13, 2,
		41, 52, 31, 37, 47, 55, 30, 40, 51, 45, 33, 48, 44, 49, 39, 56, 34, 53, 46, 42, 50, 36, 29, 32,
	}
	desPermutation = [32]byte{
		16, 7, 20, 21, 29, 12, 28, 17, 1, 15, 23, 26, 5, 18, 31, 10, 2, 8, 24, 14, 32, 27, 3, 9, 19, 13, 30, 6, 22, 11, 4, 25,
	}
	desSelect = [8][64]byte{
		{
			14, 4, 13, 1, 2, 15, 11, 8, 3, 10, 6, 12, 5, 9, 0, 7, 0, 15, 7, 4, 14, 2, 13, 1, 10, 6, 12, 11, 9, 5, 3, 8,
			4, 1, 14, 8, 13, 6, 2, 11, 15, 12, 9, 7, 3, 10, 5, 0, 15, 12, 8, 2, 4, 9, 1, 7, 5, 11, 3, 14, 10, 0, 6, 13,
		},
		{
			15, 1, 8, 14, 6, 11, 3, 4, 9, 7, 2, 13, 12, 0, 5, 10, 3, 13, 4, 7, 15, 2, 8, 14, 12, 0, 1, 10, 6, 9, 11, 5,
			0, 14, 7, 11, 10, 4, 13, 1, 5, 8, 12, 6, 9, 3, 2, 15, 13, 8, 10, 1, 3, 15, 4, 2, 11, 6, 7, 12, 0, 5, 14, 9,
		},
		{
			10, 0, 9, 14, 6, 3, 15, 5, 1, 13, 12, 7, 11, 4, 2, 8, 13, 7, 0, 9, 3, 4, 6, 10, 2, 8, 5, 14, 12, 11, 15, 1,
			13, 6, 4, 9, 8, 15, 3, 0, 11, 1, 2, 12, 5, 10, 14, 7, 1, 10, 13, 0, 6, 9, 8, 7, 4, 15, 14, 3, 11, 5, 2, 12,
		},
		{
			7, 13, 14, 3, 0, 6, 9, 10, 1, 2, 8, 5, 11, 12, 4, 15, 13, 8, 11, 5, 6, 15, 0, 3, 4, 7, 2, 12, 1, 10, 14, 9,
			10, 6, 9, 0, 12, 11, 7, 13, 15, 1, 3, 14, 5, 2, 8, 4, 3, 15, 0, 6, 10, 1, 13, 8, 9, 4, 5, 11, 12, 7, 2, 14,
		},
		{
			2, 12, 4, 1, 7, 10, 11, 6, 8, 5, 3, 15, 13, 0, 14, 9, 14, 11, 2, 12, 4, 7, 13, 1, 5, 0, 15, 10, 3, 9, 8, 6,
			4, 2, 1, 11, 10, 13, 7, 8, 15, 9, 12, 5, 6, 3, 0, 14, 11, 8, 12, 7, 1, 14, 2, 13, 6, 15, 0, 9, 10, 4, 5, 3,
		},
		{
			12, 1, 10, 15, 9, 2, 6, 8, 0, 13, 3, 4, 14, 7, 5, 11, 10, 15, 4, 2, 7, 12, 9, 5, 6, 1, 13, 14, 0, 11, 3, 8,
			9, 14, 15, 5, 2, 8, 12, 3, 7, 0, 4, 10, 1, 13, 11, 6, 4, 3, 2, 12, 9, 5, 15, 10, 11, 14, 1, 7, 6, 0, 8, 13,
		},
		{
			4, 11, 2, 14, 15, 0, 8, 13, 3, 12, 9, 7, 5, 10, 6, 1, 13, 0, 11, 7, 4, 9, 1, 10, 14, 3, 5, 12, 2, 15, 8, 6,
			1, 4, 11, 13, 12, 3, 7, 14, 10, 15, 6, 8, 0, 5, 9, 2, 6, 11, 13, 8, 1, 4, 10, 7, 9, 5, 0, 15, 14, 2, 3, 12,
		},
		{
			13, 2, 8, 4, 6, 15, 11, 1, 10, 9, 3, 14, 5, 0, 12, 7, 1, 15, 13, 8, 10, 3, 7, 4, 12, 5, 6, 11, 0, 14, 9, 2,
			7, 11, 4, 1, 9, 12, 14, 2, 0, 6, 10, 13, 15, 3, 5, 8, 2, 1, 14, 7, 4, 10, 8, 13, 15, 12, 9, 0, 3, 5, 6, 11,
		},
	}
)
