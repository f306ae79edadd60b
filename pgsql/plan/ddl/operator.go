package ddl

import (
	"slices"
	"strings"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/typeconv"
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
	op.Commutator = d.linkOperator(made, named["commutator"], [2]types.OID{op.Operands[1], op.Operands[0]}, func(o *catalog.Operator) *uint32 { return &o.Commutator })
	op.Negator = d.linkOperator(made, named["negator"], op.Operands, func(o *catalog.Operator) *uint32 { return &o.Negator })
	if op.Negator == made.OID {
		d.failf(-1, pgerr.InvalidFunctionDefinition, "operator cannot be its own negator or sort operator")
	}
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

// linkOperator returns the commutator or negator of a new operator, and has it name that in turn. One that is not there yet
// is made as a shell. (get_other_operator, OperatorUpd)
func (d *Planner) linkOperator(made *catalog.Entity, name []string, operands [2]types.OID, link func(*catalog.Operator) *uint32) uint32 {
	if name == nil {
		return 0
	}
	oid := d.operatorWith(name, operands)
	if oid == 0 {
		rv := RangeVarOf(name)
		shell := catalog.Entity{Class: made.Class, Name: rv.Name, Schema: d.schemaFor(rv.Schema, rv.Name, -1).OID, Owner: made.Owner, Definition: &catalog.Operator{Operands: operands}}
		if shell.Name == made.Name && shell.Schema == made.Schema && operands == made.Operator().Operands {
			return made.OID
		}
		oid = d.Edit.NewEntity(shell).OID
	}
	if other := d.Edit.Entity(oid); other != nil && oid != made.OID && *link(other.Operator()) == 0 {
		changed := *other.Operator()
		*link(&changed), other.Definition = made.OID, &changed
	}
	return oid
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
	op := *x.Operator()
	for i := range s.Options {
		o := &s.Options[i]
		var name []string
		if o.Arg != nil && o.Arg != ast.DefArg(ast.DefString("none")) {
			name = d.optionNames(o)
		}
		switch o.Name {
		case "restrict":
			op.Restrict = d.estimator(o.Name, name)
		case "join":
			op.Join = d.estimator(o.Name, name)
		case "leftarg", "rightarg", "function", "procedure", "commutator", "negator", "hashes", "merges":
			d.failf(-1, pgerr.SyntaxError, "operator attribute \"%s\" cannot be changed", o.Name)
		default:
			d.failf(-1, pgerr.SyntaxError, "operator attribute \"%s\" not recognized", o.Name)
		}
	}
	d.checkOperator(&op, false, false)
	x.Definition = &op
	return d.Finish()
}
