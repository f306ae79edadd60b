package durable

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestShortenTakesSteps(t *testing.T) {
	var lengths []int64
	err := Shorten(2*FreedBytes+9, 5, func(length int64) error {
		lengths = append(lengths, length)
		return nil
	})
	if want := []int64{FreedBytes + 9, 9, 5}; err != nil || !slices.Equal(lengths, want) {
		t.Errorf("got %v, %v; want %v", lengths, err, want)
	}
	if err := Shorten(2*FreedBytes, 0, func(int64) error { return os.ErrClosed }); !errors.Is(err, os.ErrClosed) {
		t.Errorf("a failure gives %v", err)
	}
}

func TestBehindLetsLittleGather(t *testing.T) {
	f, err := os.Create(filepath.Join(t.TempDir(), "large"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	w := Writer(f).(*writer)
	for range 10 {
		if _, err := w.Write(make([]byte, behindBytes/3)); err != nil || w.bytes >= behindBytes {
			t.Fatalf("%d bytes have gathered: %v", w.bytes, err)
		}
	}
	if info, err := f.Stat(); err != nil || info.Size() != 10*(behindBytes/3) {
		t.Errorf("the file is %v: %v", info, err)
	}
}
