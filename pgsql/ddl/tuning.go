package ddl

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgwire/pgerr"
)

// What tunes PostgreSQL's storage and planner has no effect, and a replica identity none but in publications.
// It is checked as there, and kept for dumps.

// tune plans a command that sets such a thing for a table or materialized view, and tells whether it is one.
func (d *Planner) tune(r *catalog.Relation, c *ast.AlterTableCmd) bool {
	switch c.Kind {
	case ast.ATSetStatistics, ast.ATSetStorage, ast.ATSetCompression, ast.ATSetColumnOptions, ast.ATResetColumnOptions:
		d.tuneColumn(r, c)
	case ast.ATSetOptions, ast.ATResetOptions:
		if r.Key != nil && c.Kind == ast.ATSetOptions && d.has(level.Refusals) {
			d.fail(-1, errPartitionedOptions())
		}
		r.Options = d.changedOptions(r.Options, c, d.readOptions)
	case ast.ATSetTablespace:
		d.setTablespace(r, c.Name)
	case ast.ATSetAccessMethod:
		if r.Key != nil && !d.has(level.Inheritance) && c.Name != "heap" && c.Name != "" { // the dumps of PostgreSQL 17 and later may set heap
			d.failf(-1, pgerr.WrongObjectType, "cannot change access method of a partitioned table")
		}
		d.setTableMethod(r, c.Name)
	case ast.ATClusterOn, ast.ATDropCluster:
		d.markClustered(r, c)
	case ast.ATReplicaIdentity:
		d.replicaIdentity(r, c)
	default:
		return false
	}
	return true
}

// changedOptions returns a list of options after SET (…) or RESET (…).
func (d *Planner) changedOptions(old []string, c *ast.AlterTableCmd, read func([]ast.DefElem) []string) []string {
	if c.Kind == ast.ATSetOptions || c.Kind == ast.ATSetColumnOptions {
		return mergeOptions(old, read(c.Options))
	}
	if slices.ContainsFunc(c.Options, func(e ast.DefElem) bool { return e.Arg != nil }) {
		d.failf(-1, pgerr.SyntaxError, "RESET must not include values for parameters")
	}
	return slices.DeleteFunc(slices.Clone(old), func(o string) bool {
		return slices.ContainsFunc(c.Options, func(e ast.DefElem) bool { return e.Namespace == "" && optionKey(o) == e.Name })
	})
}

func (d *Planner) tuneColumn(r *catalog.Relation, c *ast.AlterTableCmd) {
	if c.Name == "" {
		d.failf(-1, pgerr.FeatureNotSupported, "cannot refer to non-index column by number")
	}
	column := d.column(r, c.Name)
	t := r.Tunings[column.Num]
	switch c.Kind {
	case ast.ATSetStatistics:
		t.Target = d.statisticsTarget(c.Value) + 1
	case ast.ATSetStorage:
		if t.Storage = d.storage(column, c.Word); t.Storage == catalog.TypeStorage(column.Type) {
			t.Storage = 0
		}
	case ast.ATSetCompression:
		t.Compression = d.compression(column, c.Word)
	default:
		t.Options = strings.Join(d.changedOptions(t.OptionList(), c, d.columnOptions), ",")
	}
	r.Tunings = r.Tunings.With(column.Num, t)
}

// takeStorage gives a new column the storage and the compression that a parent, LIKE or its definition has for it. With merges it has
// some from a parent already, and they have to agree; what is the column's name in that error.
func (d *Planner) takeStorage(r *catalog.Relation, c *catalog.Column, given catalog.Tuning, merges bool, what string) {
	words := map[byte]string{'p': "PLAIN", 'e': "EXTERNAL", 'x': "EXTENDED", 'm': "MAIN"}
	methods := map[byte]string{'p': "pglz", 'l': "lz4"}
	t := r.StorageOf(c)
	switch {
	case !merges:
	case given.Storage != 0 && given.Storage != t.Storage:
		d.fail(-1, pgerr.New(pgerr.DatatypeMismatch, "%s \"%s\" has a storage parameter conflict", what, c.Name).
			WithDetail("%s versus %s", words[t.Storage], words[given.Storage]))
	case given.Compression != 0 && t.Compression != 0 && given.Compression != t.Compression:
		d.fail(-1, pgerr.New(pgerr.DatatypeMismatch, "column \"%s\" has a compression method conflict", c.Name).
			WithDetail("%s versus %s", methods[t.Compression], methods[given.Compression]))
	}
	t.Compression = cmp.Or(given.Compression, t.Compression)
	if t.Storage = cmp.Or(given.Storage, t.Storage); t.Storage == catalog.TypeStorage(c.Type) {
		t.Storage = 0
	}
	r.Tunings = r.Tunings.With(c.Num, t)
}

// storage returns attstorage for a word, 0 for none.
func (d *Planner) storage(c *catalog.Column, word string) byte {
	at, usual := slices.Index([]string{"plain", "external", "extended", "main"}, strings.ToLower(word)), catalog.TypeStorage(c.Type)
	switch {
	case word == "":
		return 0
	case word == "default":
		return usual
	case at < 0:
		d.failf(-1, pgerr.InvalidParameterValue, "invalid storage type \"%s\"", word)
	case at > 0 && usual == 'p':
		d.failf(-1, pgerr.FeatureNotSupported, "column data type %s can only have storage PLAIN", d.typeText(c.Type))
	}
	return "pexm"[at]
}

// compression returns attcompression for a method.
func (d *Planner) compression(c *catalog.Column, method string) byte {
	d.checkCompression(c, method)
	return map[string]byte{"pglz": 'p', "lz4": 'l'}[method]
}

func (d *Planner) columnOptions(options []ast.DefElem) (list []string) {
	for i := range options {
		text := d.optionOrTrue(&options[i])
		name := options[i].Name
		if name != "n_distinct" && name != "n_distinct_inherited" {
			d.failf(-1, pgerr.InvalidParameterValue, "unrecognized parameter \"%s\"", name)
		}
		d.names.Check(-1, storageOption{real: true, least: -1, most: math.MaxFloat64}.accept(name, text))
		list = append(list, name+"="+text)
	}
	return list
}

// tuneIndexColumn is ALTER INDEX … SET STATISTICS.
func (d *Planner) tuneIndexColumn(found *catalog.Relation, c *ast.AlterTableCmd) {
	_, index := d.Edit.Index(found.OID)
	num, target := c.Number, d.statisticsTarget(c.Value)
	if c.Name != "" {
		num = int(d.column(found, c.Name).Num)
	}
	if num > len(found.Columns) {
		d.failf(-1, pgerr.UndefinedColumn, "column number %d of relation \"%s\" does not exist", num, found.Name)
	}
	if name := found.Columns[num-1].Name; num > len(index.Columns) {
		d.failf(-1, pgerr.FeatureNotSupported, "cannot alter statistics on included column \"%s\" of index \"%s\"", name, found.Name)
	} else if index.Columns[num-1].Expr == "" {
		d.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "cannot alter statistics on non-expression column \"%s\" of index \"%s\"", name, found.Name).
			WithHint("Alter statistics on table column instead."))
	}
	index.Tunings = index.Tunings.With(int16(num), catalog.Tuning{Target: target + 1})
}

// replicaIdentity is ATExecReplicaIdentity.
func (d *Planner) replicaIdentity(r *catalog.Relation, c *ast.AlterTableCmd) {
	if r.ReplicaIdentity = 0; c.Word != "default" {
		r.ReplicaIdentity = c.Word[0]
	}
	var index *catalog.Index
	for _, i := range r.Indexes {
		if i.Identifies = c.Word == "index" && i.Name == c.Name; i.Identifies {
			index = i
		}
	}
	if c.Word != "index" {
		return
	}
	refuse := func(code, kind string) {
		d.failf(-1, code, "cannot use %s index \"%s\" as replica identity", kind, c.Name)
	}
	switch {
	case index == nil && d.names.Catalog.Relation(r.Schema, c.Name) == nil:
		d.failf(-1, pgerr.UndefinedObject, "index \"%s\" for table \"%s\" does not exist", c.Name, r.Name)
	case index == nil:
		d.failf(-1, pgerr.WrongObjectType, "\"%s\" is not an index for table \"%s\"", c.Name, r.Name)
	case index.Unbuilt:
		refuse(pgerr.FeatureNotSupported, "invalid")
	case !index.IsUnique():
		refuse(pgerr.WrongObjectType, "non-unique")
	case index.Constraint != 0 && r.ConstraintByOID(index.Constraint).Deferrable:
		refuse(pgerr.FeatureNotSupported, "non-immediate")
	case slices.ContainsFunc(index.Columns, func(key catalog.IndexColumn) bool { return key.Expr != "" }):
		refuse(pgerr.FeatureNotSupported, "expression")
	case index.Where != "":
		refuse(pgerr.FeatureNotSupported, "partial")
	}
	for _, key := range index.Columns {
		if column := r.ColumnByNum(key.Num); !column.NotNull {
			d.failf(-1, pgerr.WrongObjectType, "index \"%s\" cannot be used as replica identity because column \"%s\" is nullable", c.Name, column.Name)
		}
	}
}

// alterViewOptions is ALTER VIEW … SET (…) and RESET (…).
func (d *Planner) alterViewOptions(r *catalog.Relation, c *ast.AlterTableCmd) {
	r.Options = d.changedOptions(r.Options, c, func(list []ast.DefElem) []string { return d.viewOptions(&ast.ViewStmt{Options: list}) })
	view := *r.View
	view.Check, r.View = catalog.CheckOption(r.Options), &view
	q := analyze.New(view.SQL, lookup.Options{Catalog: d.names.Catalog, SearchPath: analyze.CatalogPath}, analyze.Printing).StoredQuery(view.SQL)
	if why := tree.NotWritable(q); why != "" && view.Check != 0 {
		d.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "WITH CHECK OPTION is supported only on automatically updatable views").WithHint("%s", why))
	}
}
