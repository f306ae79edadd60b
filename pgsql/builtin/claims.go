package builtin

import (
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Claims is what the running query has to do with the locks of rows. Rows are given by their SQLite rowids.
type Claims interface {
	// Claim notes that a sub-query has come to a row which it is to lock. strength and wait are those of package ast.
	Claim(table uint32, row int64, strength, wait uint8)
	// Free tells whether SKIP LOCKED may try a row: nobody else is known to have it.
	Free(table uint32, row int64) bool
	// Locked returns the rows of a table that the query has locked, as a JSON array.
	Locked(table uint32) types.Value
	// Newest returns the values that such a row has now, nil for another.
	Newest(table uint32, row int64) []types.Value
}

// The functions that ask Env.Claims. Without it no row is locked, and all are free.
const (
	Claim      = "pg_claim"       // (anything, table, strength, wait, row, table, …) is true
	Free       = "pg_row_free"    // (table, row)
	LockedRows = "pg_locked_rows" // (table)
	Newest     = "pg_newest"      // (table, row, column)
)

func registerClaims(r *registry) {
	const perClaim = 4
	r.supportVolatile(Claim, false, func(e *Env, a []types.Value) (types.Value, error) {
		for a = a[min(1, len(a)):]; e.Claims != nil && len(a) >= perClaim; a = a[perClaim:] {
			if !a[3].IsNull() {
				e.Claims.Claim(uint32(a[0].Int64()), a[3].Int64(), uint8(a[1].Int64()), uint8(a[2].Int64()))
			}
		}
		return types.BoolValue(true), nil
	})
	r.supportVolatile(Free, false, func(e *Env, a []types.Value) (types.Value, error) {
		return types.BoolValue(e.Claims == nil || a[1].IsNull() || e.Claims.Free(uint32(a[0].Int64()), a[1].Int64())), nil
	})
	r.supportVolatile(LockedRows, false, func(e *Env, a []types.Value) (types.Value, error) {
		if e.Claims == nil {
			return types.Value{}, nil
		}
		return e.Claims.Locked(uint32(a[0].Int64())), nil
	})
	r.supportVolatile(Newest, false, func(e *Env, a []types.Value) (types.Value, error) {
		if e.Claims != nil {
			if row, column := e.Claims.Newest(uint32(a[0].Int64()), a[1].Int64()), a[2].Int64(); column >= 0 && column < int64(len(row)) {
				return row[column], nil
			}
		}
		return types.Value{}, pgerr.New(pgerr.InternalError, "a locked row has no newest version")
	})
}
