package builtin

import (
	"cmp"
	"fmt"
	"strconv"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// registerLSN implements the arithmetic of pg_lsn.
// https://www.postgresql.org/docs/15/datatype-pg-lsn.html
func registerLSN(r *registry) {
	difference := func(_ *Env, a []types.Value) (types.Value, error) {
		n, err := lsnNumber(a[0]).Sub(lsnNumber(a[1]))
		return n.Value(), err
	}
	r.scalar("pg_lsn_mi", difference)
	r.scalar("pg_wal_lsn_diff", difference)
	r.scalar("pg_lsn_pli", func(_ *Env, a []types.Value) (types.Value, error) {
		return moveLSN(a[0], types.NumericOf(a[1]), "add NaN to")
	})
	r.scalar("numeric_pl_pg_lsn(numeric,pg_lsn)", func(_ *Env, a []types.Value) (types.Value, error) {
		return moveLSN(a[1], types.NumericOf(a[0]), "add NaN to")
	})
	r.scalar("pg_lsn_mii", func(_ *Env, a []types.Value) (types.Value, error) {
		return moveLSN(a[0], types.NumericOf(a[1]).Neg(), "subtract NaN from")
	})
	r.scalar("pg_walfile_name", func(_ *Env, a []types.Value) (types.Value, error) { return walFileOf(a[0]), nil })
	r.set("pg_walfile_name_offset", "$1", []string{"file_name", "file_offset"}, func(_ *Env, a []types.Value) (Rows, error) {
		return &singleRow{[]types.Value{walFileOf(a[0]), types.IntValue(int64(types.LSNOf(a[0]) % walSegmentBytes))}}, nil
	})
	r.scalar("numeric_pg_lsn", func(_ *Env, a []types.Value) (types.Value, error) {
		return moveLSN(types.LSNValue(0), types.NumericOf(a[0]), "convert NaN to")
	})
}

// PostgreSQL names the files of its log by segments of wal_segment_size. The low part of a segment's number counts up to segmentsPerHigh.
const (
	walSegmentBytes = 16 << 20
	segmentsPerHigh = 1 << 32 / walSegmentBytes
)

// walFileOf returns the name that PostgreSQL gives the file with a position, on the first timeline.
func walFileOf(lsn types.Value) types.Value {
	segment := types.LSNOf(lsn) / walSegmentBytes
	return types.TextValue(fmt.Sprintf("%08X%08X%08X", 1, segment/segmentsPerHigh, segment%segmentsPerHigh))
}

func lsnNumber(v types.Value) types.Numeric {
	return types.NumericOf(types.TextValue(strconv.FormatUint(types.LSNOf(v), 10)))
}

func moveLSN(from types.Value, by types.Numeric, withNaN string) (types.Value, error) {
	if by.IsNaN() {
		return types.Value{}, pgerr.New(pgerr.FeatureNotSupported, "cannot %s pg_lsn", withNaN)
	} else if by.IsInf() {
		return types.Value{}, pgerr.New(pgerr.FeatureNotSupported, "cannot convert infinity to pg_lsn")
	}
	sum, err1 := lsnNumber(from).Add(by)
	whole, err2 := sum.Round(0)
	n, err3 := strconv.ParseUint(whole.String(), 10, 64)
	if cmp.Or(err1, err2, err3) != nil {
		return types.Value{}, pgerr.New(pgerr.InvalidParameterValue, "pg_lsn out of range")
	}
	return types.LSNValue(n), nil
}
