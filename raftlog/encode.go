package raftlog

import (
	"cmp"
	"encoding/binary"
	"math"

	"polyreme/pgsql/types"
)

// frameVersion is the first byte of the encodings of batches and results.
const frameVersion = 1

const (
	entryChangesSchema = 1 << iota
	entryHasRequest
	entryRehearsed
	entryHasDatabase
	entryHasSnapshot
	entryHasOwner
	entryHasDrawn
	entryHasValues
	entryHasSender
	entryHasXact

	entryShares
	entryHasWrites
	entryHasConditions
	entryVouched
	entryHasNote
	entryFlagsEnd
)

const (
	opCounts = 1 << iota
	opReturns
	opRead
	opExpect
	opStage
	opSets
	opInserts // or updates, with the verb first
	opVerb
	opSequences
	opDefers
	opTable
	opSteps
	opMoves
	opUpserts
	opChange

	opFlagsEnd
)

func bitIf(on bool, bit uint64) uint64 {
	if on {
		return bit
	}
	return 0
}

// EncodeEntry returns the encoding of e in a slice of its own.
func EncodeEntry(e *Entry) []byte { return EncodeEntryAs(Newest, e) }

// EncodeEntryAs is EncodeEntry for a cluster in which a version is in force.
func EncodeEntryAs(version Version, e *Entry) []byte {
	if version = cmp.Or(e.Format, version); !version.Has(TypedOperations) {
		e = e.disguised()
	}
	return appendEntry(make([]byte, 0, e.SizeMax()), version, e)
}

// AppendEntry appends the encoding of e to dst.
func AppendEntry(dst []byte, e *Entry) []byte { return appendEntry(dst, Newest, e) }

func appendEntry(dst []byte, version Version, e *Entry) []byte {
	flags := bitIf(e.ChangesSchema, entryChangesSchema) | bitIf(!e.Request.IsZero(), entryHasRequest) |
		bitIf(e.Rehearsed, entryRehearsed) | bitIf(e.Database != 0, entryHasDatabase) | bitIf(e.Shares, entryShares) |
		bitIf(e.Snapshot != 0, entryHasSnapshot) | bitIf(e.Owner != "", entryHasOwner) |
		bitIf(len(e.Drawn) > 0, entryHasDrawn) | bitIf(len(e.Values) > 0, entryHasValues) |
		bitIf(e.Sender != 0, entryHasSender) | bitIf(e.Xact != 0, entryHasXact)
	if version.Has(Conditions) {
		flags |= bitIf(len(e.Writes) > 0, entryHasWrites) | bitIf(len(e.Unchanged) > 0, entryHasConditions) | bitIf(e.Vouched, entryVouched) |
			bitIf(len(e.Note) > 0, entryHasNote)
	}
	dst = binary.AppendUvarint(append(dst, byte(version)), flags)
	if flags&entryHasRequest != 0 {
		dst = binary.AppendUvarint(dst, e.Request.Session)
		dst = binary.AppendUvarint(dst, uint64(e.Request.Lane))
		dst = binary.AppendUvarint(dst, e.Request.Sequence)
	}
	if flags >= entryHasDatabase {
		dst = appendBrought(dst, version, flags, e)
	}
	dst = binary.AppendVarint(dst, e.Moment.Time)
	dst = append(dst, e.Moment.Seed[:]...)
	dst = binary.AppendUvarint(dst, uint64(len(e.Settings)))
	for i := range e.Settings {
		dst = appendString(dst, e.Settings[i].Name)
		dst = appendString(dst, e.Settings[i].Value)
	}
	dst = binary.AppendUvarint(dst, uint64(len(e.Dependencies)))
	for i := range e.Dependencies {
		dst = binary.AppendUvarint(dst, uint64(e.Dependencies[i].Relation))
		dst = binary.AppendUvarint(dst, uint64(e.Dependencies[i].Version))
	}
	dst = binary.AppendUvarint(dst, uint64(len(e.Operations)))
	for i := range e.Operations {
		dst = appendOperation(dst, version, &e.Operations[i])
	}
	return dst
}

// VerbFirst is Operation.Verb of a text that begins with INSERT or UPDATE.
const VerbFirst = len("INSERT")

// appendBrought appends what an entry brings of its session and of where it ran.
func appendBrought(dst []byte, version Version, flags uint64, e *Entry) []byte {
	if flags&entryHasDatabase != 0 {
		dst = binary.AppendUvarint(dst, uint64(e.Database))
	}
	if flags&entryHasSnapshot != 0 {
		dst = binary.AppendUvarint(dst, uint64(e.Snapshot))
	}
	if flags&entryHasOwner != 0 {
		dst = appendString(dst, e.Owner)
	}
	if flags&entryHasDrawn != 0 {
		dst = appendDrawn(dst, e.Drawn, e.LastDrawn)
	}
	if flags&entryHasValues != 0 {
		dst = appendSequences(dst, e.Values)
	}
	if flags&entryHasSender != 0 {
		dst = binary.AppendUvarint(dst, uint64(e.Sender))
	}
	if flags&entryHasXact != 0 {
		dst = binary.AppendUvarint(dst, uint64(e.Xact))
	}
	if flags&entryHasWrites != 0 {
		dst = binary.AppendUvarint(dst, uint64(len(e.Writes)))
		for _, table := range e.Writes {
			dst = binary.AppendUvarint(dst, uint64(relationIn(version, table)))
		}
	}
	if flags&entryHasConditions != 0 {
		dst = binary.AppendUvarint(dst, uint64(len(e.Unchanged)))
		for _, c := range e.Unchanged {
			dst = binary.AppendUvarint(binary.AppendUvarint(dst, uint64(relationIn(version, c.Relation))), uint64(c.Index))
		}
	}
	if flags&entryHasNote != 0 {
		dst = appendBytes(dst, e.Note)
	}
	return dst
}

// AppendOperation appends the encoding of one operation, which Decoder.Operation reads.
func AppendOperation(dst []byte, o *Operation) []byte { return appendOperation(dst, Newest, o) }

func appendOperation(dst []byte, version Version, o *Operation) []byte {
	if !version.Has(TreeWrites) {
		o = o.inFormat7()
	}
	flags := bitIf(o.Counts, opCounts) | bitIf(o.Returns, opReturns) | bitIf(o.Read, opRead) | bitIf(o.Expect != nil, opExpect) |
		bitIf(o.Stage != 0, opStage) | bitIf(o.Sets > 1, opSets) | bitIf(o.Sequences, opSequences) | bitIf(o.Defers, opDefers) |
		bitIf(o.StepsMax > 0 && version.Has(StepLimits), opSteps) | bitIf(o.Upserts && version.Has(OldestViolations), opUpserts)
	if o.Kind == OpWrite || o.Kind == OpChangeRow && o.Change != nil && version.Has(TypedRowChanges) {
		flags |= opChange
	} else {
		flags |= bitIf(o.Verb == VerbFirst, opInserts) | bitIf(o.Verb != 0 && o.Verb != VerbFirst, opVerb) |
			bitIf(o.Table != "", opTable) | bitIf(o.Moves && version.Has(RowMoves), opMoves)
	}
	dst = binary.AppendUvarint(append(dst, byte(o.Kind)), flags)
	dst = binary.AppendUvarint(dst, uint64(o.Statement))
	if flags&opSteps != 0 {
		dst = binary.AppendUvarint(dst, uint64(o.StepsMax))
	}
	if flags&opStage != 0 {
		dst = binary.AppendUvarint(dst, o.Stage)
	}
	if flags&opExpect != 0 {
		dst = appendBytes(dst, o.Expect)
	}
	if flags&opSets != 0 {
		dst = binary.AppendUvarint(dst, uint64(o.Sets))
	}
	if flags&opVerb != 0 {
		dst = binary.AppendUvarint(dst, uint64(o.Verb))
	}
	if flags&opTable != 0 {
		dst = appendString(dst, o.Table)
	}
	if flags&opChange != 0 {
		var room [64]byte
		dst = appendBytes(dst, o.Change.append(room[:0]))
	} else if o.Kind == OpEdit {
		dst = appendEdit(dst, o.Edit)
	} else {
		dst = appendString(dst, o.SQL)
	}
	dst = binary.AppendUvarint(dst, uint64(len(o.Params)))
	return AppendValues(dst, o.Params)
}

// AppendValues appends the encodings of values to dst, without a count.
func AppendValues(dst []byte, values []types.Value) []byte {
	for i := range values {
		dst = AppendValue(dst, values[i])
	}
	return dst
}

// AppendValue appends the encoding of v to dst.
func AppendValue(dst []byte, v types.Value) []byte {
	dst = append(dst, byte(v.Kind))
	switch v.Kind {
	case types.Int:
		return binary.AppendVarint(dst, v.Int64())
	case types.Float:
		return binary.LittleEndian.AppendUint64(dst, math.Float64bits(v.Float64()))
	case types.Text, types.Blob:
		return appendBytes(dst, v.Bytes)
	}
	return dst
}

func appendString(dst []byte, s string) []byte {
	return append(binary.AppendUvarint(dst, uint64(len(s))), s...)
}

func appendBytes(dst, b []byte) []byte {
	return append(binary.AppendUvarint(dst, uint64(len(b))), b...)
}

// Upper bounds of encoded parts, for one allocation per entry.
const (
	entryHeaderBytes     = 3 + 3*binary.MaxVarintLen64 + binary.MaxVarintLen64 + 16 + 3*5
	operationHeaderBytes = 3 + 5*5 + 2*binary.MaxVarintLen64
	valueHeaderBytes     = 1 + 5
	valueNumberBytes     = 1 + binary.MaxVarintLen64
)

// SizeMax returns a close upper bound of the length of the entry's encoding.
func (e *Entry) SizeMax() int {
	n := entryHeaderBytes + (len(e.Dependencies)+len(e.Unchanged)+len(e.Writes))*15 + len(e.Owner) + len(e.Note) + binary.MaxVarintLen32 + 16*len(e.Drawn)
	for i := range e.Settings {
		n += 10 + len(e.Settings[i].Name) + len(e.Settings[i].Value)
	}
	for i := range e.Operations {
		n += e.Operations[i].SizeMax()
	}
	return n
}

// SizeMax returns a close upper bound of what the operation takes in its entry.
func (o *Operation) SizeMax() int {
	n := operationHeaderBytes + len(o.SQL) + len(o.Expect) + len(o.Table)
	if o.Kind == OpWrite {
		n += o.Change.bytes
	} else if o.Kind == OpEdit {
		n += editBytesMax(o.Edit)
	}
	for i := range o.Params {
		if b := o.Params[i].Bytes; b != nil {
			n += valueHeaderBytes + len(b)
		} else {
			n += valueNumberBytes
		}
	}
	return n
}
