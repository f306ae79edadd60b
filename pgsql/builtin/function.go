package builtin

import (
	"polyreme/pgsql/effect"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

// Function is one row of pg_proc. The names of its fields follow the columns.
// Rows are shared and must not be changed.
type Function struct {
	OID        types.OID
	Name       string
	Schema     string    // "" is pg_catalog
	Extension  string    // that owns it, and says in which schema it is; "" for none
	Language   byte      // 'i' internal, 'c', 's' sql
	Kind       byte      // 'f' function, 'a' aggregate, 'w' window function
	Aggregate  byte      // of an aggregate: 'n' normal, 'o' ordered set, 'h' hypothetical set
	Variadic   types.OID // type of the elements of the VARIADIC array, 0 none
	Strict     bool
	ReturnsSet bool
	Volatility byte // 'i' immutable, 's' stable, 'v' volatile
	Result     types.OID
	Domain     types.OID   // that the results of an extension's function satisfy without a check, 0 for none
	Args       []types.OID // types of the input arguments
	AllArgs    []types.OID // with the OUT arguments, or nil where there are none
	ArgModes   string      // one letter for each of AllArgs: i, o, b, v, t
	ArgNames   []string
	Defaults   []string // PostgreSQL expressions of the last len(Defaults) arguments
	Source     string   // prosrc, "" for functions written in SQL

	// SQL is the template of a call, "" where the function is not implemented.
	// For a set-returning function it is a table-valued function for FROM.
	SQL string
	// Columns are the visible columns of a set-returning function's table.
	Columns []string
	// OneRow tells that the table only stands for the row which the function returns.
	OneRow bool
	// Defined is the column definition list of a call of a function that returns record, as a
	// stored row of NULLs.
	Defined []byte

	// Collation is that of the arguments of a call of a function that a schema declares, 0 for the default.
	Collation uint32

	// BySession tells that the call goes to the session (Caller): it works only
	// where a client's session runs the statement itself.
	BySession bool

	// Effects is what a call does and asks besides computing its value.
	Effects effect.Set

	// Later tells that PostgreSQL 16 or a later one has added the function. pg_proc does not list it, and it gives way to any other
	// function that takes a call (docs/decisions/0102).
	Later bool

	scalar Scalar
}

// Implemented tells whether a call of f can be emitted.
func (f *Function) Implemented() bool { return f.SQL != "" }

// Signature returns name(type, type), as PostgreSQL's messages write it.
func (f *Function) Signature() string {
	s := f.Name + "("
	for i, a := range f.Args {
		if i > 0 {
			s += ", "
		}
		s += types.FormatType(a, -1)
	}
	return s + ")"
}

// Try computes a call outside of any statement. The result is NULL where that cannot be done, or fails.
func (f *Function) Try(settings *types.Env, args []types.Value) types.Value {
	if f.scalar == nil || anyNull(args) || len(args) != len(f.Args) {
		return types.Value{}
	}
	e := &Env{Format: raftlog.Newest, meter: &types.Meter{}, StatementTime: settings.TransactionTime}
	e.SetTypes(*settings)
	if v, err := f.scalar(e, args); err == nil {
		return v
	}
	return types.Value{}
}

// Call computes a call of a strict function that Go implements. The result has memory of its own.
func (f *Function) Call(e *Env, args []types.Value) (types.Value, error) {
	if anyNull(args) {
		return types.Value{}, nil
	}
	v, err := f.scalar(e, args)
	return v.Clone(), err
}

func anyNull(args []types.Value) bool {
	for i := range args {
		if args[i].Kind == types.Null {
			return true
		}
	}
	return false
}

// Operator is one row of pg_operator.
type Operator struct {
	OID       types.OID
	Name      string
	Extension string    // that owns it, "" for none
	Left      types.OID // 0: prefix operator
	Right     types.OID
	Result    types.OID
	Func      types.OID

	// SQL is the template of its function, "" where it is not implemented.
	SQL string

	Collating // of one that Under has made
}

// Declared tells whether a schema declares the operator.
func (o *Operator) Declared() bool { return o.OID >= firstDeclared && o.Extension == "" }

// Implemented tells whether the operator can be emitted.
func (o *Operator) Implemented() bool { return o.SQL != "" }
