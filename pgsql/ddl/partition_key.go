package ddl

import (
	"slices"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

const keyColumnsMax = 32 // PARTITION_MAX_KEYS

// partitionKey reads PARTITION BY.
func (d *Planner) partitionKey(r *catalog.Relation, s *ast.PartitionSpec) *catalog.PartitionKey {
	k := &catalog.PartitionKey{Strategy: strings.ToLower(s.Strategy)[0]}
	switch {
	case !strings.EqualFold(k.StrategyName(), s.Strategy):
		d.failf(-1, pgerr.InvalidParameterValue, "unrecognized partitioning strategy \"%s\"", s.Strategy)
	case len(s.Elems) > keyColumnsMax:
		d.failf(-1, pgerr.TooManyColumns, "cannot partition using more than %d columns", keyColumnsMax)
	case k.Strategy == catalog.ByList && len(s.Elems) > 1:
		d.failf(-1, pgerr.InvalidObjectDefinition, "cannot use \"list\" partition strategy with more than one column")
	case len(r.Options) > 0 && d.has(level.Refusals):
		d.fail(-1, errPartitionedOptions())
	case len(r.Options) > 0:
		d.failf(-1, pgerr.InvalidParameterValue, "unrecognized parameter \"%s\"", optionKey(r.Options[0]))
	}
	var exprs []tree.Expr
	for i := range s.Elems {
		e := &s.Elems[i]
		x := d.partitionKeyExpr(r, e, i+1)
		key := catalog.KeyColumn{Collation: d.keyCollation(x, e.Collation, "partition expression")}
		x, key.OpClass = tree.WithoutCollate(x), d.partitionOpClass(k.Strategy, x.Type(), e)
		if catalog.ByPattern(key.OpClass) && d.names.Catalog.Order(x.Type(), key.Collation).Collated() {
			d.fail(-1, pgerr.Unsupported("a partition key with an operator class for patterns is not supported under this collation").WithHint("Give it COLLATE \"C\"."))
		}
		if v, ok := x.(*tree.Var); ok {
			key.Num = v.Entry.Columns[v.Col].Num
		} else {
			key.Expr = d.deparse(x)
		}
		k.Columns, exprs = append(k.Columns, key), append(exprs, x)
	}
	for _, x := range d.analyzer.HashedKey(k, exprs) {
		d.refuseCalls(x)
	}
	return k
}

func errPartitionedOptions() *pgerr.Error {
	return pgerr.New(pgerr.WrongObjectType, "cannot specify storage parameters for a partitioned table").
		WithHint("Specify storage parameters for its leaf partitions instead.")
}

// partitionKeyExpr analyzes column number n of a key.
func (d *Planner) partitionKeyExpr(r *catalog.Relation, e *ast.IndexElem, n int) tree.Expr {
	written := e.Expr
	switch {
	case written != nil:
	case analyze.IsSystemColumn(e.Name):
		d.failf(e.Pos(), pgerr.InvalidObjectDefinition, "cannot use system column \"%s\" in partition key", e.Name)
	case r.Column(e.Name) == nil:
		d.failf(e.Pos(), pgerr.UndefinedColumn, "column \"%s\" named in partition key does not exist", e.Name)
	default:
		written = &ast.ColumnRef{At: e.At, Names: []string{e.Name}}
	}
	x := d.analyzer.ExprIn(d.analyzer.RelationScope(r), written, analyze.InPartitionKey)
	used := usedColumns(r, x)
	for _, num := range used {
		if c := r.ColumnByNum(num); c != nil && c.Generated != 0 {
			d.fail(e.Pos(), pgerr.New(pgerr.InvalidObjectDefinition, "cannot use generated column in partition key").
				WithDetail("Column \"%s\" is a generated column.", c.Name))
		}
	}
	if t := types.ByOID(x.Type()); t == nil || t.Kind == 'p' {
		d.failf(-1, pgerr.InvalidTableDefinition, "partition key column %d has pseudo-type %s", n, d.names.TypeText(x.Type()))
	}
	if tree.Contains(x, func(y tree.Expr) bool { row, ok := y.(*tree.Row); return ok && row.Whole }) {
		d.fail(e.Pos(), pgerr.Unsupported("a whole row in a partition key is not supported").WithHint("Name its columns."))
	}
	d.checkImmutable(x, "functions in partition key expression must be marked IMMUTABLE", pgerr.InvalidObjectDefinition)
	if used == nil {
		d.failf(-1, pgerr.InvalidObjectDefinition, "cannot use constant expression as partition key")
	}
	return x
}

// partitionOpClass finds the operator class of a column of a key. All of a type order alike here.
func (d *Planner) partitionOpClass(strategy byte, oid types.OID, e *ast.IndexElem) uint32 {
	method := "btree"
	if strategy == catalog.ByHash {
		method = "hash"
	}
	class := catalog.OpClassByOID(catalog.DefaultOpClass(method, oid))
	if e.OpClass != nil {
		if x := d.declaredOpClass(method, e.OpClass); x != nil {
			d.checkPartitionOpClass(x, oid)
			return x.OID
		}
		name := e.OpClass[len(e.OpClass)-1]
		if class = catalog.OpClassByName(method, name); !d.names.Catalog.HasOpClass(class) {
			d.failf(-1, pgerr.UndefinedObject, "operator class \"%s\" does not exist for access method \"%s\"", name, method)
		}
	}
	if !d.names.Catalog.HasOpClass(class) {
		d.fail(-1, pgerr.New(pgerr.UndefinedObject, "data type %s has no default operator class for access method \"%s\"", d.names.TypeText(oid), method).
			WithHint("You must specify a %s operator class or define a default %[1]s operator class for the data type.", method))
	}
	if strategy == catalog.ByHash && !types.HashesPartitions(oid) {
		d.fail(-1, pgerr.Unsupported("hash partitioning by type %s is not supported", d.names.TypeText(oid)).WithHint("Partition by a cast of the column to text."))
	}
	return class.OID
}

// checkPartitionOpClass refuses a user-defined operator class by which a type cannot be partitioned.
func (d *Planner) checkPartitionOpClass(x *catalog.Entity, oid types.OID) {
	cat, class := d.names.Catalog, x.Definition.(*catalog.OperatorClass)
	if oid != class.Input && (oid != types.VarcharOID || class.Input != types.TextOID) {
		d.failf(-1, pgerr.DatatypeMismatch, "operator class \"%s\" does not accept data type %s", x.Name, d.names.TypeText(oid))
	}
	if catalog.AccessMethodName(class.Method) == "btree" {
		if !cat.SortsAsDefault(class) {
			d.fail(-1, pgerr.Unsupported("partitioning by an operator class with an order of its own is not supported").WithHint("Partition by an expression that has this order."))
		}
		return
	}
	hasher := d.names.UseNamed(cat.PartitionHasher(x.OID))
	if hasher == nil {
		d.failf(-1, pgerr.InvalidObjectDefinition, "operator class \"%s\" of access method hash is missing support function %d for type %s", x.Name, catalog.SeededHash, d.names.TypeText(oid))
	}
	if fn := cat.AnyFunction(hasher.Definition.(*catalog.FamilyMember).Object); !fn.Strict || fn.Volatility != 'i' {
		d.fail(-1, pgerr.Unsupported("partitioning by hash function %s is not supported", fn.Name).WithHint("Declare it IMMUTABLE and STRICT."))
	}
}

// partitionKeyOf analyzes the key of a partitioned table.
func (d *Planner) partitionKeyOf(r *catalog.Relation) (key []tree.Expr) {
	for _, text := range r.KeyTexts() {
		key = append(key, d.analyzer.CatalogExpr(d.analyzer.RelationScope(r), text))
	}
	return key
}

// inPartitionKey tells whether a table is partitioned by a column.
func (d *Planner) inPartitionKey(r *catalog.Relation, c *catalog.Column) bool {
	return r.Key != nil && slices.ContainsFunc(d.partitionKeyOf(r), func(x tree.Expr) bool { return slices.Contains(usedColumns(r, x), c.Num) })
}

// refuseCalls raises 0A000 where an expression calls a function that the session would have to run.
func (d *Planner) refuseCalls(x tree.Expr) {
	tree.Walk(x, func(y tree.Expr) bool {
		if f, ok := y.(*tree.Call); ok && f.Fn.Called() && f.Body == nil {
			d.fail(-1, pgerr.Unsupported("function %s is not supported as the hash of a partition key", f.Fn.Name).
				WithHint("A function in SQL whose body is one SELECT without tables can be used there."))
		}
		return true
	})
}
