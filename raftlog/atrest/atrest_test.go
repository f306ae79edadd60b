package atrest

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
)

func TestSeal(t *testing.T) {
	key, plain := NewKey(NewSecret()), []byte("a row of a table")
	sealed := key.Seal(plain, []byte("label"))
	if bytes.Contains(sealed, plain) || bytes.Equal(sealed, key.Seal(plain, []byte("label"))) {
		t.Errorf("the sealed bytes %q show the text, or are the same each time", sealed)
	}
	refused := func(what string, k *Key, data []byte, label string) {
		if _, err := k.Open(bytes.Clone(data), []byte(label)); !errors.Is(err, ErrNotAuthentic) {
			t.Errorf("Open with %s: %v", what, err)
		}
	}
	refused("another key", NewKey(NewSecret()), sealed, "label")
	refused("another label", key, sealed, "other")
	for i := range sealed {
		refused("a part", key, sealed[:i], "label")
		sealed[i] ^= 1
		refused("a flipped bit", key, sealed, "label")
		sealed[i] ^= 1
	}
	if got, err := key.Open(sealed, []byte("label")); err != nil || !bytes.Equal(got, plain) {
		t.Errorf("Open = %q, %v", got, err)
	}
}

// TestFormatIsPinned: files that a release has encrypted must open for ever.
func TestFormatIsPinned(t *testing.T) {
	key := NewKey(Secret{1, 2, 3})
	got := key.ID()
	for _, l := range []Layout{Pages, WAL, Sums} {
		_, to := l.Cover(0, 10_000)
		blocks := bytes.Repeat([]byte{7}, int(to))
		key.Encrypt(l, blocks, 0)
		sum := sha256.Sum256(blocks)
		got += fmt.Sprintf(" %x", sum[:6])
	}
	if want := "78bf6863ff91f1d7 ecf202c66ea4 ccaef7a8dbf4 88bbc959af71"; got != want {
		t.Errorf("the id and the digests are %s, want %s", got, want)
	}
	sealed, _ := hex.DecodeString("12520d69f297a592fdbaf781633d63db1e6ac22c77eb297abb469b6efb53268aabb8e37406f6859ccd6220d7d822")
	if plain, err := key.Open(sealed, []byte(fileLabel)); string(plain) != "pinned" {
		t.Errorf("Open = %q, %v; a new seal is %x", plain, err, key.Seal([]byte("pinned"), []byte(fileLabel)))
	}
}

// TestFile compares random reads, writes and truncations with those of a slice.
func TestFile(t *testing.T) {
	for _, l := range []Layout{Pages, WAL} {
		raw, err := os.Create(filepath.Join(t.TempDir(), "file"))
		if err != nil {
			t.Fatal(err)
		}
		defer raw.Close()
		file, random := NewKey(NewSecret()).File(raw, l), rand.New(rand.NewPCG(1, uint64(l)))
		var want []byte
		for step := range 1500 {
			p := make([]byte, 1+random.IntN([]int{30, PageBytes, 3 * PageBytes, 3 * pieceBytes}[step%4]))
			at := random.IntN(len(want) + 2*PageBytes)
			if step%5 == 0 {
				from, _ := l.block(int64(at))
				at = int(from)
			}
			switch n := random.IntN(10); {
			case n == 0 && at < len(want):
				want, err = want[:at], file.Truncate(int64(at))
			case n < 5:
				there := want[min(at, len(want)):min(at+len(p), len(want))]
				n, err = file.ReadAt(p, int64(at))
				if !bytes.Equal(p[:n], there) || (err == io.EOF) != (n < len(p)) {
					t.Fatalf("layout %d, step %d: read %d other bytes at %d of %d: %v", l, step, n, at, len(want), err)
				}
				err = nil
			default:
				copy(p, bytes.Repeat([]byte(fmt.Sprint("marker", step)), len(p)/7+1))
				want = append(want, make([]byte, max(at+len(p)-len(want), 0))...)
				copy(want[at:], p)
				_, err = file.WriteAt(p, int64(at))
			}
			if err != nil {
				t.Fatal(err)
			}
			_, end := l.Cover(0, len(want))
			want = append(want, make([]byte, int(end)-len(want))...)
		}
		if stored, err := os.ReadFile(raw.Name()); err != nil || len(stored) != len(want) || bytes.Contains(stored, []byte("marker")) {
			t.Errorf("layout %d: the file has %d bytes for %d, or shows the text: %v", l, len(stored), len(want), err)
		}
	}
}

func BenchmarkPage(b *testing.B) {
	key, page := NewKey(NewSecret()), make([]byte, PageBytes)
	b.ReportAllocs()
	for b.Loop() {
		key.Encrypt(Pages, page, 0)
	}
}
