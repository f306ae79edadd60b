package plpgsql

import (
	"context"
	"fmt"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Host runs the SQL of a function.
type Host interface {
	Types
	// Catalog returns the one that the next statement is planned for.
	Catalog() (*catalog.Catalog, error)
	// Run runs a statement and returns up to rowsMax of its rows, 0 for all. With NoRows it
	// counts them.
	Run(ctx context.Context, s *Statement, params []types.Value, rowsMax int) (*Result, error)
	// Compute is a fast Run for a statement that only computes one value, which it puts into result. For any other it returns no field.
	Compute(ctx context.Context, s *Statement, variables expr.Variables, result *types.Value) (*Field, error)
	// Within runs f as a subtransaction: its effects go when it gives an error.
	Within(ctx context.Context, f func() error) error
	// End ends the transaction and begins the next.
	End(ctx context.Context, commit, chain bool) error
	// Notice tells the client something.
	Notice(e *pgerr.Error)
	// Stack has the functions that run in the session.
	Stack() *Stack
	// Env is the environment in which values are read and written.
	Env() *types.Env
	// Overloads tells whether any schema may have an operator or a function of a name.
	Overloads(name string) bool
	// Room is how many bytes of a set's rows the function keeps. When they are more it hands them to Take.
	Room() int64
	// AdmitItems comes before a list of so many values is made.
	AdmitItems(count int) error
	// Take is given rows of a set before the function ends. Call returns the rest.
	Take(rows *Returned) error

	// Open makes a cursor of a query. Without a name it gets one.
	Open(ctx context.Context, name string, s *Statement, params []types.Value, options ast.CursorOptions) (named string, err error)
	// Fetch moves a cursor and returns the rows that it passes; of MOVE only their count.
	Fetch(how *ast.FetchStmt) (*Result, error)
	CloseCursor(name string) error
	// Pin keeps a cursor open for a loop, also beyond the end of the transaction, until unpin closes it.
	Pin(name string) (unpin func())
}

// NoRows is for who wants none of a statement's rows.
const NoRows = -1

// ManyRows is for who wants all, also by Result.Rest.
const ManyRows = -2

// LoopRows is ManyRows for a loop, which may want only some: Result.Rest may compute them as they are asked for.
const LoopRows = -3

// FirstRows is for who wants all rows computed and counted, and only the first two of them.
const FirstRows = -4

// Statement is an SQL statement for the host.
type Statement struct {
	Text   string
	Raw    ast.RawStmt
	Params []types.OID
	Kept   any // what the host keeps for the next time

	sources []source
}

// Result is what a statement gave.
type Result struct {
	Fields  []Field // nil where the statement returns no rows
	Rows    [][]types.Value
	Rest    Rest  // what follows them, or nil
	Count   int64 // of the rows that it returned or changed
	Changes bool  // it is one that changes rows
	Outs    []int // CALL: which of the procedure's arguments the fields are
}

func (r *Result) close() {
	if r.Rest != nil {
		r.Rest.Drop()
	}
}

// next takes the next row, or returns nil after the last.
func (r *Result) next() (row []types.Value, err error) {
	if len(r.Rows) > 0 {
		row, r.Rows = r.Rows[0], r.Rows[1:]
	} else if r.Rest != nil {
		return r.Rest.Next()
	}
	return row, nil
}

// each gives take all rows.
func (r *Result) each(take func(row []types.Value) error) error {
	for {
		if row, err := r.next(); row == nil {
			return err
		} else if err := take(row); err != nil {
			return err
		}
	}
}

// Rest has rows in a temporary file, or those of a query that still runs.
type Rest interface {
	// Next returns one that the caller may keep, or nil after the last.
	Next() ([]types.Value, error)
	Drop()
}

// Returned is what a function gave.
type Returned struct {
	Value  types.Value     // of a function that gives one; a row is a record
	Fields []Field         // of the rows
	Rows   [][]types.Value // of a set, or the one row that the value is

	records *call // that gave the rows, where its signature does not say their columns
}

// Call runs a function with the values of its IN arguments.
func Call(ctx context.Context, f *Function, host Host, args []types.Value) (*Returned, error) {
	c := newCall(f, host)
	defer c.leave()
	j, err := c.runBody(ctx, args)
	if err != nil {
		return nil, err
	}
	return c.given(j)
}

// runBody gives the IN arguments their values, and runs the statements of the function.
func (c *call) runBody(ctx context.Context, args []types.Value) (jump, error) {
	for i, a := range c.Args {
		if a.Row != 0 {
			if err := c.initialize(ctx, i); err != nil { // the first variables are the arguments
				return jump{}, err
			}
		}
	}
	for i, number := range c.in {
		if err := c.set(ctx, target{variable: number}, &args[i], c.variables[number].typ); err != nil {
			return jump{}, c.tell(pgerr.From(err), c.during("while storing call arguments into local variables"))
		}
	}
	return c.block(ctx, c.body)
}

// newCall begins a call, which ends with leave.
func newCall(f *Function, host Host) *call {
	c := &call{Function: f, host: host, values: make([]value, len(f.variables))}
	c.values[f.found].scalar = types.BoolValue(false)
	if slices.ContainsFunc(f.variables, (*variable).mayHaveRows) {
		c.catalog, _ = host.Catalog() // Its first statement reports an error.
	}
	c.enter()
	return c
}

// call is one run of a function.
type call struct {
	*Function
	host    Host
	values  []value // of its variables
	count   int64   // of the rows of the last statement
	handled []*pgerr.Error
	told    *pgerr.Error // the last error whose place has been added

	// catalog is the one with which the call began. It is nil unless a variable may have composite values (reshape.go).
	catalog *catalog.Catalog

	caller *call       // the next one on the Stack, or nil
	at     statement   // that runs, or nil before the first
	asking *expression // that the host runs for it, or nil

	result   result
	lazy     *Set // that takes the last statement, or nil
	tables   transitions
	current  arguments   // of the statement that is about to run
	computed types.Value // what evaluateWith returns
}

// value is that of a variable: a scalar, or the fields of a record that has a shape.
type value struct {
	scalar types.Value
	shape  *shape
	fields []types.Value
	given  bool // else the record is NULL, and so are its fields

	array   *unpacked // It is the scalar taken apart, or nil.
	touches int       // So often only elements of the array have been used.
}

// jump tells how a statement ends that is not followed by the next.
type jump struct {
	kind jumpKind
	name string // of the loop or block that ends, "" for the innermost loop
}

type jumpKind uint8

const (
	goesOn jumpKind = iota
	exits
	continues
	returns
)

// leaves tells what a jump within the body of a loop means for the loop: whether it ends, and
// how the statement after it is told.
func (j jump) leaves(loop string) (ends bool, out jump) {
	mine := j.name == "" || j.name == loop
	switch {
	case j.kind == goesOn || j.kind == continues && mine:
		return false, jump{}
	case j.kind == exits && mine:
		return true, jump{}
	}
	return true, j
}

func (c *call) statements(ctx context.Context, list []statement) (jump, error) {
	for _, s := range list {
		if err := context.Cause(ctx); err != nil {
			return jump{}, err
		}
		c.at = s
		j, err := c.statement(ctx, s)
		if err != nil {
			return jump{}, c.locate(err, s.position())
		}
		if j.kind != goesOn {
			return j, nil
		}
	}
	return jump{}, nil
}

// locate adds to an error where it came from. That it does for the innermost statement only.
func (c *call) locate(err error, at place) error {
	e := pgerr.From(err)
	if e == c.told {
		return err
	}
	return c.tell(e, c.line(at))
}

// line is what the context of errors says of a statement.
func (c *call) line(at place) string {
	if c.sql {
		return fmt.Sprintf("SQL function \"%s\" statement %d", c.label(), at.line)
	}
	return fmt.Sprintf("PL/pgSQL function %s line %d at %s", c.Name, at.line, at.label)
}

// during is what the context of errors says that come from no statement.
func (c *call) during(what string) string { return "PL/pgSQL function " + c.Name + " " + what }

// tell adds a last line to the context of an error.
func (c *call) tell(e *pgerr.Error, line string) error {
	located := *e
	located.Where = joinLines(e.Where, line)
	c.told = &located
	return c.told
}

func (c *call) statement(ctx context.Context, s statement) (jump, error) {
	switch s := s.(type) {
	case *block:
		return c.block(ctx, s)
	case *assign:
		return jump{}, c.assign(ctx, s)
	case *ifStatement:
		return c.branches(ctx, s.branches, s.other)
	case *caseStatement:
		return c.caseStatement(ctx, s)
	case *loop:
		return c.loop(ctx, s)
	case *forInteger:
		return c.forInteger(ctx, s)
	case *forQuery:
		return c.forQuery(ctx, s)
	case *forEach:
		return c.forEach(ctx, s)
	case *exit:
		return c.exit(ctx, s)
	case *noCase:
		return jump{}, pgerr.New(pgerr.CaseNotFound, "case not found").WithHint("CASE statement is missing ELSE part.")
	case *returnStatement:
		return jump{kind: returns}, c.returns(ctx, s)
	case *returnNext:
		return jump{}, c.returnNext(ctx, s)
	case *returnQuery:
		return jump{}, c.returnQuery(ctx, s)
	case *raise:
		return jump{}, c.raise(ctx, s)
	case *assert:
		return jump{}, c.assert(ctx, s)
	case *perform:
		return jump{}, c.perform(ctx, s)
	case *callProcedure:
		return jump{}, c.callProcedure(ctx, s)
	case *execute:
		return jump{}, c.execute(ctx, s)
	case *executeDynamic:
		return jump{}, c.executeDynamic(ctx, s)
	case *diagnostics:
		return jump{}, c.diagnostics(s)
	case *openCursor:
		return jump{}, c.openCursor(ctx, s)
	case *fetch:
		return jump{}, c.fetch(ctx, s)
	case *closeCursor:
		return jump{}, c.closeCursor(s)
	case *end:
		return jump{}, c.host.End(ctx, s.commit, s.chain)
	case *command:
		return c.command(ctx, s)
	}
	return jump{}, nil // NULL
}

// block runs BEGIN … END, with handlers as a subtransaction.
func (c *call) block(ctx context.Context, b *block) (j jump, err error) {
	for _, number := range b.declared {
		if err := c.initialize(ctx, number); err != nil {
			e := pgerr.From(err)
			return j, c.tell(e, c.during(fmt.Sprintf("line %d during statement block local variable initialization", b.line)))
		}
	}
	if len(b.handlers) == 0 {
		j, err = c.statements(ctx, b.body)
	} else {
		entered := false // An error before that is one of earlier statements, or of the query of a loop around the block.
		err = c.host.Within(ctx, func() (err error) {
			entered = true
			j, err = c.statements(ctx, b.body)
			return err
		})
		if err != nil && entered && context.Cause(ctx) == nil {
			j, err = c.handle(ctx, b, err)
		}
	}
	if j.kind == exits && j.name != "" && j.name == b.name {
		j = jump{}
	}
	return j, err
}

// fieldsOf returns the fields that the type of a variable has now, and that type.
func (c *call) fieldsOf(v *variable) ([]Field, types.OID, error) {
	if v.row != nil {
		return c.host.Row(v.row)
	}
	cat, err := c.host.Catalog()
	if err != nil {
		return nil, 0, err
	}
	return FieldsOfType(cat, v.rowType), v.rowType, nil
}

// initialize gives a variable its first value.
func (c *call) initialize(ctx context.Context, number int) error {
	v := c.variables[number]
	c.values[number] = value{}
	if v.hasFields() {
		fields, typ, err := c.fieldsOf(v)
		if err != nil {
			return err
		}
		c.values[number] = value{shape: c.shapeOf(fields, typ), fields: make([]types.Value, len(fields))}
	}
	if v.initial == nil && v.check != nil {
		return c.set(ctx, target{variable: number}, &types.Value{}, v.typ) // its domain may refuse NULL
	} else if v.initial == nil {
		return nil
	}
	got, from, err := c.evaluate(ctx, v.initial)
	if err != nil {
		return err
	}
	return c.set(ctx, target{variable: number}, &got, from)
}

// handle runs the first handler for an error. Without one the error goes on.
func (c *call) handle(ctx context.Context, b *block, err error) (jump, error) {
	e := pgerr.From(err)
	for i := range b.handlers {
		h := &b.handlers[i]
		if !slices.ContainsFunc(h.conditions, func(k condition) bool { return k.fits(e.Code) }) {
			continue
		}
		c.values[b.state].scalar = types.TextValue(e.Code)
		c.values[b.message].scalar = types.TextValue(e.Message)
		c.handled = append(c.handled, e)
		defer func() { c.handled = c.handled[:len(c.handled)-1] }()
		return c.statements(ctx, h.body)
	}
	return jump{}, err
}

// fits tells whether a condition is about an error. OTHERS are all but cancellation and failed
// assertions, and a code that ends in 000 is its whole class. (exception_matches_conditions)
func (k condition) fits(code string) bool {
	if k.others {
		return code != pgerr.QueryCanceled && code != pgerr.AssertFailure
	}
	return k.code == code || k.code[2:] == "000" && len(code) == 5 && k.code[:2] == code[:2]
}

func (c *call) branches(ctx context.Context, list []branch, other []statement) (jump, error) {
	for i := range list {
		ok, err := c.condition(ctx, list[i].condition)
		if err != nil {
			return jump{}, err
		}
		if ok {
			return c.statements(ctx, list[i].body)
		}
	}
	return c.statements(ctx, other)
}

func (c *call) caseStatement(ctx context.Context, s *caseStatement) (jump, error) {
	if s.value != nil {
		v, t, err := c.evaluate(ctx, s.value)
		if err != nil {
			return jump{}, err
		}
		was := c.values[s.variable]
		if was.shape == nil || was.shape.fields[0].Type != t {
			was.shape = c.shapeOf([]Field{{Name: "value", Type: t}}, 0)
		}
		c.values[s.variable] = value{shape: was.shape, fields: []types.Value{v}, given: true}
	}
	return c.branches(ctx, s.branches, s.other)
}
