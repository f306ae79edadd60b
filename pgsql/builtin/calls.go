package builtin

import (
	"encoding/hex"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/effect"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Caller is a Session that serves functions with effects outside of the
// database: locks between sessions, waiting, cancelling. They
// exist only where a client's session runs the statement itself; anywhere else
// they answer 0A000.
type Caller interface {
	// Call runs the function with PostgreSQL's prosrc name
	// (pg_advisory_lock_int8, pg_sleep ...). Args may hold NULL only where
	// PostgreSQL's function is not strict.
	Call(function string, args []types.Value) (types.Value, error)
}

// FunctionCaller runs functions that schemas declare. Of a polymorphic one each argument comes
// after its type, which is an OID.
type FunctionCaller interface {
	CallFunction(callee Callee, args []types.Value) (types.Value, error)          // one value
	CallSet(callee Callee, defined []byte, args []types.Value) (KeptRows, error)  // rows of a function in FROM
	BeginSet(callee Callee, defined []byte, args []types.Value) (KeptRows, error) // of one in a select list, which may compute them on demand
}

// KeptRows may be in a temporary file, until Drop.
type KeptRows interface {
	Rows
	Drop()
}

// Callee is a function that a schema declares, and Function.Collation of a call.
type Callee struct{ OID, Collation uint32 }

// calleeOf reads the number that a call begins with.
func calleeOf(v types.Value) Callee { return Callee{uint32(v.Int64()), uint32(v.Int64() >> 32)} }

const (
	declaredArgsMax    = 100  // FUNC_MAX_ARGS
	declaredColumnsMax = 1664 // MaxTupleAttributeNumber
)

// DeclaredCall is the routine by which templates call a function that a schema declares.
const DeclaredCall = "polyreme_call"

// registerDeclared has the session run the functions that schemas declare, by their OIDs.
func registerDeclared(r *registry) {
	r.supportVolatile(DeclaredCall, false, func(e *Env, a []types.Value) (types.Value, error) {
		caller, ok := e.Session.(FunctionCaller)
		if !ok {
			return types.Value{}, errDeclared()
		}
		return caller.CallFunction(calleeOf(a[0]), a[1:])
	})
	r.supportSet(declaredSet, 2+2*declaredArgsMax, numbered("c", declaredColumnsMax), startDeclared(FunctionCaller.CallSet))
}

// declaredSet is DeclaredCall for a function that returns a set.
const declaredSet = "polyreme_rows"

// startDeclared returns what starts such a function by a method of the session.
func startDeclared(start func(FunctionCaller, Callee, []byte, []types.Value) (KeptRows, error)) SetFunction {
	return func(e *Env, a []types.Value) (Rows, error) {
		caller, ok := e.Session.(FunctionCaller)
		if !ok {
			return nil, errDeclared()
		}
		return start(caller, calleeOf(a[0]), a[1].Bytes, a[2:])
	}
}

// InSelectList returns the routine that takes the place of s in a select list. s may be nil.
func (s *setEntry) InSelectList() *SetRoutine {
	if s == nil || s.name != declaredSet {
		return s
	}
	lazy := *s
	lazy.start = startDeclared(FunctionCaller.BeginSet)
	return &lazy
}

func errDeclared() error {
	return pgerr.Unsupported("this function is not supported here").
		WithHint("Only functions in SQL whose body is one SELECT can be called where no session runs the statement.")
}

// numbered are the names of n columns.
func numbered(letter string, n int) []string {
	columns := make([]string, n)
	for i := range columns {
		columns[i] = letter + strconv.Itoa(i+1)
	}
	return columns
}

// Declare completes a function that a schema declares: how it is called.
func (f *Function) Declare() {
	oid := strconv.FormatUint(uint64(f.Collation)<<32|uint64(f.OID), 10)
	args := ""
	if len(f.Args) > 0 {
		args = ",$*"
	}
	if slices.ContainsFunc(f.Args, polymorphic) {
		args = ",@*"
	}
	f.SQL, f.Columns = DeclaredCall+"("+oid+args+")", nil
	if f.ReturnsSet {
		f.SQL, f.Columns = declaredSet+"("+oid+",x'"+hex.EncodeToString(f.Defined)+"'"+args+")", numbered("c", max(1, f.outs()))
	}
	f.BySession, f.Effects = true, effect.Calls
}

// SpreadRow makes a function of the program that returns a row a table of that row, for FROM.
func (f *Function) SpreadRow() {
	var fields []string
	for i := range f.outs() {
		fields = append(fields, "row_field(v, "+strconv.Itoa(i)+")")
	}
	f.OneRow = true
	// Only the arguments of a table-valued function can read the items before it.
	f.SQL, f.Columns = "row_set((SELECT row_list("+strings.Join(fields, ", ")+") FROM (SELECT "+f.SQL+" AS v)))", numbered("m", f.outs())
}

// outs counts the output columns that the signature names.
func (f *Function) outs() (n int) {
	for i := range f.ArgModes {
		if m := f.ArgModes[i]; m != 'i' && m != 'v' {
			n++
		}
	}
	return n
}

func polymorphic(oid types.OID) bool {
	t := types.ByOID(oid)
	return t != nil && t.Kind == 'p' && strings.HasPrefix(t.Name, "any")
}

// Declared tells whether the function is in a schema of users: one declares it, or an extension has
// brought it.
func (f *Function) Declared() bool { return f.OID >= firstDeclared }

// ReadsByCall tells whether a call runs queries on the snapshot of its statement, as that of a STABLE function does.
func (f *Function) ReadsByCall() bool { return f.Volatility == 's' && f.Called() }

// Called tells whether the function has a body of users, which the session runs or the statement
// takes in.
func (f *Function) Called() bool {
	return f.Declared() && (f.Extension == "" || runQueries[f.Extension]) && f.Language != 'i'
}

// firstDeclared is the first OID that objects of users have.
const firstDeclared = 16384

// CurrentOf finds the row of WHERE CURRENT OF. It is in no catalog.
var CurrentOf = &Function{Name: "polyreme_current_of", SQL: "polyreme_current_of($1,$2,$3)", Kind: 'f', Volatility: 's', BySession: true, Effects: effect.Calls}

func registerCalls(r *registry) {
	r.support(CurrentOf.Name, true, bySession(CurrentOf.Name))
	registerCalled(r, 0, "pg_sleep", "pg_sleep_for(interval)", "pg_sleep_until(timestamptz)", "pg_cancel_backend", "pg_terminate_backend",
		"pg_database_size_oid", "pg_database_size_name", "pg_reload_conf", "pg_export_snapshot", "pg_blocking_pids",
		"pg_isolation_test_session_is_blocked", "polyreme_version", "polyreme_result_types", "pg_create_restore_point")
	registerCalled(r, effect.Calls, "pg_restore_relation_stats", "pg_restore_attribute_stats", "pg_clear_relation_stats", "pg_clear_attribute_stats")
	r.byKey["pg_restore_relation_stats"].template, r.byKey["pg_restore_attribute_stats"].template = "@*", "@*" // each argument comes after its type
	registerCalled(r, effect.Calls, "pg_trigger_depth", "be_lo_creat", "be_lo_create", "be_lo_from_bytea", "be_lo_open", "be_lo_close",
		"be_lo_unlink", "be_lo_get", "be_lo_get_fragment", "be_lo_put", "be_loread", "be_lowrite", "be_lo_lseek", "be_lo_lseek64",
		"be_lo_tell", "be_lo_tell64", "be_lo_truncate", "be_lo_truncate64")
	registerCalled(r, effect.TakesAdvisory, "pg_advisory_unlock_all")
	for _, lock := range []string{
		"pg_advisory_lock", "pg_advisory_lock_shared", "pg_try_advisory_lock", "pg_try_advisory_lock_shared",
		"pg_advisory_unlock", "pg_advisory_unlock_shared",
	} {
		registerCalled(r, effect.TakesAdvisory, lock+"_int8", lock+"_int4")
	}
	for _, lock := range []string{
		"pg_advisory_xact_lock", "pg_advisory_xact_lock_shared", "pg_try_advisory_xact_lock", "pg_try_advisory_xact_lock_shared",
	} {
		registerCalled(r, effect.TakesAdvisory|effect.TakesUntilDone, lock+"_int8", lock+"_int4")
	}
	r.native("(SELECT last_value FROM polyreme_sequence WHERE oid = $1 AND is_called)", "pg_sequence_last_value")
	r.does(effect.SequenceRows, "pg_sequence_last_value")
}

// registerCalled has the session serve the functions with the keys.
func registerCalled(r *registry, effects effect.Set, keys ...string) {
	for _, key := range keys {
		r.scalar(key, bySession(sqliteName(key)))
		r.byKey[key].session = true
	}
	r.does(effects|effect.AsksSession, keys...)
}

func bySession(name string) Scalar {
	return func(e *Env, a []types.Value) (types.Value, error) {
		caller, ok := e.Session.(Caller)
		if !ok {
			return types.Value{}, unsupportedFunction(name)
		}
		return caller.Call(name, a)
	}
}
