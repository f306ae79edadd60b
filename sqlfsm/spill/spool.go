package spill

import (
	"encoding/binary"
	"io"
	"slices"

	"polyreme/memory"
)

// bufferBytes is how much is written at once.
const bufferBytes = 32 << 10

// Spool is a list of records that grows at its end. Each is its length as a uvarint, and its bytes.
type Spool struct {
	space  *Space
	memory int64  // up to how many bytes it needs no file
	file   *File  // nil until then
	tail   []byte // what follows the file
	hold   memory.Hold
	number uint64 // 0 until it is asked for
}

// NewSpool returns an empty one, which makes a file when it has more than some bytes.
func (s *Space) NewSpool(memory int64) *Spool {
	return &Spool{space: s, memory: max(memory, bufferBytes)}
}

// Number returns that by which its space finds the spool until it is closed.
func (s *Spool) Number() uint64 {
	if space := s.space; s.number == 0 {
		if space.numbered == nil {
			space.numbered = map[uint64]*Spool{}
		}
		space.numbers++
		s.number, space.numbered[space.numbers] = space.numbers, s
	}
	return s.number
}

// Spool returns the one with a Number, or nil. It takes nil.
func (s *Space) Spool(number uint64) *Spool {
	if s == nil {
		return nil
	}
	return s.numbered[number]
}

// Size is the place of the next record.
func (s *Spool) Size() int64 { return s.written() + int64(len(s.tail)) }

func (s *Spool) written() int64 {
	if s.file == nil {
		return 0
	}
	return s.file.Size()
}

// Append adds a copy of a record. After an error the spool is as it was.
func (s *Spool) Append(record []byte) error {
	if needed := len(record) + binary.MaxVarintLen32; cap(s.tail)-len(s.tail) < needed {
		if err := s.grow(needed); err != nil {
			return err
		}
	}
	before := len(s.tail)
	s.tail = append(binary.AppendUvarint(s.tail, uint64(len(record))), record...)
	if int64(len(s.tail)) <= s.memory {
		return nil
	}
	err := s.writeTail()
	if err != nil {
		s.tail = s.tail[:before]
	}
	return err
}

// grow makes room for so many more bytes. It doubles a long tail, which append would grow only by a quarter.
func (s *Spool) grow(needed int) error {
	size := func() int { return max(len(s.tail), int(min(int64(2*len(s.tail)), s.memory))) + needed }
	if s.file == nil && !s.hold.Fits(s.space.Memory(), int64(size())) {
		if err := s.writeTail(); err != nil {
			return err
		}
	}
	s.tail = append(make([]byte, 0, size()), s.tail...)
	return nil
}

// writeTail moves it to the file. From then on the spool keeps only a buffer.
func (s *Spool) writeTail() (err error) {
	if s.file == nil {
		s.file, err = s.space.Create()
	}
	if err == nil {
		err = s.file.WriteAt(s.tail, s.file.Size())
	}
	if err != nil {
		return err
	}
	s.hold.Close()
	if s.tail, s.memory = s.tail[:0], bufferBytes; cap(s.tail) > 4*bufferBytes {
		s.tail = nil
	}
	return nil
}

// readAt fills p, which ends within the spool.
func (s *Spool) readAt(p []byte, at int64) error {
	if in := min(s.written()-at, int64(len(p))); in > 0 {
		n, err := s.file.ReadAt(p[:in], at)
		if err == nil && int64(n) < in {
			err = failure("read from", io.ErrUnexpectedEOF)
		}
		if p, at = p[in:], at+in; err != nil || len(p) == 0 {
			return err
		}
	}
	copy(p, s.tail[at-s.written():])
	return nil
}

// Close drops the records. It is idempotent, and takes nil.
func (s *Spool) Close() {
	if s == nil {
		return
	}
	delete(s.space.numbered, s.number)
	s.hold.Close()
	if s.tail = nil; s.file != nil {
		s.file.Close()
	}
}

// Reader gives the records of a spool from some place on, also those that are added meanwhile.
type Reader struct {
	spool  *Spool
	ahead  int    // how many bytes it reads at once
	at     int64  // the place after rest
	rest   []byte // read and not given
	buffer []byte // that rest is in
}

// NewReader returns one at a place that Size has given, which reads so many bytes at once.
func (s *Spool) NewReader(at int64, ahead int) *Reader {
	return &Reader{spool: s, ahead: max(ahead, binary.MaxVarintLen64), at: at}
}

// Place is that of the next record.
func (r *Reader) Place() int64 { return r.at - int64(len(r.rest)) }

// MoveTo goes to a place that Size has given.
func (r *Reader) MoveTo(at int64) {
	if back := r.at - at; back >= 0 && back <= int64(len(r.buffer)) {
		r.rest = r.buffer[int64(len(r.buffer))-back:]
	} else {
		r.at, r.rest, r.buffer = at, nil, r.buffer[:0]
	}
}

// Next returns a record, which is valid until the next call; ok is false at the end.
func (r *Reader) Next() (record []byte, ok bool, err error) {
	for {
		size, n := binary.Uvarint(r.rest)
		if n > 0 && size <= uint64(len(r.rest)-n) {
			record, r.rest = r.rest[n:n+int(size)], r.rest[n+int(size):]
			return record, true, nil
		}
		from, end := r.Place(), r.spool.Size()
		switch {
		case from == end:
			return nil, false, nil
		case n < 0 || r.at >= end || size > uint64(end-from):
			return nil, false, failure("read from", io.ErrUnexpectedEOF)
		}
		want := int(min(max(int64(r.ahead), int64(n)+int64(size)), end-from))
		if want > cap(r.buffer) {
			if err := r.spool.space.Memory().Admit(int64(want)); err != nil {
				return nil, false, err
			}
		}
		r.buffer = slices.Grow(r.buffer[:0], want)[:want]
		if err := r.spool.readAt(r.buffer, from); err != nil {
			r.at, r.rest, r.buffer = from, nil, nil
			return nil, false, err
		}
		r.at, r.rest = from+int64(want), r.buffer
	}
}
