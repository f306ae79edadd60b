package types

import (
	"bytes"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// TestVector: it gives what a decoded array gives, and takes no array of more dimensions for a vector.
func TestVector(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	elems := []Value{
		{}, IntValue(0), IntValue(-300), IntValue(0x010002), IntValue(math.MinInt64), FloatValue(1.5), FloatValue(0),
		BlobValue(nil), BlobValue([]byte{0}), BlobValue([]byte{0, 0, 1}), BlobValue([]byte{0xff, 0, 2}), {Kind: Text, Bytes: []byte("text")},
	}
	draw := func() Value { return elems[random.IntN(len(elems))] }
	vectors := 0
	for range 5000 {
		var a Array
		for range random.IntN(4) {
			a.Dims = append(a.Dims, ArrayDim{Len: 1 + random.Int32N(4), Lower: []int32{1, -2, math.MinInt32 + 1}[random.IntN(3)]})
		}
		count, _ := itemCount(a.Dims)
		for range count {
			a.Elems = append(a.Elems, draw())
		}
		stored := a.Value().Bytes
		if dims, err := ArrayDims(stored); err != nil || !slices.Equal(dims, a.Dims) {
			t.Fatalf("%x: dimensions %v, %v", stored, dims, err)
		}
		v, ok := ReadVector(stored)
		if !ok {
			continue
		}
		vectors++
		i, elem := random.IntN(count+1), draw()
		want := append(slices.Clone(a.Elems), Value{})[i]
		if got, err := v.At(int64(v.Lower) + int64(i)); err != nil || !bytes.Equal(AppendArrayElem(nil, got), AppendArrayElem(nil, want)) {
			t.Fatalf("%x: element %d is %v, %v", stored, i, got, err)
		}
		got, ok := v.AppendWith(nil, int64(v.Lower)+int64(i), elem)
		if err := a.Set([]int32{v.Lower + int32(i)}, elem); err != nil || !ok || !bytes.Equal(got, a.Value().Bytes) {
			t.Fatalf("%x with %v at %d: %x, %v", stored, elem, i, got, err)
		}
	}
	if vectors < 1000 {
		t.Errorf("only %d arrays were vectors", vectors)
	}
}
