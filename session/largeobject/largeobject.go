// Package largeobject implements the functions on large objects as statements over pg_largeobject,
// which are a part of the caller's transaction like any other.
// https://www.postgresql.org/docs/15/largeobjects.html
package largeobject

import (
	"cmp"
	"io"
	"math"
	"slices"
	"strings"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Host is the session.
type Host interface {
	// System runs a statement as the system, and returns its rows.
	System(sql string, params ...types.Value) ([][]types.Value, error)
	// SystemOnce is System for a statement that will not come again.
	SystemOnce(sql string) ([][]types.Value, error)
	// BeyondSnapshot lets the statements up to done lock and delete the newest rows, as PostgreSQL does for large objects.
	BeyondSnapshot() (done func())
	NewOID() (uint32, error)
	// CheckWritable refuses a command in a transaction that is read-only.
	CheckWritable(command string) error
	Role() uint32 // the current one
	// DefaultACL returns the privileges that its new objects get, or nil for the usual ones.
	DefaultACL() acl.List
	// May tells whether it has all of some privileges on an object; for none, whether it owns it.
	May(owner uint32, list acl.List, all acl.Rights) bool
}

// The modes of lo_open.
const (
	invWrite = 0x20000
	invRead  = 0x40000
)

const descriptorsMax = 1 << 16

// Descriptors are the open objects of a transaction, nil where one is closed.
type Descriptors []*descriptor

type descriptor struct {
	oid    types.Value
	at     int64
	writes bool
}

// Call runs the function with PostgreSQL's prosrc name.
func (all *Descriptors) Call(h Host, function string, a []types.Value) (types.Value, error) {
	if command := writingCommand(function, a); command != "" {
		if err := h.CheckWritable(command); err != nil {
			return types.Value{}, err
		}
	}
	o := object{h, a[0]}
	switch function {
	case "be_lo_creat":
		return create(h, types.IntValue(0), nil)
	case "be_lo_create":
		return create(h, a[0], nil)
	case "be_lo_from_bytea":
		return create(h, a[0], a[1].Bytes)
	case "be_lo_open":
		return all.open(o, a[1].Int64())
	case "be_lo_unlink":
		for i, d := range *all {
			if d != nil && d.oid.Identical(o.oid) {
				(*all)[i] = nil
			}
		}
		return types.IntValue(1), o.unlink()
	case "be_lo_get":
		return o.get(0, math.MaxInt32)
	case "be_lo_get_fragment":
		return o.get(a[1].Int64(), a[2].Int64())
	case "be_lo_put":
		return types.TextValue(""), o.put(a[1].Int64(), a[2].Bytes)
	}
	n := a[0].Int64()
	if n < 0 || n >= int64(len(*all)) || (*all)[n] == nil {
		return types.Value{}, pgerr.New(pgerr.UndefinedObject, "invalid large-object descriptor: %d", n)
	}
	if function == "be_lo_close" {
		(*all)[n] = nil
		return types.IntValue(0), nil
	}
	return (*all)[n].call(h, function, a)
}

// writingCommand returns what messages call a call that writes, or may be followed by writes. It returns "" for other calls.
func writingCommand(function string, a []types.Value) string {
	switch name := strings.TrimPrefix(function, "be_"); name {
	case "lo_creat", "lo_create", "lo_from_bytea", "lo_put", "lo_truncate", "lo_truncate64", "lo_unlink", "lowrite":
		return name + "()"
	case "lo_open":
		if a[1].Int64()&invWrite != 0 {
			return "lo_open(INV_WRITE)"
		}
	}
	return ""
}

func (all *Descriptors) open(o object, mode int64) (types.Value, error) {
	if mode&(invRead|invWrite) == 0 {
		return types.Value{}, pgerr.New(pgerr.InvalidParameterValue, "invalid flags for opening a large object: %d", mode)
	}
	if err := o.check(mode); err != nil {
		return types.Value{}, err
	}
	n := slices.Index(*all, nil)
	if n < 0 {
		if n = len(*all); n == descriptorsMax {
			return types.Value{}, pgerr.New(pgerr.ProgramLimitExceeded, "too many open large objects")
		}
		*all = append(*all, nil)
	}
	(*all)[n] = &descriptor{oid: o.oid, writes: mode&invWrite != 0}
	return types.IntValue(int64(n)), nil
}

func (d *descriptor) call(h Host, function string, a []types.Value) (v types.Value, err error) {
	o := object{h, d.oid}
	switch function {
	case "be_loread":
		data, err := o.read(d.at, max(0, a[1].Int64()))
		d.at += int64(len(data))
		return types.BlobValue(data), err
	case "be_lo_lseek", "be_lo_lseek64":
		err = d.seek(o, a[1].Int64(), a[2].Int64())
		fallthrough
	case "be_lo_tell", "be_lo_tell64":
		if err == nil && d.at > math.MaxInt32 && !strings.HasSuffix(function, "64") {
			err = pgerr.New(pgerr.NumericValueOutOfRange, "%s result out of range for large-object descriptor %d", function[len("be_"):], a[0].Int64())
		}
		return types.IntValue(d.at), err
	}
	if !d.writes {
		return v, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "large object descriptor %d was not opened for writing", a[0].Int64())
	} else if err := o.hold(); err != nil {
		return v, err
	}
	if function != "be_lowrite" {
		return types.IntValue(0), o.truncate(a[1].Int64())
	}
	if err = o.write(d.at, a[1].Bytes); err == nil {
		d.at += int64(len(a[1].Bytes))
	}
	return types.IntValue(int64(len(a[1].Bytes))), err
}

func (d *descriptor) seek(o object, offset, whence int64) (err error) {
	var from int64
	switch whence {
	case io.SeekStart:
	case io.SeekCurrent:
		from = d.at
	case io.SeekEnd:
		from, err = o.size()
	default:
		err = pgerr.New(pgerr.InvalidParameterValue, "invalid whence setting: %d", whence)
	}
	if err = cmp.Or(err, checkTarget("seek", from+offset)); err == nil {
		d.at = from + offset
	}
	return err
}
