package plpgsql

import (
	"context"
	"slices"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// run runs the SQL of an expression.
func (c *call) run(ctx context.Context, e *expression, rowsMax int) (*Result, error) {
	return c.runPrepared(ctx, e, c.prepared(e).statement, rowsMax)
}

func (c *call) runPrepared(ctx context.Context, e *expression, st *Statement, rowsMax int) (*Result, error) {
	c.asking = e
	got, err := c.host.Run(ctx, st, c.parameters(st), rowsMax)
	if c.asking = nil; err != nil {
		return nil, c.explain(err, e)
	}
	return got, nil
}

// preparedMax is for how many kinds of records an expression is kept: a trigger function sees OLD
// and NEW there and not there.
const preparedMax = 4

// prepared is an expression for the records as they are.
func (c *call) prepared(e *expression) *prepared {
	for i, p := range e.prepared {
		if c.fits(e, p) {
			if i > 0 {
				copy(e.prepared[1:i+1], e.prepared[:i])
				e.prepared[0] = p
			}
			return p
		}
	}
	p := &prepared{records: make([]record, len(e.mentioned)), tables: c.tables.names}
	for i, m := range e.mentioned {
		p.records[i] = c.record(m)
	}
	v, raw := look(e, p.records, &c.tables), e.raw
	raw.Variables = v
	p.statement = &Statement{Text: e.text, Raw: raw, Params: v.types, sources: v.sources}
	p.appending = v.appending(e)
	e.prepared = slices.Insert(e.prepared[:min(len(e.prepared), preparedMax-1)], 0, p)
	return p
}

func (c *call) fits(e *expression, p *prepared) bool {
	for i, m := range e.mentioned {
		if p.records[i] != c.record(m) {
			return false
		}
	}
	return p.tables == c.tables.names
}

// record is what a mention sees of its variable.
func (c *call) record(m mention) record {
	at := &c.values[m.variable]
	null := !at.given && c.variables[m.variable].record
	if null && m.field != "" { // a field is a parameter, which is NULL then; a system column is none
		null = at.shape != nil && at.shape.index(m.field) < 0
	}
	return record{at.shape, null}
}

// arguments are the parameters of a statement in a call. They implement expr.Variables.
type arguments struct {
	call      *call
	statement *Statement
	later     *catalog.Catalog // call.laterCatalog, if a parameter may have rows
	// given, unless it is nil, has the value of the parameter with the number replaced.
	given    *types.Value
	replaced int
}

// arguments returns those of a statement, which are valid until it is called again.
func (c *call) arguments(st *Statement) *arguments {
	c.current = arguments{call: c, statement: st}
	if slices.ContainsFunc(st.Params, types.IsDeclared) {
		c.current.later = c.laterCatalog()
	}
	return &c.current
}

func (c *call) parameters(st *Statement) []types.Value { return c.arguments(st).all() }

func (a *arguments) all() []types.Value {
	if len(a.statement.sources) == 0 {
		return nil
	}
	params := make([]types.Value, len(a.statement.sources))
	for i := range params {
		params[i] = *a.Value(i + 1)
	}
	return params
}

// Value implements expr.Variables.
func (a *arguments) Value(number int) *types.Value {
	if a.isOutdated(number) {
		return new(a.later.Reshaped(a.call.catalog, a.statement.Params[number-1], *a.kept(number)))
	}
	return a.kept(number)
}

// kept returns the value of a parameter as its variable has it.
func (a *arguments) kept(number int) *types.Value {
	switch from := a.statement.sources[number-1]; {
	case number == a.replaced:
		return a.given
	case from.variable < 0:
		return &a.call.tables.tables[from.field].Rows
	case from.field < 0:
		return a.call.values[from.variable].packed()
	default:
		return &a.call.values[from.variable].fields[from.field]
	}
}

// array returns the value that has the array of a parameter.
func (a *arguments) array(number int) *value {
	if from := a.statement.sources[number-1]; from.field < 0 && !a.isOutdated(number) {
		return &a.call.values[from.variable]
	}
	return &value{scalar: *a.Value(number)}
}

// Null implements expr.Variables.
func (a *arguments) Null(number int) bool {
	v := a.array(number)
	return v.array == nil && v.scalar.IsNull()
}

// Element implements expr.Variables.
func (a *arguments) Element(number int, subscripts []int32) (types.Value, error) {
	return a.array(number).element(a.call.host, subscripts)
}

// explain says in an error which SQL it is about: as the query that its position is in, or as a
// line of its context. PostgreSQL computes simple expressions without it, but for their
// constants.
func (c *call) explain(err error, e *expression) error {
	from := pgerr.From(err)
	if from == c.told {
		return err
	}
	told := *from
	switch {
	case e.kind == functionBody:
		if from.Position > 0 {
			told.InternalPosition, told.InternalQuery, told.Position = from.Position, e.text, 0
		}
		return &told
	case from.Where != "" && e.kind != sqlStatement && isSimple(e.raw.Stmt): // it comes from a function
		return err
	case from.Position > 0:
		told.InternalPosition, told.InternalQuery, told.Position = from.Position, e.text, 0
		if e.kind != sqlStatement {
			told.InternalQuery = e.shown
			told.InternalPosition += len([]rune(e.shown)) - len([]rune(e.text))
		}
		return &told
	case e.kind != sqlStatement && len(e.mentioned) > 0 && isSimple(e.raw.Stmt):
		return err
	}
	told.Where = joinLines(from.Where, e.quoted())
	return &told
}

// quoted is the line that the expression has in a context.
func (e *expression) quoted() string {
	what := [...]string{sqlStatement: "SQL statement", sqlExpression: "SQL expression", assignment: "PL/pgSQL assignment"}[e.kind]
	return what + " \"" + e.shown + "\""
}

func joinLines(a, b string) string {
	if a == "" {
		return b
	}
	return a + "\n" + b
}

// isSimple tells whether a query is nothing but a value.
func isSimple(s ast.Stmt) bool {
	q, ok := s.(*ast.SelectStmt)
	return ok && len(q.From) == 0 && q.Where == nil && len(q.Targets) == 1 && !hasQuery(q.Targets[0].Value)
}

// isPlain tells whether a query is a value without any clause.
func isPlain(s ast.Stmt) bool {
	q, _ := s.(*ast.SelectStmt)
	return isSimple(s) && len(q.GroupBy) == 0 && q.Having == nil && q.Limit == nil && q.Offset == nil && q.With == nil
}

func hasQuery(e ast.Expr) bool {
	_, ok := e.(*ast.SubLink)
	return ok
}

// evaluate computes a value.
func (c *call) evaluate(ctx context.Context, e *expression) (types.Value, Type, error) {
	st := c.prepared(e).statement
	v, from, err := c.evaluateWith(ctx, e, st, c.arguments(st))
	return *v, from, err
}

// evaluateWith has the host compute the value of an expression. The next expression overwrites that value.
func (c *call) evaluateWith(ctx context.Context, e *expression, st *Statement, args *arguments) (_ *types.Value, from Type, err error) {
	field, err := c.host.Compute(ctx, st, args, &c.computed)
	switch {
	case err != nil:
		c.computed, err = types.Value{}, c.explain(err, e)
	case field != nil:
		from = field.Type
	default:
		c.computed, from, err = c.evaluateByQuery(ctx, e, st, args.all())
	}
	return &c.computed, from, err
}

// evaluateByQuery has the host run an expression as a query.
func (c *call) evaluateByQuery(ctx context.Context, e *expression, st *Statement, params []types.Value) (types.Value, Type, error) {
	got, err := c.host.Run(ctx, st, params, 2)
	if err != nil {
		return types.Value{}, Type{}, c.explain(err, e)
	}
	if len(got.Fields) != 1 {
		what := "query"
		if e.kind == assignment {
			what = "assignment source"
		}
		err := pgerr.New(pgerr.SyntaxError, "%s returned %d column%s", what, len(got.Fields), plural(len(got.Fields)))
		return types.Value{}, Type{}, c.explain(err, e)
	}
	t := got.Fields[0].Type
	switch len(got.Rows) {
	case 0:
		return types.Value{}, t, nil
	case 1:
		return got.Rows[0][0], t, nil
	}
	tooMany := pgerr.New(pgerr.CardinalityViolation, "query returned more than one row")
	tooMany.Where = "query: " + e.shown
	return types.Value{}, t, tooMany
}

func plural(n int) string {
	if n == 1 {
		return ""
	}
	return "s"
}

// condition computes a boolean; NULL is false.
func (c *call) condition(ctx context.Context, e *expression) (bool, error) {
	v, err := c.evaluateAs(ctx, e, Type{types.BoolOID, -1})
	return err == nil && !v.IsNull() && v.Bool(), err
}

// evaluateAs computes a value of a type.
func (c *call) evaluateAs(ctx context.Context, e *expression, t Type) (types.Value, error) {
	v, from, err := c.evaluate(ctx, e)
	if err != nil {
		return v, err
	}
	return c.convert(v, from, t)
}

// convert makes a value one of another type: by the cast that an assignment may use, and else
// by way of its text. (exec_cast_value)
func (c *call) convert(v types.Value, from, to Type) (types.Value, error) {
	if v.IsNull() || from.OID == to.OID && (to.Typmod < 0 || to.Typmod == from.Typmod) {
		return types.WithOwnBlanks(from.OID, from.Typmod, v), nil
	}
	env := c.host.Env()
	if from.OID != to.OID && typeconv.FindPathway(to.OID, from.OID, typeconv.Assignment) == typeconv.PathNone {
		return types.ParseText(to.OID, to.Typmod, types.AppendText(nil, from.OID, from.Typmod, v, env), env)
	}
	converted, err := types.Cast(from.OID, to.OID, to.Typmod, v, false, env)
	return converted.Clone(), err
}

// set gives a variable, a field or an element a value.
func (c *call) set(ctx context.Context, to target, v *types.Value, from Type) error {
	return c.tested(ctx, to.variable, func() error { return c.put(ctx, to, v, from) })
}

// tested assigns to a variable, and takes that back where its domain refuses the value: a handler may look at it.
func (c *call) tested(ctx context.Context, number int, assign func() error) error {
	check := c.variables[number].check
	if check == nil {
		return assign()
	}
	before := c.values[number]
	before.fields = slices.Clone(before.fields)
	err := assign()
	if err == nil {
		_, _, err = c.evaluate(ctx, check)
	}
	if err != nil {
		c.values[number] = before
	}
	return err
}

// put is set without the constraints of a domain.
func (c *call) put(ctx context.Context, to target, v *types.Value, from Type) error {
	declared, at := c.variables[to.variable], &c.values[to.variable]
	if declared.record && to.field == "" {
		return c.setRecord(to.variable, *v, from)
	}
	place, t := &at.scalar, declared.typ
	if declared.record {
		if at.shape == nil {
			return errUnassigned(declared.name)
		}
		i := at.shape.index(to.field)
		if i < 0 {
			return errNoField(declared.name, to.field)
		}
		place, t, at.given = &at.fields[i], at.shape.fields[i].Type, true
	}
	if len(to.subscripts) > 0 {
		return c.setElement(ctx, to, place, t, *v, from)
	}
	if from != t || t.Typmod >= 0 {
		converted, err := c.convert(*v, from, t)
		if err != nil {
			return err
		}
		v = &converted
	}
	if v.IsNull() && declared.notNull {
		return pgerr.New(pgerr.NullValueNotAllowed, "null value cannot be assigned to variable \"%s\" declared NOT NULL", declared.name)
	}
	place.Assign(v)
	at.array, at.touches = nil, 0
	return nil
}

// setRecord gives a record the fields of a row.
func (c *call) setRecord(number int, v types.Value, from Type) error {
	if !types.IsRow(from.OID) {
		if v.IsNull() {
			return c.setRow(number, nil, nil)
		}
		return pgerr.New(pgerr.DatatypeMismatch, "cannot assign non-composite value to a record variable")
	}
	if v.IsNull() {
		return c.setRow(number, nil, nil)
	}
	if later := c.laterCatalog(); later != nil {
		v = later.Reshaped(c.catalog, from.OID, v)
	}
	fields, row, err := readRecord(v)
	if err != nil {
		return err
	}
	if from.OID == types.RecordOID {
		return c.setRow(number, fields, row)
	}
	return c.setRowOf(number, from.OID, fields, row)
}

// readRecord takes a row value apart.
func readRecord(v types.Value) (fields []Field, row []types.Value, err error) {
	r := types.ReadRecord(v.Bytes)
	for r.Next() {
		fields = append(fields, Field{Name: string(r.Name), Type: Type{r.Type, r.Typmod}})
		row = append(row, r.Value.Clone())
	}
	return fields, row, r.Err()
}

// makeRecord is the row value of some fields.
func makeRecord(fields []Field, row []types.Value) types.Value {
	var b, description []byte
	for i, f := range fields {
		description = types.AppendRecordField(description[:0], types.RecordField{Name: f.Name, Type: f.Type.OID, Typmod: f.Type.Typmod})
		b = types.AppendRecord(b, description, row[i])
	}
	return types.TextBytes(b)
}

// setRow gives a record a row of a result, nil for none. One of a row type keeps its fields,
// and takes as many values as there are.
func (c *call) setRow(number int, fields []Field, row []types.Value) error {
	return c.setRowOf(number, 0, fields, row)
}

// setRowOf is setRow for a row of a composite type, or for 0 of none.
func (c *call) setRowOf(number int, typ types.OID, fields []Field, row []types.Value) error {
	at := &c.values[number]
	at.given = fields != nil
	if !c.variables[number].hasFields() {
		if fields != nil && (!at.shape.is(fields, typ) || at.shape.of != c.definitionOf(typ)) {
			at.shape = c.shapeOf(fields, typ)
		}
		if at.shape != nil {
			at.fields = make([]types.Value, len(at.shape.fields))
			copy(at.fields, row)
		}
		return nil
	}
	to := c.presentShape(at.shape)
	values := make([]types.Value, len(to.fields))
	if row != nil {
		if err := c.checkWidths(len(row), len(values)); err != nil {
			return err
		}
	}
	for i := range min(len(values), len(row)) {
		v, err := c.convert(row[i], fields[i].Type, to.fields[i].Type)
		if err != nil {
			return err
		}
		values[i] = v
	}
	at.shape, at.fields = to, values
	return nil
}

// store gives the variables of INTO a row, nil for none.
func (c *call) store(ctx context.Context, to []target, fields []Field, row []types.Value) error {
	if len(to) == 1 && to[0].field == "" && c.variables[to[0].variable].record {
		return c.tested(ctx, to[0].variable, func() error { return c.setRow(to[0].variable, fields, row) })
	}
	if row != nil {
		if err := c.checkWidths(len(row), len(to)); err != nil {
			return err
		}
	}
	for i := range to {
		v, t := types.Value{}, Type{types.UnknownOID, -1}
		if i < len(row) {
			v, t = row[i], fields[i].Type
		}
		if err := c.set(ctx, to[i], &v, t); err != nil {
			return err
		}
	}
	return nil
}

func (c *call) assign(ctx context.Context, s *assign) error {
	p := c.prepared(s.value)
	if p.appending != nil && p.appending.variable == s.to.variable && s.to.subscripts == nil && c.variables[s.to.variable].check == nil {
		if done, err := c.appendTo(ctx, s, p); done {
			return err
		}
		to := &c.values[s.to.variable]
		defer func(touches int) { to.touches = touches }(to.touches) // This one counts, though it uses the whole array.
	}
	v, from, err := c.evaluateWith(ctx, s.value, p.statement, c.arguments(p.statement))
	if err != nil {
		return err
	}
	return c.explainAssignment(c.set(ctx, s.to, v, from), s.value)
}

// explainAssignment is explain for a value that does not fit. PostgreSQL reads a literal as one
// of the variable's type, so the position of an error is known.
func (c *call) explainAssignment(err error, e *expression) error {
	if err == nil {
		return nil
	}
	told := *pgerr.From(err)
	if pgerr.From(err) == c.told || told.Code == pgerr.NullValueNotAllowed {
		return err
	}
	q, ok := e.raw.Stmt.(*ast.SelectStmt)
	if ok && len(q.Targets) == 1 && told.Code != pgerr.StringDataRightTruncation {
		if literal, ok := q.Targets[0].Value.(*ast.Const); ok && literal.Kind == ast.ConstString {
			told.Position = ast.Character(e.text, literal.Pos())
		}
	}
	return c.explain(&told, e)
}

// setElement changes an element of an array.
func (c *call) setElement(ctx context.Context, to target, place *types.Value, t Type, v types.Value, from Type) error {
	elem := typeconv.ElemOf(t.OID)
	at := make([]int32, len(to.subscripts))
	for i, e := range to.subscripts {
		n, err := c.evaluateAs(ctx, e, Type{types.Int4OID, -1})
		if err != nil {
			return err
		}
		if n.IsNull() {
			return pgerr.New(pgerr.NullValueNotAllowed, "array subscript in assignment must not be null")
		}
		at[i] = int32(n.Int64())
	}
	v, err := c.convert(v, from, Type{elem, t.Typmod})
	if err != nil {
		return err
	}
	if of, declared := &c.values[to.variable], c.variables[to.variable]; declared.record || declared.check != nil {
		of.array = nil // A change that a domain refuses is taken back, so only the scalar has it.
	} else if u := of.touch(c.host); u != nil {
		return u.set(c.host, at, v)
	}
	if packed, ok := types.ReadPacked(place.Bytes); ok {
		if changed, ok := packed.With(at, v); ok {
			*place = types.BlobValue(changed)
			return nil
		}
	}
	var a types.Array
	if !place.IsNull() {
		if a, err = decodeArray(c.host, place.Bytes); err != nil {
			return err
		}
	}
	if err := setItem(c.host, &a, at, v); err != nil {
		return err
	}
	*place = a.Value()
	return nil
}

func (c *call) perform(ctx context.Context, s *perform) error {
	got, err := c.run(ctx, s.query, NoRows)
	if err != nil {
		return err
	}
	c.counted(got.Count)
	return nil
}

// counted notes how many rows a statement was about.
func (c *call) counted(n int64) {
	c.count = n
	c.setFound(n > 0)
}

func (c *call) setFound(found bool) { c.values[c.found].scalar = types.BoolValue(found) }

func (c *call) execute(ctx context.Context, s *execute) error {
	st, rowsMax := c.prepared(s.statement).statement, 1
	if s.strict || c.checks(settings.TooManyRows) {
		rowsMax = 2 // which tell that there is more than one
	}
	got, err := c.runPrepared(ctx, s.statement, st, rowsMax)
	if err != nil {
		return err
	}
	if got.Fields != nil && s.into == nil {
		e := pgerr.New(pgerr.SyntaxError, "query has no destination for result data")
		if !got.Changes {
			e = e.WithHint("If you want to discard the results of a SELECT, use PERFORM instead.")
		}
		return e
	}
	if s.into != nil && got.Fields == nil {
		return pgerr.New(pgerr.SyntaxError, "INTO used with a command that cannot return data")
	}
	if c.count = got.Count; got.Fields != nil || isWrite(st.Raw.Stmt) {
		c.setFound(got.Count > 0)
	}
	if s.into == nil {
		return nil
	}
	if e := notOne(max(got.Count, int64(len(got.Rows)))); e != nil && (s.strict || got.Changes && got.Count > 1 || len(got.Rows) > 1) {
		if e = c.shownParameters(e, st, c.parameters(st)); len(got.Rows) > 0 {
			e = e.WithHint("Make sure the query returns a single row, or use LIMIT 1.")
		}
		if s.strict || got.Changes {
			return e
		} else if err := c.report(settings.TooManyRows, e); err != nil {
			return err
		}
	}
	return c.take(ctx, s.into, got)
}

// isWrite tells whether a statement sets FOUND without giving rows. Others that change rows do not: CREATE TABLE AS, TRUNCATE, COPY.
func isWrite(s ast.Stmt) bool {
	switch s.(type) {
	case *ast.InsertStmt, *ast.UpdateStmt, *ast.DeleteStmt, *ast.MergeStmt:
		return true
	}
	return false
}

// notOne is the error of INTO STRICT for so many rows, nil for one.
func notOne(rows int64) *pgerr.Error {
	switch rows {
	case 0:
		return pgerr.New(pgerr.NoDataFound, "query returned no rows")
	case 1:
		return nil
	}
	return pgerr.New(pgerr.TooManyRows, "query returned more than one row")
}

// take gives the first row of a result to INTO's variables.
func (c *call) take(ctx context.Context, into []target, got *Result) error {
	if len(got.Rows) == 0 {
		return c.store(ctx, into, got.Fields, nil)
	}
	return c.store(ctx, into, got.Fields, got.Rows[0])
}

// dynamic makes the statement of EXECUTE, and its parameters.
func (c *call) dynamic(ctx context.Context, s *rowSource) (*expression, *Statement, []types.Value, error) {
	text, err := c.evaluateAs(ctx, s.dynamic, Type{types.TextOID, -1})
	if err != nil {
		return nil, nil, nil, err
	}
	if text.IsNull() {
		return nil, nil, nil, pgerr.New(pgerr.NullValueNotAllowed, "query string argument of EXECUTE is null")
	}
	sql := string(text.Bytes)
	e := &expression{kind: sqlStatement, shown: sql, text: sql}
	raws, err := c.host.Options().Parse(e.text)
	if err != nil {
		return nil, nil, nil, c.explain(err, e)
	}
	st := &Statement{Text: e.text}
	params := make([]types.Value, len(s.using))
	for i, arg := range s.using {
		v, t, err := c.evaluate(ctx, arg)
		if err != nil {
			return nil, nil, nil, err
		}
		if t.OID == types.UnknownOID {
			t.OID = types.TextOID
		}
		params[i], st.Params = v, append(st.Params, t.OID)
	}
	if len(raws) > 1 && len(params) > 0 {
		return nil, nil, nil, pgerr.Unsupported("EXECUTE of several statements with parameters is not supported")
	}
	if tables := c.tables.in(e.text, func(i int) int {
		params, st.Params = append(params, c.tables.tables[i].Rows), append(st.Params, types.ByteaOID)
		return len(params)
	}); len(tables) > 0 {
		for i := range raws {
			raws[i].Variables = given{tables, len(params)}
		}
	}
	e.raws = raws
	return e, st, params, nil
}

// runDynamic runs the statements that dynamic has made; the result is that of the last.
func (c *call) runDynamic(ctx context.Context, e *expression, all *Statement, params []types.Value, rowsMax int) (got *Result, err error) {
	got = &Result{}
	for i, raw := range e.raws {
		if _, ok := raw.Stmt.(*ast.TransactionStmt); ok {
			return nil, pgerr.New(pgerr.FeatureNotSupported, "EXECUTE of transaction commands is not implemented")
		}
		st, wanted := *all, rowsMax
		if st.Raw = raw; (wanted == ManyRows || wanted == LoopRows) && i < len(e.raws)-1 {
			wanted = NoRows
		}
		if got, err = c.host.Run(ctx, &st, params, wanted); err != nil {
			return nil, c.explain(err, e)
		}
	}
	return got, nil
}

// source runs a query, and says which it was.
func (c *call) source(ctx context.Context, s *rowSource, rowsMax int) (*Result, *expression, error) {
	if s.dynamic != nil {
		e, st, params, err := c.dynamic(ctx, s)
		if err != nil {
			return nil, nil, err
		}
		got, err := c.runDynamic(ctx, e, st, params, rowsMax)
		return got, e, err
	}
	got, err := c.run(ctx, s.query, rowsMax)
	return got, s.query, err
}

func (c *call) executeDynamic(ctx context.Context, s *executeDynamic) error {
	rowsMax := FirstRows
	if s.into == nil {
		rowsMax = NoRows
	}
	e, st, params, err := c.dynamic(ctx, &s.rowSource)
	if err != nil {
		return err
	}
	got, err := c.runDynamic(ctx, e, st, params, rowsMax)
	if err != nil {
		return err
	}
	if c.count = got.Count; s.into == nil { // FOUND stays
		return nil
	} else if got.Fields == nil {
		return pgerr.New(pgerr.SyntaxError, "INTO used with a command that cannot return data")
	}
	if e := notOne(int64(len(got.Rows))); e != nil && s.strict {
		return c.shownParameters(e, st, params)
	}
	return c.take(ctx, s.into, got)
}
