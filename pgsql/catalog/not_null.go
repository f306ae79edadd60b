package catalog

import (
	"slices"

	"polyreme/pgsql/level"
)

// NOT NULL as a constraint
//
// Column.NotNull says at both levels that a column has no NULL, and plans rely on that. From level 18 on, each such column also has a
// constraint in Relation.NotNulls, which has the name and the heritage. A statement need only set Column.NotNull: when its Edit ends,
// settleNotNulls makes, names and drops the constraints. A constraint that is NOT VALID is the exception. Its column may have NULLs
// and so is not NotNull, and new rows meet a check in its place (Enforced).

// AllConstraints yields Constraints and NotNulls.
func (r *Relation) AllConstraints(yield func(*Constraint) bool) {
	for _, list := range [...][]*Constraint{r.Constraints, r.NotNulls} {
		for _, k := range list {
			if !yield(k) {
				return
			}
		}
	}
}

// NotNullOf returns the constraint of the kind NotNull on a column, or nil.
func (r *Relation) NotNullOf(c *Column) *Constraint {
	for _, k := range r.NotNulls {
		if k.Columns[0] == c.Num {
			return k
		}
	}
	return nil
}

// ColumnsValidatedIn returns the columns, with NotNull set where a later definition of the table has only validated their constraint.
// Rows that were written for this definition have met it already.
func (r *Relation) ColumnsValidatedIn(later *Relation) []*Column {
	columns := r.Columns
	for _, k := range r.NotNulls {
		at := slices.IndexFunc(columns, func(c *Column) bool { return c.Num == k.Columns[0] })
		if now := later.ColumnByNum(k.Columns[0]); !k.Validated && now != nil && now.NotNull {
			validated := *columns[at]
			validated.NotNull, columns = true, slices.Clone(columns)
			columns[at] = &validated
		}
	}
	return columns
}

// PassesNotNull tells whether the children of the table inherit NOT NULL with a column.
func (r *Relation) PassesNotNull(c *Column) bool {
	if k := r.NotNullOf(c); k != nil {
		return !k.NoInherit
	}
	return c.NotNull
}

// NewNotNull gives a column its constraint. If that still has no name when the Edit ends, it gets its parent's or a derived one.
func (e *Edit) NewNotNull(r *Relation, c *Column) *Constraint {
	k := &Constraint{OID: e.NewOID(), Kind: NotNull, Columns: []int16{c.Num}, Validated: true}
	r.NotNulls = append(r.NotNulls, k)
	return k
}

// DropNotNull takes such a constraint away.
func (e *Edit) DropNotNull(r *Relation, k *Constraint) {
	if r.NotNulls = slices.DeleteFunc(r.NotNulls, func(other *Constraint) bool { return other == k }); len(r.NotNulls) == 0 {
		r.NotNulls = nil
	}
	e.dropComments(PgConstraintOID, k.OID)
}

// notNullSettler brings the constraints of the tables and domains that an Edit changes in step with their columns.
type notNullSettler struct {
	*Edit
	given   map[objectName]bool // the names of the constraints of what the Edit changes
	settled map[uint32]bool     // tables
}

func (e *Edit) settleNotNulls() {
	if !e.base.Level.Has(level.NotNullRows) {
		return
	}
	s := notNullSettler{e, map[objectName]bool{}, map[uint32]bool{}}
	tables := slices.DeleteFunc(sortedValues(e.relations), func(r *Relation) bool { return r == nil || r.Kind != KindTable })
	for _, r := range tables {
		for k := range r.AllConstraints {
			s.given[objectName{r.Schema, k.Name}] = true
		}
	}
	for _, r := range tables {
		s.table(r)
	}
	for _, t := range sortedValues(e.types) {
		if t != nil && t.Extension == 0 {
			s.domain(t)
		}
	}
}

// table settles a table after its parents.
func (s notNullSettler) table(r *Relation) {
	if r == nil || s.settled[r.OID] {
		return
	}
	s.settled[r.OID] = true
	for _, parent := range r.Parents {
		s.table(s.relations[parent])
	}
	for _, c := range r.Columns {
		k := r.NotNullOf(c)
		switch {
		case k == nil && !c.NotNull:
			continue
		case k == nil:
			k = s.NewNotNull(r, c)
			k.NotLocal = true // unless no parent has it
		case c.Dropped || k.Validated && !c.NotNull:
			s.DropNotNull(r, k)
			continue
		}
		k.Validated = c.NotNull
		if s.inherit(r, c, k); k.Name == "" {
			k.Name = s.name(r.Schema, r.Name, c.Name, func(string) bool { return false })
		}
	}
}

// inherit counts the parents from which a table has a constraint. One that is not its own is called as that of the first parent.
func (s notNullSettler) inherit(r *Relation, c *Column, k *Constraint) {
	k.Inherited = 0
	for _, oid := range r.Parents {
		parent := s.Peek(oid)
		from := parent.Column(c.Name)
		if from == nil || !parent.PassesNotNull(from) {
			continue
		}
		if above := parent.NotNullOf(from); above != nil && k.Name == "" && k.NotLocal && r.Constraint(above.Name) == nil {
			k.Name, s.given[objectName{r.Schema, above.Name}] = above.Name, true
		}
		k.Inherited++
	}
	k.NotLocal = k.NotLocal && k.Inherited > 0
}

func (s notNullSettler) domain(t *Type) {
	switch {
	case t.NotNull && t.NotNullBy == nil:
		ofCheck := func(name string) bool {
			return slices.ContainsFunc(t.Checks, func(k *Constraint) bool { return k.Name == name })
		}
		t.NotNullBy = &Constraint{OID: s.NewOID(), Kind: NotNull, Name: s.name(t.Schema, t.Name, "", ofCheck), Validated: true}
	case !t.NotNull && t.NotNullBy != nil:
		s.dropComments(PgConstraintOID, t.NotNullBy.OID)
		t.NotNullBy = nil
	}
}

// name derives one that no constraint of the schema has, and that is not taken otherwise.
func (s notNullSettler) name(schema uint32, of, column string, taken func(string) bool) string {
	name := FreeName(of, column, "not_null", func(name string) bool {
		return s.given[objectName{schema, name}] || taken(name) || s.base.ConstraintNameTaken(schema, name) && s.ConstraintNameTaken(schema, name)
	})
	s.given[objectName{schema, name}] = true
	return name
}
