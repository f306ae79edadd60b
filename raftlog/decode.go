package raftlog

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math"

	"polyreme/pgsql/types"
)

// ErrCorrupt is within every error about bytes that no encoder wrote.
var ErrCorrupt = errors.New("corrupt encoding")

// ErrUnknownKind is within the error about an entry that has a kind of operation, or a flag, which this build does not know.
var ErrUnknownKind = fmt.Errorf("%w: this build does not know", ErrCorrupt)

func corrupt(what string) error { return fmt.Errorf("%w: %s", ErrCorrupt, what) }

// Interned strings are few (the statements of the application) and short.
const (
	internStringsMax = 2048
	internBytesMax   = 8 << 10
)

// Decoder decodes entries and keeps one copy of each repeated SQL text, so that
// a known statement costs no allocation. It serves one goroutine. The zero
// Decoder is ready.
type Decoder struct {
	Known   Version // entries of a later version are refused; 0 is Newest
	strings map[string]string
	changes RowChanges
}

// Entry decodes b into e, whose slices it reuses. The bytes of parameters and
// of Expect alias b; strings do not.
func (d *Decoder) Entry(b []byte, e *Entry) error {
	r := reader{b: b}
	version := Version(r.byte())
	if err := CheckVersion("the log", version, cmp.Or(d.Known, Newest)); err != nil {
		return err
	}
	flags := r.uvarint()
	if version == 0 || flags >= entryFlagsEnd || !version.Has(Conditions) && flags >= entryHasWrites {
		return fmt.Errorf("%w an entry of version %d with flags %#x", ErrUnknownKind, version, flags)
	}
	*e = Entry{Settings: e.Settings[:0], Dependencies: e.Dependencies[:0], Operations: e.Operations, Drawn: e.Drawn[:0], Writes: e.Writes[:0]}
	e.ChangesSchema, e.Rehearsed, e.Shares = flags&entryChangesSchema != 0, flags&entryRehearsed != 0, flags&entryShares != 0
	e.Vouched = flags&entryVouched != 0
	if flags&entryHasRequest != 0 {
		e.Request.Session = r.uvarint()
		lane := r.uvarint()
		if lane > math.MaxUint32 {
			return corrupt("lane")
		}
		e.Request.Lane = uint32(lane)
		e.Request.Sequence = r.uvarint()
	}
	if flags >= entryHasDatabase {
		d.brought(&r, flags, e)
	}
	e.Moment.Time = r.varint()
	copy(e.Moment.Seed[:], r.take(len(e.Moment.Seed)))

	for n := r.count(2); n > 0; n-- {
		e.Settings = append(e.Settings, Setting{d.intern(r.bytes()), d.intern(r.bytes())})
	}
	for n := r.count(2); n > 0; n-- {
		relation, version := r.uvarint(), r.uvarint()
		if relation > math.MaxUint32 {
			return corrupt("dependency")
		}
		e.Dependencies = append(e.Dependencies, Dependency{uint32(relation), SchemaVersion(version)})
	}
	n := r.count(5)
	if cap(e.Operations) < n {
		e.Operations = make([]Operation, n)
	}
	e.Operations = e.Operations[:n]
	for i := range e.Operations {
		if r.err != nil {
			break
		}
		d.operation(&r, &e.Operations[i])
	}
	if err := r.end("entry"); err != nil || version.Has(TypedOperations) {
		return err
	}
	return e.undisguise()
}

// brought reads what an entry brings of its session and of where it ran.
func (d *Decoder) brought(r *reader, flags uint64, e *Entry) {
	if flags&entryHasDatabase != 0 {
		e.Database = r.oid()
	}
	if flags&entryHasSnapshot != 0 {
		e.Snapshot = Index(r.uvarint())
	}
	if flags&entryHasOwner != 0 {
		e.Owner = string(r.bytes())
	}
	if flags&entryHasDrawn != 0 {
		e.Drawn, e.LastDrawn = r.drawn(e.Drawn)
	}
	if flags&entryHasValues != 0 {
		e.Values = r.sequences()
	}
	if flags&entryHasSender != 0 {
		e.Sender = r.oid()
	}
	if flags&entryHasXact != 0 {
		if e.Xact = int64(r.uvarint()); e.Xact <= 0 {
			r.fail("transaction id")
		}
	}
	if flags&entryHasWrites != 0 {
		for range r.count(1) {
			e.Writes = append(e.Writes, r.oid())
		}
	}
	if flags&entryHasConditions != 0 {
		for range r.count(2) {
			e.Unchanged = append(e.Unchanged, Condition{r.oid(), Index(r.uvarint())})
		}
	}
	if flags&entryHasNote != 0 {
		e.Note = r.bytes()
	}
}

// DecodeEntry decodes b into a new Entry; see Decoder.Entry for what it aliases.
func DecodeEntry(b []byte) (*Entry, error) {
	e := new(Entry)
	if err := new(Decoder).Entry(b, e); err != nil {
		return nil, err
	}
	return e, nil
}

// Operation is Entry for what AppendOperation has written.
func (d *Decoder) Operation(b []byte, o *Operation) error {
	r := reader{b: b}
	d.operation(&r, o)
	return r.end("operation")
}

func (d *Decoder) operation(r *reader, o *Operation) {
	params := o.Params[:0]
	*o = Operation{Kind: OpKind(r.byte())}
	flags := r.uvarint()
	if !o.Kind.valid() || flags >= opFlagsEnd {
		r.err, r.b = cmp.Or(r.err, fmt.Errorf("%w an operation of kind %d with flags %#x", ErrUnknownKind, o.Kind, flags)), nil
		return
	}
	o.Counts, o.Returns, o.Read = flags&opCounts != 0, flags&opReturns != 0, flags&opRead != 0
	o.Sequences, o.Defers, o.Moves = flags&opSequences != 0, flags&opDefers != 0, flags&opMoves != 0
	o.Upserts = flags&opUpserts != 0
	o.Statement = r.int()
	if flags&opSteps != 0 {
		o.StepsMax = int64(min(r.uvarint(), math.MaxInt64))
	}
	if flags&opStage != 0 {
		o.Stage = r.uvarint()
	}
	if flags&opExpect != 0 {
		o.Expect = r.bytes()
	}
	if flags&opSets != 0 {
		o.Sets = r.int()
	}
	if flags&opInserts != 0 {
		o.Verb = VerbFirst
	}
	if flags&opVerb != 0 {
		o.Verb = r.int()
	}
	if flags&opTable != 0 {
		o.Table = d.intern(r.bytes())
	}
	if flags&opChange != 0 || o.Kind == OpWrite {
		d.change(r, o)
	} else if o.Kind == OpEdit {
		o.Edit = r.edit()
	} else if o.SQL = d.intern(r.bytes()); o.Verb > len(o.SQL) {
		r.fail("verb")
		return
	}
	n := r.count(1)
	if o.Sets > 1 && n%o.Sets != 0 {
		r.fail("parameter sets")
		return
	}
	if cap(params) < n {
		params = make([]types.Value, 0, n)
	}
	for ; n > 0 && r.err == nil; n-- {
		params = append(params, r.value())
	}
	o.Params = params
}

// change reads the RowChange of an operation.
func (d *Decoder) change(r *reader, o *Operation) {
	made, err := d.changes.decode(r.bytes())
	if err != nil || o.Kind != made.Kind {
		r.fail("row change")
		return
	}
	o.Change, o.SQL, o.Table, o.Verb, o.Moves, o.Sets = made.Change, made.SQL, made.Table, made.Verb, made.Moves, max(o.Sets, 1)
}

// intern returns string(b), the same string for the same bytes.
func (d *Decoder) intern(b []byte) string {
	if len(b) > internBytesMax || len(b) == 0 {
		return string(b)
	}
	if s, ok := d.strings[string(b)]; ok {
		return s
	}
	if d.strings == nil || len(d.strings) >= internStringsMax {
		d.strings = make(map[string]string)
	}
	s := string(b)
	d.strings[s] = s
	return s
}

// DecodeValues decodes len(dst) values from b into dst, and returns the rest.
// Bytes of the values alias b.
func DecodeValues(b []byte, dst []types.Value) ([]byte, error) {
	r := reader{b: b}
	for i := range dst {
		r.valueInto(&dst[i])
	}
	return r.b, r.err
}

// DecodeValue is DecodeValues for one value.
func DecodeValue(b []byte, dst *types.Value) ([]byte, error) {
	r := reader{b: b}
	r.valueInto(dst)
	return r.b, r.err
}

// reader reads primitives from b. After the first error it reads zeros.
type reader struct {
	b   []byte
	err error
}

func (r *reader) fail(what string) {
	if r.err == nil {
		r.err = corrupt(what)
	}
	r.b = nil
}

func (r *reader) version(what string) error {
	switch v := r.byte(); {
	case r.err != nil:
		return corrupt(what + " is empty")
	case v > frameVersion:
		return CheckVersion(what, Version(v), frameVersion)
	case v == 0:
		return corrupt(what + " version")
	}
	return nil
}

// end returns the first error, or one when bytes are left.
func (r *reader) end(what string) error {
	if r.err == nil && len(r.b) != 0 {
		r.err = corrupt("bytes after " + what)
	}
	return r.err
}

func (r *reader) byte() byte {
	if len(r.b) == 0 {
		r.fail("truncated")
		return 0
	}
	v := r.b[0]
	r.b = r.b[1:]
	return v
}

func (r *reader) uvarint() uint64 {
	v, n := binary.Uvarint(r.b)
	if n <= 0 {
		r.fail("number")
		return 0
	}
	r.b = r.b[n:]
	return v
}

func (r *reader) varint() int64 {
	v, n := binary.Varint(r.b)
	if n <= 0 {
		r.fail("number")
		return 0
	}
	r.b = r.b[n:]
	return v
}

// int reads a uvarint that is an int32: a small count or index.
func (r *reader) int() int {
	v := r.uvarint()
	if v > math.MaxInt32 {
		r.fail("number out of range")
		return 0
	}
	return int(v)
}

// count reads the number of items that follow, each of at least size bytes.
func (r *reader) count(size int) int {
	v := r.uvarint()
	if v > uint64(len(r.b)/size) {
		r.fail("count")
		return 0
	}
	return int(v)
}

func (r *reader) take(n int) []byte {
	if n > len(r.b) {
		r.fail("truncated")
		return nil
	}
	v := r.b[:n:n]
	r.b = r.b[n:]
	return v
}

func (r *reader) bytes() []byte {
	n := r.uvarint()
	if n > uint64(len(r.b)) {
		r.fail("length")
		return nil
	}
	return r.take(int(n))
}

func (r *reader) value() (v types.Value) {
	r.valueInto(&v)
	return v
}

func (r *reader) valueInto(v *types.Value) {
	switch kind := types.Kind(r.byte()); kind {
	case types.Null:
		v.Set(kind, 0, nil)
	case types.Int:
		v.Set(kind, r.varint(), nil)
	case types.Float:
		if b := r.take(8); b != nil {
			*v = types.FloatValue(math.Float64frombits(binary.LittleEndian.Uint64(b)))
		}
	case types.Text, types.Blob:
		v.Set(kind, 0, r.bytes())
	default:
		r.fail("value kind")
	}
}

// Address is as much of an entry as tells where it goes.
type Address struct {
	Database  uint32
	Shares    bool
	Requested bool // it has a request id
}

// AddressOf reads the head of an encoded entry. One that cannot be read is the first database's to refuse.
func AddressOf(b []byte) Address {
	r := reader{b: b}
	r.byte()
	flags := r.uvarint()
	a := Address{Shares: flags&entryShares != 0, Requested: flags&entryHasRequest != 0}
	if flags&entryHasDatabase != 0 {
		for i := 0; i < 3 && a.Requested; i++ { // session, lane, sequence
			r.uvarint()
		}
		a.Database = r.oid()
	}
	if r.err != nil {
		return Address{}
	}
	return a
}
