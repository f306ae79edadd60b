package ddl

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// A temporal key is an EXCLUDE constraint with = for each column but the last, && for that one, and a check that its range is not empty
// (catalog.Relation.Enforced). A foreign key to it is followed by a query after each write (emit/period.go).
// https://www.postgresql.org/docs/18/sql-createtable.html#SQL-CREATETABLE-PARMS-UNIQUE

// addTemporalKey adds a primary key or a unique constraint WITHOUT OVERLAPS, and its index. word is its kind in messages.
func (d *Planner) addTemporalKey(r *catalog.Relation, def *ast.Constraint, word string) *catalog.Constraint {
	d.names.NeedLevel(level.Definitions, def.Pos(), "WITHOUT OVERLAPS is", "Use an exclusion constraint: EXCLUDE USING gist (id WITH =, period WITH &&).")
	columns := d.keyColumns(r, def, def.Columns, word)
	if period := r.ColumnByNum(columns[len(columns)-1]); types.RangeElem(period.Type) == 0 {
		d.failf(def.Pos(), pgerr.DatatypeMismatch, "column \"%s\" in WITHOUT OVERLAPS is not a range or multirange type", period.Name)
	} else if len(columns) < 2 {
		d.failf(-1, pgerr.SyntaxError, "constraint using WITHOUT OVERLAPS needs at least two columns")
	} else if def.NullsNotDistinct {
		d.fail(def.Pos(), pgerr.Unsupported("NULLS NOT DISTINCT is not supported with WITHOUT OVERLAPS").WithHint("Make the columns NOT NULL."))
	}
	s := &ast.IndexStmt{AccessMethod: "gist", Options: def.Options, Tablespace: def.Tablespace}
	var elements []ast.Exclusion
	for _, name := range def.Columns {
		s.Elems, elements = append(s.Elems, ast.IndexElem{At: def.At, Name: name}), append(elements, ast.Exclusion{Op: ast.Operator{Name: "="}})
	}
	elements[len(elements)-1].Op.Name = "&&"
	index := d.readIndex(r, s)
	if index.Temporal = catalog.Unique; def.Kind == ast.ConstraintPrimary {
		index.Temporal = catalog.PrimaryKey
		for _, num := range columns {
			d.keyNotNull(r, r.ColumnByNum(num))
		}
	}
	index.Include = d.keyColumns(r, def, def.Including, word)
	NewExclusion(d.analyzer, r, index).declare(elements)
	k := d.addIndexed(r, def, index, indexNames(index, r))
	k.Period = true
	return k
}

// ErrEmptyPeriod is the error for a row whose range in a temporal key is empty.
func ErrEmptyPeriod(r *catalog.Relation, k *catalog.Constraint) *pgerr.Error {
	return pgerr.New(pgerr.CheckViolation, "empty WITHOUT OVERLAPS value found in column \"%s\" in relation \"%s\"",
		r.ColumnByNum(k.Columns[len(k.Columns)-1]).Name, r.Name)
}

// requirePeriods has the rows that are there, and all later ones, meet the check of a new temporal key.
func (t *alteration) requirePeriods(k *catalog.Constraint) {
	for _, check := range t.r.Enforced() {
		if check.OID == k.OID && check.Kind == catalog.Check {
			t.require(check.Expr, ErrEmptyPeriod(t.r, k))
		}
	}
	t.define()
}

// referencedTemporalKey is referencedKey for a foreign key with PERIOD. It reports false for another, which cannot refer to a temporal key.
func (d *Planner) referencedTemporalKey(ref *catalog.Relation, def *ast.Constraint, k *catalog.Constraint) bool {
	if def.Period || def.RefPeriod {
		d.names.NeedLevel(level.Definitions, def.Pos(), "a foreign key with PERIOD is", "Check the periods in a constraint trigger.")
	}
	key := ref.DeclaredPrimaryKey()
	if def.RefColumns != nil {
		k.RefColumns, key = d.foreignColumns(ref, def.RefColumns), nil
		for _, i := range ref.Indexes {
			if i.Temporal != 0 && !i.Invalid && sameColumns(i, k.RefColumns) && i.Columns[len(i.Columns)-1].Num == k.RefColumns[len(k.RefColumns)-1] {
				key = ref.ConstraintByOID(i.Constraint)
			}
		}
	}
	switch temporal := key != nil && key.Period; {
	case def.RefPeriod && !def.Period:
		d.failf(-1, pgerr.InvalidForeignKey, "foreign key uses PERIOD on the referenced table but not the referencing table")
	case def.Period && (def.RefColumns != nil && !def.RefPeriod || key != nil && !temporal):
		d.failf(-1, pgerr.InvalidForeignKey, "foreign key uses PERIOD on the referencing table but not the referenced table")
	case !def.Period && temporal && def.RefColumns == nil:
		d.failf(-1, pgerr.InvalidForeignKey, "foreign key uses PERIOD on the referenced table but not the referencing table")
	case !def.Period && temporal:
		d.failf(-1, pgerr.InvalidForeignKey, "foreign key must use PERIOD when referencing a primary key using WITHOUT OVERLAPS")
	case !def.Period || key == nil && def.RefColumns == nil:
		return false
	case key == nil:
		d.failf(-1, pgerr.InvalidForeignKey, "there is no unique constraint matching given keys for referenced table \"%s\"", ref.Name)
	case key.Deferrable:
		d.failf(-1, pgerr.ObjectNotInPrerequisiteState, "cannot use a deferrable unique constraint for referenced table \"%s\"", ref.Name)
	case def.RefColumns == nil:
		k.RefColumns = slices.Clone(key.Columns)
	}
	k.Index = key.Index
	return true
}

// checkPeriodForm refuses what a foreign key with PERIOD cannot have.
func (d *Planner) checkPeriodForm(r, ref *catalog.Relation, k *catalog.Constraint) {
	if k.OnUpdate != 'a' {
		d.failf(-1, pgerr.FeatureNotSupported, "unsupported ON UPDATE action for foreign key constraint using PERIOD")
	} else if k.OnDelete != 'a' {
		d.failf(-1, pgerr.FeatureNotSupported, "unsupported ON DELETE action for foreign key constraint using PERIOD")
	}
	for n, num := range k.RefColumns[:len(k.RefColumns)-1] {
		if c := ref.ColumnByNum(num); d.names.Catalog.KeyMatchOf(k, ref).Exact(n) || !d.names.Catalog.Order(c.Type, c.Collation).Deterministic() {
			d.fail(-1, pgerr.Unsupported("a foreign key with PERIOD is not supported over column \"%s\" of table \"%s\"", c.Name, r.Name).
				WithHint("Use a column that is no array or row, and has a deterministic collation."))
		}
	}
}
