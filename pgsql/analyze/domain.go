package analyze

import (
	"slices"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// checkedDomain makes x, which has the type that the domain is over, a value of the domain.
func (a *Analyzer) checkedDomain(x tree.Expr, domain types.OID, pos int) tree.Expr {
	of := a.names.Catalog.Domain(domain)
	for _, t := range of {
		a.names.UseType(t.OID)
	}
	value, tests := a.DomainTests(of, "m1") // which notes its collation
	return &tree.Checked{Base: tree.Typed(x.Type(), x.Mod(), pos), X: x, Domain: domain, Value: value, Tests: tests}
}

// checkArguments makes the arguments of a call values of the domains that the function declares for them.
func (a *Analyzer) checkArguments(f *catalog.Function, args []tree.Expr) {
	for i, oid := range f.ArgTypes {
		if oid != f.Args[i] && a.names.Catalog.Domain(oid) != nil && tree.DomainOf(args[i]) != oid {
			args[i] = a.checkedDomain(args[i], oid, args[i].Position())
		}
	}
}

// ofDomain tells whether a cast of x to its own type is one from a domain.
func (a *Analyzer) ofDomain(x tree.Expr) bool {
	return tree.DomainOf(x) != 0 || a.prints && tree.PassesDomain(x)
}

// asBase is x as an operand that is declared with some type. A value of a domain is cast to its base type there. Nothing happens to
// the value, so the cast is only in what is printed or kept as a text, where it still holds after the column has got another type.
func (a *Analyzer) asBase(x tree.Expr, declared types.OID) tree.Expr {
	switch declared {
	case types.AnyOID, types.AnyelementOID, types.AnynonarrayOID, types.AnycompatibleOID, types.AnycompatiblenonarrayOID, types.RecordOID:
		return x
	}
	if !a.prints && !a.names.Options.ChangesSchema || !a.ofDomain(x) || types.IsComposite(x.Type()) {
		return x
	}
	return &tree.Cast{Base: tree.Typed(x.Type(), x.Mod(), x.Position()), X: x, Implicit: true}
}

// asCommonBase is asBase for expressions of which one gives the value, unless all are of one domain.
func (a *Analyzer) asCommonBase(xs []tree.Expr) {
	if a.ofDomain(&tree.Choice{Args: xs}) {
		return
	}
	for i, x := range xs {
		xs[i] = a.asBase(x, x.Type())
	}
}

// DomainTests returns what values of a domain are tested for, over an entry whose only column
// has the physical name.
func (a *Analyzer) DomainTests(domain catalog.Domain, physical string) (value *tree.Entry, tests []tree.Test) {
	s := a.DomainScope(domain, physical)
	value = s.Items[0].Entry
	tests = a.InnerTests(tree.NewVar(value, 0, -1), domain[0].OID)
	name := a.names.TypeText(domain[0].OID)
	if domain.NotNull() {
		tests = append(tests, tree.Test{
			Condition: &tree.NullTest{Base: tree.TypedBool(-1), X: tree.NewVar(value, 0, -1), Not: true},
			Error:     pgerr.New(pgerr.NotNullViolation, "domain %s does not allow null values", name),
		})
	}
	for _, k := range domain.Checks() {
		e := pgerr.New(pgerr.CheckViolation, "value for domain %s violates check constraint \"%s\"", name, k.Name)
		e.Constraint, e.Schema = k.Name, a.names.Catalog.SchemaByOID(domain[0].Schema).Name
		tests = append(tests, tree.Test{Condition: a.CatalogExpr(s, k.Expr), Error: e})
	}
	return value, tests
}

// belongsTo is the condition that a value passes the tests of a domain, nil where that has none.
func (a *Analyzer) belongsTo(value tree.Expr, domain types.OID) (all tree.Expr) {
	entry, tests := a.DomainTests(a.names.Catalog.Domain(domain), "m1")
	for _, test := range tests {
		holds := tree.Given(test.Condition, entry, func(int) tree.Expr { return value })
		all = tree.Both(all, &tree.BoolTest{Base: tree.TypedBool(-1), X: holds, Kind: ast.TestFalse, Not: true})
	}
	return all
}

// testedDomain prepares a call that tests input, where a constant names a domain, whose tests only a statement can compute. The call
// then names the base type. valid is the condition that the text is a value of that type, and value is that value, or else NULL.
// The domain is 0 for other calls.
func (a *Analyzer) testedDomain(call *tree.Call) (domain types.OID, valid, value tree.Expr) {
	named, _ := call.Args[1].(*tree.Const)
	if named == nil || named.Val.IsNull() || call.Fn.ReturnsSet && tree.IsVolatile(call.Args[0]) { // no Let reaches across the arguments of a set
		return 0, nil, nil
	}
	name, err := parse.ParseTypeName(string(named.Val.Bytes))
	a.names.Check(-1, err)
	name.At = ast.NoPos
	base, typmod, domain := a.names.ValueType(name)
	if domain == 0 {
		return 0, nil, nil
	}
	call.Args[1] = textConst(a.names.FullTypeText(base, typmod))
	fn := builtin.FunctionByOID(inputIsValidOID)
	valid = &tree.Call{Base: tree.TypedBool(-1), Fn: fn, Name: fn.Name, Args: slices.Clone(call.Args)}
	return domain, valid, a.castExplicit(textCase(tree.When{When: valid, Then: call.Args[0]}), base, typmod, -1)
}

const inputIsValidOID = 6210

// textCase is a CASE of texts, which is NULL where no condition holds.
func textCase(whens ...tree.When) tree.Expr {
	return &tree.Case{Base: tree.Typed(types.TextOID, -1, -1), Whens: whens, Else: &tree.Const{Base: tree.Typed(types.TextOID, -1, -1)}}
}

// validForDomain is pg_input_is_valid, also for a domain.
func (a *Analyzer) validForDomain(call *tree.Call) tree.Expr {
	if domain, valid, value := a.testedDomain(call); domain != 0 {
		if belongs := a.belongsTo(value, domain); belongs != nil {
			return &tree.Case{Base: call.Base, Whens: []tree.When{{When: valid, Then: belongs}}, Else: call}
		}
	}
	return call
}

// errorInfoForDomain has a call of pg_input_error_info report the tests of a domain, too. Any other expression stays as it is.
func (a *Analyzer) errorInfoForDomain(x tree.Expr) {
	call, _ := x.(*tree.Call)
	if call == nil || !call.Fn.Later || call.Fn.Name != "pg_input_error_info" || a.prints {
		return
	}
	domain, valid, value := a.testedDomain(call)
	if domain == 0 {
		return
	}
	entry, tests := a.DomainTests(a.names.Catalog.Domain(domain), "m1")
	if tests == nil {
		return
	}
	var codes, messages []tree.When
	for _, test := range tests {
		fails := &tree.BoolTest{Base: tree.TypedBool(-1), X: tree.Given(test.Condition, entry, func(int) tree.Expr { return value }), Kind: ast.TestFalse}
		codes, messages = append(codes, tree.When{When: fails, Then: textConst(test.Error.Code)}), append(messages, tree.When{When: fails, Then: textConst(test.Error.Message)})
	}
	call.Fn = new(*call.Fn)
	call.Fn.SQL, call.Fn.Strict, call.Fn.Args = builtin.DomainErrorInfo+"($1,$2,$3,$4)", false, slices.Repeat([]types.OID{types.TextOID}, 4)
	call.Args = append(call.Args, textCase(tree.When{When: valid, Then: textCase(codes...)}), textCase(tree.When{When: valid, Then: textCase(messages...)}))
}

// DomainScope is a scope in which only VALUE is visible.
func (a *Analyzer) DomainScope(domain catalog.Domain, physical string) *Scope {
	return a.RelationScope(domain.Value(physical))
}

// checkedAs makes x a value of a domain, or for 0 only tests the domains of its fields.
func (a *Analyzer) checkedAs(x tree.Expr, domain types.OID) tree.Expr {
	if domain != 0 {
		return a.checkedDomain(x, domain, x.Position())
	}
	if a.prints || !a.names.TestsInside(x.Type(), 0) {
		return x
	}
	value := a.DomainScope(catalog.Domain{{Base: x.Type(), Typmod: -1}}, "m1").Items[0].Entry
	return &tree.Checked{Base: tree.Typed(x.Type(), x.Mod(), x.Position()), X: x, Value: value, Tests: a.InnerTests(tree.NewVar(value, 0, -1), 0)}
}

// InnerTests returns the tests of the elements, bounds or fields of x, with which a domain may go. Each is true, or raises the
// error itself.
func (a *Analyzer) InnerTests(x tree.Expr, domain types.OID) (tests []tree.Test) {
	if a.prints || !a.names.TestsInside(x.Type(), domain) {
		return nil
	}
	add := func(part tree.Expr) {
		if checked, ok := part.(*tree.Checked); ok && len(checked.Tests) > 0 {
			computed := &tree.Template{Base: tree.TypedBool(-1), SQL: "CASE WHEN $1 IS NULL THEN 1 ELSE typeof($2) <> '' END", Args: []tree.Expr{x, part}}
			tests = append(tests, tree.Test{Condition: computed, Error: checked.Tests[0].Error})
		}
	}
	if elem := types.ElemOf(x.Type()); elem != 0 {
		each := a.checkedAs(&tree.Const{Base: tree.Typed(elem, x.Mod(), -1)}, a.names.Catalog.Domain(domain).Elem()).(*tree.Checked)
		add(&tree.Checked{Base: tree.Typed(x.Type(), x.Mod(), -1), X: x, Value: each.Value, Tests: each.Tests, Each: true})
		return tests
	}
	if of := a.names.Catalog.BoundDomain(x.Type()); of != 0 {
		elem := types.RangeElem(x.Type())
		bounds := &tree.Template{Base: tree.Typed(types.ArrayOf(elem), -1, -1), SQL: "range_bounds($1, @1)", Args: []tree.Expr{x}}
		each := a.checkedDomain(&tree.Const{Base: tree.Typed(elem, -1, -1)}, of, -1).(*tree.Checked)
		add(&tree.Checked{Base: bounds.Base, X: bounds, Value: each.Value, Tests: each.Tests, Each: true})
		return tests
	}
	row, _ := a.fields(x)
	for _, field := range row.Args {
		add(a.checkedAs(field, tree.DomainOf(field)))
	}
	return tests
}

// populated tests the domains in the rows that x has from a call, if that is of json_populate_record or its kin.
func (a *Analyzer) populated(call, x tree.Expr) tree.Expr {
	if f, ok := call.(*tree.Call); ok && !a.prints && !f.Fn.Called() && strings.Contains(f.Fn.Name, "populate_record") {
		tested := a.checkedAs(x, tree.DomainOf(f.Args[0]))
		if checked, ok := tested.(*tree.Checked); ok {
			checked.Domain = 0 // no cast was written
		}
		return tested
	}
	return x
}
