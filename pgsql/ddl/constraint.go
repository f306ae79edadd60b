package ddl

import (
	"slices"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// addConstraint adds a constraint of CREATE TABLE; column is where it was
// written, or "" for a table constraint.
func (t *newTable) addConstraint(def *ast.Constraint, column string) {
	switch def.Kind {
	case ast.ConstraintCheck:
		t.addCheck(t.r, def, column).Validated = def.Enforced != ast.Off // NOT VALID is about rows that are there
	case ast.ConstraintPrimary, ast.ConstraintUnique:
		t.addKey(t.r, def, column)
	case ast.ConstraintForeign:
		t.addForeignKey(t.r, def, column).Validated = def.Enforced != ast.Off
	case ast.ConstraintExclusion:
		t.addExclusion(t.r, def)
	}
}

// explicitName checks the name that a constraint was given.
func (d *Planner) explicitName(r *catalog.Relation, name string) {
	if name != "" && r.Constraint(name) != nil {
		d.failf(-1, pgerr.DuplicateObject, "constraint \"%s\" for relation \"%s\" already exists", name, r.Name)
	}
}

// notEnforced tells whether a constraint is declared so.
func (d *Planner) notEnforced(def *ast.Constraint) bool {
	if def.Enforced == ast.Off {
		d.names.NeedLevel(level.Definitions, def.Pos(), "NOT ENFORCED is", "Add the constraint as NOT VALID to check only new rows.")
	}
	return def.Enforced == ast.Off
}

// addCheck adds a check constraint to the catalog.
func (d *Planner) addCheck(r *catalog.Relation, def *ast.Constraint, _ string) *catalog.Constraint {
	x := d.analyzer.CoerceBool(d.analyzer.ExprIn(d.analyzer.RelationScope(r), def.Expr, analyze.InCheck), "CHECK")
	columns := usedColumns(r, x)
	name := def.Name
	if name == "" {
		name = d.checkName(r, columns)
	}
	return d.declareCheck(r, &catalog.Constraint{
		Name: name, Kind: catalog.Check, Columns: columns, Expr: d.deparse(x),
		Validated: !def.NotValid && def.Enforced != ast.Off, NotEnforced: d.notEnforced(def), NoInherit: def.NoInherit,
	})
}

// addKey adds a primary key or unique constraint, and its index, to the catalog.
func (d *Planner) addKey(r *catalog.Relation, def *ast.Constraint, column string) *catalog.Constraint {
	primary := def.Kind == ast.ConstraintPrimary
	word := "unique"
	if primary {
		word = "primary key"
		if r.DeclaredPrimaryKey() != nil {
			d.failf(def.Pos(), pgerr.InvalidTableDefinition, "multiple primary keys for table \"%s\" are not allowed", r.Name)
		}
	}
	if d.checkLocal(r, def, word); def.IndexName != "" {
		return d.adoptIndex(r, def, primary)
	} else if def.Period {
		return d.addTemporalKey(r, def, word)
	}
	names := def.Columns
	if column != "" {
		names = []string{column}
	}
	index := &catalog.Index{Unique: true, Primary: primary, NullsNotDistinct: def.NullsNotDistinct, Options: d.readOptions(def.Options)}
	index.Tablespace = d.chooseTablespace(r, def.Tablespace, 0)
	columns := d.keyColumns(r, def, names, word)
	for _, num := range columns {
		c := r.ColumnByNum(num)
		if primary {
			d.keyNotNull(r, c)
		}
		d.checkIndexable(c.Type, "btree")
		d.checkKeyCollation(catalog.IndexColumn{Type: c.Type, Collation: c.Collation})
		index.Columns = append(index.Columns, catalog.IndexColumn{Num: num, Name: c.Name})
	}
	index.Include = d.keyColumns(r, def, def.Including, word)
	return d.addIndexed(r, def, index, indexNames(index, r))
}

// addExclusion adds an EXCLUDE constraint, and its index, to the catalog.
func (d *Planner) addExclusion(r *catalog.Relation, def *ast.Constraint) *catalog.Constraint {
	d.checkLocal(r, def, "exclusion")
	s := &ast.IndexStmt{AccessMethod: def.AccessMethod, Options: def.Options, Where: def.Where, Tablespace: def.Tablespace}
	for _, x := range def.Exclusions {
		s.Elems = append(s.Elems, x.Elem)
	}
	index := d.readIndex(r, s)
	index.Include = d.keyColumns(r, def, def.Including, "exclusion")
	NewExclusion(d.analyzer, r, index).declare(def.Exclusions)
	return d.addIndexed(r, def, index, indexNames(index, r))
}

// addIndexed adds a constraint with its index, whose columns have some names.
func (d *Planner) addIndexed(r *catalog.Relation, def *ast.Constraint, index *catalog.Index, names []string) *catalog.Constraint {
	index.Name = d.keyName(r, def, names)
	k := d.constrain(r, def, index)
	k.Index = d.newIndex(r, index).OID
	return k
}

// constrain adds the constraint of an index.
func (d *Planner) constrain(r *catalog.Relation, def *ast.Constraint, index *catalog.Index) *catalog.Constraint {
	k := d.Edit.NewConstraint(r, &catalog.Constraint{
		Name: index.Name, Kind: catalog.Exclusion, Index: index.OID, Validated: true,
		Deferrable: def.Deferrable || def.InitiallyDeferred, Deferred: def.InitiallyDeferred,
	})
	if index.Primary {
		k.Kind = catalog.PrimaryKey
	} else if index.Unique {
		k.Kind = catalog.Unique
	}
	for _, key := range index.Columns {
		k.Columns = append(k.Columns, key.Num)
	}
	index.Constraint, index.Deferrable = k.OID, k.Deferrable
	return k
}

func (d *Planner) keyName(r *catalog.Relation, def *ast.Constraint, names []string) string {
	if def.Name != "" {
		if d.Edit.NameTaken(r.Schema, def.Name) {
			d.failf(-1, pgerr.DuplicateTable, "relation \"%s\" already exists", def.Name)
		}
		d.explicitName(r, def.Name)
		return def.Name
	}
	switch def.Kind {
	case ast.ConstraintPrimary:
		return d.keyIndexName(r, "", "pkey")
	case ast.ConstraintExclusion:
		return d.keyIndexName(r, keyNames(names), "excl")
	}
	return d.keyIndexName(r, keyNames(names), "key")
}

func (d *Planner) keyColumns(r *catalog.Relation, def *ast.Constraint, names []string, word string) []int16 {
	var columns []int16
	for _, name := range names {
		c := r.Column(name)
		if c == nil && def.Kind == ast.ConstraintPrimary && d.names.Catalog.RelationByOID(r.OID) != nil && !slices.Contains(def.Including, name) {
			d.column(r, name) // it fails as SET NOT NULL does, which PostgreSQL runs first
		} else if c == nil {
			d.failf(def.Pos(), pgerr.UndefinedColumn, "column \"%s\" named in key does not exist", name)
		}
		if slices.Contains(columns, c.Num) {
			d.failf(def.Pos(), pgerr.DuplicateColumn, "column \"%s\" appears twice in %s constraint", name, word)
		}
		columns = append(columns, c.Num)
	}
	return columns
}

// adoptIndex makes an existing unique index the constraint's (USING INDEX).
func (d *Planner) adoptIndex(r *catalog.Relation, def *ast.Constraint, primary bool) *catalog.Constraint {
	var index *catalog.Index
	for _, i := range r.Indexes {
		if i.Name == def.IndexName {
			index = i
		}
	}
	switch {
	case index == nil:
		d.failf(def.Pos(), pgerr.UndefinedObject, "index \"%s\" does not exist", def.IndexName)
	case index.Constraint != 0:
		d.failf(def.Pos(), pgerr.ObjectNotInPrerequisiteState, "index \"%s\" is already associated with a constraint", def.IndexName)
	case !index.Unique:
		d.fail(def.Pos(), pgerr.New(pgerr.WrongObjectType, "\"%s\" is not a unique index", def.IndexName).
			WithDetail("Cannot create a primary key or unique constraint using such an index."))
	case primary && index.NullsNotDistinct && d.has(level.Refusals):
		d.failf(-1, pgerr.InvalidTableDefinition, "primary keys cannot use NULLS NOT DISTINCT indexes")
	case index.Where != "":
		d.fail(def.Pos(), pgerr.New(pgerr.WrongObjectType, "\"%s\" is a partial index", def.IndexName).
			WithDetail("Cannot create a primary key or unique constraint using such an index."))
	}

	for n, key := range index.Columns {
		if key.Num == 0 {
			d.fail(def.Pos(), pgerr.New(pgerr.WrongObjectType, "index \"%s\" contains expressions", def.IndexName).
				WithDetail("Cannot create a primary key or unique constraint using such an index."))
		}
		if c := r.ColumnByNum(key.Num); key.Desc || key.NullsFirst || key.Collation != c.Collation {
			d.fail(def.Pos(), pgerr.New(pgerr.WrongObjectType, "index \"%s\" column number %d does not have default sorting behavior", def.IndexName, n+1).
				WithDetail("Cannot create a primary key or unique constraint using such an index."))
		}
		if primary {
			d.keyNotNull(r, r.ColumnByNum(key.Num))
		}
	}
	if index.Primary = primary; def.Name != "" && def.Name != index.Name {
		d.names.Notice(pgerr.SuccessfulCompletion, "ALTER TABLE / ADD CONSTRAINT USING INDEX will rename index \"%s\" to \"%s\"", index.Name, def.Name)
		index.Name = def.Name
	}
	return d.constrain(r, def, index)
}

// checkIndexable refuses types that the access method has no operator class for.
func (d *Planner) checkIndexable(oid types.OID, method string) {
	if types.IsBase(oid) && method == "btree" && !d.names.Unordered(oid) {
		return
	}
	if !d.names.Catalog.HasOpClass(catalog.OpClassByOID(catalog.DefaultOpClass(method, oid))) {
		d.fail(-1, pgerr.New(pgerr.UndefinedObject, "data type %s has no default operator class for access method \"%s\"", d.names.TypeText(oid), method).
			WithHint("You must specify an operator class for the index or define a default operator class for the data type."))
	}
}

// addForeignKey adds a foreign key to the catalog.
func (d *Planner) addForeignKey(r *catalog.Relation, def *ast.Constraint, column string) *catalog.Constraint {
	d.checkLocal(r, def, "foreign key")
	d.explicitName(r, def.Name)
	names := def.Columns
	if column != "" {
		names = []string{column}
	}
	ref := d.referenced(r, def.RefTable)
	d.checkReferencePersistence(r, ref)
	k := &catalog.Constraint{
		Kind: catalog.ForeignKey, Name: def.Name, RefRelation: ref.OID,
		OnDelete: fkAction(def.OnDelete), OnUpdate: fkAction(def.OnUpdate), Match: 's',
		Deferrable: def.Deferrable || def.InitiallyDeferred, Deferred: def.InitiallyDeferred,
		Validated: !def.NotValid && def.Enforced != ast.Off, NotEnforced: d.notEnforced(def), Period: def.Period,
	}
	k.Columns = d.foreignColumns(r, names)
	if named := slices.Sorted(slices.Values(d.foreignColumns(ref, def.RefColumns))); len(slices.Compact(named)) < len(def.RefColumns) {
		d.failf(-1, pgerr.InvalidForeignKey, "foreign key referenced-columns list must not contain duplicates")
	}
	if !d.referencedTemporalKey(ref, def, k) {
		d.referencedKey(ref, def, k)
	}
	if len(k.Columns) != len(k.RefColumns) {
		d.failf(-1, pgerr.InvalidForeignKey, "number of referencing and referenced columns for foreign key disagree")
	}
	if k.Name == "" {
		k.Name = d.constraintName(r, keyNames(names), "fkey")
	}
	d.checkForeignForm(r, ref, def, k)
	for _, end := range [...]*catalog.Relation{r, ref} {
		if end.KeysDisabled {
			d.fail(-1, pgerr.Unsupported("adding a foreign key is not supported while all triggers of table \"%s\" are disabled", end.Name).
				WithHint("Use ENABLE TRIGGER ALL first."))
		}
	}
	return d.Edit.NewConstraint(r, k)
}

// referenced resolves the table that a foreign key points to; it may be the
// one in the making.
func (d *Planner) referenced(r *catalog.Relation, rv *ast.RangeVar) *catalog.Relation {
	if rv.Name == r.Name && (rv.Schema == r.SchemaName || rv.Schema == "" && d.names.FindRelation(rv) == nil) {
		return r
	}
	found := d.names.NamedRelation(rv)
	if found.OID == r.OID {
		return r
	}
	if found.Word() != "table" {
		d.failf(-1, pgerr.WrongObjectType, "referenced relation \"%s\" is not a table", found.Name)
	}
	d.CheckChangeable(found)
	return d.Edit.Peek(found.OID)
}

func (d *Planner) foreignColumns(r *catalog.Relation, names []string) []int16 {
	var columns []int16
	for _, name := range names {
		c := r.Column(name)
		if c == nil && analyze.IsSystemColumn(name) {
			d.failf(-1, pgerr.FeatureNotSupported, "system columns cannot be used in foreign keys")
		} else if c == nil {
			d.failf(-1, pgerr.UndefinedColumn, "column \"%s\" referenced in foreign key constraint does not exist", name)
		}
		columns = append(columns, c.Num)
	}
	return columns
}

// referencedKey finds the key of ref that the foreign key points to.
func (d *Planner) referencedKey(ref *catalog.Relation, def *ast.Constraint, k *catalog.Constraint) {
	if len(def.RefColumns) == 0 {
		pk := ref.PrimaryKey()
		if pk == nil || ref.IndexByOID(pk.Index).Invalid {
			d.failf(-1, pgerr.UndefinedObject, "there is no primary key for referenced table \"%s\"", ref.Name)
		}
		if pk.Deferrable {
			d.failf(-1, pgerr.ObjectNotInPrerequisiteState, "cannot use a deferrable primary key for referenced table \"%s\"", ref.Name)
		}
		k.RefColumns, k.Index = slices.Clone(pk.Columns), pk.Index
		return
	}
	k.RefColumns = d.foreignColumns(ref, def.RefColumns)
	for _, i := range ref.Indexes {
		if i.Immediate() && i.Where == "" && !i.Invalid && sameColumns(i, k.RefColumns) {
			if k.Index = i.OID; d.inColumnOrders(ref, i) {
				return
			}
		}
	}
	if k.Index != 0 {
		d.fail(-1, pgerr.Unsupported("a foreign key to an index that has another collation than its columns is not supported").WithHint("Give the columns a UNIQUE constraint."))
	}
	if slices.ContainsFunc(ref.Indexes, func(i *catalog.Index) bool { return i.Unique && i.Deferrable && sameColumns(i, k.RefColumns) }) {
		d.failf(-1, pgerr.ObjectNotInPrerequisiteState, "cannot use a deferrable unique constraint for referenced table \"%s\"", ref.Name)
	}
	d.failf(-1, pgerr.InvalidForeignKey, "there is no unique constraint matching given keys for referenced table \"%s\"", ref.Name)
}

// sameColumns tells whether the keys of i are the columns, in any order.
func sameColumns(i *catalog.Index, columns []int16) bool {
	if len(i.Columns) != len(columns) {
		return false
	}
	for _, key := range i.Columns {
		if key.Num == 0 || !slices.Contains(columns, key.Num) {
			return false
		}
	}
	return true
}

func fkAction(a ast.FKAction) byte {
	switch a {
	case ast.FKRestrict:
		return 'r'
	case ast.FKCascade:
		return 'c'
	case ast.FKSetNull:
		return 'n'
	case ast.FKSetDefault:
		return 'd'
	}
	return 'a'
}

// checkForeignForm refuses clauses that do not go together, and types that do not compare.
func (d *Planner) checkForeignForm(r, ref *catalog.Relation, def *ast.Constraint, k *catalog.Constraint) {
	if k.Period {
		d.checkPeriodForm(r, ref, k)
	}
	switch def.Match {
	case ast.MatchPartial:
		d.failf(-1, pgerr.FeatureNotSupported, "MATCH PARTIAL not yet implemented")
	case ast.MatchFull:
		k.Match = 'f'
	}
	for n, num := range d.foreignColumns(r, def.OnDeleteColumns) {
		if !slices.Contains(k.Columns, num) {
			d.failf(-1, pgerr.InvalidColumnReference, "column \"%s\" referenced in ON DELETE SET action must be part of foreign key", def.OnDeleteColumns[n])
		}
		if !slices.Contains(k.SetColumns, num) {
			k.SetColumns = append(k.SetColumns, num)
		}
	}
	for n, num := range k.Columns {
		c, to := r.ColumnByNum(num), ref.ColumnByNum(k.RefColumns[n])
		d.checkForeignCollations(k, c, to)
		if c.Generated != 0 {
			d.checkGeneratedAction("ON UPDATE", k.OnUpdate, "cnd")
			d.checkGeneratedAction("ON DELETE", k.OnDelete, "nd")
		}
		d.checkForeignTypes(k, c, to)
	}
}

// checkForeignTypes checks that a column can refer to another.
func (d *Planner) checkForeignTypes(k *catalog.Constraint, c, to *catalog.Column) {
	if matchAsStored(c.Type, to.Type) || catalog.RefersByCast(c.Type, to.Type) && !k.Period {
		return
	}
	casts := typeconv.CanCoerce([]types.OID{c.Type}, []types.OID{to.Type}, typeconv.Implicit) ||
		typeconv.Category(c.Type) != 'N' && typeconv.CanCoerce([]types.OID{to.Type}, []types.OID{c.Type}, typeconv.Implicit)
	if casts && types.ElemOf(c.Type) == 0 { // PostgreSQL compares only arrays of one type
		d.fail(-1, pgerr.Unsupported("foreign key between columns of types %s and %s is not supported", d.names.TypeText(c.Type), d.names.TypeText(to.Type)).
			WithHint("Give both columns the same type."))
	}
	d.fail(-1, pgerr.New(pgerr.DatatypeMismatch, "foreign key constraint \"%s\" cannot be implemented", k.Name).
		WithDetail("Key columns \"%s\" and \"%s\" are of incompatible types: %s and %s.", c.Name, to.Name, d.names.TypeText(c.Type), d.names.TypeText(to.Type)))
}

// storedAlike are the families of types whose values are compared by their storage forms. docs/compatibility.md says where
// PostgreSQL finds other values equal.
var storedAlike = [][]types.OID{
	{types.Int2OID, types.Int4OID, types.Int8OID},
	{types.Float4OID, types.Float8OID},
	{types.TextOID, types.VarcharOID, types.NameOID, types.BpcharOID},
	{types.TimestampOID, types.TimestamptzOID},
	{types.InetOID, types.CidrOID},
	{types.BitOID, types.VarbitOID},
	{
		types.OidOID, types.RegclassOID, types.RegtypeOID, types.RegprocOID, types.RegprocedureOID, types.RegoperOID, types.RegoperatorOID,
		types.RegroleOID, types.RegnamespaceOID, types.RegcollationOID, types.RegconfigOID, types.RegdictionaryOID,
	},
}

// matchAsStored tells whether a comparison of storage forms can find the key of one type for a value of another.
func matchAsStored(value, key types.OID) bool {
	isInteger := slices.Contains(storedAlike[0], value)
	return value == key || isInteger && key == types.OidOID || slices.Contains(types.DefinitionOf(value).StoredAlike, key) ||
		slices.ContainsFunc(storedAlike, func(family []types.OID) bool { return slices.Contains(family, value) && slices.Contains(family, key) })
}

// checkGeneratedAction refuses an action that would write a generated column.
func (d *Planner) checkGeneratedAction(event string, action byte, writing string) {
	if strings.IndexByte(writing, action) >= 0 {
		d.failf(-1, pgerr.SyntaxError, "invalid %s action for foreign key constraint containing generated column", event)
	}
}
