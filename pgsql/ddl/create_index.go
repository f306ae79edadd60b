package ddl

import (
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// CreateIndex plans CREATE INDEX.
func (d *Planner) CreateIndex(s *ast.IndexStmt) *Change {
	found := d.names.NamedRelation(s.Rel)
	if !found.Stored() || found.Foreign != nil {
		d.fail(-1, found.NotFor(pgerr.WrongObjectType, "cannot create index on relation \"%s\"", found.Name))
	}
	d.CheckChangeable(found)
	if s.Concurrently && found.Key != nil && !found.IsTemporary() {
		d.failf(-1, pgerr.FeatureNotSupported, "cannot create index on partitioned table \"%s\" concurrently", found.Name)
	}
	taken := s.Name != "" && d.Edit.NameTaken(found.Schema, s.Name)
	if taken && s.IfNotExists {
		return d.skipExisting(found.SchemaName, s.Name)
	}
	r := d.Edit.Relation(found.OID)
	d.analyzer.UseSafePath()
	index := d.readIndex(r, s)
	if taken {
		d.failf(-1, pgerr.DuplicateTable, "relation \"%s\" already exists", s.Name)
	} else if index.Name == "" {
		index.Name = d.relationName(r.Schema, r.Name, keyNames(indexNames(index, r)), "idx")
	}
	if d.newIndex(r, index); s.Unbuilt {
		index.Abandon()
	} else if !index.Kept() {
		d.names.Notice(pgerr.SuccessfulCompletion, "access method \"%s\" is not implemented for these columns: the index is recorded but not used", index.Method)
	}
	d.checkNearest(index)
	d.alter(r.OID).build(index)
	d.passIndex(r, index, s.Rel.Only)
	return d.Finish()
}

// readIndex makes the index that the statement describes.
func (d *Planner) readIndex(r *catalog.Relation, s *ast.IndexStmt) *catalog.Index {
	index := &catalog.Index{
		Name: s.Name, Unique: s.Unique, NullsNotDistinct: s.NullsNotDistinct, Method: s.AccessMethod,
		Options: d.indexOptions(s.AccessMethod, s.Options), Tablespace: d.chooseTablespace(r, s.Tablespace, 0),
	}
	if index.Method == "" {
		index.Method = "btree"
	} else if index.Method == "rtree" {
		d.names.Notice(pgerr.SuccessfulCompletion, "substituting access method \"gist\" for obsolete method \"rtree\"")
		index.Method = "gist"
	}
	d.checkMethod(index, s)
	for i := range s.Elems {
		index.Columns = append(index.Columns, d.indexElem(r, index, &s.Elems[i]))
	}
	nameExpressions(index)
	for i := range s.Including {
		e := &s.Including[i]
		if e.Expr != nil {
			d.failf(-1, pgerr.FeatureNotSupported, "expressions are not supported in included columns")
		}
		index.Include = append(index.Include, d.indexColumn(r, e.Name).Num)
	}
	if s.Where != nil {
		x := d.analyzer.CoerceBool(d.analyzer.ExprIn(d.analyzer.RelationScope(r), s.Where, analyze.InIndexPredicate), "WHERE")
		d.checkImmutable(x, "functions in index predicate must be marked IMMUTABLE", pgerr.InvalidObjectDefinition)
		index.Where = d.deparse(x)
	}
	d.chooseForm(r, index)
	return index
}

// chooseForm decides how an index is kept that is about to be built.
func (d *Planner) chooseForm(r *catalog.Relation, index *catalog.Index) {
	index.Computed = d.keySourceOf(r, index) == bySession
	index.StopsEarly = index.Unique && !index.Computed && (index.Where != "" || index.HasColumn(0))
	index.BRINTree = index.OrdersAsTree() && !index.Computed && !index.StopsEarly
	index.Shapes = index.HasShapes() && !index.Computed
}

// resume gives an index that is Unbuilt what it needs to be built.
func (d *Planner) resume(r *catalog.Relation, i *catalog.Index) {
	i.Unbuilt, i.Invalid, i.Unique, i.UniqueOnceBuilt = false, false, i.UniqueOnceBuilt, false
	d.chooseForm(r, i)
	i.Inverted, i.Exact = i.Invertible(), d.names.Catalog.NeedsExact(i)
}

// checkMethod refuses access methods that do not exist, or cannot do what is asked.
func (d *Planner) checkMethod(index *catalog.Index, s *ast.IndexStmt) {
	if !d.names.Catalog.HasAccessMethod(index.Method) || index.Method == "heap" {
		d.failf(-1, pgerr.UndefinedObject, "access method \"%s\" does not exist", index.Method)
	}
	method := builtin.AccessMethodNamed(index.Method)
	if len(s.Including) > 0 && !method.CanInclude {
		d.failf(-1, pgerr.FeatureNotSupported, "access method \"%s\" does not support included columns", index.Method)
	}
	// Released databases may have an SP-GiST index of several columns, and their dumps have to load.
	if len(s.Elems) > 1 && !method.CanMultiColumn && index.Method != "spgist" {
		d.failf(-1, pgerr.FeatureNotSupported, "access method \"%s\" does not support multicolumn indexes", index.Method)
	}
	if index.Unique && !method.CanUnique {
		d.failf(-1, pgerr.FeatureNotSupported, "access method \"%s\" does not support unique indexes", index.Method)
	}
}

func (d *Planner) indexColumn(r *catalog.Relation, name string) *catalog.Column {
	c := r.Column(name)
	if c == nil {
		if analyze.IsSystemColumn(name) {
			d.analyzer.FailSystemIndex()
		}
		d.failf(-1, pgerr.UndefinedColumn, "column \"%s\" does not exist", name)
	}
	return c
}

// indexElem reads one key of CREATE INDEX.
func (d *Planner) indexElem(r *catalog.Relation, index *catalog.Index, e *ast.IndexElem) catalog.IndexColumn {
	key := catalog.IndexColumn{Typmod: -1, Desc: e.Dir == ast.SortDesc, Name: e.Name}
	key.NullsFirst = e.Nulls == ast.NullsFirst || e.Nulls == ast.NullsDefault && key.Desc
	if e.Expr == nil {
		c := d.indexColumn(r, e.Name)
		key.Num, key.Type, key.Typmod, key.Collation = c.Num, c.Type, c.Typmod, c.Collation
		if len(e.Collation) > 0 {
			key.Collation = d.names.CollationFor(c.Type, e.Collation, -1)
		}
	} else {
		x := d.analyzer.ResolveUnknown(d.analyzer.ExprIn(d.analyzer.RelationScope(r), e.Expr, analyze.InIndex))
		key.Collation = d.keyCollation(x, e.Collation, "index expression")
		for c, ok := x.(*tree.Collate); ok; c, ok = x.(*tree.Collate) {
			x = c.X
		}
		if v, ok := x.(*tree.Var); ok {
			c := r.ColumnByNum(v.Entry.Columns[v.Col].Num)
			key.Num, key.Type, key.Typmod, key.Name = c.Num, c.Type, c.Typmod, c.Name
		} else {
			d.checkImmutable(x, "functions in index expression must be marked IMMUTABLE", pgerr.InvalidObjectDefinition)
			key.Expr, key.Type, key.Typmod = d.deparse(x), x.Type(), x.Mod()
			if key.Name = keyName(e.Expr, x); key.Type == types.RecordOID {
				d.checkStorable(key.Name, key.Type)
			}
		}
	}
	d.indexOpClass(index, &key, e)
	d.checkKeyCollation(key)
	return key
}

// keyName is the name of an index's column for an expression, which is given as it was written and as it was analyzed.
func keyName(written ast.Expr, x tree.Expr) string {
	if f, ok := x.(*tree.Call); ok {
		return f.Fn.Name
	}
	if name := ast.ColumnName(written); name != "" && name != "?column?" {
		return name
	}
	return "expr"
}

func (d *Planner) indexOpClass(index *catalog.Index, key *catalog.IndexColumn, e *ast.IndexElem) {
	if len(e.OpClass) == 0 {
		d.checkIndexable(key.Type, index.Method)
		return
	}
	name := e.OpClass[len(e.OpClass)-1]
	if d.declaredOpClass(index.Method, e.OpClass) != nil {
		d.fail(-1, pgerr.Unsupported("an index with a user-defined operator class is not supported").WithHint("Index an expression that has the order that you need."))
	}
	c := catalog.OpClassByName(index.Method, name)
	if !d.names.Catalog.HasOpClass(c) {
		d.failf(-1, pgerr.UndefinedObject, "operator class \"%s\" does not exist for access method \"%s\"", name, index.Method)
	}
	if len(e.OpClassOpts) > 0 {
		known := opClassOptions(index.Method, c)
		if known == nil {
			d.failf(-1, pgerr.InvalidParameterValue, "operator class %s has no options", name)
		}
		key.Options = strings.Join(d.optionsOf(known, e.OpClassOpts), ",")
	}
	if !typeconv.CanCoerce([]types.OID{key.Type}, []types.OID{c.Input}, typeconv.Implicit) {
		d.failf(-1, pgerr.DatatypeMismatch, "operator class \"%s\" does not accept data type %s", name, d.names.TypeText(key.Type))
	}
	key.OpClass = c.OID
}

// nameExpressions makes the names of an index's columns differ, as
// ChooseIndexColumnNames does.
func nameExpressions(index *catalog.Index) {
	taken := map[string]bool{}
	for i := range index.Columns {
		key := &index.Columns[i]
		name := key.Name
		for n := 1; taken[name]; n++ {
			name = key.Name + strconv.Itoa(n)
		}
		key.Name = name
		taken[name] = true
	}
}

func indexNames(index *catalog.Index, r *catalog.Relation) []string {
	var names []string
	for _, key := range index.Columns {
		names = append(names, key.Name)
	}
	for _, num := range index.Include {
		name := r.ColumnByNum(num).Name
		for n := 1; slices.Contains(names, name); n++ {
			name = r.ColumnByNum(num).Name + strconv.Itoa(n)
		}
		names = append(names, name)
	}
	return names
}
