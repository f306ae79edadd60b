package ddl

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

// CreateOperator plans CREATE OPERATOR. (DefineOperator, OperatorCreate)
func (d *Planner) CreateOperator(s *ast.CreateOperatorStmt) *Change {
	rv := RangeVarOf(s.Name)
	x := catalog.Entity{Class: catalog.PgOperatorOID, Name: rv.Name, Schema: d.schemaFor(rv.Schema, rv.Name, -1).OID, Owner: d.names.Role().OID}
	op, named := &catalog.Operator{}, map[string][]string{}
	for i := range s.Options {
		switch o := &s.Options[i]; o.Name {
		case "leftarg", "rightarg":
			t := d.optionType(o)
			if t.SetOf {
				d.failf(-1, pgerr.InvalidFunctionDefinition, "SETOF type not allowed for operator argument")
			}
			oid := d.names.SignatureType(t)
			d.names.Require(acl.Usage, catalog.PgTypeOID, uint32(oid))
			op.Operands[slices.Index([]string{"leftarg", "rightarg"}, o.Name)] = oid
		case "function", "procedure":
			named["function"] = d.optionNames(o)
		case "commutator", "negator", "restrict", "join":
			named[o.Name] = d.optionNames(o)
		case "hashes":
			op.Hashes = d.optionFlag(o)
		case "merges":
			op.Merges = d.optionFlag(o)
		case "sort1", "sort2", "ltcmp", "gtcmp":
			op.Merges = true
		default:
			d.names.Warning(pgerr.SyntaxError, "operator attribute \"%s\" not recognized", o.Name)
		}
	}
	d.operatorFunction(op, named["function"])
	op.Restrict, op.Join = d.estimator("restrict", named["restrict"]), d.estimator("join", named["join"])
	d.checkOperator(op, named["commutator"] != nil, named["negator"] != nil)

	x.Definition = op
	made := d.names.Catalog.Rival(&x)
	switch {
	case made == nil:
		made = d.Edit.NewEntity(x)
	case made.Operator().Function != 0:
		d.failf(-1, pgerr.DuplicateFunction, "operator %s already exists", x.Name)
	case !d.names.Catalog.ActsAs(x.Owner, made.Owner):
		d.failf(-1, pgerr.InsufficientPrivilege, "must be owner of operator %s", x.Name)
	default:
		made = d.Edit.Entity(made.OID)
		made.Definition = op
	}
	d.linkOperator(made, "commutator", named["commutator"])
	d.linkOperator(made, "negator", named["negator"])
	return d.Finish()
}

func (d *Planner) operatorFunction(op *catalog.Operator, name []string) {
	args := op.Operands[:]
	switch {
	case name == nil:
		d.failf(-1, pgerr.InvalidFunctionDefinition, "operator function must be specified")
	case args[0] == 0 && args[1] == 0:
		d.failf(-1, pgerr.InvalidFunctionDefinition, "operator argument types must be specified")
	case args[1] == 0:
		d.fail(-1, pgerr.New(pgerr.InvalidFunctionDefinition, "operator right argument type must be specified").WithDetail("Postfix operators are not supported."))
	case args[0] == 0:
		args = args[1:]
	}
	fn := d.requireFunction(name, args...)
	op.Function, op.Result = d.callable(fn), d.resultOf(fn)
	d.names.Require(acl.Usage, catalog.PgTypeOID, uint32(op.Result))
}

// estimator returns the function of RESTRICT or JOIN, which nothing calls.
func (d *Planner) estimator(option string, name []string) uint32 {
	if name == nil {
		return 0
	}
	if option == "restrict" {
		return uint32(d.requireFunction(name, types.InternalOID, types.OidOID, types.InternalOID, types.Int4OID).OID)
	}
	return uint32(d.requireFunction(name, types.InternalOID, types.OidOID, types.InternalOID, types.Int2OID, types.InternalOID).OID)
}

func (d *Planner) checkOperator(op *catalog.Operator, commutes, negates bool) {
	binary, boolean := op.Operands[0] != 0, op.Result == types.BoolOID
	for _, rule := range []struct {
		broken bool
		text   string
	}{
		{!binary && commutes, "binary operators can have commutators"},
		{!binary && op.Join != 0, "binary operators can have join selectivity"},
		{!binary && op.Merges, "binary operators can merge join"},
		{!binary && op.Hashes, "binary operators can hash"},
		{!boolean && negates, "boolean operators can have negators"},
		{!boolean && op.Restrict != 0, "boolean operators can have restriction selectivity"},
		{!boolean && op.Join != 0, "boolean operators can have join selectivity"},
		{!boolean && op.Merges, "boolean operators can merge join"},
		{!boolean && op.Hashes, "boolean operators can hash"},
	} {
		if rule.broken {
			d.failf(-1, pgerr.InvalidFunctionDefinition, "only %s", rule.text)
		}
	}
}

// operatorWith returns the operator with a name and just these operands, or 0.
func (d *Planner) operatorWith(name []string, operands [2]types.OID) uint32 {
	rv := RangeVarOf(name)
	if rv.Schema != "" {
		d.schemaNamed(rv.Schema)
	}
	for _, op := range builtin.Operators(rv.Name) {
		if (rv.Schema == "" || rv.Schema == "pg_catalog") && [2]types.OID{op.Left, op.Right} == operands {
			return uint32(op.OID)
		}
	}
	for _, x := range d.names.DeclaredOperators(rv.Schema, rv.Name) {
		if x.Operator().Operands == operands {
			return x.OID
		}
	}
	return 0
}

// linkOf returns the commutator or the negator of an operator.
func linkOf(op *catalog.Operator, kind string) *uint32 {
	if kind == "commutator" {
		return &op.Commutator
	}
	return &op.Negator
}

// linkOperator gives an operator of the Edit its commutator or negator, and has that name it in turn. One that is not there yet
// is made as a shell. (get_other_operator, OperatorUpd)
func (d *Planner) linkOperator(x *catalog.Entity, kind string, name []string) {
	if name == nil {
		return
	}
	operands, strict := x.Operator().Operands, d.names.Catalog.Level.Has(level.OperatorLinks)
	if kind == "commutator" {
		slices.Reverse(operands[:])
	}
	oid := d.operatorWith(name, operands)
	if oid == 0 {
		rv := RangeVarOf(name)
		shell := catalog.Entity{Class: x.Class, Name: rv.Name, Schema: d.schemaFor(rv.Schema, rv.Name, -1).OID, Owner: x.Owner, Definition: &catalog.Operator{Operands: operands}}
		if oid = x.OID; shell.Name != x.Name || shell.Schema != x.Schema || operands != x.Operator().Operands {
			oid = d.Edit.NewEntity(shell).OID
		}
	}
	switch own := linkOf(x.Operator(), kind); {
	case oid == x.OID && kind == "negator" && strict:
		d.failf(-1, pgerr.InvalidFunctionDefinition, "operator cannot be its own negator")
	case oid == x.OID && kind == "negator":
		d.failf(-1, pgerr.InvalidFunctionDefinition, "operator cannot be its own negator or sort operator")
	case *own != 0 && *own != oid:
		d.refuseSecondValue(kind)
	default:
		*own = oid
	}
	other := d.Edit.Entity(oid)
	if back := d.linkBack(oid, kind); strict && back != 0 && back != x.OID {
		d.failf(-1, pgerr.InvalidFunctionDefinition, "%s operator %s is already the %[1]s of operator %[3]s", kind, name[len(name)-1], d.names.Catalog.AnyOperator(back).Name)
	} else if back == 0 && other != nil {
		changed := *other.Operator()
		*linkOf(&changed, kind), other.Definition = x.OID, &changed
	}
}

// linkBack returns the commutator or negator that an operator of a schema or of the system has, or 0.
func (d *Planner) linkBack(oid uint32, kind string) uint32 {
	if x := d.Edit.Entity(oid); x != nil {
		return *linkOf(x.Operator(), kind)
	}
	return *linkOf(catalog.SystemLinks(oid), kind)
}

func (d *Planner) refuseSecondValue(attribute string) {
	d.failf(-1, pgerr.InvalidFunctionDefinition, "operator attribute \"%s\" cannot be changed if it has already been set", attribute)
}

// operandTypes reads the types by which a statement names an operator.
func (d *Planner) operandTypes(o *ast.ObjectWithArgs) (operands [2]types.OID) {
	for i, t := range o.Args {
		if t != nil {
			operands[i] = d.names.SignatureType(t)
		}
	}
	return operands
}

func (d *Planner) findOperator(o *ast.ObjectWithArgs, missingOk bool) *catalog.Entity {
	operands := d.operandTypes(o)
	oid, name := d.operatorWith(o.Name, operands), strings.Join(o.Name, ".")
	switch x := d.names.Catalog.Entity(oid); {
	case x != nil:
		return x
	case oid != 0:
		d.failf(-1, pgerr.InsufficientPrivilege, "must be owner of operator %s", name)
	case operands[1] == 0:
		d.failf(-1, pgerr.SyntaxError, "postfix operators are not supported")
	case !missingOk:
		d.failf(-1, pgerr.UndefinedFunction, "operator does not exist: %s", typeconv.OperatorSignature(ast.Operator{Name: name}, operands[0], operands[1], d.typeText))
	}
	d.missing(true, "", "operator %s does not exist", name)
	return nil
}

// AlterOperator plans ALTER OPERATOR … SET (…).
func (d *Planner) AlterOperator(s *ast.AlterOperatorStmt) *Change {
	x := d.Edit.Entity(d.findOperator(&s.Operator, false).OID)
	op, named := *x.Operator(), map[string][]string{}
	flags := map[string]*bool{"hashes": &op.Hashes, "merges": &op.Merges}
	for i := range s.Options {
		o := &s.Options[i]
		var name []string
		if o.Arg != nil && o.Arg != ast.DefArg(ast.DefString("none")) && flags[o.Name] == nil {
			name = d.optionNames(o)
		}
		switch links := d.names.Catalog.Level.Has(level.OperatorLinks); {
		case o.Name == "restrict":
			op.Restrict = d.estimator(o.Name, name)
		case o.Name == "join":
			op.Join = d.estimator(o.Name, name)
		case links && (o.Name == "commutator" || o.Name == "negator"):
			named[o.Name] = d.optionNames(o)
		case links && flags[o.Name] != nil:
			if *flags[o.Name] && !d.optionFlag(o) {
				d.refuseSecondValue(o.Name)
			}
			*flags[o.Name] = d.optionFlag(o)
		case slices.Contains(strings.Fields("leftarg rightarg function procedure commutator negator hashes merges"), o.Name):
			d.failf(-1, pgerr.SyntaxError, "operator attribute \"%s\" cannot be changed", o.Name)
		default:
			d.failf(-1, pgerr.SyntaxError, "operator attribute \"%s\" not recognized", o.Name)
		}
	}
	d.checkOperator(&op, named["commutator"] != nil, named["negator"] != nil)
	x.Definition = &op
	d.linkOperator(x, "commutator", named["commutator"])
	d.linkOperator(x, "negator", named["negator"])
	return d.Finish()
}
