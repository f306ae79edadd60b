package ddl

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

const columnsMax = 1600 // MaxHeapAttributeNumber

// CreateTable plans CREATE TABLE.
func (d *Planner) CreateTable(s *ast.CreateStmt) *Change {
	d.createsTable = true
	d.checkCreateForm(s)
	schema := d.creationSchema(s.Rel)
	if d.Edit.NameTaken(schema.OID, s.Rel.Name) {
		if s.IfNotExists {
			d.checkSkipped(d.names.Catalog.Relation(schema.OID, s.Rel.Name).Named())
			return d.skipExisting(schema.Name, s.Rel.Name)
		}
		d.failf(-1, pgerr.DuplicateTable, "relation \"%s\" already exists", s.Rel.Name)
	}
	t := d.newTable(schema, s.Rel.Name)
	d.onCommitOf(s, t.r)
	if s.Rel.Persistence == ast.Unlogged {
		t.r.Persistence = 'u'
	}
	t.r.Options = d.readOptions(s.Options)
	if s.Server != "" {
		d.makeForeign(t.r, s)
	} else if s.OfType != nil {
		d.beginTyped(t.r, s.OfType)
	}
	d.beginChild(t.r, s)
	for _, elem := range s.Order {
		switch elem := elem.(type) {
		case *ast.ColumnDef:
			t.addColumn(elem)
		case *ast.TableLike:
			t.like(elem)
		case *ast.Constraint:
			t.later = append(t.later, pending{elem, ""})
		}
		d.names.Common.Check()
		if len(t.r.Columns) > columnsMax {
			d.failf(-1, pgerr.TooManyColumns, "tables can have at most %d columns", columnsMax)
		}
	}
	t.setDefaults()
	d.completeChild(t.r, s)
	d.placeTable(t.r, s.Tablespace)
	d.setTableMethod(t.r, cmp.Or(s.AccessMethod, d.methodOfParent(t.r)))
	t.addConstraints()
	d.childCreated(t.r)
	if d.materialized != nil {
		d.Edit.Materialize(t.r, d.materialized)
	}
	t.create()
	return d.Finish()
}

// checkCreateForm refuses the forms of CREATE TABLE that are not there.
func (d *Planner) checkCreateForm(s *ast.CreateStmt) {
	if s.PartitionBy != nil && s.AccessMethod != "" && !d.has(level.Inheritance) {
		d.failf(-1, pgerr.FeatureNotSupported, "specifying a table access method is not supported on a partitioned table")
	}
	if s.PartitionBy != nil && s.Rel.Persistence == ast.Unlogged && d.names.Catalog.Level.Has(level.Definitions) {
		d.failf(-1, pgerr.FeatureNotSupported, "partitioned tables cannot be unlogged")
	}
}

// newTable is a table in the making.
type newTable struct {
	*Planner
	r      *catalog.Relation
	schema *catalog.Schema
	later  []pending // constraints, added when all columns are known
	// indexedLike are the tables of LIKE whose indexes it gets, after its own keys.
	indexedLike []indexSource
}

// indexSource is a table whose indexes LIKE copies, perhaps with their comments.
type indexSource struct {
	*catalog.Relation
	comments bool
}

// pending is a constraint and the column that it was written at, or "".
type pending struct {
	def    *ast.Constraint
	column string
}

// freeRowTypeName makes sure that the rows of a new relation can have its name as that of their type.
func (d *Planner) freeRowTypeName(schema *catalog.Schema, name string) {
	if !d.Edit.FreeTypeName(schema.OID, name) {
		d.fail(-1, pgerr.New(pgerr.DuplicateObject, "type \"%s\" already exists", name).
			WithHint("A relation has an associated type of the same name, so you must use a name that doesn't conflict with any existing type."))
	}
}

func (d *Planner) newTable(schema *catalog.Schema, name string) *newTable {
	d.freeRowTypeName(schema, name)
	r := d.Edit.NewTable(schema, name, d.names.Role().OID)
	r.Versioned = true
	return &newTable{Planner: d, r: r, schema: schema}
}

// serialType returns the integer type that a serial pseudo-type stands for.
func serialType(t *ast.TypeName) types.OID {
	if len(t.Names) != 1 || len(t.ArrayBounds) > 0 {
		return 0
	}
	switch t.Names[0] {
	case "smallserial", "serial2":
		return types.Int2OID
	case "serial", "serial4":
		return types.Int4OID
	case "bigserial", "serial8":
		return types.Int8OID
	}
	return 0
}

// columnState is what has been said about a column.
type columnState struct {
	null, notNull, hasDefault, identity, generated bool
}

// addColumn adds a column; its table-like constraints wait.
func (t *newTable) addColumn(def *ast.ColumnDef) *catalog.Column {
	var state columnState
	c := t.typedColumn(def, &state)
	t.changeForeignOptions(t.r, c, def.FDWOptions)
	t.checkNoInherit(def)
	for _, k := range def.Constraints {
		t.columnConstraint(c, k, &state)
	}
	return c
}

// typedColumn returns the column of a definition, before its constraints.
func (t *newTable) typedColumn(def *ast.ColumnDef, state *columnState) *catalog.Column {
	if def.Type == nil {
		return t.columnOption(t.r, def)
	}
	if analyze.IsSystemColumn(def.Name) {
		t.failf(-1, pgerr.DuplicateColumn, "column name \"%s\" conflicts with a system column name", def.Name)
	}
	typ, typmod, domain := types.OID(0), int32(-1), types.OID(0)
	serial := serialType(def.Type)
	if serial != 0 {
		typ = serial
	} else {
		typ, typmod, domain = t.names.ValueType(def.Type)
		t.checkStorable(def.Name, typ)
	}
	c := t.Edit.NewColumn(t.r, def.Name, typ, typmod)
	c.Domain = domain
	t.setCollation(c, domain, def.Collation)
	tuning := catalog.Tuning{Storage: t.storage(c, def.Storage), Compression: t.compression(c, def.Compression)}
	c = t.declareColumn(t.r)
	if t.takeStorage(t.r, c, tuning, c.Inherited > 0, "column"); serial != 0 {
		t.addSerial(c)
		state.hasDefault = true
	}
	return c
}

// checkCompression checks the COMPRESSION of a column, which has no effect here.
func (d *Planner) checkCompression(c *catalog.Column, method string) {
	if method == "" || method == "default" {
		return
	}
	if t := types.ByOID(c.Type); t != nil && t.Storage == 'p' {
		d.failf(-1, pgerr.FeatureNotSupported, "column data type %s does not support compression", d.names.TypeText(c.Type))
	}
	if method != "pglz" && method != "lz4" {
		d.failf(-1, pgerr.InvalidParameterValue, "invalid compression method \"%s\"", method)
	}
}

// checkStorable refuses types that no column may have.
func (d *Planner) checkStorable(column string, oid types.OID) {
	if bt := types.ByOID(oid); bt == nil || bt.Kind == 'p' || bt.Kind == 'c' && !types.IsComposite(oid) {
		d.failf(-1, pgerr.InvalidTableDefinition, "column \"%s\" has pseudo-type %s", column, d.names.TypeText(oid))
	}
	d.refuseCatalogRows(oid)
}

// refuseCatalogRows keeps the rows of system relations from being stored, since these get other columns at another level.
func (d *Planner) refuseCatalogRows(oid types.OID) {
	if types.CatalogRow(oid) != 0 {
		d.fail(-1, pgerr.Unsupported("storing values of type %s is not supported", d.names.TypeText(oid)).
			WithHint("Store the columns one by one, as CREATE TABLE … (LIKE …) does, or store to_jsonb of the row."))
	}
}

// addSerial makes the sequence of a serial column.
func (t *newTable) addSerial(c *catalog.Column) {
	name := t.relationName(t.schema.OID, t.r.Name, c.Name, "seq")
	sequence := t.newSequence(t.schema, name, c.Type, nil)
	sequence.Persistence, sequence.Owner = t.r.Persistence, t.r.Owner
	sequence.Sequence.OwnedBy, sequence.Sequence.OwnedColumn = t.r.OID, c.Num
	c.OwnedSequence = sequence.OID
	t.declareNotNull(t.r, c, &ast.Constraint{At: ast.NoPos})
	t.Edit.SetDefault(c, catalog.NextvalDefault(sequence.OID))
}

// columnConstraint applies one constraint written at a column.
func (t *newTable) columnConstraint(c *catalog.Column, k *ast.Constraint, state *columnState) {
	switch k.Kind {
	case ast.ConstraintNull:
		if state.notNull || state.identity {
			t.conflictingNull(c, k)
		}
		state.null = true
	case ast.ConstraintNotNull:
		if state.null {
			t.conflictingNull(c, k)
		}
		state.notNull = true
		t.declareNotNull(t.r, c, k)
	case ast.ConstraintDefault:
		if state.hasDefault {
			t.failf(k.Pos(), pgerr.SyntaxError, "multiple default values specified for column \"%s\" of table \"%s\"", c.Name, t.r.Name)
		}
		t.checkOnce(c, k, state)
		state.hasDefault = true
		t.later = append(t.later, pending{k, c.Name})
	case ast.ConstraintIdentity:
		if state.identity {
			t.failf(k.Pos(), pgerr.SyntaxError, "multiple identity specifications for column \"%s\" of table \"%s\"", c.Name, t.r.Name)
		}
		t.checkOnce(c, k, state)
		if state.null {
			t.conflictingNull(c, k)
		}
		state.identity = true
		t.addIdentity(c, k)
	case ast.ConstraintGenerated:
		if state.generated {
			t.failf(k.Pos(), pgerr.SyntaxError, "multiple generation clauses specified for column \"%s\" of table \"%s\"", c.Name, t.r.Name)
		}
		t.checkOnce(c, k, state)
		state.generated = true
		t.declareGenerated(c, k)
		t.later = append(t.later, pending{k, c.Name})
	default:
		t.later = append(t.later, pending{k, c.Name})
	}
}

func (t *newTable) conflictingNull(c *catalog.Column, k *ast.Constraint) {
	t.failf(k.Pos(), pgerr.SyntaxError, "conflicting NULL/NOT NULL declarations for column \"%s\" of table \"%s\"", c.Name, t.r.Name)
}

// checkOnce refuses two of default, identity and generation.
func (t *newTable) checkOnce(c *catalog.Column, k *ast.Constraint, state *columnState) {
	names := func(default_, identity, generated bool) (string, bool) {
		switch {
		case default_ && identity:
			return "default and identity", true
		case default_ && generated:
			return "default and generation expression", true
		case identity && generated:
			return "identity and generation expression", true
		}
		return "", false
	}
	both, clash := names(state.hasDefault || k.Kind == ast.ConstraintDefault,
		state.identity || k.Kind == ast.ConstraintIdentity, state.generated || k.Kind == ast.ConstraintGenerated)
	if clash {
		t.failf(k.Pos(), pgerr.SyntaxError, "both %s specified for column \"%s\" of table \"%s\"", both, c.Name, t.r.Name)
	}
}

// addIdentity makes the sequence of an identity column.
func (t *newTable) addIdentity(c *catalog.Column, k *ast.Constraint) {
	t.checkIdentityType(c)
	name := ""
	for _, e := range k.Options {
		if names, ok := e.Arg.(ast.DefNames); ok && e.Name == "sequence_name" {
			name = names[len(names)-1]
		}
	}
	if name == "" {
		name = t.relationName(t.schema.OID, t.r.Name, c.Name, "seq")
	}
	sequence := t.newSequence(t.schema, name, c.Type, k.Options)
	sequence.Persistence, sequence.Owner = t.r.Persistence, t.r.Owner
	s := sequence.Sequence
	s.OwnedBy, s.OwnedColumn, s.Identity = t.r.OID, c.Num, true
	if c.OwnedSequence, c.Identity = sequence.OID, 'd'; !c.NotNull {
		t.declareNotNull(t.r, c, &ast.Constraint{At: ast.NoPos})
	}
	if k.Always {
		c.Identity = 'a'
	}
}

// setDefaults sets the defaults that waited, since they may name the sequence of any column.
func (t *newTable) setDefaults() {
	for _, p := range t.later {
		if p.def.Kind == ast.ConstraintDefault {
			c := t.r.Column(p.column)
			t.Edit.SetDefault(c, t.defaultText(c, p.def.Expr))
		}
	}
}

// defaultText analyzes a DEFAULT and returns its canonical text.
func (d *Planner) defaultText(c *catalog.Column, e ast.Expr) string {
	return d.storedExpr(d.analyzeDefault(&analyze.Scope{}, c, e, analyze.InDefault), c, "default")
}

// analyzeDefault analyzes an expression that is assigned to the column.
func (d *Planner) analyzeDefault(s *analyze.Scope, c *catalog.Column, e ast.Expr, in analyze.Clause) tree.Expr {
	if ref := findColumnRef(e); ref != nil && in == analyze.InDefault {
		d.failf(ref.Pos(), pgerr.FeatureNotSupported, "cannot use column reference in DEFAULT expression")
	}
	return d.analyzer.KeptExpr(s, e, in)
}

// storedExpr checks that x can be assigned to the column and returns the text
// that the catalog keeps: of x itself where its type is known, so that the
// assignment's own coercion is not written twice.
func (d *Planner) storedExpr(x tree.Expr, c *catalog.Column, what string) string {
	y, ok := d.analyzer.CoerceTo(x, c.Type, c.Typmod, typeconv.Assignment, x.Position())
	if !ok {
		kind := "default expression"
		if what == "generated" {
			kind = "generation expression"
		}
		d.fail(-1, pgerr.New(pgerr.DatatypeMismatch, "column \"%s\" is of type %s but %s is of type %s",
			c.Name, d.names.TypeText(c.Type), kind, d.names.TypeText(x.Type())).
			WithHint("You will need to rewrite or cast the expression."))
	}
	if x.Type() == types.UnknownOID {
		x = y
		if k, ok := y.(*tree.Cast); ok && k.Length {
			x = k.X
		}
		if k, ok := x.(*tree.Const); ok {
			x = &tree.Const{Base: tree.Typed(k.OID, -1, k.Pos), Val: k.Val}
		}
	}
	if row, ok := y.(*tree.Row); ok && x.Type() == types.RecordOID { // Its literals have their types only now.
		x = &tree.Row{Base: tree.Typed(types.RecordOID, -1, -1), Args: row.Args}
	}
	if what == "default" && d.isNoDefault(y, c) {
		return ""
	}
	return d.deparse(x)
}

// isNoDefault tells whether x, which has the column's type, is a NULL that needs no cast: not to another type, to a length or
// to a domain. The precision of an interval is a part of the constant.
func (d *Planner) isNoDefault(x tree.Expr, c *catalog.Column) bool {
	k, ok := x.(*tree.Const)
	return ok && k.Val.IsNull() && k.Folded == nil && (k.Typmod < 0 || k.OID == types.IntervalOID) && (c.Domain == 0 || types.IsDomainArray(c.Domain))
}

// addConstraints adds the constraints that waited: keys first, so that the
// others find them.
func (t *newTable) addConstraints() {
	for _, p := range t.later {
		switch p.def.Kind {
		case ast.ConstraintGenerated:
			t.generate(t.r.Column(p.column), p.def)
		case ast.ConstraintNotNull:
			t.declareNotNull(t.r, t.notNullColumn(t.r, p.def), p.def)
		}
	}
	t.mergeKeys()
	t.addOfKinds(ast.ConstraintCheck, ast.ConstraintPrimary, ast.ConstraintUnique, ast.ConstraintExclusion)
	t.copyIndexes()
	t.addOfKinds(ast.ConstraintForeign)
	t.later = nil
}

// addOfKinds adds the constraints of some kinds that waited, in the order of the kinds.
func (t *newTable) addOfKinds(kinds ...ast.ConstraintKind) {
	for _, kind := range kinds {
		for _, p := range t.later {
			if p.def.Kind == kind {
				t.addConstraint(p.def, p.column)
			}
		}
	}
}

// generate sets the expression of a generated column.
func (d *Planner) generateText(r *catalog.Relation, c *catalog.Column, k *ast.Constraint) string {
	x := d.analyzeDefault(d.analyzer.RelationScope(r), c, k.Expr, analyze.InGenerated)
	tree.Walk(x, func(x tree.Expr) bool {
		switch x := x.(type) {
		case *tree.Row:
			if x.Whole {
				d.fail(x.Pos, pgerr.New(pgerr.InvalidObjectDefinition, "cannot use whole-row variable in column generation expression").
					WithDetail("This would cause the generated column to depend on its own value."))
			}
		case *tree.Var:
			if used := r.ColumnByNum(x.Entry.Columns[x.Col].Num); x.Entry.Relation == r && used != nil && used.Generated != 0 {
				d.fail(x.Pos, pgerr.New(pgerr.InvalidObjectDefinition, "cannot use generated column \"%s\" in column generation expression", used.Name).
					WithDetail("A generated column cannot reference another generated column."))
			}
		}
		return true
	})
	if d.checkImmutable(x, "generation expression is not immutable", pgerr.InvalidObjectDefinition); c.Generated == catalog.Virtual {
		d.checkVirtualExpr(x)
	}
	return d.storedExpr(x, c, "generated")
}

func (t *newTable) generate(c *catalog.Column, k *ast.Constraint) {
	t.Edit.SetDefault(c, t.generateText(t.r, c, k))
}

// like copies the columns of another table.
func (t *newTable) like(l *ast.TableLike) {
	from := t.names.NamedRelation(l.Rel)
	switch from.Kind {
	case catalog.KindTable, catalog.KindView, catalog.KindMatview, catalog.KindComposite:
	default:
		t.fail(l.Rel.Pos(), from.NotFor(pgerr.WrongObjectType, "relation \"%s\" is invalid in LIKE clause", from.Name))
	}
	if from.Kind == catalog.KindComposite {
		t.names.Require(acl.Usage, catalog.PgTypeOID, from.RowType)
	} else {
		t.names.Require(acl.Select, catalog.PgClassOID, from.OID)
	}
	has := func(o ast.LikeOptions) bool { // a foreign table stores nothing
		return l.Options&o != 0 && (t.r.Foreign == nil || o&(ast.LikeStorage|ast.LikeCompression|ast.LikeIdentity|ast.LikeIndexes) == 0)
	}
	for _, c := range from.LiveColumns() {
		n := t.Edit.NewColumn(t.r, c.Name, c.Type, c.Typmod)
		n.NotNull, n.Collation, n.Domain = c.NotNull, c.Collation, c.Domain
		n = t.declareColumn(t.r)
		if k := from.NotNullOf(c); k != nil {
			if own := t.declareNotNull(t.r, n, &ast.Constraint{At: ast.NoPos, Name: k.Name, NoInherit: k.NoInherit}); has(ast.LikeComments) {
				t.copyComment(catalog.PgConstraintOID, k.OID, own.OID)
			}
		}
		var tuning catalog.Tuning
		if has(ast.LikeStorage) {
			tuning.Storage = from.StorageOf(c).Storage
		}
		if has(ast.LikeCompression) {
			tuning.Compression = from.Tunings[c.Num].Compression
		}
		t.takeStorage(t.r, n, tuning, n.Inherited > 0, "column")
		switch {
		case c.Identity != 0:
			if has(ast.LikeIdentity) {
				t.addIdentity(n, &ast.Constraint{Always: c.Identity == 'a'})
			}
		case c.Generated != 0:
			if has(ast.LikeGenerated) {
				n.Generated = c.Generated
				t.Edit.SetDefault(n, c.Default)
			}
		case c.Default != "" && has(ast.LikeDefaults):
			t.Edit.SetDefault(n, c.Default)
		}
		if text := t.names.Catalog.Comment(catalog.PgClassOID, from.OID, int32(c.Num)); text != "" && has(ast.LikeComments) {
			t.Edit.SetComment(catalog.PgClassOID, t.r.OID, int32(n.Num), text)
		}
	}
	if has(ast.LikeConstraints) {
		for _, k := range from.Constraints {
			if k.Kind == catalog.Check {
				own := &catalog.Constraint{Name: k.Name, Kind: k.Kind, Columns: t.r.Renumber(from, k.Columns), Expr: k.Expr, NoInherit: k.NoInherit}
				own.Validated, own.NotEnforced = !k.NotEnforced, k.NotEnforced
				if t.Edit.NewConstraint(t.r, own); has(ast.LikeComments) {
					t.copyComment(catalog.PgConstraintOID, k.OID, own.OID)
				}
			}
		}
	}
	if has(ast.LikeStatistics) {
		t.copyStatistics(t.r, from, has(ast.LikeComments))
	}
	if has(ast.LikeIndexes) {
		t.indexedLike = append(t.indexedLike, indexSource{from, has(ast.LikeComments)})
	}
}

// copyIndexes makes the indexes that LIKE has asked for.
func (t *newTable) copyIndexes() {
	for _, from := range t.indexedLike {
		if from.DeclaredPrimaryKey() != nil && t.r.DeclaredPrimaryKey() != nil {
			t.failf(-1, pgerr.InvalidTableDefinition, "multiple primary keys for table \"%s\" are not allowed", t.r.Name)
		}
		for _, i := range from.Indexes {
			if own := t.copyIndex(t.r, from.Relation, i); from.comments {
				t.copyComment(catalog.PgClassOID, i.OID, own.OID)
			}
		}
	}
}

// create emits the physical table and its indexes.
func (t *newTable) create() {
	t.r.SettleRowID()
	t.createStored(t.r)
	t.createIndexes(t.r)
}

// mergeKeys leaves one of several keys that say the same: the primary key, or the first. It gets the first name
// that any of them has. (transformIndexConstraints)
func (t *newTable) mergeKeys() {
	same := func(a, b pending) bool {
		columns := func(p pending) string { return cmp.Or(p.column, strings.Join(p.def.Columns, "\x00")) }
		return columns(a) == columns(b) && a.def.Period == b.def.Period && slices.Equal(a.def.Including, b.def.Including) && a.def.NullsNotDistinct == b.def.NullsNotDistinct &&
			a.def.Deferrable == b.def.Deferrable && a.def.InitiallyDeferred == b.def.InitiallyDeferred
	}
	var kept []pending
	for _, kind := range [...]ast.ConstraintKind{ast.ConstraintPrimary, ast.ConstraintUnique} {
		for _, p := range t.later {
			switch at := slices.IndexFunc(kept, func(other pending) bool { return same(p, other) }); {
			case p.def.Kind != kind:
			case at < 0 || kind == ast.ConstraintPrimary:
				kept = append(kept, pending{new(*p.def), p.column})
			default:
				kept[at].def.Name = cmp.Or(kept[at].def.Name, p.def.Name)
			}
		}
	}
	t.later = append(slices.DeleteFunc(t.later, func(p pending) bool {
		return p.def.Kind == ast.ConstraintPrimary || p.def.Kind == ast.ConstraintUnique
	}), kept...)
}
