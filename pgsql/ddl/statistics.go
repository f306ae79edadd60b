package ddl

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/deparse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// The limits of PostgreSQL.
const (
	statisticsKeysMax   = 8
	statisticsTargetMax = 10000
)

// CreateStatistics plans CREATE STATISTICS.
func (d *Planner) CreateStatistics(s *ast.CreateStatsStmt) *Change {
	from, ok := s.From[0].(*ast.RangeVar)
	if len(s.From) != 1 {
		d.failf(-1, pgerr.FeatureNotSupported, "only a single relation is allowed in CREATE STATISTICS")
	} else if !ok {
		d.failf(-1, pgerr.FeatureNotSupported, "CREATE STATISTICS only supports relation names in the FROM clause")
	}
	r := d.names.NamedRelation(lookup.WithoutPlace(from))
	if r.Kind != catalog.KindTable && r.Kind != catalog.KindMatview {
		d.fail(-1, r.NotFor(pgerr.WrongObjectType, "cannot define statistics for relation \"%s\"", r.Name))
	}
	if r.System {
		d.failf(-1, pgerr.InsufficientPrivilege, "permission denied: \"%s\" is a system catalog", r.Name)
	}
	x := catalog.Entity{Class: catalog.PgStatisticExtOID, Schema: r.Schema, Owner: d.names.Role().OID}
	if s.Name != nil {
		rv := RangeVarOf(s.Name)
		x.Name, x.Schema = rv.Name, d.schemaFor(rv.Schema, rv.Name, -1).OID
	} else {
		var keys []string
		for _, key := range s.Keys {
			keys = append(keys, cmp.Or(key.Name, "expr"))
		}
		x.Name = d.statisticsName(r, keys, nil)
	}
	if d.names.Catalog.Rival(&x) != nil {
		if !s.IfNotExists {
			d.failf(-1, pgerr.DuplicateObject, "statistics object \"%s\" already exists", x.Name)
		}
		d.names.Notice(pgerr.DuplicateObject, "statistics object \"%s\" already exists, skipping", x.Name)
		return d.Nothing()
	}
	def := &catalog.Statistics{Table: r.OID, Target: -1}
	d.statisticsKeys(def, r, s.Keys)
	d.statisticsKinds(def, s.Kinds)
	x.Definition = def
	d.Edit.NewEntity(x)
	return d.Finish()
}

func (d *Planner) statisticsKeys(def *catalog.Statistics, r *catalog.Relation, keys []ast.IndexElem) {
	if len(keys) > statisticsKeysMax {
		d.failf(-1, pgerr.TooManyColumns, "cannot have more than %d columns in statistics", statisticsKeysMax)
	}
	for _, key := range keys {
		name := key.Name
		if key.Expr != nil {
			d.checkStatisticsColumns(r, key.Expr)
			x := d.analyzer.ResolveUnknown(d.analyzer.ExprIn(d.analyzer.RelationScope(r), key.Expr, analyze.InIndex))
			v, plain := x.(*tree.Var)
			if !plain {
				def.Exprs = append(def.Exprs, d.deparse(x))
				continue
			}
			name = v.Entry.Columns[v.Col].Name
		}
		d.checkStatisticsColumn(r, name)
		c := d.indexColumn(r, name)
		if types.Unordered(c.Type) {
			d.failf(-1, pgerr.FeatureNotSupported, "column \"%s\" cannot be used in statistics because its type %s has no default btree operator class", name, d.typeText(c.Type))
		}
		def.Columns = append(def.Columns, c.Num)
	}
	slices.Sort(def.Columns)
}

// checkStatisticsColumns is checkStatisticsColumn for those of an expression.
func (d *Planner) checkStatisticsColumns(r *catalog.Relation, x ast.Expr) {
	deparse.VisitNodes(x, func(n any) bool {
		if ref, ok := n.(*ast.ColumnRef); ok && len(ref.Names) > 0 {
			d.checkStatisticsColumn(r, ref.Names[len(ref.Names)-1])
		}
		return true
	})
}

func (d *Planner) checkStatisticsColumn(r *catalog.Relation, name string) {
	if analyze.IsSystemColumn(name) {
		d.failf(-1, pgerr.FeatureNotSupported, "statistics creation on system columns is not supported")
	} else if c := r.Column(name); c != nil && c.Generated == catalog.Virtual {
		d.failf(-1, pgerr.FeatureNotSupported, "statistics creation on virtual generated columns is not supported")
	}
}

// statisticsName returns a name for statistics on some keys of a table, which neither its schema nor taken has.
func (d *Planner) statisticsName(r *catalog.Relation, keys, taken []string) string {
	stem := r.Name + "_" + strings.Join(keys, "_")
	stem = strings.ToValidUTF8(stem[:min(len(stem), 55)], "") + "_stat" // with room for a number
	x := catalog.Entity{Class: catalog.PgStatisticExtOID, Name: stem, Schema: r.Schema}
	for n := 1; d.names.Catalog.Rival(&x) != nil || slices.Contains(taken, x.Name); n++ {
		x.Name = stem + strconv.Itoa(n)
	}
	return x.Name
}

func (d *Planner) statisticsKinds(def *catalog.Statistics, asked []string) {
	single := len(def.Columns) == 0 && len(def.Exprs) == 1
	if single && len(asked) > 0 {
		d.failf(-1, pgerr.FeatureNotSupported, "when building statistics on a single expression, statistics kinds may not be specified")
	}
	for _, name := range asked {
		if !slices.Contains(catalog.StatisticsKinds, name) {
			d.failf(-1, pgerr.SyntaxError, "unrecognized statistics kind \"%s\"", name)
		}
	}
	switch {
	case len(def.Columns) == 1 && len(def.Exprs) == 0:
		d.failf(-1, pgerr.InvalidObjectDefinition, "extended statistics require at least 2 columns")
	case len(slices.Compact(slices.Clone(def.Columns))) < len(def.Columns):
		d.failf(-1, pgerr.DuplicateColumn, "duplicate column name in statistics definition")
	case len(slices.Compact(slices.Sorted(slices.Values(def.Exprs)))) < len(def.Exprs):
		d.failf(-1, pgerr.DuplicateColumn, "duplicate expression in statistics definition")
	}
	for i, name := range catalog.StatisticsKinds {
		if !single && (len(asked) == 0 || slices.Contains(asked, name)) {
			def.Kinds += "dfm"[i : i+1]
		}
	}
	if len(def.Exprs) > 0 {
		def.Kinds += "e"
	}
}

// AlterStatistics plans ALTER STATISTICS … SET STATISTICS.
func (d *Planner) AlterStatistics(s *ast.AlterStatsStmt) *Change {
	target := d.statisticsTarget(s.Target)
	x := d.FindEntity(ast.ObjectStatistics, s.Name, nil, s.MissingOk)
	if x == nil {
		return d.Nothing()
	}
	def := *x.Statistics()
	def.Target, d.Edit.Entity(x.OID).Definition = target, &def
	return d.Finish()
}

func (d *Planner) statisticsTarget(n int) int32 {
	if n < -1 {
		d.failf(-1, pgerr.InvalidParameterValue, "statistics target %d is too low", n)
	}
	if n > statisticsTargetMax {
		d.names.Warning(pgerr.InvalidParameterValue, "lowering statistics target to %d", statisticsTargetMax)
	}
	return int32(min(n, statisticsTargetMax))
}

func (d *Planner) rewriteStatistics(r *catalog.Relation, rewrite func(string) string) {
	for _, x := range d.names.Catalog.StatisticsOf(r.OID) {
		def := *x.Statistics()
		def.Exprs = slices.Clone(def.Exprs)
		for i, text := range def.Exprs {
			def.Exprs[i] = rewrite(text)
		}
		d.Edit.Entity(x.OID).Definition = &def
	}
}

// dropStatisticsOf drops the statistics that a column is in.
func (t *alteration) dropStatisticsOf(c *catalog.Column) {
	for _, x := range t.names.Catalog.StatisticsOf(t.r.OID) {
		keys := &catalog.Index{}
		for _, text := range x.Statistics().Exprs {
			keys.Columns = append(keys.Columns, catalog.IndexColumn{Expr: text})
		}
		if slices.Contains(x.Statistics().Columns, c.Num) || t.indexUses(keys, c.Num) {
			t.Edit.DropEntity(x)
		}
	}
}

// copyStatistics is LIKE … INCLUDING STATISTICS.
func (d *Planner) copyStatistics(to, from *catalog.Relation, comments bool) {
	var taken []string
	for _, x := range d.names.Catalog.StatisticsOf(from.OID) {
		def := *x.Statistics()
		var keys []string
		for _, num := range def.Columns {
			keys = append(keys, from.ColumnByNum(num).Name)
		}
		name := d.statisticsName(to, append(keys, slices.Repeat([]string{"expr"}, len(def.Exprs))...), taken)
		def.Table, def.Columns, def.Target = to.OID, to.Renumber(from, def.Columns), -1
		own := catalog.Entity{Class: x.Class, Name: name, Schema: to.Schema, Owner: to.Owner, Definition: &def}
		taken = append(taken, own.Name)
		if made, text := d.Edit.NewEntity(own), d.names.Catalog.Comment(x.Class, x.OID, 0); comments && text != "" {
			d.Edit.SetComment(x.Class, made.OID, 0, text)
		}
	}
}
