package builtin

import (
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"polyreme/pgsql/types"
)

// TestChargesAreTrue: a unit of work is about a nanosecond. What a function charges decides
// how long it may hold up all writes, so none may work many times longer than it says. Each
// gets a long text in one of its arguments after the other, and in all.
func TestChargesAreTrue(t *testing.T) {
	const (
		size      = 2 << 20
		unitMax   = 25 // nanoseconds; most need one or two, on a busy machine more
		noticedAt = 20 * time.Millisecond
	)
	conn, _ := openTest(t)
	long := map[types.OID]types.Value{
		types.TextOID: types.TextValue(strings.Repeat("x", size)), types.ByteaOID: types.BlobValue(make([]byte, size)),
	}
	measure := func(name, sql string, args []types.Value) {
		stmt, err := conn.Prepare(sql)
		if err != nil {
			t.Fatalf("%s: %s: %v", name, sql, err)
		}
		defer stmt.Release()
		var took time.Duration
		var work int64
		for range 3 { // the first may pay for memory, or for others on the machine
			for i, v := range args[:min(len(args), stmt.ParameterCount())] {
				if err := stmt.Bind(i+1, v); err != nil {
					t.Fatal(err)
				}
			}
			conn.LimitWork(1 << 32)
			before := threadTime(t)
			_, _ = stmt.Step()
			took, work = threadTime(t)-before, 1<<32-conn.WorkLeft()
			stmt.Reset()
			if took < noticedAt || took < unitMax*time.Duration(work) {
				return
			}
		}
		t.Errorf("%s worked for %v and charged %v", name, took, time.Duration(work))
	}
	for f := range AllFunctions {
		if !f.Implemented() || f.BySession || f.Kind != 'f' || f.ReturnsSet {
			continue
		}
		args, sqls, values := make([]types.OID, len(f.Args)), make([]string, len(f.Args)), make([]types.Value, len(f.Args))
		var takes []int // a long text
		for i, a := range f.Args {
			args[i], sqls[i] = concrete(a), "?"+strconv.Itoa(i+1)
			v, err := types.ParseText(args[i], -1, []byte("1"), nil)
			if err != nil {
				v = types.TextValue("")
			}
			values[i] = v.Clone()
			if long[args[i]].Bytes != nil {
				takes = append(takes, i)
			}
		}
		sql := "SELECT " + Expand(f.SQL, sqls, args, concrete(f.Result))
		for _, i := range takes {
			short := values[i]
			values[i] = long[args[i]]
			measure(f.Signature()+", argument "+strconv.Itoa(i+1), sql, values)
			values[i] = short
		}
		if len(takes) > 1 {
			for _, i := range takes {
				values[i] = long[args[i]]
			}
			measure(f.Signature()+", all arguments", sql, values)
		}
	}
}

// threadTime returns how long this thread has had a processor.
func threadTime(t *testing.T) time.Duration {
	const thread = 1 // RUSAGE_THREAD
	runtime.LockOSThread()
	var u syscall.Rusage
	if err := syscall.Getrusage(thread, &u); err != nil {
		t.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
