package analyze

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Domains makes values of domains.
type Domains struct{ *Analyzer }

// checked makes x, which has the type that the domain is over, a value of the domain.
func (a Domains) checked(x tree.Expr, domain types.OID, pos int) tree.Expr {
	of := a.Catalog.Domain(domain)
	for _, t := range of {
		a.UseType(t.OID)
	}
	value, tests := a.Tests(of, "m1")
	return &tree.Checked{Base: tree.Typed(x.Type(), x.Mod(), pos), X: x, Domain: domain, Value: value, Tests: tests}
}

// Tests returns what values of a domain are tested for, over an entry whose only column
// has the physical name.
func (a Domains) Tests(domain catalog.Domain, physical string) (value *tree.Entry, tests []tree.Test) {
	s := a.Scope(domain, physical)
	value = s.Items[0].Entry
	name := a.TypeText(domain[0].OID)
	if domain.NotNull() {
		tests = append(tests, tree.Test{
			Condition: &tree.NullTest{Base: tree.TypedBool(-1), X: tree.NewVar(value, 0, -1), Not: true},
			Error:     pgerr.New(pgerr.NotNullViolation, "domain %s does not allow null values", name),
		})
	}
	for _, k := range domain.Checks() {
		e := pgerr.New(pgerr.CheckViolation, "value for domain %s violates check constraint \"%s\"", name, k.Name)
		e.Constraint, e.Schema = k.Name, a.Catalog.SchemaByOID(domain[0].Schema).Name
		tests = append(tests, tree.Test{Condition: a.CatalogExpr(s, k.Expr), Error: e})
	}
	return value, tests
}

// Scope is a scope in which only VALUE is visible.
func (a Domains) Scope(domain catalog.Domain, physical string) *Scope {
	s := &Scope{}
	used := a.Relations
	entry := a.RelationEntry(s, domain.Value(physical))
	a.Relations = used
	s.Items = []Item{ItemOf(entry)}
	return s
}
