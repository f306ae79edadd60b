package types

import (
	"math/bits"

	"polyreme/memory"
	"polyreme/pgwire/pgerr"
)

// ValueBytesMax is the size of the largest value, and of the largest row: what would
// make a larger one fails with 54000 before it is made, on every node alike.
// PostgreSQL's limit is 1 GB; here every node has to have the memory several times.
const ValueBytesMax = 64 << 20

// Meter counts the work that functions do, in units of about a nanosecond: a byte
// copied, a part of a step of a regular expression. Functions charge it as they go;
// whoever runs them gives it work in portions, and decides between two of them
// whether to go on. The zero Meter has no bound.
type Meter struct {
	left int64
	// More is asked when a portion is used up. It returns the next one, or the error
	// with which the function is to end. Nil gives without end.
	More func() (int64, error)
	// Memory is asked before a long value is made. It is nil where the log is applied.
	Memory *memory.Account
}

// Charge counts work that has been done or is about to be. After an error the
// function must end with it.
func (m *Meter) Charge(work int) error {
	if m.left -= int64(work); m.left >= 0 {
		return nil
	}
	return m.refill()
}

func (m *Meter) refill() error {
	if m.More == nil {
		m.left = 1 << 40
		return nil
	}
	for m.left < 0 {
		more, err := m.More()
		if err != nil {
			return err
		}
		m.left += more
	}
	return m.Admit(8 * longBytes) // This stands for the short values of a portion, so that any long statement can be canceled for its memory.
}

// longBytes is the size from which on the budget hears of a value.
const longBytes = 1 << 10

// Admit comes before so many bytes are allocated. It charges no work.
func (m *Meter) Admit(size int) error {
	if size < longBytes {
		return nil
	}
	return m.Memory.Admit(int64(size))
}

// AdmitItems comes before a list of so many values is made.
func (m *Meter) AdmitItems(count int) error { return m.Admit(valueBytes * count) }

// AdmitUnpacking comes before a function works on long values. It may copy them several times, and decode those that are arrays.
func (m *Meter) AdmitUnpacking(values []Value) error {
	bytes, items := 0, 0
	for i := range values {
		bytes, items = bytes+len(values[i].Bytes), items+GuessItems(values[i].Bytes)
	}
	return m.Admit(min(4*bytes, 2*ValueBytesMax) + valueBytes*items)
}

// Left returns what is left of the last portion; less than 0 after more work than that.
func (m *Meter) Left() int64 { return m.left }

// Reset drops what is left of the last portion.
func (m *Meter) Reset() { m.left = 0 }

// Spelled charges for the bytes by which input has made a part of a value longer than its text, as it does with 1e100000.
// The value had size bytes before. The entries of releases were not charged for that, so only a client is. The meter may be nil.
func (m *Meter) Spelled(size, bytes int) error {
	const digitWork = 50
	if m == nil || m.Memory == nil || bytes <= 0 {
		return nil
	} else if err := m.Extend(size, bytes); err != nil {
		return err
	}
	return m.Charge(digitWork * bytes)
}

// Room charges for a value of size bytes that is about to be made, or refuses it.
func (m *Meter) Room(size int) error {
	if size > ValueBytesMax || size < 0 {
		return ValueTooLarge()
	} else if err := m.Admit(size); err != nil {
		return err
	}
	return m.Charge(size)
}

// Extend charges for a value of size bytes that is about to get more, or refuses it.
func (m *Meter) Extend(size, more int) error {
	if size+more > ValueBytesMax {
		return ValueTooLarge()
	}
	if bits.Len(uint(size)) != bits.Len(uint(size+more)) { // A value that grows is admitted whenever it has doubled.
		if err := m.Admit(2 * (size + more)); err != nil {
			return err
		}
	}
	return m.Charge(more)
}

// ValueTooLarge is the error of a value beyond ValueBytesMax.
func ValueTooLarge() *pgerr.Error {
	return pgerr.New(pgerr.ProgramLimitExceeded, "value is too large").
		WithDetail("A value can have at most %d bytes.", ValueBytesMax)
}
