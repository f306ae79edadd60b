package ddl

import (
	"cmp"
	"slices"
	"strconv"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// A column of a domain is stored as one of the type that the domain is over. The constraints of
// the domain are constraints of the stored table, so that every way to a row meets them; only
// casts test them by themselves (analyze/domain.go).

// CreateDomain plans CREATE DOMAIN.
func (d *Planner) CreateDomain(s *ast.CreateDomainStmt) *Change {
	schema, name := d.newTypeName(s.Name)
	base := *s.Type
	base.At = ast.NoPos
	oid, typmod, over := d.names.ValueType(&base)
	if t := types.ByOID(oid); t == nil || t.Kind == 'p' {
		d.failf(s.Type.Pos(), pgerr.DatatypeMismatch, "\"%s\" is not a valid base type for a domain", s.Type)
	}
	d.refuseCatalogRows(oid)
	value := &catalog.Column{Type: oid}
	d.setCollation(value, over, s.Collation)
	t := d.Edit.NewDomain(schema, name, d.Edit.ArrayName(schema.OID, name), d.names.Role().OID, oid, typmod)
	if t.Collation = value.Collation; over != 0 {
		of := d.names.Catalog.Domain(over)[0]
		t.Base, t.Typmod, t.Default, t.DefaultText = over, -1, of.Default, of.DefaultText
	} else if types.IsBase(oid) {
		of := d.names.Catalog.TypeByOID(oid)
		t.Default, t.DefaultText = of.Default, of.DefaultText
	}
	var null, notNull, hasDefault bool
	for _, k := range s.Constraints {
		switch k.Kind {
		case ast.ConstraintNull, ast.ConstraintNotNull:
			if notNull && k.Kind == ast.ConstraintNotNull && d.has(level.Refusals) {
				d.failf(k.Pos(), pgerr.InvalidObjectDefinition, "redundant NOT NULL constraint definition")
			}
			null, notNull = null || k.Kind == ast.ConstraintNull, notNull || k.Kind == ast.ConstraintNotNull
			if null && notNull {
				d.failf(-1, pgerr.SyntaxError, "conflicting NULL/NOT NULL constraints")
			}
			if notNull {
				d.declareDomainNotNull(t, k)
			}
		case ast.ConstraintDefault:
			if hasDefault {
				d.failf(-1, pgerr.SyntaxError, "multiple default expressions")
			}
			hasDefault = true
			d.setDomainDefault(t, k.Expr)
		case ast.ConstraintCheck:
			if k.NoInherit && d.has(level.Refusals) {
				d.failf(k.Pos(), pgerr.InvalidObjectDefinition, "check constraints for domains cannot be marked NO INHERIT")
			}
			d.addDomainCheck(t, k)
		default:
			d.refuseConstraint(k)
		}
	}
	return d.Finish()
}

// refuseConstraint raises the error for what only tables have.
func (d *Planner) refuseConstraint(k *ast.Constraint) {
	word := ""
	switch k.Kind {
	case ast.ConstraintUnique:
		word = "unique"
	case ast.ConstraintPrimary:
		word = "primary key"
	case ast.ConstraintExclusion:
		word = "exclusion"
	case ast.ConstraintForeign:
		word = "foreign key"
	case ast.ConstraintNotNull:
		word = "column"
	default:
		d.failf(-1, pgerr.FeatureNotSupported, "specifying GENERATED not supported for domains")
	}
	d.failf(-1, pgerr.SyntaxError, "%s constraints not possible for domains", word)
}

// setDomainDefault is DEFAULT; nil drops it.
func (d *Planner) setDomainDefault(t *catalog.Type, e ast.Expr) {
	t.Default, t.DefaultText = "", ""
	if e == nil {
		return
	}
	oid, typmod := d.Edit.Domain(t.OID).Base()
	value := &catalog.Column{Name: t.Name, Type: oid, Typmod: typmod}
	if d.Edit.Domain(t.Base) != nil {
		value.Domain = t.Base
	}
	t.Default = d.defaultText(value, e)
	t.DefaultText = (&catalog.Printer{Catalog: d.names.Catalog, Path: d.names.Options.SearchPath}).ExprText(t.Default, false)
}

// addDomainCheck adds a constraint to the catalog.
func (d *Planner) addDomainCheck(t *catalog.Type, def *ast.Constraint) *catalog.Constraint {
	taken := func(name string) bool {
		return slices.ContainsFunc(t.Constraints(), func(k *catalog.Constraint) bool { return k.Name == name })
	}
	if def.Enforced != ast.Unset {
		d.failf(def.Pos(), pgerr.InvalidObjectDefinition, "specifying constraint enforceability not supported for domains")
	}
	name := def.Name
	if name != "" && taken(name) {
		d.failf(-1, pgerr.DuplicateObject, "constraint \"%s\" for domain \"%s\" already exists", name, t.Name)
	}
	for n := 0; name == "" || def.Name == "" && taken(name); n++ {
		if name = catalog.DerivedName(t.Name, "", "check"); n > 0 {
			name = catalog.DerivedName(t.Name, "", "check"+strconv.Itoa(n))
		}
	}
	of := d.Edit.Domain(t.OID)
	x := d.analyzer.CoerceBool(d.analyzer.ExprIn(d.analyzer.DomainScope(of, "c1"), def.Expr, analyze.InCheck), "CHECK")
	k := &catalog.Constraint{OID: d.Edit.NewOID(), Name: name, Kind: catalog.Check, Expr: d.deparse(x), Validated: !def.NotValid}
	t.Checks = append(slices.Clone(t.Checks), k)
	return k
}

// AlterDomain plans ALTER DOMAIN but for its names, schema and owner.
func (d *Planner) AlterDomain(s *ast.AlterDomainStmt) *Change {
	found := d.declaredType(s.Names)
	if found.Kind != 'd' {
		d.failf(-1, pgerr.WrongObjectType, "%s is not a domain", d.typeText(found.OID))
	}
	t := d.Edit.Type(found.OID)
	at := slices.IndexFunc(t.Checks, func(k *catalog.Constraint) bool { return k.Name == s.Name })
	switch kind := domainAction(t, s); kind {
	case ast.DomainSetDefault:
		d.setDomainDefault(t, s.Expr)
		return d.Finish()
	case ast.DomainSetNotNull, ast.DomainDropNotNull:
		if t.NotNull == (kind == ast.DomainSetNotNull) {
			return d.Nothing()
		}
		if t.NotNull = !t.NotNull; t.NotNull {
			d.declareDomainNotNull(t, cmp.Or(s.Constraint, &ast.Constraint{}))
			d.checkUsers(t, pgerr.NotNullViolation, "column \"%s\" of table \"%s\" contains null values", "(VALUE IS NOT NULL)", false)
		}
	case ast.DomainAddConstraint:
		if s.Constraint.Kind != ast.ConstraintCheck {
			d.refuseConstraint(s.Constraint)
		} else if s.Constraint.Enforced != ast.Unset {
			words := map[bool]string{true: "ENFORCED", false: "NOT ENFORCED"}
			d.failf(-1, pgerr.FeatureNotSupported, "CHECK constraints cannot be marked %s", words[s.Constraint.Enforced == ast.On])
		}
		if k := d.addDomainCheck(t, s.Constraint); k.Validated {
			d.validateDomain(t, k, false)
		}
	case ast.DomainDropConstraint:
		if at < 0 {
			if !s.MissingOk {
				d.failf(-1, pgerr.UndefinedObject, "constraint \"%s\" of domain \"%s\" does not exist", s.Name, t.Name)
			}
			d.names.Notice(pgerr.SuccessfulCompletion, "constraint \"%s\" of domain \"%s\" does not exist, skipping", s.Name, t.Name)
			return d.Nothing()
		}
		t.Checks = slices.Delete(slices.Clone(t.Checks), at, at+1)
	case ast.DomainValidateConstraint:
		if at < 0 {
			d.failf(-1, pgerr.UndefinedObject, "constraint \"%s\" of domain \"%s\" does not exist", s.Name, t.Name)
		}
		k := *t.Checks[at]
		t.Checks = slices.Clone(t.Checks)
		k.Validated, t.Checks[at] = true, &k
		d.validateDomain(t, &k, true)
		return d.Finish()
	}
	for _, r := range d.domainUsers(t) {
		d.add(d.defineOp(d.Edit.Relation(r.OID), r.Physical))
	}
	return d.Finish()
}

// domainUsers returns the tables with columns of the domain, or of one over it.
func (d *Planner) domainUsers(t *catalog.Type) []*catalog.Relation {
	return slices.DeleteFunc(d.names.Catalog.Relations(), func(r *catalog.Relation) bool {
		return !r.Stored() || !slices.ContainsFunc(r.Columns, func(c *catalog.Column) bool { return d.hasDomain(c, t) })
	})
}

// hasDomain tells whether the values of a column are tested by the domain.
func (d *Planner) hasDomain(c *catalog.Column, t *catalog.Type) bool {
	return c.Domain != 0 && slices.ContainsFunc(d.names.Catalog.Domain(c.Domain), func(of *catalog.Type) bool { return of.OID == t.OID })
}

// checkUsers fails where a row that is there has a column for which a condition on VALUE is false. inForce
// tells that new rows have had to meet it already.
func (d *Planner) checkUsers(t *catalog.Type, code, message, condition string, inForce bool) {
	d.refuseInnerUse(t)
	of := d.Edit.Domain(t.OID)
	for _, r := range d.domainUsers(t) {
		for _, c := range r.Columns {
			if !d.hasDomain(c, t) {
				continue
			}
			e := pgerr.New(code, message, c.Name, r.Name)
			e.Schema, e.Table, e.Column = r.SchemaName, r.Name, c.Name
			d.testRows(r, r.Physical, rowTest{rowValue: d.storedValue(of.Value(c.Physical), condition), violation: e, lasts: inForce})
		}
	}
}

// refuseInnerUse fails where elements or fields of a stored column have the domain: PostgreSQL does not test these either.
func (d *Planner) refuseInnerUse(t *catalog.Type) {
	for _, r := range d.names.Catalog.Relations() {
		for _, c := range r.Columns {
			if r.Stored() && !c.Dropped && slices.ContainsFunc(d.names.Catalog.InnerDomains(c.Type, c.Domain), func(inner *catalog.Type) bool { return inner.OID == t.OID }) {
				d.failf(-1, pgerr.FeatureNotSupported, "cannot alter type \"%s\" because column \"%s.%s\" uses it", t.Name, r.Name, c.Name)
			}
		}
	}
}

// validateDomain checks the values that are there.
func (d *Planner) validateDomain(t *catalog.Type, k *catalog.Constraint, inForce bool) {
	d.checkUsers(t, pgerr.CheckViolation, "column \"%s\" of table \"%s\" contains values that violate the new constraint", k.Expr, inForce)
}

// renameDomainCheck is ALTER DOMAIN … RENAME CONSTRAINT.
func (d *Planner) renameDomainCheck(s *ast.RenameStmt) *Change {
	t := d.Edit.Type(d.declaredType(s.Names).OID)
	t.Checks = slices.Clone(t.Checks)
	if slices.ContainsFunc(t.Constraints(), func(k *catalog.Constraint) bool { return k.Name == s.NewName }) {
		d.failf(-1, pgerr.DuplicateObject, "constraint \"%s\" for domain %s already exists", s.NewName, d.typeText(t.OID))
	}
	if t.NotNullBy != nil && t.NotNullBy.Name == s.Sub {
		t.NotNullBy = new(*t.NotNullBy)
		t.NotNullBy.Name = s.NewName
		return d.Finish()
	}
	for i, k := range t.Checks {
		if k.Name == s.Sub {
			renamed := *k
			renamed.Name = s.NewName
			t.Checks[i] = &renamed
			return d.Finish()
		}
	}
	d.failf(-1, pgerr.UndefinedObject, "constraint \"%s\" for domain %s does not exist", s.Sub, d.typeText(t.OID))
	return nil
}

// addedDomain gives a column its domain. testsOfValues has its values fit that.
func (t *alteration) addedDomain(c *catalog.Column, domain types.OID) {
	if c.Domain != domain {
		c.Domain = domain
		t.define()
	}
}
