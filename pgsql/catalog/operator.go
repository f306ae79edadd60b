package catalog

import (
	"slices"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
)

// PgOperatorOID is the class of operators.
const PgOperatorOID uint32 = 2617

// Operator is the definition of an operator that a schema declares.
// https://www.postgresql.org/docs/15/catalog-pg-operator.html
type Operator struct {
	Operands [2]types.OID // as they were declared; the left is 0 for a prefix operator
	Result   types.OID
	Function uint32 // 0 for a shell: another operator has named it, and it is not defined yet

	// What only PostgreSQL's planner goes by. It is kept for dumps.
	Commutator, Negator uint32
	Restrict, Join      uint32
	Merges, Hashes      bool
}

// Operator returns the definition of an entity that is one, else nil.
func (x *Entity) Operator() *Operator {
	op, _ := x.Definition.(*Operator)
	return op
}

// Needs implements Definition.
func (op *Operator) Needs() []Named {
	return []Named{
		{PgProcOID, op.Function},
		{PgProcOID, op.Restrict},
		{PgProcOID, op.Join},
		{PgTypeOID, uint32(op.Operands[0])},
		{PgTypeOID, uint32(op.Operands[1])},
		{PgTypeOID, uint32(op.Result)},
	}
}

var pgOperator = newTable("pg_operator", `oid* oprname oprnamespace oprowner oprkind oprcanmerge oprcanhash oprleft oprright
	oprresult oprcom oprnegate oprcode oprrest oprjoin`)

func (op *Operator) row(w *rowWriter, x *Entity) {
	kind := byte('b')
	if op.Operands[0] == 0 {
		kind = 'l'
	}
	w.add(pgOperator, cells{
		"oid": number(x.OID), "oprname": text(x.Name), "oprnamespace": number(x.Schema), "oprowner": number(x.Owner), "oprkind": char(kind),
		"oprcanmerge": flag(op.Merges), "oprcanhash": flag(op.Hashes), "oprleft": number(op.Operands[0]), "oprright": number(op.Operands[1]),
		"oprresult": number(op.Result), "oprcom": number(op.Commutator), "oprnegate": number(op.Negator), "oprcode": number(op.Function),
		"oprrest": number(op.Restrict), "oprjoin": number(op.Join),
	})
}

func readOperator(v []types.Value) *Entity {
	return &Entity{Name: stringOf(v[1]), Schema: oidOf(v[2]), Owner: oidOf(v[3]), Definition: &Operator{
		Merges: v[5].Bool(), Hashes: v[6].Bool(), Operands: [2]types.OID{types.OID(oidOf(v[7])), types.OID(oidOf(v[8]))}, Result: types.OID(oidOf(v[9])),
		Commutator: oidOf(v[10]), Negator: oidOf(v[11]), Function: oidOf(v[12]), Restrict: oidOf(v[13]), Join: oidOf(v[14]),
	}}
}

// describe is the output of regoperator.
func (op *Operator) describe(p *Printer, x *Entity) string {
	left := "NONE"
	if op.Operands[0] != 0 {
		left = p.TypeName(op.Operands[0], types.TypmodUnknown)
	}
	return p.operatorSchema(x) + x.Name + "(" + left + "," + p.TypeName(op.Operands[1], types.TypmodUnknown) + ")"
}

// operatorSchema is what has to stand before the name of a declared operator: "" or its schema with a dot.
func (p *Printer) operatorSchema(x *Entity) string {
	hidden := slices.ContainsFunc(builtin.Operators(x.Name), func(op *builtin.Operator) bool {
		return [2]types.OID{op.Left, op.Right} == x.Operator().Operands
	})
	if p.seesEntity(x) && !hidden {
		return ""
	}
	return QuoteIdent(p.Catalog.SchemaByOID(x.Schema).Name) + "."
}

// AnyFunction returns a function of the system or of a schema, or nil.
func (c *Catalog) AnyFunction(oid uint32) *builtin.Function {
	if f := c.Function(oid); f != nil {
		return f.Function
	}
	return builtin.FunctionByOID(types.OID(oid))
}

// AnyOperator returns an operator of the system or of a schema as statements use it, or nil. In the place of a
// domain it has the type that this is over.
func (c *Catalog) AnyOperator(oid uint32) *builtin.Operator {
	x := c.Entity(oid)
	if x == nil || x.Operator() == nil {
		return builtin.OperatorByOID(types.OID(oid))
	}
	def := x.Operator()
	op := &builtin.Operator{
		OID: types.OID(oid), Name: x.Name, Func: types.OID(def.Function),
		Left: c.BaseType(def.Operands[0]), Right: c.BaseType(def.Operands[1]), Result: c.BaseType(def.Result),
	}
	if f := c.AnyFunction(def.Function); f != nil {
		op.SQL = f.SQL
	}
	return op
}

// SystemLinks returns a definition with the commutator and the negator of an operator of the system.
func SystemLinks(oid uint32) *Operator {
	for f := range syscat.Select("pg_operator", "oid oprcom oprnegate") {
		if fieldOID(f[0]) == oid {
			return &Operator{Commutator: fieldOID(f[1]), Negator: fieldOID(f[2])}
		}
	}
	return &Operator{}
}

// BaseType returns the type that a domain is over, and any other type itself.
func (c *Catalog) BaseType(oid types.OID) types.OID {
	if d := c.Domain(oid); d != nil {
		oid, _ = d.Base()
	}
	return oid
}

// unlinkOperator has no other operator name one that is dropped.
func (e *Edit) unlinkOperator(oid uint32) {
	for _, x := range e.base.Entities(PgOperatorOID) {
		if x.Operator().Commutator != oid && x.Operator().Negator != oid || e.Entity(x.OID) == nil {
			continue
		}
		op := *e.Entity(x.OID).Operator()
		for _, link := range [...]*uint32{&op.Commutator, &op.Negator} {
			if *link == oid {
				*link = 0
			}
		}
		e.Entity(x.OID).Definition = &op
	}
}

// UsedOperators returns the operators of schemas that a text of the catalog names.
func UsedOperators(text string) (used []uint32) {
	replaceOperators(text, func(oid uint32) string {
		if builtin.OperatorByOID(types.OID(oid)) == nil && !slices.Contains(used, oid) {
			used = append(used, oid)
		}
		return ""
	})
	return used
}

// CalledFunctions is UsedFunctions with the functions of the operators that the text names.
func (c *Catalog) CalledFunctions(text string) []uint32 {
	called := UsedFunctions(text)
	for _, oid := range UsedOperators(text) {
		if op := c.AnyOperator(oid); op != nil {
			called = append(called, uint32(op.Func))
		}
	}
	return called
}

// replaceOperators returns a text with something else for each OperatorMark.
func replaceOperators(text string, with func(oid uint32) string) string {
	const start = `OPERATOR("`
	if !strings.Contains(text, start) {
		return text
	}
	var b strings.Builder
	for i := 0; i < len(text); {
		end := i + 1
		if text[i] == '\'' || text[i] == '"' {
			end = QuotedEnd(text, i)
		} else if strings.HasPrefix(text[i:], start) {
			name := QuotedEnd(text, i+len(start)-1)
			if oid := MarkedOperator(text[i+len(start) : max(name-1, i+len(start))]); oid != 0 {
				b.WriteString(with(oid))
				i = name + strings.IndexByte(text[name:], ')') + 1
				continue
			}
		}
		b.WriteString(text[i:end])
		i = end
	}
	return b.String()
}
