package ddl

import (
	"slices"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// addColumn is ADD COLUMN.
func (t *alteration) addColumn(c *ast.AlterTableCmd) {
	def := c.Column
	if t.r.Column(def.Name) != nil {
		if c.IfNotExists {
			t.names.Notice(pgerr.DuplicateColumn, "column \"%s\" of relation \"%s\" already exists, skipping", def.Name, t.r.Name)
			return
		}
		t.failf(-1, pgerr.DuplicateColumn, "column \"%s\" of relation \"%s\" already exists", def.Name, t.r.Name)
	}
	if len(t.r.Columns) >= columnsMax {
		t.failf(-1, pgerr.TooManyColumns, "tables can have at most %d columns", columnsMax)
	}
	n := &newTable{Planner: t.Planner, r: t.r, schema: t.names.Catalog.SchemaByOID(t.r.Schema)}
	column := n.addColumn(def)
	n.setDefaults()
	later := n.later
	for _, p := range later {
		if p.def.Kind == ast.ConstraintGenerated {
			n.generate(column, p.def)
		}
	}
	t.fillColumn(column)
	for _, p := range later {
		switch p.def.Kind {
		case ast.ConstraintCheck:
			t.enforce(t.addCheck(t.r, p.def, column.Name))
		case ast.ConstraintPrimary, ast.ConstraintUnique:
			t.addedKey(t.addKey(t.r, p.def, column.Name), p.def)
		case ast.ConstraintForeign:
			t.enforce(t.addForeignKey(t.r, p.def, column.Name))
		}
	}
}

// fillColumn implements inherit.Table.
func (t *alteration) fillColumn(column *catalog.Column) {
	if column.IsVirtual() {
		t.recheckVirtual(column)
		return
	}
	x, notNull, domain := t.useDefault(column), column.NotNull, column.Domain
	column.NotNull, column.Domain = false, 0
	t.define()
	once := column.Generated == 0 && !tree.IsVolatile(x) // all rows get the same
	if of := t.Edit.Domain(domain); !once || of.NotNull() || of.Checks() != nil {
		t.rewrites |= rewritesDefault
	}
	if t.again = t.again || !once; once {
		t.filled = append(t.filled, column.Num)
	}
	if !t.staysNull(column.Num) {
		column.Missing, t.native = t.missingText(column, x), append(t.native, fillOp(t.r, column))
	}
	t.addedDomain(column, domain)
	if notNull {
		t.requireValues(column)
	}
}

// useDefault has the rows that are there get the default of a column, and returns that.
func (t *alteration) useDefault(c *catalog.Column) tree.Expr {
	text := t.names.Catalog.DefaultOf(c)
	if c.Identity != 0 {
		text = catalog.NextvalDefault(t.Edit.IdentitySequence(t.r, c))
	}
	s := t.analyzer.RelationScope(t.r)
	if text == "" {
		t.values[c.Num] = rowValue{s.Items[0].Entry, &tree.Const{Base: tree.Typed(c.Type, c.Typmod, -1)}}
		return t.values[c.Num].x
	}
	x := t.analyzer.CatalogExpr(s, text)
	y, ok := t.analyzer.CoerceTo(x, c.Type, c.Typmod, typeconv.Assignment, -1)
	if !ok {
		t.failf(-1, pgerr.DatatypeMismatch, "default for column \"%s\" cannot be cast automatically to type %s", c.Name, t.names.TypeText(c.Type))
	}
	t.values[c.Num] = rowValue{s.Items[0].Entry, y}
	return y
}

func (t *alteration) nullsError(c *catalog.Column) *pgerr.Error {
	e := t.violation(pgerr.NotNullViolation, "column \"%s\" of relation \"%s\" contains null values", c.Name, t.r.Name)
	e.Column = c.Name
	return e
}

// setNotNull is SET NOT NULL.
func (t *alteration) setNotNull(c *catalog.Column) {
	if !c.NotNull {
		t.requireValues(c)
	}
}

// requireValues makes a column NOT NULL, which the rows have to meet.
func (t *alteration) requireValues(c *catalog.Column) {
	c.NotNull, t.tests = true, append(t.tests, t.notNullTest(c))
	t.define()
}

func (t *alteration) notNullTest(c *catalog.Column) rowTest {
	v := t.storedValue(t.r, catalog.QuoteIdent(c.Name))
	v.x = &tree.NullTest{Base: tree.TypedBool(-1), X: v.x, Not: true}
	return rowTest{rowValue: v, violation: t.nullsError(c), lasts: t.validates, uniform: slices.Contains(t.filled, c.Num)}
}

// dropNotNull is DROP NOT NULL.
func (t *alteration) dropNotNull(cmd *ast.AlterTableCmd) {
	c := t.column(t.r, cmd.Name)
	if pk := t.r.DeclaredPrimaryKey(); pk != nil && slices.Contains(pk.Columns, c.Num) {
		t.failf(-1, pgerr.InvalidTableDefinition, "column \"%s\" is in a primary key", c.Name)
	}
	if c.Identity != 0 {
		t.failf(-1, pgerr.SyntaxError, "column \"%s\" of relation \"%s\" is an identity column", c.Name, t.r.Name)
	}
	for _, i := range t.r.Indexes {
		if i.Identifies && t.indexUses(&catalog.Index{Columns: i.Columns}, c.Num) {
			t.failf(-1, pgerr.InvalidTableDefinition, "column \"%s\" is in index used as replica identity", c.Name)
		}
	}
	if c.NotNull {
		c.NotNull = false
		t.define()
	}
}

// columnDefault is SET DEFAULT and DROP DEFAULT.
func (t *alteration) columnDefault(cmd *ast.AlterTableCmd) {
	c := t.column(t.r, cmd.Name)
	if c.Identity != 0 {
		e := pgerr.New(pgerr.SyntaxError, "column \"%s\" of relation \"%s\" is an identity column", c.Name, t.r.Name)
		if cmd.Expr == nil {
			e = e.WithHint("Use ALTER TABLE ... ALTER COLUMN ... DROP IDENTITY instead.")
		}
		t.fail(-1, e)
	}
	if c.Generated != 0 {
		e := pgerr.New(pgerr.SyntaxError, "column \"%s\" of relation \"%s\" is a generated column", c.Name, t.r.Name)
		if cmd.Expr == nil {
			e = e.WithHint("Use ALTER TABLE ... ALTER COLUMN ... DROP EXPRESSION instead.")
		}
		t.fail(-1, e)
	}
	if cmd.Expr == nil {
		t.Edit.SetDefault(c, "")
		return
	}
	t.Edit.SetDefault(c, t.defaultText(c, cmd.Expr))
}

// setExpression is SET EXPRESSION. For a stored column the table is built anew, which tests its constraints.
func (t *alteration) setExpression(cmd *ast.AlterTableCmd) {
	c := t.column(t.r, cmd.Name)
	if c.Generated == 0 {
		t.failf(-1, pgerr.ObjectNotInPrerequisiteState, "column \"%s\" of relation \"%s\" is not a generated column", c.Name, t.r.Name)
	}
	t.Edit.SetDefault(c, t.generateText(t.r, c, &ast.Constraint{Expr: cmd.Expr}))
	if c.IsVirtual() {
		t.setVirtualExpression(c)
		return
	}
	for _, r := range t.names.Catalog.Storing(t.r.OID) {
		at := slices.IndexFunc(r.Columns, func(c *catalog.Column) bool { return t.names.Catalog.Within(t.r.OID, c.Type) })
		t.fail(-1, errRowsStored(t.r, r.Name, r.Columns[at].Name))
	}
	if slices.ContainsFunc(t.r.Columns, func(other *catalog.Column) bool {
		return t.values[other.Num].x != nil && t.textUses(c.Default, other.Num)
	}) {
		t.fail(-1, pgerr.Unsupported("SET EXPRESSION over a column that the same statement adds or changes is not supported").
			WithHint("Set the expression in a statement of its own."))
	}
	t.useDefault(c)
	t.rewrites, t.again = t.rewrites|rewritesDefault, true
	t.rekey(c)
}

// identity is ADD GENERATED AS IDENTITY, SET (options), DROP IDENTITY and DROP
// EXPRESSION.
func (t *alteration) identity(cmd *ast.AlterTableCmd) {
	c := t.column(t.r, cmd.Name)
	switch cmd.Kind {
	case ast.ATAddIdentity:
		switch t.checkIdentityType(c); {
		case !c.NotNull && t.r.NotNullOf(c) != nil:
			t.fail(-1, errNotValid(t.r, t.r.NotNullOf(c)))
		case !c.NotNull:
			t.failf(-1, pgerr.ObjectNotInPrerequisiteState, "column \"%s\" of relation \"%s\" must be declared NOT NULL before identity can be added", c.Name, t.r.Name)
		case c.Identity != 0:
			t.failf(-1, pgerr.ObjectNotInPrerequisiteState, "column \"%s\" of relation \"%s\" is already an identity column", c.Name, t.r.Name)
		case c.Default != "":
			t.failf(-1, pgerr.ObjectNotInPrerequisiteState, "column \"%s\" of relation \"%s\" already has a default value", c.Name, t.r.Name)
		}
		(&newTable{Planner: t.Planner, r: t.r, schema: t.names.Catalog.SchemaByOID(t.r.Schema)}).addIdentity(c, cmd.Constraint)
	case ast.ATSetIdentity:
		t.requireIdentity(c)
		t.setIdentity(c, cmd.Options)
	case ast.ATDropIdentity:
		if c.Identity == 0 && cmd.MissingOk {
			t.names.Notice(pgerr.SuccessfulCompletion, "column \"%s\" of relation \"%s\" is not an identity column, skipping", c.Name, t.r.Name)
			return
		}
		t.requireIdentity(c)
		t.Edit.DropRelation(c.OwnedSequence)
		c.Identity, c.OwnedSequence = 0, 0
	case ast.ATDropExpression:
		if c.Generated == 0 {
			kind := "stored generated"
			if t.has(level.Definitions) {
				kind = "generated"
			}
			if cmd.MissingOk {
				t.names.Notice(pgerr.SuccessfulCompletion, "column \"%s\" of relation \"%s\" is not a %s column, skipping", c.Name, t.r.Name, kind)
				return
			}
			t.failf(-1, pgerr.ObjectNotInPrerequisiteState, "column \"%s\" of relation \"%s\" is not a %s column", c.Name, t.r.Name, kind)
		}
		if c.Generated == catalog.Virtual {
			t.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "ALTER TABLE / DROP EXPRESSION is not supported for virtual generated columns").
				WithDetail("Column \"%s\" of relation \"%s\" is a virtual generated column.", c.Name, t.r.Name))
		}
		c.Generated = 0
		t.Edit.SetDefault(c, "")
	}
}

func (t *alteration) requireIdentity(c *catalog.Column) {
	if c.Identity == 0 {
		t.failf(-1, pgerr.ObjectNotInPrerequisiteState, "column \"%s\" of relation \"%s\" is not an identity column", c.Name, t.r.Name)
	}
}

// setIdentity is SET GENERATED and the sequence options of an identity column.
func (t *alteration) setIdentity(c *catalog.Column, options []ast.DefElem) {
	var rest []ast.DefElem
	for _, e := range options {
		if e.Name != "generated" {
			rest = append(rest, e)
			continue
		}
		c.Identity = 'd'
		switch v := e.Arg.(type) {
		case ast.DefString:
			if v == "always" || v == "a" {
				c.Identity = 'a'
			}
		case ast.DefBool:
			if v {
				c.Identity = 'a'
			}
		case ast.DefInt:
			c.Identity = byte(v)
		}
	}
	if len(rest) > 0 {
		t.changeSequence(t.Edit.Relation(c.OwnedSequence), rest)
	}
}

// dropColumn is DROP COLUMN.
func (t *alteration) dropColumn(cmd *ast.AlterTableCmd) {
	c := t.r.Column(cmd.Name)
	if c == nil {
		if analyze.IsSystemColumn(cmd.Name) && t.r.Word() == "table" {
			t.failf(-1, pgerr.FeatureNotSupported, "cannot drop system column \"%s\"", cmd.Name)
		}
		if !cmd.MissingOk {
			t.failf(-1, pgerr.UndefinedColumn, "column \"%s\" of relation \"%s\" does not exist", cmd.Name, t.r.Name)
		}
		t.names.Notice(pgerr.SuccessfulCompletion, "column \"%s\" of relation \"%s\" does not exist, skipping", cmd.Name, t.r.Name)
		return
	}
	name := "column " + catalog.QuoteIdent(c.Name) + " of " + t.describe(t.old)
	t.dropColumnUsers(c, cmd.Behavior, name)
	again := t.again
	for _, k := range slices.Clone(t.r.Constraints) {
		if slices.Contains(k.Columns, c.Num) || k.OwnsIndex() && t.indexUses(t.r.IndexByOID(k.Index), c.Num) {
			t.removeConstraint(k, cmd.Behavior, name)
		}
	}
	for _, i := range slices.Clone(t.r.Indexes) {
		if t.indexUses(i, c.Num) {
			t.dropIndex(i)
		}
	}
	if c.OwnedSequence != 0 {
		t.Edit.DropRelation(c.OwnedSequence)
	}
	t.addedDomain(c, 0) // SQLite keeps a column that a constraint names
	if k := t.r.NotNullOf(c); k != nil {
		if t.Edit.DropNotNull(t.r, k); !k.Validated { // its check names the column
			t.define()
		}
	}
	t.dropStatisticsOf(c)
	t.Edit.DropColumn(t.r, c.Num)
	if c.Physical == t.old.RowID && len(t.r.StoredTables()) == 1 { // the triggers of inverted indexes name the rowid
		t.again = again
		t.dropRowID(c)
		return
	}
	t.native = append(t.native, dropColumnOp(t.r.Physical, c.Physical))
}

// dropRowID drops the integer primary key: its values number the rows from now on. The definitions before
// this one had lost the key but still had the column, which no stored table can.
func (t *alteration) dropRowID(c *catalog.Column) {
	dropped := textValues(c.Physical)
	t.native = slices.DeleteFunc(t.native, func(op Op) bool {
		if op.Step == DropColumns {
			dropped = append(dropped, op.Params[1:]...)
		}
		return op.Step == DropColumns || op.Step == DefineTable
	})
	t.native = append(t.native, withoutColumns(t.defineOp(t.r, t.r.Physical), dropped))
}

func (t *alteration) dropIndex(i *catalog.Index) {
	t.native = append(t.native, t.dropIndexOps(i)...)
	t.Edit.DropIndex(t.r, i.OID)
}

// indexUses tells whether the index has the column in a key, an expression, its
// predicate or its included columns.
func (t *alteration) indexUses(i *catalog.Index, num int16) bool {
	if slices.Contains(i.Include, num) || t.textUses(i.Where, num) {
		return true
	}
	return slices.ContainsFunc(i.Columns, func(key catalog.IndexColumn) bool {
		return key.Num == num || t.textUses(key.Expr, num)
	})
}

// textUses tells whether an expression of the catalog over r uses the column.
func (t *alteration) textUses(text string, num int16) bool {
	return text != "" && slices.Contains(usedColumns(t.r, t.analyzer.CatalogExpr(t.analyzer.RelationScope(t.r), text)), num)
}

// dropColumnUsers drops, or refuses for, the views and generated columns that
// use the column.
func (t *alteration) dropColumnUsers(c *catalog.Column, behavior ast.DropBehavior, name string) {
	d := newDropper(t.Planner, behavior)
	d.quiet, d.roots = t.quiet, []root{{name: name}}
	if !d.cascade {
		t.Restrict(d.refusal(neededElsewhere), columnNeed(t.r, c))
	}
	d.viewsOfColumn(t.r, c, name)
	d.usersOfOwned(t.r, c)
	for _, using := range t.triggersOf(t.r).using(c.Num) {
		d.dropDependentTrigger(t.old, using, name)
	}
	for _, i := range t.r.Indexes {
		if i.Excludes != nil && t.indexUses(i, c.Num) && !slices.Contains(t.r.ConstraintByOID(i.Constraint).Columns, c.Num) {
			d.note("constraint "+catalog.QuoteIdent(i.Name)+" on "+t.describe(t.old), name)
		}
	}
	for _, x := range t.publishedWith(c) {
		d.note(t.printer().Describe(x), name)
		t.Edit.DropEntity(x)
	}
	var generated []*catalog.Column
	for _, other := range t.r.Columns {
		if other.Generated != 0 && other.Num != c.Num && t.textUses(other.Default, c.Num) {
			text := "column " + catalog.QuoteIdent(other.Name) + " of " + t.describe(t.old)
			d.note(text, name)
			generated = append(generated, other)
		}
	}
	d.report()
	for _, oid := range d.order {
		d.dropRelation(oid)
	}
	for _, other := range generated {
		t.dropColumn(&ast.AlterTableCmd{Name: other.Name, Behavior: behavior})
	}
}

// alterType is ALTER COLUMN TYPE.
func (t *alteration) alterType(cmd *ast.AlterTableCmd) {
	c := t.column(t.r, cmd.Name)
	if c.Generated != 0 && cmd.Expr != nil {
		t.fail(-1, pgerr.New(pgerr.InvalidColumnDefinition, "cannot specify USING when altering type of generated column").
			WithDetail("Column \"%s\" is a generated column.", c.Name))
	}
	t.checkTypeUsers(c)
	oid, typmod, domain := t.names.ValueType(cmd.Type)
	t.checkStorable(c.Name, oid)
	if c.IsVirtual() {
		t.retypeVirtual(c, oid, typmod, domain, cmd.Collation)
		return
	}
	s := t.analyzer.RelationScope(t.old)
	var x tree.Expr
	if cmd.Expr != nil && t.r.Foreign != nil {
		t.failf(-1, pgerr.WrongObjectType, "\"%s\" is not a table", t.r.Name)
	} else if cmd.Expr != nil {
		x = t.analyzer.ExprIn(s, cmd.Expr, analyze.InUsing)
	} else {
		x = tree.NewVar(s.Items[0].Entry, s.Items[0].Find(c.Name), -1)
	}
	if t.r.Foreign != nil { // it has no values to convert
		x = &tree.Const{Base: tree.Typed(oid, typmod, -1)}
	}
	y, ok := t.analyzer.CoerceTo(x, oid, typmod, typeconv.Assignment, -1)
	if !ok {
		what, hint := "column \""+c.Name+"\"", "You might need to specify \"USING "+catalog.QuoteIdent(c.Name)+"::"+t.names.FullTypeText(oid, typmod)+"\"."
		if cmd.Expr != nil {
			what, hint = "result of USING clause for column \""+c.Name+"\"", "You might need to add an explicit cast."
		}
		t.fail(-1, pgerr.New(pgerr.DatatypeMismatch, "%s cannot be cast automatically to type %s", what, t.names.TypeText(oid)).WithHint("%s", hint))
	}
	t.values[c.Num] = rowValue{s.Items[0].Entry, y}
	keeps := (keepsBytes(y, c.Num) || t.keepsValues(y, c.Num)) && types.StoresBlanks(oid, typmod) == types.StoresBlanks(c.Type, c.Typmod)
	if !t.keepsValues(y, c.Num) || types.ByOID(oid).Len != types.ByOID(c.Type).Len {
		t.rewrites |= rewritesColumn
	}
	if c.Missing != "" && (!keeps || oid != c.Type) {
		c.Missing = catalog.MissingUnknown
	}
	if !keeps || types.StrictDecl(oid) != types.StrictDecl(c.Type) || typeconv.Category(oid) != typeconv.Category(c.Type) {
		t.rekey(c)
	}
	// What is declared over the column means something else with another type.
	t.again = t.again || !keeps || types.StrictDecl(oid) != types.StrictDecl(c.Type) || oid != c.Type && t.inTexts(c.Num)
	if c.Default != "" {
		d := t.analyzer.CatalogExpr(t.analyzer.RelationScope(t.r), c.Default)
		what := "default"
		if c.Generated != 0 {
			what, t.again = "generation expression", true
		}
		if _, ok := t.analyzer.CoerceTo(d, oid, typmod, typeconv.Assignment, -1); !ok {
			t.failf(-1, pgerr.DatatypeMismatch, "%s for column \"%s\" cannot be cast automatically to type %s", what, c.Name, t.names.TypeText(oid))
		}
	}
	was := *c
	c.Type, c.Typmod = oid, typmod
	t.setCollation(c, domain, cmd.Collation)
	t.recollate(c, was)
	t.r.Tunings = t.r.Tunings.With(c.Num, catalog.Tuning{Target: t.r.Tunings[c.Num].Target, Options: t.r.Tunings[c.Num].Options})
	t.retypeIndexes(c)
	t.retypeExact(c)
	t.retyped = append(t.retyped, c.Num)
	if c.OwnedSequence != 0 && c.Identity != 0 {
		t.retypeSequence(c)
	}

	t.addedDomain(c, domain)
	t.r.SettleRowID()
	t.again = t.again || t.r.RowID != t.old.RowID
}

// retypeConditions prints the checks and the expressions of indexes anew whose columns have got another type, with the
// casts that they need now.
func (t *alteration) retypeConditions() {
	retyped := slices.DeleteFunc(slices.Clone(t.old.LiveColumns()), func(was *catalog.Column) bool {
		is := t.r.ColumnByNum(was.Num)
		return is == nil || is.Dropped || is.Type == was.Type
	})
	retype := func(text *string) {
		uses := func(c *catalog.Column) bool { return t.textUses(*text, c.Num) }
		if strings.Contains(*text, catalog.WholeRow) || !slices.ContainsFunc(retyped, uses) {
			return
		}
		x := t.analyzer.CatalogExpr(t.analyzer.RelationScope(t.r), *text)
		defer t.names.InStoredText()()
		*text = t.deparse(x)
	}
	for _, k := range t.r.Constraints {
		if k.Kind == catalog.Check {
			retype(&k.Expr)
		}
	}
	for _, i := range t.r.Indexes {
		t.retypeExpressions(i)
		if !i.Computed {
			retype(&i.Where)
			for n := range i.Columns {
				retype(&i.Columns[n].Expr)
			}
		}
	}
}

// inTexts tells whether a check, an index expression, a predicate or the triggers of an inverted index use the column.
func (t *alteration) inTexts(num int16) bool {
	for _, k := range t.r.Enforced() {
		if k.Kind == catalog.Check && slices.Contains(k.Columns, num) {
			return true
		}
	}
	return slices.ContainsFunc(t.r.Indexes, func(i *catalog.Index) bool {
		return t.textUses(i.Where, num) || slices.ContainsFunc(i.Columns, func(key catalog.IndexColumn) bool {
			return t.textUses(key.Expr, num) || i.Inverted && key.Num == num
		})
	})
}

// retypeSequence makes an identity's sequence follow its column's type.
func (t *alteration) retypeSequence(c *catalog.Column) {
	t.checkIdentityType(c)
	s := t.Edit.Relation(c.OwnedSequence).Sequence
	low, high := typeBounds(s.Type)
	newLow, newHigh := typeBounds(c.Type)
	if s.Min == low {
		s.Min = newLow
	}
	if s.Max == high {
		s.Max = newHigh
	}
	s.Type = c.Type
}

// retypeIndexes makes the keys over the column follow its type.
func (t *alteration) retypeIndexes(c *catalog.Column) {
	for _, i := range t.r.Indexes {
		for n, key := range i.Columns {
			if key.Num == c.Num {
				t.retypeKey(i, n, c.Type, c.Typmod)
			}
		}
	}
}

// retypeKey gives the key with a number another type, and the operators of that type.
func (t *alteration) retypeKey(i *catalog.Index, n int, to types.OID, typmod int32) {
	key, named := &i.Columns[n], &ast.IndexElem{}
	if key.OpClass != catalog.DefaultOpClass(i.Method, key.Type) || key.Options != "" {
		named.OpClass = []string{catalog.OpClassByOID(key.OpClass).Name}
	}
	if i.NearestClass() != nil && typmod < 0 && !t.again { // The index stays, and its dimensions decide how many rows a block has.
		typmod = key.Typmod
	}
	key.Type, key.Typmod, key.OpClass = to, typmod, catalog.DefaultOpClass(i.Method, to)
	t.indexOpClass(i, key, named)
	t.checkKeyCollation(*key)
	if i.Excludes != nil {
		i.Excludes[n] = t.names.Operator(ast.Operator{Name: i.OperatorName(n)}, to, to, -1).OID
	}
}

// retypeExpressions gives the expressions of an index the types that they have over the altered columns. The type decides their order.
func (t *alteration) retypeExpressions(i *catalog.Index) {
	for n, key := range i.Columns {
		if !slices.ContainsFunc(t.retyped, func(num int16) bool { return t.textUses(key.Expr, num) }) {
			continue
		}
		if x := t.analyzer.CatalogExpr(t.analyzer.RelationScope(t.r), key.Expr); x.Type() != key.Type {
			t.retypeKey(i, n, x.Type(), x.Mod())
			t.setExact(t.r, i, t.names.Catalog.NeedsExact(i))
		}
	}
}

// checkTypeUsers refuses to change the type of a column that others use.
func (t *alteration) checkTypeUsers(c *catalog.Column) {
	for _, using := range t.triggersOf(t.r).using(c.Num) {
		t.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "cannot alter type of a column used in a trigger definition").
			WithDetail("%s depends on column \"%s\"", t.describeTrigger(t.old, using), c.Name))
	}
	const usedByView = "cannot alter type of a column used by a view or rule"
	t.Restrict(pgerr.New(pgerr.FeatureNotSupported, usedByView).WithDetail("A temporary view of another session depends on column \"%s\".", c.Name), columnNeed(t.r, c))
	for _, view := range t.names.Catalog.ViewsOver(t.r.OID) {
		if slices.Contains(view.View.Depends, catalog.ViewDependency{Relation: t.r.OID, Column: c.Num}) {
			t.fail(-1, pgerr.New(pgerr.FeatureNotSupported, usedByView).
				WithDetail("rule _RETURN on %s depends on column \"%s\"", t.describe(view), c.Name))
		}
	}
	for _, x := range t.publishedWith(c) {
		t.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "cannot alter type of a column used by a publication WHERE clause").
			WithDetail("%s depends on column \"%s\"", t.printer().Describe(x), c.Name))
	}
	if c.Generated != 0 {
		return
	}
	for _, other := range t.r.Columns {
		if other.Generated != 0 && t.textUses(other.Default, c.Num) {
			t.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "cannot alter type of a column used by a generated column").
				WithDetail("Column \"%s\" is used by generated column \"%s\".", c.Name, other.Name))
		}
	}
}
