package ddl

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/deparse"
	"polyreme/pgsql/emit"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Planner plans statements about the schema.
type Planner struct{ definer }

// definer is a change of the schema in the making: the catalog's edit and the
// SQLite statements that follow its rows.
type definer struct {
	*analyze.Analyzer
	edit     *catalog.Edit
	ops      []emit.Op
	onCommit *OnCommit
	// materialized is the view whose rows the table has that is created, or nil.
	materialized *catalog.View
}

// New begins a change of the schema.
func New(a *analyze.Analyzer) *Planner {
	d := &Planner{definer{Analyzer: a, edit: a.Catalog.Edit()}}
	if a.Options.OIDs != nil {
		d.edit.Take(a.Options.OIDs)
	}
	return d
}

// sqlite adds a physical statement.
func (d *definer) sqlite(sql string) { d.ops = append(d.ops, emit.Op{SQL: sql}) }

// Change is what a statement about the schema does.
type Change struct {
	Catalog   *catalog.Catalog // after it; nil where the schema stays as it is
	Ops       []emit.Op
	Changed   []uint32  // relations and schemas
	Restarts  []uint32  // sequences that go back to their start
	OnCommit  *OnCommit // of a temporary table that is created
	Temporary bool      // nothing but temporary relations changes
	Fills     bool      // a table that is created gets the rows of a query
	Relies    func(func(relation uint32, version uint64))
}

// change ends the change.
func (d *definer) change() *Change {
	c := &Change{Catalog: d.edit.Catalog(), OnCommit: d.onCommit, Relies: d.edit.ReliesOn}
	// The catalog's rows first: the default of a new column may draw from a
	// sequence that is made here.
	for _, op := range d.edit.Operations() {
		c.Ops = append(c.Ops, emit.Op{SQL: op.SQL, Params: op.Params, Sets: op.Sets})
	}
	c.Ops = append(c.Ops, d.ops...)
	c.Changed = d.edit.Changed()
	d.checkRowTypes(c.Catalog, c.Changed)
	return c
}

// nothing is the plan of a statement that has nothing to do (IF EXISTS).
func (d *definer) nothing() *Change { return &Change{Catalog: d.Catalog} }

// owner is the role that new objects belong to.
func (d *definer) owner() uint32 {
	if r := d.Catalog.Role(d.Options.User); r != nil {
		return r.OID
	}
	return catalog.BootstrapUserOID
}

// creationSchema returns the schema in which a new relation goes.
func (d *Planner) creationSchema(rv *ast.RangeVar) *catalog.Schema {
	if rv.Catalog != "" && rv.Catalog != d.Options.Database {
		d.Fail(rv.Pos(), pgerr.New(pgerr.FeatureNotSupported, "cross-database references are not implemented: \"%s.%s.%s\"", rv.Catalog, rv.Schema, rv.Name))
	}
	if rv.Schema == "" && rv.Persistence == ast.Temporary {
		return d.temporarySchema()
	}
	s := d.schemaFor(rv.Schema, rv.Name, rv.Pos())
	d.checkPersistence(rv, s)
	return s
}

func (d *Planner) schemaFor(name, object string, pos int) *catalog.Schema {
	if name == "" {
		for _, n := range d.Options.NamedPath {
			if d.IsOwnTemporary(n) {
				return d.temporarySchema()
			}
			if s := d.edit.Schema(n); s != nil {
				d.checkWritable(s, object, pos)
				return s
			}
		}
		d.Failf(pos, pgerr.InvalidSchemaName, "no schema has been selected to create in")
	}
	if d.IsOwnTemporary(name) {
		return d.temporarySchema()
	}
	s := d.edit.Schema(name)
	if s == nil {
		d.Failf(pos, pgerr.InvalidSchemaName, "schema \"%s\" does not exist", name)
	}
	d.checkWritable(s, object, pos)
	return s
}

func (d *definer) checkWritable(s *catalog.Schema, object string, pos int) {
	if s.OID == catalog.PgCatalogOID {
		d.Fail(-1, pgerr.New(pgerr.InsufficientPrivilege, "permission denied to create \"%s.%s\"", s.Name, object).
			WithDetail("System catalog modifications are currently disallowed."))
	}
}

// checkChangeable refuses to change a relation of the system.
func (d *definer) checkChangeable(r *catalog.Relation) {
	if r.System {
		d.Failf(-1, pgerr.InsufficientPrivilege, "permission denied: \"%s\" is a system catalog", r.Name)
	}
	if d.IsOthers(r) {
		d.Failf(-1, pgerr.FeatureNotSupported, "cannot alter temporary tables of other sessions")
	}
}

// identifierMax is NAMEDATALEN - 1.
const identifierMax = 63

// objectName is PostgreSQL's makeObjectName: name1_name2_label, cut to fit.
func objectName(name1, name2, label string) string {
	overhead := 0
	if name2 != "" {
		overhead++
	}
	if label != "" {
		overhead += len(label) + 1
	}
	room := identifierMax - overhead
	for len(name1)+len(name2) > room {
		if len(name1) > len(name2) {
			name1 = name1[:len(name1)-1]
		} else {
			name2 = name2[:len(name2)-1]
		}
	}
	name := trimRunes(name1)
	if name2 != "" {
		name += "_" + trimRunes(name2)
	}
	if label != "" {
		name += "_" + label
	}
	return name
}

// trimRunes cuts an incomplete character from the end.
func trimRunes(s string) string {
	for s != "" && !utf8.ValidString(s) {
		s = s[:len(s)-1]
	}
	return s
}

// relationName chooses a name for a new index, sequence or the like.
func (d *definer) relationName(schema uint32, name1, name2, label string) string {
	for n := 0; ; n++ {
		l := label
		if n > 0 {
			l += strconv.Itoa(n)
		}
		if name := objectName(name1, name2, l); !d.edit.NameTaken(schema, name) {
			return name
		}
	}
}

// constraintName chooses a name for a check or foreign key of r.
func (d *definer) constraintName(r *catalog.Relation, name2, label string) string {
	for n := 0; ; n++ {
		l := label
		if n > 0 {
			l += strconv.Itoa(n)
		}
		name := objectName(r.Name, name2, l)
		if r.Constraint(name) == nil && !d.Catalog.ConstraintNameTaken(r.Schema, name) {
			return name
		}
	}
}

// keyNames joins column names for an automatic name, as
// ChooseIndexNameAddition does.
func keyNames(names []string) string {
	joined := strings.Join(names, "_")
	if len(joined) >= 2*identifierMax {
		joined = joined[:2*identifierMax]
	}
	return joined
}

// relationScope is a scope in which only the columns of r are visible.
func (d *definer) relationScope(r *catalog.Relation) *analyze.Scope {
	s := &analyze.Scope{}
	used := d.Relations
	entry := d.RelationEntry(s, r)
	d.Relations = used // it may be in the making
	s.Items = []analyze.Item{analyze.ItemOf(entry)}
	return s
}

// deparse returns the text that the catalog keeps of an expression.
func (d *definer) deparse(x tree.Expr) string {
	source := d.SQL
	if d.Views > 0 {
		source = ""
	}
	text, bad := deparse.Expr(x, source)
	if bad != nil {
		d.Fail(bad.Position(), pgerr.Unsupported("this expression is not supported in the definition of a table, view or index"))
	}
	return text
}

// usedColumns returns the numbers of r's columns in x, in order.
func usedColumns(r *catalog.Relation, x tree.Expr) []int16 {
	var nums []int16
	tree.Walk(x, func(x tree.Expr) bool {
		if v, ok := x.(*tree.Var); ok && v.Entry.Relation == r {
			nums = append(nums, v.Entry.Columns[v.Col].Num)
		}
		return true
	})
	slices.Sort(nums)
	return slices.Compact(nums)
}

// column returns the live column, or raises 42703.
func (d *definer) column(r *catalog.Relation, name string) *catalog.Column {
	c := r.Column(name)
	if c == nil {
		d.Failf(-1, pgerr.UndefinedColumn, "column \"%s\" of relation \"%s\" does not exist", name, r.Name)
	}
	return c
}

// raiseIf is a statement that fails with the error where the query finds a row.
// detail is SQL over the query's columns, "" for none.
func raiseIf(e *pgerr.Error, detail, query string) string {
	if detail == "" {
		detail = "NULL"
	}
	args := []string{sqliteText(e.Code), sqliteText(e.Message), detail}
	for _, field := range [...]string{e.Schema, e.Table, e.Column, e.Constraint} {
		args = append(args, sqliteText(field))
	}
	return "SELECT pg_raise(" + strings.Join(args, ", ") + ") FROM (" + query + " LIMIT 1)"
}

// keyDetail is SQL for "Key (a)=(1) " and what is said of it, over the physical
// names of the columns.
func keyDetail(columns []*catalog.Column, says string) string {
	var names, values []string
	for _, c := range columns {
		names = append(names, c.Name)
		sql, _ := builtin.CastSQL(c.Type, types.TextOID, -1, true, c.Physical)
		if c.Type == types.BoolOID {
			sql = "(CASE " + c.Physical + " WHEN 1 THEN 't' WHEN 0 THEN 'f' END)"
		}
		values = append(values, "ifnull("+sql+", 'null')")
	}
	return sqliteText("Key ("+strings.Join(names, ", ")+")=(") + " || " + strings.Join(values, " || ', ' || ") +
		" || " + sqliteText(") "+says)
}

func sqliteText(s string) string { return "'" + strings.ReplaceAll(s, "'", "''") + "'" }
