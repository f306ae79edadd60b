package analyze

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/tree"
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

// DomainTests returns what values of a domain are tested for, over an entry whose only column
// has the physical name.
func (a *Analyzer) DomainTests(domain catalog.Domain, physical string) (value *tree.Entry, tests []tree.Test) {
	s := a.DomainScope(domain, physical)
	value = s.Items[0].Entry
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

// DomainScope is a scope in which only VALUE is visible.
func (a *Analyzer) DomainScope(domain catalog.Domain, physical string) *Scope {
	return a.RelationScope(domain.Value(physical))
}
