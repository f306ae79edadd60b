package ddl

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgsql/types"
)

// finish emits what the actions noted.
func (t *alteration) finish() {
	defer t.widenWholeRows()
	if t.rewrites != 0 && t.r.Key == nil && t.r.Foreign == nil {
		t.showRewrite()
	}
	for _, check := range t.checks {
		t.add(check)
	}
	t.r.SettleRowID()
	if scratch := t.scan(); scratch != "" {
		defer t.dropTables([]string{scratch})
	}
	if t.again {
		t.rebuild()
		return
	}
	if len(t.update) > 0 {
		if t.r.Versioned {
			t.update = append(t.update, catalog.VersionColumn+" = "+emit.NewVersionSQL)
		}
		t.add(emit.Op{SQL: "UPDATE " + t.r.Physical + " SET " + strings.Join(t.update, ", "), Verb: emit.VerbFirst, Builds: t.r.Physical})
	}
	for _, op := range t.native {
		t.add(op)
	}
}

// showRewrite leaves in the system catalogs what tools know a rewrite by: the table and its indexes have another relfilenode, and
// no column has a missing value. Like reltuples, relfilenode is in the rows of pg_class alone.
func (t *alteration) showRewrite() {
	renumber := emit.Op{SQL: "UPDATE pg_class SET relfilenode = ?2 WHERE oid = ?1"}
	add := func(oid uint32) {
		renumber.Params = append(renumber.Params, types.IntValue(int64(oid)), types.IntValue(int64(t.Edit.NewOID())))
		renumber.Sets++
	}
	add(t.r.OID)
	for _, i := range t.r.Indexes {
		add(i.OID)
	}
	if !t.r.IsLocal() {
		t.add(renumber)
	}
	t.refiled = append(t.refiled, t.r.OID)
	for _, c := range t.r.Columns {
		if c.Missing != "" && t.rewrites&rewritesDefault != 0 {
			c.Missing = catalog.MissingUnknown
		}
	}
}

// widenWholeRows gives the new columns to the checks of the whole row. That comes last, because the statement itself
// still sees the old type of the table's rows. A family shares its checks, which keep their columns.
func (t *alteration) widenWholeRows() {
	if len(t.r.Columns) == len(t.old.Columns) || t.r.Parents != nil || t.r.HasSubclass {
		return
	}
	var names []string
	for _, c := range t.r.LiveColumns() {
		names = append(names, catalog.QuoteIdent(c.Name))
	}
	for _, k := range t.r.Constraints {
		k.Expr = catalog.ReplaceWholeRows(k.Expr, func(string) string { return catalog.WholeRow + strings.Join(names, ", ") + ")" })
	}
}

// rebuild makes the table anew from its definition: a new table, the rows, the
// name, the indexes. Row ids stay, so that the order of rows does.
func (t *alteration) rebuild() {
	itself := slices.ContainsFunc(t.r.Constraints, func(k *catalog.Constraint) bool {
		return k.Kind == catalog.ForeignKey && k.RefRelation == t.r.OID
	})
	if itself { // it has no index on the key yet, without which SQLite refuses rows
		t.add(emit.Op{Step: emit.CheckNoKeys})
	}
	t.r.Versioned = true
	name := "n" + strings.TrimPrefix(t.r.Physical, "t")
	t.AddSQL(t.tableSQL(onlyValid(t.r), name))
	t.add(emit.Op{SQL: t.copySQL(name), Verb: emit.VerbFirst, Builds: t.r.Physical})
	if itself {
		t.add(emit.Op{Step: emit.CheckKeys})
	}
	t.dropTables(t.old.StoredTables())
	t.add(t.defineOp(t.r, name))
	t.createIndexes(t.r)
	for _, check := range t.later {
		t.AddSQL(check)
	}
}

// onlyValid returns a copy of a table without the constraints that are NOT VALID, which its rows may violate.
func onlyValid(r *catalog.Relation) *catalog.Relation {
	valid := *r
	valid.Constraints = slices.DeleteFunc(slices.Clone(r.Constraints), func(k *catalog.Constraint) bool { return !k.Validated })
	valid.NotNulls = nil
	return &valid
}

// copySQL moves the rows into the new table.
func (t *alteration) copySQL(name string) string {
	var into, from []string
	if t.r.RowID == catalog.RowIDColumn {
		into, from = append(into, catalog.RowIDColumn), append(from, t.old.RowID)
	}
	for _, c := range t.r.Columns {
		if c.Dropped {
			continue
		}
		value, changed := t.source[c.Num]
		if !changed {
			value = c.Physical
		}
		if value == "NULL" && types.StrictDecl(c.Type) != "" && !c.NotNull {
			continue
		}
		if changed && c.Physical == t.r.RowID { // SQLite would number the row
			value = "ifnull(" + value + ", " + raiseSQL(t.nullsError(c), "") + ")"
		}
		into, from = append(into, c.Physical), append(from, value)
	}
	for _, h := range t.r.HiddenColumns() {
		into, from = append(into, h.Physical), append(from, cmp.Or(t.hidden[h.Physical], h.Physical))
	}
	if t.r.Versioned {
		into, from = append(into, catalog.VersionColumn), append(from, emit.NewVersionSQL)
	}
	return "INSERT INTO " + name + " (" + strings.Join(into, ", ") + ") SELECT " + strings.Join(from, ", ") +
		" FROM " + t.old.Physical + " ORDER BY " + t.old.RowID
}
