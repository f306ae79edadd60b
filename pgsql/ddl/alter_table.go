package ddl

import (
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// AlterTable plans ALTER TABLE and its kin. Every action changes the catalog's
// edit and notes how the stored table follows: by SQLite's own ALTER TABLE
// (native), or, where SQLite has none for it, by a rebuild of the whole table
// from its final definition (rebuild.go).
func (d *Planner) AlterTable(s *ast.AlterTableStmt) *Change {
	found := d.alterTarget(s.Rel, s.Object, s.MissingOk)
	if found == nil {
		return d.Nothing()
	}
	for i := range s.Cmds {
		d.checkAction(found, &s.Cmds[i])
		d.checkUntyped(found, &s.Cmds[i])
	}
	d.checkOneMethod(s.Cmds)
	if found.Kind != catalog.KindTable {
		d.alterOther(found, s)
		return d.Finish()
	}
	if found.Detaching {
		d.fail(-1, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "cannot alter partition \"%s\" with an incomplete detach", found.Name).WithHint(finalizeHint))
	}
	t := d.alter(found.OID)
	t.only = s.Rel.Only
	cmds := slices.Clone(s.Cmds)
	slices.SortStableFunc(cmds, func(x, y ast.AlterTableCmd) int { return pass(&x) - pass(&y) })
	for i := range cmds {
		d.alterFamily(t.r, &cmds[i], t.only)
	}
	for _, t := range d.altered {
		t.retypeConditions()
		t.renameRetyped()
	}
	d.reshapes = slices.ContainsFunc(cmds, func(c ast.AlterTableCmd) bool { return c.Kind == ast.ATAddColumn || c.Kind == ast.ATDropColumn })
	return d.Finish()
}

// alter returns what the statement does to a table.
func (d *Planner) alter(oid uint32) *alteration {
	at := slices.IndexFunc(d.altered, func(t *alteration) bool { return t.r.OID == oid })
	if at < 0 {
		at, d.names.Options.ScansNewest = len(d.altered), true
		d.altered = append(d.altered, &alteration{
			Planner: d, old: d.names.Catalog.RelationByOID(oid), r: d.Edit.Relation(oid),
			values: map[int16]rowValue{},
		})
	}
	return d.altered[at]
}

// alteration is an ALTER TABLE in the making.
type alteration struct {
	*Planner
	old    *catalog.Relation // as it was
	r      *catalog.Relation // as it will be
	tests  []rowTest         // that its actions ask of the rows
	native []Op              // the statements that change the stored table in place
	again  bool              // a rebuild is needed
	quiet  bool              // what CASCADE drops is told by another
	only   bool              // the statement names it with ONLY

	values    map[int16]rowValue // what the columns with new values are made of
	reshaped  []int16            // columns whose composite values only get other fields
	retyped   []int16            // columns that ALTER COLUMN TYPE names
	filled    []int16            // new columns in which all rows get one value
	validates bool               // the constraint at hand has been in force for new rows
	rewrites  int                // TableRewrite.Reason
	reindexes bool               // all hidden columns get new values
}

// pass orders the actions as PostgreSQL does: what is dropped goes first,
// foreign keys come last.
func pass(c *ast.AlterTableCmd) int {
	switch c.Kind {
	case ast.ATDropColumn, ast.ATDropConstraint, ast.ATDropNotNull, ast.ATDropIdentity, ast.ATDropExpression:
		return 0
	case ast.ATColumnDefault:
		if c.Expr == nil {
			return 0
		}
	case ast.ATAlterColumnType:
		return 1
	case ast.ATAddColumn:
		return 2
	case ast.ATAddConstraint:
		switch c.Constraint.Kind {
		case ast.ConstraintNotNull:
			return 3
		case ast.ConstraintPrimary, ast.ConstraintUnique:
			return 4
		case ast.ConstraintForeign:
			return 6
		}
		return 5
	}
	return 3
}

// command implements Table.
func (t *alteration) command(c *ast.AlterTableCmd) {
	switch c.Kind {
	case ast.ATAddColumn:
		t.addColumn(c)
	case ast.ATDropColumn:
		t.dropColumn(c)
	case ast.ATAlterColumnType:
		t.alterType(c)
	case ast.ATColumnDefault:
		t.columnDefault(c)
	case ast.ATSetExpression:
		t.setExpression(c)
	case ast.ATSetNotNull:
		t.setNotNull(t.column(t.r, c.Name))
	case ast.ATDropNotNull:
		t.dropNotNull(c)
	case ast.ATAddConstraint:
		t.addConstraint(c.Constraint)
	case ast.ATDropConstraint:
		t.dropConstraint(c)
	case ast.ATAlterConstraint:
		t.alterConstraint(c.Constraint)
	case ast.ATValidateConstraint:
		t.validate(c.Name)
	case ast.ATAddIdentity, ast.ATSetIdentity, ast.ATDropIdentity, ast.ATDropExpression:
		t.identity(c)
	default:
		t.option(c)
	}
}

// option applies the actions that only the catalog sees.
func (t *alteration) option(c *ast.AlterTableCmd) {
	switch c.Kind {
	case ast.ATChangeOwner:
		t.changeOwner(t.r, c)
	case ast.ATEnableRowSecurity, ast.ATDisableRowSecurity:
		t.r.RowSecurity.Enabled = c.Kind == ast.ATEnableRowSecurity
	case ast.ATForceRowSecurity, ast.ATNoForceRowSecurity:
		t.r.RowSecurity.Forced = c.Kind == ast.ATForceRowSecurity
	case ast.ATSetLogged:
		t.setPersistence('p')
	case ast.ATSetUnlogged:
		t.setPersistence('u')
	case ast.ATEnableRule, ast.ATEnableAlwaysRule, ast.ATEnableReplicaRule, ast.ATDisableRule:
		t.enableRule(c)
	case ast.ATAddOf:
		t.makeTyped(c.Type)
	case ast.ATDropOf:
		t.makeUntyped()
	case ast.ATGenericOptions:
		t.changeForeignOptions(t.r, nil, c.Options)
	case ast.ATColumnFDWOptions:
		t.changeForeignOptions(t.r, t.column(t.r, c.Name), c.Options)
	case ast.ATDropOids:
	default:
		if !t.tune(t.r, c) && !t.triggersOf(t.r).enable(c, t.only) {
			t.fail(-1, pgerr.Unsupported("this form of ALTER TABLE is not supported"))
		}
	}
}

// setPersistence is SET LOGGED and SET UNLOGGED. A logged table must not refer to one
// that may lose its rows.
func (t *alteration) setPersistence(to byte) {
	if t.r.Persistence == to {
		return
	}
	if t.r.IsTemporary() {
		t.failf(-1, pgerr.InvalidTableDefinition, "cannot change logged status of table \"%s\" because it is temporary", t.r.Name)
	}
	if len(t.names.Catalog.Published(t.r.OID)) > 0 {
		t.fail(-1, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "cannot change table \"%s\" to unlogged because it is part of a publication", t.r.Name).
			WithDetail("Unlogged relations cannot be replicated."))
	}
	refuse := func(other *catalog.Relation, toWord, otherWord string) {
		if other != nil && other.OID != t.r.OID && other.Persistence != to {
			t.failf(-1, pgerr.InvalidTableDefinition, "could not change table \"%s\" to %s because it references %s table \"%s\"",
				t.r.Name, toWord, otherWord, other.Name)
		}
	}
	if to == 'u' {
		for _, k := range t.names.Catalog.ReferencingForeignKeys(t.r.OID) {
			refuse(k.Relation, "unlogged", "logged")
		}
	} else {
		for _, k := range t.r.Constraints {
			if k.Kind == catalog.ForeignKey {
				refuse(t.names.Catalog.RelationByOID(k.RefRelation), "logged", "unlogged")
			}
		}
	}
	t.r.Persistence, t.rewrites = to, t.rewrites|rewritesPersistence
	for _, s := range t.names.Catalog.OwnedSequences(t.r.OID) {
		t.Edit.Relation(s.OID).Persistence = to
	}
}

func (d *Planner) changeOwner(r *catalog.Relation, c *ast.AlterTableCmd) {
	r.Owner = d.names.RoleOf(c.Role).OID
	for _, s := range d.names.Catalog.OwnedSequences(r.OID) {
		d.Edit.Relation(s.OID).Owner = r.Owner
	}
}

// alterOther is ALTER VIEW, SEQUENCE and INDEX, where only the catalog changes.
func (d *Planner) alterOther(found *catalog.Relation, s *ast.AlterTableStmt) {
	for i := range s.Cmds {
		c := &s.Cmds[i]
		switch {
		case s.Object == ast.ObjectType_:
			for _, table := range d.cascadingTo(found, c.Behavior) {
				d.alterFamily(d.alter(table.OID).r, c, false)
			}
			d.alterComposite(d.Edit.Relation(found.OID), c)
		case found.Index != nil && (c.Kind == ast.ATSetOptions || c.Kind == ast.ATResetOptions):
			_, index := d.Edit.Index(found.OID)
			index.Options = d.changedOptions(index.Options, c, func(list []ast.DefElem) []string { return d.indexOptions(index.Method, list) })
		case found.Index != nil && c.Kind == ast.ATSetStatistics:
			d.tuneIndexColumn(found, c)
		case found.Index != nil && c.Kind == ast.ATSetTablespace:
			d.setTablespace(found, c.Name)
		case found.Kind == catalog.KindView && (c.Kind == ast.ATSetOptions || c.Kind == ast.ATResetOptions):
			d.alterViewOptions(d.Edit.Relation(found.OID), c)
		case found.Kind == catalog.KindView && c.Kind == ast.ATColumnDefault:
			(&alteration{Planner: d, r: d.Edit.Relation(found.OID)}).columnDefault(c)
		case found.Index != nil && c.Kind == ast.ATAttachPartition && c.Bound == nil:
			d.attachIndex(found, c.Rel)
		case found.Index != nil && c.Kind == ast.ATAttachPartition:
			d.failf(-1, pgerr.InvalidObjectDefinition, "\"%s\" is not a partitioned table", found.Name)
		case found.Sequence != nil && (c.Kind == ast.ATSetLogged || c.Kind == ast.ATSetUnlogged):
			d.logSequence(d.Edit.Relation(found.OID), c.Kind == ast.ATSetLogged)
		case found.Stored() && d.tune(d.Edit.Relation(found.OID), c):
		case found.Index == nil && c.Kind == ast.ATChangeOwner:
			d.changeOwner(d.Edit.Relation(found.OID), c)
		default:
			d.fail(-1, pgerr.Unsupported("this form of ALTER on \"%s\" is not supported", found.Name))
		}
	}
}

// addConstraint adds a table constraint.
func (t *alteration) addConstraint(def *ast.Constraint) {
	switch def.Kind {
	case ast.ConstraintCheck:
		t.enforce(t.addCheck(t.r, def, ""))
	case ast.ConstraintPrimary, ast.ConstraintUnique:
		if def.Kind == ast.ConstraintPrimary && t.r.DeclaredPrimaryKey() != nil {
			t.failf(-1, pgerr.InvalidTableDefinition, "multiple primary keys for table \"%s\" are not allowed", t.r.Name)
		}
		t.addedKey(t.addKey(t.r, def, ""), def)
	case ast.ConstraintForeign:
		t.enforce(t.addForeignKey(t.r, def, ""))
	default:
		t.addedKey(t.addExclusion(t.r, def), def)
	}
}

// named returns a constraint, or raises 42704.
func (t *alteration) named(name string) *catalog.Constraint {
	k := t.r.Constraint(name)
	if k == nil {
		t.failf(-1, pgerr.UndefinedObject, "constraint \"%s\" of relation \"%s\" does not exist", name, t.r.Name)
	}
	return k
}

// alterConstraint is ALTER CONSTRAINT.
func (t *alteration) alterConstraint(def *ast.Constraint) {
	k := t.named(def.Name)
	switch {
	case def.NoInherit && !t.names.Catalog.Level.Has(level.NotNullRows):
		t.failf(-1, pgerr.FeatureNotSupported, "FOREIGN KEY constraints cannot be marked NO INHERIT")
	case def.AltersInherit:
		t.names.NeedLevel(level.NotNullRows, -1, "ALTER CONSTRAINT with INHERIT or NO INHERIT is", "Drop the constraint and add it again.")
		t.failf(-1, pgerr.WrongObjectType, "constraint \"%s\" of relation \"%s\" is not a not-null constraint", k.Name, t.r.Name)
	case k.Kind != catalog.ForeignKey && def.AltersTiming:
		t.failf(-1, pgerr.WrongObjectType, "constraint \"%s\" of relation \"%s\" is not a foreign key constraint", k.Name, t.r.Name)
	case k.Kind != catalog.ForeignKey:
		t.failf(-1, pgerr.WrongObjectType, "cannot alter enforceability of constraint \"%s\" of relation \"%s\"", k.Name, t.r.Name)
	case def.AltersTiming:
		k.Deferrable, k.Deferred = def.Deferrable || def.InitiallyDeferred, def.InitiallyDeferred
	}
	if off := t.notEnforced(def); def.Enforced != ast.Unset && off != k.NotEnforced {
		k.NotEnforced, k.Validated = off, !off
		t.enforce(k)
	}
	t.Edit.Relation(k.RefRelation) // its plans know when the key is checked
	t.define()
}

// validate is VALIDATE CONSTRAINT.
func (t *alteration) validate(name string) {
	k := t.named(name)
	if k.Kind != catalog.Check && k.Kind != catalog.ForeignKey {
		t.failf(-1, pgerr.WrongObjectType, "constraint \"%s\" of relation \"%s\" is not a foreign key or check constraint", name, t.r.Name)
	} else if k.NotEnforced {
		t.failf(-1, pgerr.ObjectNotInPrerequisiteState, "cannot validate NOT ENFORCED constraint")
	}
	if !k.Validated {
		k.Validated, t.validates = true, true
		t.enforce(k)
		t.validates = false
	}
}

// enforce implements Table.
func (t *alteration) enforce(k *catalog.Constraint) {
	switch {
	case !k.Validated:
	case k.Kind == catalog.ForeignKey:
		t.checkKey(k)
	default:
		t.require(k.Expr, ErrCheckViolated(t.r, k))
	}
	t.define()
}

// ErrCheckViolated is the error for a row that is there and violates a check.
func ErrCheckViolated(r *catalog.Relation, k *catalog.Constraint) *pgerr.Error {
	e := pgerr.New(pgerr.CheckViolation, "check constraint \"%s\" of relation \"%s\" is violated by some row", k.Name, r.Name)
	e.Schema, e.Table, e.Constraint = r.SchemaName, r.Name, k.Name
	return e
}

// confine implements Table.
func (t *alteration) confine(message string) {
	if within := t.Edit.PartitionConstraint(t.r); within != "" && message != "" && t.r.Key == nil {
		t.require(within, t.violation(pgerr.CheckViolation, message, t.r.Name))
	}
	t.define()
}

// define gives the stored table the definition that it has by now.
func (t *alteration) define() {
	op := t.defineOp(t.r, t.r.Physical)
	if last := len(t.native) - 1; last >= 0 && t.native[last].Step == DefineTable {
		t.native = t.native[:last]
	}
	t.native = append(t.native, op)
}

// violation is an error about the rows of the table.
func (t *alteration) violation(code, format string, args ...any) *pgerr.Error {
	e := pgerr.New(code, format, args...)
	e.Schema, e.Table = t.r.SchemaName, t.r.Name
	return e
}

// require has the rows meet a condition, once their columns are as they will be.
func (t *alteration) require(condition string, violation *pgerr.Error) {
	t.tests = append(t.tests, rowTest{rowValue: t.storedValue(t.r, condition), violation: violation, lasts: t.validates})
}

func (t *alteration) addedKey(k *catalog.Constraint, def *ast.Constraint) {
	if t.r.DeclaredKind(k) == catalog.PrimaryKey {
		for _, num := range k.Columns {
			c := t.r.ColumnByNum(num)
			if old := t.old.ColumnByNum(num); old == nil || !old.NotNull {
				c.NotNull = false
				t.setNotNull(c)
			}
		}
	}
	if def.IndexName != "" && k.Deferrable {
		t.fail(-1, pgerr.Unsupported("USING INDEX is not supported for deferrable constraints").WithHint("Name the columns, and drop the index."))
	}
	t.build(t.r.IndexByOID(k.Index))
}

// build implements Table.
func (t *alteration) build(i *catalog.Index) {
	if t.r.SettleRowID(); i.Temporal != 0 {
		t.requirePeriods(t.r.ConstraintByOID(i.Constraint))
	}
	if i.Primary && t.r.RowID != t.old.RowID && i.Physical == "" {
		t.again = true
	} else if old := t.old.IndexByOID(i.OID); i.Physical != "" && (old == nil || old.Unbuilt) && !i.Computed { // that has the table rebuilt
		t.native = append(t.native, t.indexOp(t.r, i))
	}
}

// checkKey checks the rows against a foreign key.
func (t *alteration) checkKey(k *catalog.Constraint) {
	if !slices.ContainsFunc(k.Columns, func(num int16) bool { return !t.staysNull(num) }) {
		return
	}
	e := t.violation(pgerr.ForeignKeyViolation, "insert or update on table \"%s\" violates foreign key constraint \"%s\"", t.r.Name, k.Name)
	e.Constraint = k.Name
	says := "is not present in table \"" + t.Edit.Peek(k.RefRelation).Name + "\"."
	t.work.Keys = append(t.work.Keys, KeyCheck{Constraint: k.OID, Violation: e, Says: says})
}

// dropConstraint is DROP CONSTRAINT.
func (t *alteration) dropConstraint(c *ast.AlterTableCmd) {
	k := t.r.Constraint(c.Name)
	if k == nil {
		if !c.MissingOk {
			t.failf(-1, pgerr.UndefinedObject, "constraint \"%s\" of relation \"%s\" does not exist", c.Name, t.r.Name)
		}
		t.names.Notice(pgerr.SuccessfulCompletion, "constraint \"%s\" of relation \"%s\" does not exist, skipping", c.Name, t.r.Name)
		return
	}
	t.removeConstraint(k, c.Behavior, "constraint "+catalog.QuoteIdent(k.Name)+" on "+t.describe(t.old))
}

// removeConstraint takes a constraint away, with the foreign keys of other
// tables that need it.
func (t *alteration) removeConstraint(k *catalog.Constraint, behavior ast.DropBehavior, name string) {
	switch k.Kind {
	case catalog.ByTrigger:
		of := "trigger" + strings.TrimPrefix(name, "constraint")
		t.fail(-1, pgerr.New(pgerr.DependentObjectsStillExist, "cannot drop %s because %s requires it", name, of).WithHint("You can drop %s instead.", of))
	case catalog.Check, catalog.ForeignKey:
		t.Edit.DropConstraint(t.r, k.OID)
		t.define()
		return
	}
	t.dropReferences(k, behavior, name)
	index := t.r.IndexByOID(k.Index)
	t.checkDetached(index)
	t.native = append(t.native, t.dropIndexOps(index)...)
	t.Edit.DropConstraint(t.r, k.OID)
	if t.r.SettleRowID(); k.Period { // for the check of its ranges
		t.define()
	}
	t.again = t.again || t.r.RowID != t.old.RowID
}

// dropReferences drops the foreign keys that point to the key k.
func (t *alteration) dropReferences(k *catalog.Constraint, behavior ast.DropBehavior, name string) {
	d := newDropper(t.Planner, behavior)
	d.quiet, d.roots = t.quiet, []root{{name: name}}
	for _, ref := range t.names.Catalog.ReferencingForeignKeys(t.r.OID) {
		if ref.Constraint.Index != k.Index {
			continue
		}
		d.noteForeignKey(ref, "index "+catalog.QuoteIdent(k.Name))
		switch {
		case !d.cascade:
		case ref.Relation.OID == t.r.OID:
			t.Edit.DropConstraint(t.r, ref.Constraint.OID)
			t.define()
		default:
			t.dropForeignKey(ref)
		}
	}
	for _, v := range t.names.Catalog.ViewsOver(t.r.OID) {
		if slices.Contains(v.View.Keys, k.OID) {
			d.depend(v, t.describe(v)+" depends on "+name)
		}
	}
	d.report()
	for _, oid := range d.order {
		d.dropRelation(oid)
	}
}
