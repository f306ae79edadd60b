package diskspace

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"syscall"
)

// Disk is the file system that a node has its data on. Sizes are in bytes.
type Disk struct {
	Free, Total int64
	// Reserve is kept from writes that add data: for the log, for deleting, and for giving space back.
	Reserve int64
}

// Bounds of the reserve that a disk has unless its operator says otherwise, and of the level that is warned of.
const (
	reserveMin = 64 << 20
	reserveMax = 1 << 30
	warningMax = 8 << 30
)

// Measure returns the disk that a directory is on. A reserve of 0 is a tenth of it, within bounds.
func Measure(dir string, reserve int64) (Disk, error) {
	var fs syscall.Statfs_t
	if err := syscall.Statfs(dir, &fs); err != nil {
		return Disk{}, fmt.Errorf("measure the disk of %s: %w", dir, err)
	}
	d := Disk{Free: int64(fs.Bavail) * int64(fs.Bsize), Total: int64(fs.Blocks) * int64(fs.Bsize)}
	d.Reserve = cmp.Or(reserve, min(max(d.Total/10, reserveMin), reserveMax, d.Total/4))
	return d, nil
}

// known tells whether the disk has a size: some file systems do not say.
func (d Disk) known() bool { return d.Total > 0 }

// Short tells whether the node should do without all space that it can spare.
func (d Disk) Short() bool { return d.known() && d.Free < 2*d.Reserve }

// CheckSpare refuses to put bytes into a directory on the disk that a node can do without, if it would be short then.
func (d Disk) CheckSpare(dir string, bytes int64) error {
	if !d.known() || d.Free-bytes >= 2*d.Reserve {
		return nil
	}
	return fmt.Errorf("the disk of %s is full: it has %s free, and %s are needed", dir, sizeText(d.Free), sizeText(bytes+2*d.Reserve))
}

// Warning says what an operator should know, "" for nothing. The same trouble has the same text.
func (d Disk) Warning() string {
	const remedy = ": free some space, enlarge it, or drop data"
	switch level := max(2*d.Reserve, min(d.Total/10, warningMax)); {
	case !d.known() || d.Free >= level:
		return ""
	case d.Free < d.Reserve:
		return fmt.Sprintf("the disk has less than its reserve of %s free, so that writes which add data fail on all nodes", sizeText(d.Reserve)) + remedy
	default:
		return fmt.Sprintf("the disk has less than %s free, and writes will fail at %s", sizeText(level), sizeText(d.Reserve)) + remedy
	}
}

// room is how much a write may take. One that adds no data may use most of the reserve.
func (d Disk) room(adds bool) int64 {
	if adds {
		return d.Free - d.Reserve
	}
	return d.Free - d.Reserve/4
}

func sizeText(bytes int64) string {
	if bytes < 10<<20 {
		return fmt.Sprintf("%d kB", (bytes+1023)>>10)
	}
	return fmt.Sprintf("%d MB", bytes>>20)
}

// report is what a node tells others: its disk, how much the writes of its clients that are under way will take of
// each, and its name. It is four int64, big endian, and the name.
type report struct {
	Disk
	pending int64
	name    string
}

const reportBytes = 4 * 8

func (r report) encode() (b []byte) {
	for _, n := range [...]int64{r.Free, r.Total, r.Reserve, r.pending} {
		b = binary.BigEndian.AppendUint64(b, uint64(n))
	}
	return append(b, r.name...)
}

func decodeReport(b []byte) (r report, ok bool) {
	if len(b) < reportBytes {
		return r, false
	}
	for i, n := range [...]*int64{&r.Free, &r.Total, &r.Reserve, &r.pending} {
		*n = int64(binary.BigEndian.Uint64(b[8*i:]))
	}
	r.name = string(b[reportBytes:])
	return r, true
}
