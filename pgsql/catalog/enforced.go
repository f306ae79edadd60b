package catalog

import "slices"

// Enforced returns the constraints that a write has to meet, besides Column.NotNull. It leaves out those that are NOT ENFORCED.
// It adds a check, with the same OID, for each NOT NULL that is NOT VALID and for each temporal key, whose range may not be empty.
func (r *Relation) Enforced() []*Constraint {
	all := slices.Clip(r.Constraints)
	if slices.ContainsFunc(all, isNotEnforced) {
		all = slices.DeleteFunc(slices.Clone(all), isNotEnforced)
	}
	for k := range r.AllConstraints {
		if k.Kind != NotNull && !k.IsTemporalKey() {
			continue
		}
		c := r.ColumnByNum(k.Columns[len(k.Columns)-1])
		check := Constraint{OID: k.OID, Name: k.Name, Kind: Check}
		if k.Period {
			check.Expr, check.Validated = "(NOT pg_catalog.isempty("+QuoteIdent(c.Name)+"))", true
		} else if !k.Validated && !c.NotNull && !c.Dropped {
			check.Expr = c.HasValue()
		}
		if check.Expr != "" {
			check.Columns = []int16{c.Num}
			all = append(all, new(check))
		}
	}
	return all
}

func isNotEnforced(k *Constraint) bool { return k.NotEnforced }

// IsTemporalKey tells whether an EXCLUDE constraint was declared as a primary key or a unique one, WITHOUT OVERLAPS.
func (c *Constraint) IsTemporalKey() bool { return c.Period && c.Kind == Exclusion }

// IsPrimary tells whether the index is that of a primary key, which may be a temporal one.
func (i *Index) IsPrimary() bool { return i.Primary || i.Temporal == PrimaryKey }

// IsUnique tells whether the index is that of a key, which may be a temporal one.
func (i *Index) IsUnique() bool { return i.Unique || i.UniqueOnceBuilt || i.Temporal != 0 }

// DeclaredKind is contype.
func (r *Relation) DeclaredKind(k *Constraint) byte {
	if k.IsTemporalKey() {
		return r.IndexByOID(k.Index).Temporal
	}
	return k.Kind
}

// DeclaredPrimaryKey is PrimaryKey, or else the temporal one.
func (r *Relation) DeclaredPrimaryKey() *Constraint {
	for _, k := range r.Constraints {
		if r.DeclaredKind(k) == PrimaryKey {
			return k
		}
	}
	return nil
}
