package lookup

import (
	"slices"
	"strings"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Operator finds the operator for the operand types; left is 0 for a prefix
// operator. It raises 42883 or 42725.
func (l *Names) Operator(name ast.Operator, left, right types.OID, pos int) *builtin.Operator {
	l.noteUnseen(name, left, right)
	ops := l.operatorsNamed(name)
	if op := typeconv.ExactOperator(ops, left, right); op != nil {
		return l.usedOperator(name, op, pos)
	}
	in := []types.OID{left, right}
	if left == 0 {
		in = in[1:]
	}
	var cands []typeconv.Candidate
	for _, op := range ops {
		if (op.Left == 0) != (left == 0) {
			continue
		}
		args := []types.OID{op.Left, op.Right}
		if left == 0 {
			args = args[1:]
		}
		cands = append(cands, typeconv.Candidate{Op: op, Args: args})
	}
	cands = l.matching(in, cands)
	switch len(cands) {
	case 0:
		l.operatorMissing(name, left, right, pos)
	case 1:
		return l.usedOperator(name, cands[0].Op, pos)
	}
	best := typeconv.SelectCandidate(in, cands)
	if best == nil {
		l.Fail(pos, pgerr.New(pgerr.AmbiguousFunction, "operator is not unique: %s", typeconv.OperatorSignature(name, left, right, l.TypeText)).
			WithHint("Could not choose a best candidate operator. You might need to add explicit type casts."))
	}
	return l.usedOperator(name, best.Op, pos)
}

func (l *Names) operatorMissing(name ast.Operator, left, right types.OID, pos int) {
	hint := "No operator matches the given name and argument types. You might need to add explicit type casts."
	if left == 0 {
		hint = "No operator matches the given name and argument type. You might need to add an explicit type cast."
	}
	l.Fail(pos, pgerr.New(pgerr.UndefinedFunction, "operator does not exist: %s", typeconv.OperatorSignature(name, left, right, l.TypeText)).WithHint("%s", hint))
}

// Equality finds the operator = for two types.
func (l *Names) Equality(left, right types.OID, pos int) *builtin.Operator {
	return l.Operator(ast.Operator{Name: "="}, left, right, pos)
}

// Function finds the function of a call by PostgreSQL's rules (func_get_detail). The type of a
// table's row may be that of the table.
// It returns nil with cast set where the call is a cast written as a call, and
// raises 42883 or 42725 where there is none.
func (l *Names) Function(call *ast.FuncCall, in []types.OID, names []string) (found *typeconv.Candidate, cast types.OID) {
	_, name := catalog.MarkedFunction(call.Name[len(call.Name)-1])
	var cands []typeconv.Candidate
	given := in
	in = l.plainRows(in)
	if fns := l.takingRows(l.functionsNamed(call.Name, call.Pos()), given); fns != nil {
		cands = typeconv.Candidates(fns, len(in), names, !call.Variadic)
	}
	for i := range cands {
		if typeconv.SameOIDs(cands[i].Args, in) {
			if slices.ContainsFunc(cands[i+1:], func(c typeconv.Candidate) bool {
				return c.Fn.Called() && c.Fn.Schema == cands[i].Fn.Schema && typeconv.SameOIDs(c.Args, in) &&
					(len(c.Fn.Args) != len(cands[i].Fn.Args) || len(in) < len(c.Fn.Args))
			}) {
				break // by their defaults both fit
			}
			return l.chosen(&cands[i], call), 0
		}
	}
	matches := l.matching(in, cands)
	best := bestOf(in, matches)
	if len(in) == 1 && len(names) == 0 && len(call.Name) <= 2 && !call.Star && call.Over == nil {
		if t := types.ByName(name); typeconv.CastByCall(t, in[0]) {
			return nil, t.OID
		}
		// Release 0.1 calls a function that takes the argument, and programs may rely on it.
		t := l.DeclaredNamed(call.Name)
		if t != nil && len(call.Name) == 1 && l.Catalog.IsTemporary(uint32(t.OID)) { // It could take the place of a function that another role calls.
			t = nil
		}
		if t != nil && best == nil && typeconv.CastByCall(types.ByOID(l.Catalog.BaseType(t.OID)), in[0]) {
			l.Found.CastCalls = l.Found.CastCalls || l.Views == 0
			return nil, l.declaredType(&ast.TypeName{At: call.At, Names: call.Name}, t)
		}
	}
	if len(matches) == 0 {
		matches = l.matching(in, laterCandidates(call, len(in), names))
		best = bestOf(in, matches)
	}
	if len(matches) == 0 {
		l.functionMissing(call, given, names)
	}
	if best == nil {
		l.Fail(call.Pos(), pgerr.New(pgerr.AmbiguousFunction, "function %s is not unique", typeconv.CallSignature(call.Name, in, names, l.TypeText)).
			WithHint("Could not choose a best candidate function. You might need to add explicit type casts."))
	}
	return l.chosen(best, call), 0
}

// laterCandidates returns the functions of PostgreSQL 16 to 18 that a call may mean. At level 15 they count only where no other function
// takes the arguments: programs may have their own of these names.
func laterCandidates(call *ast.FuncCall, args int, names []string) []typeconv.Candidate {
	last := len(call.Name) - 1
	if last > 0 && call.Name[last-1] != "pg_catalog" {
		return nil
	}
	return typeconv.Candidates(builtin.LaterFunctions(call.Name[last]), args, names, !call.Variadic)
}

// bestOf returns the best of the functions that match some arguments, or nil if none is.
func bestOf(in []types.OID, matches []typeconv.Candidate) *typeconv.Candidate {
	switch len(matches) {
	case 0:
		return nil
	case 1:
		return &matches[0]
	}
	return typeconv.SelectCandidate(in, matches)
}

// functionsNamed returns the functions of a qualified or bare name, those that the search path
// finds first at the front.
func (l *Names) functionsNamed(names []string, pos int) []*builtin.Function {
	name, schema := names[len(names)-1], ""
	if len(names) > 1 {
		schema = names[len(names)-2]
	}
	if oid, _ := catalog.MarkedFunction(name); oid != 0 && l.stored() {
		if f := l.Catalog.Function(oid); f != nil {
			return []*builtin.Function{f.Function}
		}
	}
	system := systemFunctions(name, schema)
	if later := builtin.LaterFunctions(name); later != nil && (schema == "" || schema == "pg_catalog") && l.Catalog.Level.Has(level.BuiltinsFirst) {
		system = slices.Concat(system, slices.DeleteFunc(slices.Clone(later), func(f *builtin.Function) bool { return extendsOlder(f, system) }))
	}
	if schema == "pg_catalog" {
		return system
	} else if l.Options.Body != nil {
		return l.functionsInBody(system, schema, name)
	}
	n := UsedName{path: l.Options.SearchPath, schema: schema, name: name, isFunction: true}
	if schema != "" && l.Schema(schema) == nil {
		l.Failf(pos, pgerr.InvalidSchemaName, "schema \"%s\" does not exist", schema)
	}
	l.enterSchema(schema, pos)
	n.newest = n.newestFunction(l.Catalog)
	l.Found.Used = append(l.Found.Used, n)
	if n.newest == 0 {
		return system
	}
	var found []*builtin.Function
	if !slices.Contains(n.schemas(), "pg_catalog") {
		found = append(found, system...)
	}
	for _, schema := range n.schemas() {
		if schema == "pg_catalog" {
			found = append(found, system...)
		}
		if IsTemporaryName(schema) && n.schema == "" { // as in PostgreSQL it is not searched for functions
			continue
		}
		if s := l.Schema(schema); s != nil {
			for _, f := range l.Catalog.FunctionsNamed(s.OID, name) {
				found = append(found, asCalled(f))
			}
		}
	}
	return l.unhidden(found)
}

// unhidden leaves out the functions that take the same arguments as one before them.
func (l *Names) unhidden(all []*builtin.Function) (found []*builtin.Function) {
	for _, f := range all {
		if !slices.ContainsFunc(found, func(hides *builtin.Function) bool { return slices.Equal(l.signature(hides), l.signature(f)) }) {
			found = append(found, f)
		}
	}
	return found
}

// extendsOlder tells whether a later function is an older one with another argument that has a default. A call without that argument
// would fit both, so the later one stays among the laterCandidates.
func extendsOlder(f *builtin.Function, older []*builtin.Function) bool {
	return slices.ContainsFunc(older, func(old *builtin.Function) bool { return slices.Equal(old.Args, f.Args[:len(f.Args)-len(f.Defaults)]) })
}

// signature returns the types of the arguments as they were declared.
func (l *Names) signature(f *builtin.Function) []types.OID {
	if f.Declared() {
		return l.Catalog.Function(uint32(f.OID)).ArgTypes
	}
	return f.Args
}

// Takes tells whether a function of the call's name takes arguments of these types.
func (l *Names) Takes(call *ast.FuncCall, in ...types.OID) bool {
	fns := l.takingRows(l.functionsNamed(call.Name, call.Pos()), in)
	return len(typeconv.MatchArgTypes(l.plainRows(in), typeconv.Candidates(fns, len(in), nil, true))) > 0
}

// HasFunction tells whether the search path has a function of a name.
func (l *Names) HasFunction(name string) bool { return len(l.functionsNamed([]string{name}, -1)) > 0 }

func (l *Names) isRow(oid types.OID) bool {
	t := l.Catalog.TypeByOID(oid)
	return t != nil && t.Relation != 0
}

// plainRows has record in the place of the types of tables' rows.
func (l *Names) plainRows(in []types.OID) []types.OID {
	if !slices.ContainsFunc(in, l.isRow) {
		return in
	}
	in = slices.Clone(in)
	for i, oid := range in {
		if l.isRow(oid) && !types.IsComposite(oid) {
			in[i] = types.RecordOID
		}
	}
	return in
}

// takingRows leaves out the functions that take the rows of other tables. Those for a table's ancestors stay if there is none for itself.
func (l *Names) takingRows(fns []*builtin.Function, in []types.OID) []*builtin.Function {
	if !slices.ContainsFunc(in, l.isRow) {
		return fns
	}
	var own, inherited []*builtin.Function
	named := false // one of own names the type of a row
	for _, f := range fns {
		var same, ancestor, other bool
		for i, oid := range l.signature(f) {
			switch {
			case i >= len(in) || !f.Declared() || !l.isRow(oid) || !l.isRow(in[i]):
			case oid == in[i]:
				same = true
			case l.Catalog.Extends(in[i], oid):
				ancestor = true
			default:
				other = true
			}
		}
		switch {
		case other:
		case ancestor:
			inherited = append(inherited, f)
		default:
			own, named = append(own, f), named || same
		}
	}
	if named {
		return own
	}
	return append(own, inherited...)
}

// schemas are those in which a name is looked up.
func (n *UsedName) schemas() []string {
	if n.schema != "" {
		return []string{n.schema}
	}
	return n.path
}

// newestFunction returns the version of the newest of the declared functions that a call may mean.
// Another can only be chosen once there is a newer one.
func (n *UsedName) newestFunction(cat *catalog.Catalog) (version uint64) {
	for _, schema := range n.schemas() {
		if s := cat.SchemaNamed(n.path, schema); s != nil {
			for _, f := range cat.FunctionsNamed(s.OID, n.name) {
				version = max(version, f.Version)
			}
		}
	}
	return version
}

// chosen notes that the statement calls a declared function.
func (l *Names) chosen(c *typeconv.Candidate, call *ast.FuncCall) *typeconv.Candidate {
	l.whenRun(acl.Execute, catalog.PgProcOID, uint32(c.Fn.OID))
	if c.Fn.Declared() {
		f := l.Catalog.Function(uint32(c.Fn.OID))
		if l.Views == 0 && call.Pos() >= 0 {
			l.Found.Calls = append(l.Found.Calls, Call{call.Pos(), f})
		}
		schema, name := splitName(call.Name)
		l.bind(catalog.PgProcOID, schema, name, call.Pos(), uint32(f.OID), f.SchemaOID)
		l.UseFunction(f)
		c.Fn = l.withRow(f)
	} else if f := *c.Fn; f.BySession && f.Result == types.RecordOID && !f.ReturnsSet {
		f.ReturnsSet, c.Fn = true, &f
		f.SpreadRow()
	}
	return c
}

// Call is where a statement calls a declared function.
type Call struct {
	Pos      int // of the name
	Function *catalog.Function
}

// withRow returns the function as it is called. One that gives a row has the columns of that, and
// stands in FROM as those do that return sets.
func (l *Names) withRow(f *catalog.Function) *builtin.Function {
	row := l.Catalog.TypeByOID(f.ResultType)
	isRow := row != nil && row.Relation != 0
	if f.Procedure() || f.Aggregation != nil {
		return asCalled(f)
	}
	if f.ReturnsSet && !isRow || !isRow && (f.ResultType != types.RecordOID || f.ArgModes == "") {
		return f.Function
	}
	called := *f.Function
	if isRow {
		called.AllArgs, called.ArgNames = slices.Clone(f.Args), make([]string, len(f.Args))
		copy(called.ArgNames, f.ArgNames)
		called.ArgModes = strings.Repeat("i", len(f.Args))
		n, relation := 0, l.Catalog.RelationByOID(row.Relation)
		l.Found.Used = append(l.Found.Used, UsedName{schema: relation.SchemaName, name: relation.Name, OID: relation.OID}) // whose columns it has
		for _, c := range relation.Columns {
			if !c.Dropped {
				called.AllArgs, called.ArgNames, called.ArgModes = append(called.AllArgs, c.Type), append(called.ArgNames, c.Name), called.ArgModes+"t"
				called.Result = c.Type
				n++
			}
		}
		if n != 1 {
			called.Result = types.RecordOID
		}
	}
	called.ReturnsSet = true
	if f.Called() {
		called.Declare()
	} else {
		called.SpreadRow()
	}
	return &called
}

// systemFunctions returns the built-in functions of a name.
func systemFunctions(name, schema string) []*builtin.Function {
	fns := builtin.Functions(name)
	all := schema == "" || schema == "pg_catalog"
	for _, fn := range fns {
		all = all && fn.Schema == ""
	}
	if all {
		return fns
	}
	var out []*builtin.Function
	for _, fn := range fns {
		if fn.Schema == schema || fn.Schema == "" && (schema == "pg_catalog" || schema == "") {
			out = append(out, fn)
		}
	}
	return out
}

func (l *Names) functionMissing(call *ast.FuncCall, in []types.OID, names []string) {
	called := slices.Clone(call.Name)
	_, called[len(called)-1] = catalog.MarkedFunction(called[len(called)-1])
	sig := typeconv.CallSignature(called, in, names, l.TypeText)
	word := "function"
	if call == l.Procedure {
		word = "procedure"
	}
	l.Fail(call.Pos(), pgerr.New(pgerr.UndefinedFunction, "%s %s does not exist", word, sig).
		WithHint("No %s matches the given name and argument types. You might need to add explicit type casts.", word))
}

// asCalled is a function with the arguments that a call has: of a procedure the OUT ones, too.
func asCalled(f *catalog.Function) *builtin.Function {
	if !f.Procedure() || f.AllArgs == nil {
		return f.Function
	}
	called := *f.Function
	called.Args, called.ArgModes = f.AllArgs, strings.ReplaceAll(f.ArgModes, "o", "b")
	return &called
}

// FunctionByOID returns the function of an operator, a cast or an aggregate, which the statement calls.
func (l *Names) FunctionByOID(oid uint32) *builtin.Function {
	if f := l.Catalog.Function(oid); f != nil {
		l.UseFunction(f)
	}
	return l.Catalog.AnyFunction(oid)
}

// MayExecute has it checked that the user may call a function.
func (l *Names) MayExecute(oid uint32) { l.whenRun(acl.Execute, catalog.PgProcOID, oid) }

// Overloads returns the functions that a name may mean, with the types that they are declared to take.
func (l *Names) Overloads(name []string) (all []typeconv.Candidate) {
	for _, f := range l.functionsNamed(name, -1) {
		all = append(all, typeconv.Candidate{Fn: f, Args: l.signature(f)})
	}
	return all
}
