package vector

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"polyreme/internal/embeddings"
	"polyreme/pgsql/builtin/nearest"
	"polyreme/pgsql/extension/vector/kernel"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// stored returns a vector as a value of the type that a class is for.
func stored(t *testing.T, class string, elements []float32) types.Value {
	t.Helper()
	v, err := single.store(elements)
	switch of, _, _ := strings.Cut(class, "_"); of {
	case "halfvec":
		v, err = half.store(elements)
	case "sparsevec":
		v, err = sparseOf(elements)
	case "bit":
		v, err = single.binaryQuantize([]types.Value{v})
	}
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func usualSearch() nearest.Search { return nearest.Search{Setting: func(string) string { return "" }} }

// TestPinnedCodes: indexes hold these codes, so they are the same on all processors, and another digest needs a new format.
func TestPinnedCodes(t *testing.T) {
	digest, classes, random := sha256.New(), hnsw().Classes, rand.NewPCG(1, 2)
	for _, dims := range []int{1, 3, 513, 768, denseDimsMax} {
		elements := make([]float32, dims)
		for i := range elements {
			elements[i] = float32(int32(random.Uint64())) / (1 << 29)
		}
		for _, name := range slices.Sorted(maps.Keys(classes)) {
			for _, v := range [][]float32{elements, make([]float32, dims)} {
				code := classes[name].Code(nil, stored(t, name, v))
				if len(code) != classes[name].CodeBytes(int32(dims)) {
					t.Errorf("a code of %s has %d bytes for %d dimensions, and not as many as the class says", name, len(code), dims)
				}
				fmt.Fprintf(digest, "%x %x\n", code, classes[name].Bound(stored(t, name, elements), usualSearch())(code))
			}
		}
	}
	const pinned = "270d8e1d9620488e"
	if got := fmt.Sprintf("%.8x", digest.Sum(nil)); got != pinned {
		t.Errorf("the digest of the codes is %s, want %s", got, pinned)
	}
}

// TestBoundsHold: whatever the data, few bounds are greater than their distance. That is what the recall follows from.
func TestBoundsHold(t *testing.T) {
	const rows, queries = 150, 30
	source := embeddings.New(5, 1000, 0)
	thinned := func() []float32 {
		v := source.Next()
		for i, x := range v {
			if x < 2.2 {
				v[i] = 0
			}
		}
		return v
	}
	for name, next := range map[string]func() []float32{
		"3 dimensions": embeddings.New(1, 3, 0).Next, "one cluster": embeddings.New(2, 1536, 1).Next,
		"clustered": embeddings.New(3, 768, 5).Next, "unclustered": embeddings.New(4, 768, 0).Next,
		"sparse": thinned,
	} {
		var vectors [][]float32
		for range rows + queries {
			vectors = append(vectors, next())
		}
		for _, of := range []struct {
			name string
			sum  summed
		}{{"vector", single.sum}, {"sparsevec", sparseSum}} {
			cosines, l1s := hnsw().Classes[of.name+"_cosine_ops"], hnsw().Classes[of.name+"_l1_ops"]
			var values []types.Value
			var signs, levels [][]byte
			for _, v := range vectors {
				value := stored(t, of.name, v)
				values, signs, levels = append(values, value), append(signs, cosines.Code(nil, value)), append(levels, l1s.Code(nil, value))
			}
			above := 0
			for _, q := range values[rows:] {
				cosine, l1 := cosines.Bound(q, usualSearch()), l1s.Bound(q, usualSearch())
				for i, v := range values[:rows] {
					if ab, aa, bb, _ := of.sum(kernel.Angles, q.Bytes, v.Bytes); cosine(signs[i]) > cosineDistance(float64(ab), float64(aa), float64(bb)) {
						above++
					}
					if distance, _, _, _ := of.sum(kernel.Differences, q.Bytes, v.Bytes); l1(levels[i]) > float64(distance) {
						t.Fatalf("%s, %s: the bound %g is above the L1 distance %g", name, of.name, l1(levels[i]), distance)
					}
				}
			}
			share := float64(above) / (rows * queries)
			if t.Logf("%s, %s: %.3f", name, of.name, share); share > 0.05 {
				t.Errorf("%s, %s: %.3f of the bounds are above their distance", name, of.name, share)
			}
		}
	}
}

// TestBinaryInput has what the drivers' tests cannot send.
func TestBinaryInput(t *testing.T) {
	for _, c := range []struct {
		oid        types.OID
		data, want string
	}{
		{vectorOID, "00020000 3f800000 c0200000", "[1,-2.5]"},
		{vectorOID, "0002", "08P01"},
		{vectorOID, "00020000 3f800000", "08P01"},
		{vectorOID, "00010000 3f800000 00", "22P03"},
		{vectorOID, "00000000", "22000"},
		{vectorOID, "ffff0000", "22000"},
		{vectorOID, "7fff0000", "54000"},
		{vectorOID, "00010001 3f800000", "22000"},
		{vectorOID, "00010000 7fc00000", "22000"},
		{halfvecOID, "00020000 3c00 c100", "[1,-2.5]"},
		{halfvecOID, "00010000 7c00", "22000"},
		{halfvecOID, "00010000 7e00", "22000"},
		{sparsevecOID, "00000004 00000002 00000000 00000000 00000002 3f800000 c0200000", "{1:1,3:-2.5}/4"},
		{sparsevecOID, "00000004 00000002 00000000 00000002 00000000 3f800000 c0200000", "22000"},
		{sparsevecOID, "00000004 00000001 00000000 00000004 3f800000", "22000"},
		{sparsevecOID, "00000004 00000001 00000000 00000000 80000000", "22000"},
		{sparsevecOID, "00000004 ffffffff 00000000", "22000"},
		{sparsevecOID, "00000004 00000005 00000000", "54000"},
		{sparsevecOID, "00100000 7fffffff 00000000", "54000"},
		{sparsevecOID, "00000004 00000001 00000000", "08P01"},
	} {
		data, _ := hex.DecodeString(strings.ReplaceAll(c.data, " ", ""))
		d := Extension.Types[c.oid]
		v, err := d.Receive(-1, data, nil)
		got := pgerr.Code(err)
		if err == nil {
			got = string(d.Output(nil, v, nil))
		}
		if got != c.want {
			t.Errorf("%s is read as %s, want %s", c.data, got, c.want)
		}
	}
}

// FuzzFormats: what a type has read, it writes in both formats so that it reads the same again.
func FuzzFormats(f *testing.F) {
	for _, seed := range []string{"[1,-2.5e-7, 0x1p3]", "{3:1,1:-2}/4", "\x00\x01\x00\x00\x3c\x00", "\x00\x00\x00\x04\x00\x00\x00\x00\x00\x00\x00\x00"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		for _, d := range Extension.Types {
			for _, read := range []func(int32, []byte, *types.Env) (types.Value, error){d.Input, d.Receive} {
				v, err := read(-1, data, nil)
				if err != nil {
					continue
				}
				fromText, textErr := d.Input(-1, d.Output(nil, v, nil), nil)
				fromBinary, binaryErr := d.Receive(-1, d.Send(nil, v, nil), nil)
				if err := cmp.Or(textErr, binaryErr); err != nil || !v.Identical(fromText) || !v.Identical(fromBinary) {
					t.Errorf("%q is not read again as it was: %v", data, err)
				}
			}
		}
	})
}
