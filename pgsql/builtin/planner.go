package builtin

import (
	"encoding/binary"
	"hash/crc32"
	"math"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// Functions that read Env.Changed.
const (
	UpdateOnce = "pg_update_once"
	RowUpdated = "pg_row_updated"
)

// NoRowID is the function whose value takes the place of a NULL in SQLite's rowid, which
// would be numbered.
const NoRowID = "pg_no_rowid"

// NullRowNumber is what it gives while Env.Noting.
const NullRowNumber = math.MinInt64

// registerPlanner registers what the planner emits besides functions of
// PostgreSQL:
//
//	pg_raise(code, message)       fails; up to six more arguments are the error's
//	                              detail, schema, table, column, constraint, hint
//	pg_parameter(list, n)         a parameter that is bound in a list (sqlite.BindAll)
//	pg_update_once(row)           true; fails where the statement has inserted or
//	                              updated the row (ON CONFLICT DO UPDATE)
//	pg_row_updated(row)           whether the statement has updated the row, and not
//	                              inserted it
//	pg_rival(row)                 false; prepared transactions of format 6 have it in their upserts
//	pg_sample(row, percent, seed) whether TABLESAMPLE takes a row
//	pg_sample_size(count)         the count, if TABLESAMPLE can take so many rows
//	pg_new_version()              Env.RowVersion
//	pg_row_version(row)           xmin in a table without versions: a number for the content of a row
//	pg_equal_key(x, type, other)  EqualKey
//	row_value(fields, value, ...) a row (types.AppendRecord); fields describes them
func registerPlanner(r *registry) {
	// Volatile, as SQLite compares each constant call with all others of a statement.
	r.supportVolatile("pg_parameter", false, func(_ *Env, a []types.Value) (types.Value, error) {
		return sqlite.Listed(a[0].Bytes, a[1].Int64()), nil
	})
	r.supportVolatile("pg_raise", false, func(_ *Env, a []types.Value) (types.Value, error) {
		e := &pgerr.Error{}
		fields := [...]*string{&e.Code, &e.Message, &e.Detail, &e.Schema, &e.Table, &e.Column, &e.Constraint, &e.Hint}
		for i := range min(len(a), len(fields)) {
			*fields[i] = string(a[i].Bytes)
		}
		return types.Value{}, e
	})
	r.supportVolatile(NoRowID, false, func(e *Env, _ []types.Value) (types.Value, error) {
		if e.Noting {
			return types.IntValue(NullRowNumber), nil
		}
		return types.TextValue(""), nil // no rowid: SQLite refuses the row
	})
	r.supportVolatile(UpdateOnce, false, func(e *Env, a []types.Value) (types.Value, error) {
		if changed, _ := e.Changed.has(a[0].Int64()); changed {
			return types.Value{}, pgerr.New(pgerr.CardinalityViolation, "ON CONFLICT DO UPDATE command cannot affect row a second time").
				WithHint("Ensure that no rows proposed for insertion within the same command have duplicate constrained values.")
		}
		return types.BoolValue(true), nil
	})
	r.supportVolatile(RowUpdated, false, func(e *Env, a []types.Value) (types.Value, error) {
		_, updated := e.Changed.has(a[0].Int64())
		return types.BoolValue(updated), nil
	})
	r.supportVolatile("pg_rival", false, func(*Env, []types.Value) (types.Value, error) {
		return types.BoolValue(false), nil
	})
	r.support(NewVersion, false, func(e *Env, _ []types.Value) (types.Value, error) { return types.IntValue(e.RowVersion), nil })
	r.support("pg_row_version", true, func(_ *Env, a []types.Value) (types.Value, error) {
		return types.IntValue(firstXact + int64(crc32.ChecksumIEEE(a[0].Bytes))%(math.MaxUint32-firstXact)), nil
	})
	r.support("pg_sample", false, sampled)
	r.support("pg_sample_size", false, sampleSize)
	r.support("row_value", false, rowValue)
	r.support("row_field", true, rowField)
	r.support(EqualKey, true, equalKey)
}

// firstXact is PostgreSQL's FirstNormalTransactionId: smaller numbers mean something else.
const firstXact = 3

// NewVersion is the name of the function that gives Env.RowVersion.
const NewVersion = "pg_new_version"

// VersionAt returns the version of the rows that the transaction of a moment writes. It is known before the transaction has its place in
// the log, and takes four bytes in a row. Two transactions have the same with a chance of one in two billion.
func VersionAt(moment raftlog.Moment) int64 {
	sum := crc32.ChecksumIEEE(binary.LittleEndian.AppendUint64(moment.Seed[:], uint64(moment.Time)))
	return firstXact + int64(sum)%(math.MaxInt32-firstXact)
}

// rowValue makes a row of values. The first argument has the description of each
// field, with its length before it.
func rowValue(e *Env, a []types.Value) (types.Value, error) {
	fields, size := a[0].Bytes, len(a[0].Bytes)
	for i := range a[1:] {
		size += valueOverhead + len(a[i+1].Bytes)
	}
	b, err := e.room(size)
	if err != nil {
		return types.Value{}, err
	}
	for _, v := range a[1:] {
		size, n := binary.Uvarint(fields)
		if n <= 0 || size > uint64(len(fields)-n) {
			return types.Value{}, pgerr.New(pgerr.InternalError, "fields of a row are not described")
		}
		b = types.AppendRecord(b, fields[n:n+int(size)], v)
		fields = fields[n+int(size):]
	}
	return e.text(b), nil
}

// rowField is field number a[1] of the row a[0], from 0 on.
func rowField(_ *Env, a []types.Value) (types.Value, error) {
	r := types.ReadRecord(a[0].Bytes)
	for range a[1].Int64() + 1 {
		if !r.Next() {
			return types.Value{}, r.Err()
		}
	}
	return r.Value, nil
}

func sampled(_ *Env, a []types.Value) (types.Value, error) {
	switch percent := a[1].Float8(); {
	case a[1].IsNull():
		return types.Value{}, pgerr.New(pgerr.InvalidTablesampleArgument, "TABLESAMPLE parameter cannot be null")
	case a[2].IsNull():
		return types.Value{}, pgerr.New(pgerr.InvalidTablesampleRepeat, "TABLESAMPLE REPEATABLE parameter cannot be null")
	case percent >= 0 && percent <= 100:
		lot := uint32(types.HashExtended(types.Int8OID, a[0], int64(math.Float64bits(a[2].Float8()))))
		return types.BoolValue(float64(lot) < percent/100*(1<<32)), nil
	}
	return types.Value{}, pgerr.New(pgerr.InvalidTablesampleArgument, "sample percentage must be between 0 and 100")
}

func sampleSize(_ *Env, a []types.Value) (types.Value, error) {
	if a[0].IsNull() {
		return a[0], pgerr.New(pgerr.InvalidTablesampleArgument, "TABLESAMPLE parameter cannot be null")
	} else if a[0].Int64() < 0 {
		return a[0], pgerr.New(pgerr.InvalidTablesampleArgument, "sample size must not be negative")
	}
	return a[0], nil
}

// ChangedRows has two bits for each rowid, in groups of 64. It may be nil.
type ChangedRows map[int64]struct{ changed, updated uint64 }

// Add notes a row that was inserted or updated.
func (c *ChangedRows) Add(rowid int64, updated bool) {
	if *c == nil {
		*c = ChangedRows{}
	}
	group, bit := (*c)[rowid>>6], uint64(1)<<(rowid&63)
	if group.changed, group.updated = group.changed|bit, group.updated&^bit; updated {
		group.updated |= bit
	}
	(*c)[rowid>>6] = group
}

func (c ChangedRows) has(rowid int64) (changed, updated bool) {
	group, bit := c[rowid>>6], uint64(1)<<(rowid&63)
	return group.changed&bit != 0, group.updated&bit != 0
}

// EqualKey is a function of a value, its type, and the type of the values that it is compared with. It gives equal
// values one storage form.
const EqualKey = "pg_equal_key"

func equalKey(e *Env, a []types.Value) (types.Value, error) {
	v, own, other := a[0], types.OID(a[1].Int64()), types.OID(a[2].Int64())
	if own == types.DateOID && other != own {
		v = types.IntValue(dateMicroseconds(v.Int64()))
	}
	if other == types.TimestamptzOID && other != own {
		v = types.IntValue(localToUTC(e, v.Int64()))
	}
	e.scratch = types.AppendEqualKey(append(e.scratch[:0], 1), own, v)
	return types.BlobValue(e.scratch), nil
}
