package builtin

import (
	"errors"
	"fmt"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/sqlfsm/sqlite"
)

// extremes are arguments that make functions explode, by type; those of text serve for
// the types that are not here.
func extremes() map[types.OID][]string {
	const n = 50_000
	long := strings.Repeat("x", n)
	digits := strings.Repeat("9", n)
	list := "{" + strings.Repeat("x,", n/4) + "x}"
	return map[types.OID][]string{
		types.TextOID: {
			long, strings.Repeat("(x?){255}", 3) + "y", strings.Repeat(`%1$s`, n/4), digits, list, strings.Repeat("%x", n/2),
			`{"` + long + `":[` + strings.Repeat("1,", n/2) + `1]}`, strings.Repeat("FM9", n/3), "x", `.`, "%1$2147483647s",
		},
		types.Int2OID: {"32767", "-32768", "2"}, types.Int4OID: {"2147483647", "-2147483648", "100000", "2"},
		types.Int8OID:   {"9223372036854775807", "-9223372036854775808", "32177", "2"},
		types.Float8OID: {"1.7976931348623157e308", "-1e-300", "0.5"}, types.Float4OID: {"3e38", "-1e-30"},
		types.NumericOID: {
			digits, "0." + digits[:16000], "-" + digits[:30000] + "." + digits[:10000], "1.0000000001", "-0.0001", "6000", "2147483647",
		},
		types.JSONOID:  {strings.Repeat("[", 5000) + strings.Repeat("]", 5000), `[` + strings.Repeat(`{"a":[1,2]},`, n/12) + `1]`, `{"a":{"b":1}}`},
		types.JSONBOID: {strings.Repeat("[", 5000) + strings.Repeat("]", 5000), `[` + strings.Repeat(`{"a":[1,2]},`, n/12) + `1]`, `{"a":{"b":1}}`},
		types.DateOID:  {"5874897-12-31", "4713-01-01 BC", "infinity"}, types.TimestampOID: {"294276-12-31 23:59:59", "4713-01-01 BC", "infinity"},
		types.TimestamptzOID: {"294276-12-30 23:59:59+00", "4713-01-02 00:00+00 BC", "-infinity"},
		types.IntervalOID:    {"178000000 years", "1 microsecond", "-178000000 years"}, types.TimeOID: {"24:00", "00:00"},
		types.TimetzOID: {"24:00+15:59", "00:00-15:59"}, types.BoolOID: {"true", "false"}, types.ByteaOID: {long, `\x00ff`},
		types.UUIDOID: {"ffffffff-ffff-ffff-ffff-ffffffffffff"}, types.OidOID: {"4294967295", "0"}, types.CharOID: {"x"}, types.NameOID: {"x"},
	}
}

// concrete replaces a pseudo-type.
func concrete(oid types.OID) types.OID {
	t := types.ByOID(oid)
	switch {
	case t == nil || t.Name == "any" || strings.HasPrefix(t.Name, "any") && !strings.HasSuffix(t.Name, "array"):
		return types.TextOID
	case strings.HasPrefix(t.Name, "any"):
		return types.TextArrayOID
	}
	return oid
}

// extreme returns the n-th extreme value of a type.
func extreme(all map[types.OID][]string, oid types.OID, n int) (types.Value, bool) {
	texts, known := all[oid]
	elem := types.ElemOf(oid)
	if elem != 0 && !known {
		item, ok := all[elem]
		if !ok || len(item[n%len(item)]) > 100 {
			item = []string{"1"}
		}
		texts = []string{"{" + strings.Repeat(`"`+item[n%len(item)]+`",`, 5_000) + `"` + item[0][:min(len(item[0]), 100)] + `"}`}
	} else if !known {
		texts = all[types.TextOID]
	}
	v, err := types.ParseText(oid, -1, []byte(texts[n%len(texts)]), nil)
	if err != nil {
		v, err = types.ParseText(oid, -1, []byte("1"), nil)
	}
	return v.Clone(), err == nil
}

// processorTime is how long the process has computed.
func processorTime(t *testing.T) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		t.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano())
}

// TestExtremeArguments calls every function, operator and cast with arguments that
// explode. Each gives an answer or an error for the client, within bounds of time and
// memory that do not depend on the arguments.
func TestExtremeArguments(t *testing.T) {
	// Not beside other tests: time and memory are those of the process.
	const slow = 3 * time.Second // of a processor; some 50 ms are usual
	conn, _ := openTest(t)
	all := extremes()
	call := func(name, sql string, args []types.OID, n int) {
		t.Helper()
		stmt, err := conn.Prepare(sql)
		if err != nil {
			t.Fatalf("%s: %s: %v", name, sql, err)
		}
		defer stmt.Release()
		for i, oid := range args {
			v, ok := extreme(all, oid, n+i*(n/4))
			if !ok {
				return
			}
			if i < stmt.ParameterCount() {
				if err := stmt.Bind(i+1, v); err != nil {
					t.Fatal(err)
				}
			}
		}
		conn.LimitWork(1 << 23)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		began := processorTime(t)
		for range 100 {
			more, err := stmt.Step()
			if err == nil && more {
				continue
			}
			var client *pgerr.Error
			var engine *sqlite.Error
			errors.As(err, &engine)
			if err != nil && !errors.As(err, &client) && !errors.Is(err, sqlite.ErrWorkLimit) && !strings.Contains(engine.Message, "too big") {
				t.Errorf("%s, arguments %d: %v", name, n, err)
			}
			break
		}
		took := processorTime(t) - began
		runtime.ReadMemStats(&after)
		if size := after.TotalAlloc - before.TotalAlloc; took > slow || size > 512<<20 {
			t.Errorf("%s, arguments %d: took %v and %d MB", name, n, took, size>>20)
		}
	}
	for f := range AllFunctions {
		if !f.Implemented() || f.BySession || f.Kind == 'w' {
			continue
		}
		args, sqls := make([]types.OID, len(f.Args)), make([]string, len(f.Args))
		for i, a := range f.Args {
			args[i], sqls[i] = concrete(a), "?"+strconv.Itoa(i+1)
		}
		sql := "SELECT " + Expand(f.SQL, sqls, args, concrete(f.Result))
		if f.ReturnsSet {
			sql = "SELECT * FROM " + Expand(f.SQL, sqls, args, concrete(f.Result))
		} else if f.Kind == 'a' {
			sql += " FROM generate_series_int4(1, 100)"
		}
		rounds := 7
		if len(args) == 0 {
			rounds = 1
		}
		for n := range rounds {
			call(f.Signature(), sql, args, n)
		}
	}
	cast := func(from, to types.OID) {
		if sql, ok := CastSQL(from, to, -1, true, "?1"); ok {
			for n := range 5 {
				call(fmt.Sprintf("cast(%s as %s)", typeName(from), typeName(to)), "SELECT "+sql, []types.OID{from}, n)
			}
		}
	}
	types.AllCasts(func(c *types.CastEntry) bool {
		cast(c.Source, c.Target)
		cast(types.TextOID, c.Target)
		cast(c.Source, types.TextOID)
		return true
	})
}
