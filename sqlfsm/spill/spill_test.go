package spill

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"polyreme/pgwire/pgerr"
)

// newSpace returns one that must be empty when the test ends.
func newSpace(t *testing.T, memory int64) *Space {
	s := &Space{Dir: t.TempDir(), HashBytes: memory, LimitBytes: -1}
	t.Cleanup(func() {
		if files, _ := os.ReadDir(s.Dir); s.Used() != 0 || s.files != 0 || len(files) > 0 {
			t.Errorf("%d bytes and the files %v are left", s.Used(), files)
		}
	})
	return s
}

func free(int) error { return nil }

// records are short, but for a few that are longer than any buffer. Some are empty.
func records(n int) (all [][]byte) {
	random := rand.New(rand.NewPCG(1, uint64(n)))
	for i := range n {
		record := make([]byte, random.IntN(20)+100_000*(i%1000/999))
		for at := range min(len(record), 20) {
			record[at] = byte(random.IntN(3))
		}
		all = append(all, record)
	}
	return all
}

func TestSorter(t *testing.T) {
	for _, c := range []struct{ records, memory int }{{0, 100}, {1, 1}, {5000, 1 << 30}, {5000, 20_000}, {9000, 50}} { // the last has three levels of runs
		s, want := newSpace(t, 0).NewSorter(int64(c.memory)), records(c.records)
		for _, record := range want {
			if err := s.Add(record); err != nil {
				t.Fatal(err)
			}
		}
		var got [][]byte
		err := s.Drain(free, func(record []byte) error {
			got = append(got, slices.Clone(record))
			return nil
		})
		if slices.SortFunc(want, bytes.Compare); err != nil || !slices.EqualFunc(got, want, bytes.Equal) {
			t.Errorf("%+v: %d records, of which some are wrong: %v", c, len(got), err)
		}
	}
}

// TestTable: rows come in the order in which they were added, wherever they are.
func TestTable(t *testing.T) {
	values := records(4000)
	keyOf := func(i int) string { return []string{"", "frequent", fmt.Sprint(i % 900)}[min(i%7, 2)] }
	for _, memory := range []int64{1 << 30, 50_000, 1} {
		table := NewTable(newSpace(t, memory))
		want := map[string][]int64{"none": nil, "": nil}
		for i, value := range values {
			if key := keyOf(i); key != "" {
				want[key] = append(want[key], int64(i+1))
			}
			if err := table.Add([]byte(keyOf(i)), value); err != nil {
				t.Fatal(err)
			}
		}
		if err := table.Seal(free); err != nil {
			t.Fatal(err)
		}
		read := func(s Scan) (numbers []int64) {
			for {
				value, more, err := s.Next()
				if err != nil || more && !bytes.Equal(value, values[s.Number-1]) {
					t.Fatalf("row %d is wrong: %v", s.Number, err)
				} else if !more {
					return numbers
				}
				numbers = append(numbers, s.Number)
			}
		}
		for key, numbers := range want {
			var scan Scan
			scan.Find(table, []byte(key))
			if got := read(scan); !slices.Equal(got, numbers) {
				t.Errorf("with %d bytes, key %q has the rows %v, want %v", memory, key, got, numbers)
			}
		}
		if got := read(table.All()); len(got) != len(values) || !slices.IsSorted(got) || (table.space.Used() > 0) != (memory < 1<<30) {
			t.Errorf("with %d bytes there are %d rows, and %d bytes on disk", memory, len(got), table.space.Used())
		}
		table.Close()
	}
}

func TestFile(t *testing.T) { testFile(t, newSpace(t, 0)) }

func TestEncryptedFile(t *testing.T) {
	space := newSpace(t, 0)
	space.Encrypted = true
	testFile(t, space)
}

func testFile(t *testing.T, space *Space) {
	random := rand.New(rand.NewPCG(3, 4))
	file, err := space.Create()
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	var want []byte
	for step := range 5000 {
		p := make([]byte, 1+random.IntN([]int{10, 5000, 5000, 2 * bufferBytes}[step%4]))
		at := max(0, len(want)+[]int{0, 0, 0, 0, -random.IntN(100), -random.IntN(2 * tailBytes), random.IntN(100)}[random.IntN(7)])
		switch n := random.IntN(40); {
		case n == 0:
			want, err = want[:min(at, len(want))], file.Truncate(int64(at))
		case n < 15:
			n, err = file.ReadAt(p, int64(at))
			if !bytes.Equal(p[:n], want[min(at, len(want)):min(at+len(p), len(want))]) {
				t.Fatalf("step %d: read %d other bytes at %d of %d", step, n, at, len(want))
			}
		default:
			for i := range p {
				p[i] = byte(step + i)
			}
			want = append(want, make([]byte, max(at+len(p)-len(want), 0))...)
			copy(want[at:], p)
			err = file.WriteAt(p, int64(at))
		}
		if err != nil || file.Size() != int64(len(want)) {
			t.Fatalf("step %d: %d bytes for %d, %v", step, file.Size(), len(want), err)
		}
	}
}

func TestFailures(t *testing.T) {
	s := newSpace(t, 0)
	s.LimitBytes = 100 << 10
	spool := s.NewSpool(0)
	var err error
	for err == nil {
		err = spool.Append(make([]byte, 1000))
	}
	if pgerr.Code(err) != pgerr.ConfigurationLimitExceeded || s.Used() > s.LimitBytes || s.Used() < s.LimitBytes-2*bufferBytes {
		t.Errorf("after %d bytes: %v", s.Used(), err)
	}
	spool.Close()

	s.LimitBytes = -1
	file, err := s.Create()
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if err := file.WriteAt([]byte{1}, 1<<60); pgerr.Code(err) != pgerr.DiskFull {
		t.Errorf("a file that is larger than the disk: %v", err)
	}
	for i := 1; i <= filesMax; i++ {
		more, err := s.Create()
		if (i < filesMax) != (err == nil) {
			t.Fatalf("file %d: %v", i+1, err)
		} else if err == nil {
			defer more.Close()
		}
	}
	if _, err := (&Space{Dir: filepath.Join(s.Dir, "none")}).Create(); pgerr.Code(err) != pgerr.IOError {
		t.Errorf("without a directory: %v", err)
	}
}
