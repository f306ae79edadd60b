package catalog

import (
	"slices"
	"strings"

	"polyreme/pgsql/types"
)

// PgStatisticExtOID is the class of extended statistics.
const PgStatisticExtOID uint32 = 3381

// Statistics is the definition of extended statistics.
// https://www.postgresql.org/docs/15/catalog-pg-statistic-ext.html
type Statistics struct {
	Table   uint32
	Columns []int16
	Exprs   []string // PostgreSQL expression texts
	Kinds   string   // of "dfme": distinct values, dependencies, most common values, expressions
	Target  int32
}

// Statistics returns the definition of an entity that is such, else nil.
func (x *Entity) Statistics() *Statistics {
	s, _ := x.Definition.(*Statistics)
	return s
}

// StatisticsOf returns the extended statistics of a table.
func (c *Catalog) StatisticsOf(table uint32) []*Entity {
	return slices.DeleteFunc(c.Entities(PgStatisticExtOID), func(x *Entity) bool { return x.Statistics().Table != table })
}

// DropGathered returns the operations that delete what ANALYZE has gathered for a statistics object.
func DropGathered(object uint32) []Op {
	return []Op{DeleteRows("pg_statistic_ext_data", []string{"stxoid"}, number(object)), DeleteRows("pg_statistic", []string{"starelid"}, number(object))}
}

// dropGathered forgets what was gathered for statistics objects that are gone, or that may read a column whose type changes.
func (e *Edit) dropGathered(w *opWriter) {
	for _, x := range e.base.Entities(PgStatisticExtOID) {
		def := x.Statistics()
		retyped := func(c *Column) bool {
			now := e.relations[def.Table].ColumnByNum(c.Num)
			return now != nil && !now.Dropped && (now.Type != c.Type || now.Collation != c.Collation) && (def.Exprs != nil || slices.Contains(def.Columns, c.Num))
		}
		now, changed := e.entities[x.OID]
		if changed && now == nil || e.relations[def.Table] != nil && slices.ContainsFunc(e.base.RelationByOID(def.Table).Columns, retyped) {
			w.ops = append(w.ops, DropGathered(x.OID)...)
		}
	}
}

// Needs implements Definition.
func (s *Statistics) Needs() (all []Named) {
	text := joinExprs(s.Exprs)
	for _, oid := range UsedTypes(text) {
		all = append(all, Named{PgTypeOID, uint32(oid)})
	}
	for _, oid := range UsedFunctions(text) {
		all = append(all, Named{PgProcOID, oid})
	}
	for _, oid := range UsedOperators(text) {
		all = append(all, Named{PgOperatorOID, oid})
	}
	return all
}

var pgStatisticExt = newTable("pg_statistic_ext", `oid* stxrelid stxname stxnamespace stxowner stxstattarget stxkeys stxkind stxexprs`)

func (s *Statistics) row(w *rowWriter, x *Entity) {
	w.add(pgStatisticExt, cells{
		"oid": number(x.OID), "stxrelid": number(s.Table), "stxname": text(x.Name), "stxnamespace": number(x.Schema), "stxowner": number(x.Owner),
		"stxstattarget": number(s.Target), "stxkeys": vector(s.Columns), "stxkind": textArray(strings.Split(s.Kinds, "")),
		"stxexprs": expr(joinExprs(s.Exprs)),
	})
	for _, num := range s.Columns {
		w.depend(x.Class, x.OID, 0, PgClassOID, s.Table, num, 'a')
	}
	if s.Columns == nil {
		w.depend(x.Class, x.OID, 0, PgClassOID, s.Table, 0, 'a')
	}
}

func readStatistics(v []types.Value) *Entity {
	return &Entity{Name: stringOf(v[2]), Schema: oidOf(v[3]), Owner: oidOf(v[4]), Definition: &Statistics{
		Table: oidOf(v[1]), Target: int32(v[5].Int64()), Columns: shortsOf(v[6]), Kinds: strings.Join(textsOf(v[7]), ""), Exprs: splitExprs(stringOf(v[8])),
	}}
}

func (s *Statistics) describe(p *Printer, x *Entity) string {
	if p.seesEntity(x) {
		return QuoteIdent(x.Name)
	}
	return QualifiedName(p.Catalog.SchemaByOID(x.Schema).Name, x.Name)
}

// StatisticsKinds are the kinds that a statement can ask for, by the places of their letters in "dfm".
var StatisticsKinds = []string{"ndistinct", "dependencies", "mcv"}

// statistics is pg_get_statisticsobjdef and its kin. sub counts the expressions from 1.
func (p *Printer) statistics(x *Entity, what string, sub int) (text string, ok bool) {
	if x == nil || x.Statistics() == nil {
		return "", false
	}
	s := x.Statistics()
	r, keys := p.Catalog.RelationByOID(s.Table), &Index{}
	if what == "statisticsobj_expression" {
		if sub > len(s.Exprs) {
			return "", false
		}
		return p.ExprText(s.Exprs[sub-1], false), true
	}
	for _, num := range s.Columns {
		keys.Columns = append(keys.Columns, IndexColumn{Num: num})
	}
	for _, e := range s.Exprs {
		keys.Columns = append(keys.Columns, IndexColumn{Expr: e})
	}
	if what == "statisticsobj_columns" {
		return p.KeyNames(r, keys), true
	}
	text = "CREATE STATISTICS " + QualifiedName(p.Catalog.SchemaByOID(x.Schema).Name, x.Name)
	var kinds []string
	for i, name := range StatisticsKinds {
		if strings.Contains(s.Kinds, "dfm"[i:i+1]) {
			kinds = append(kinds, name)
		}
	}
	if len(kinds) < len(StatisticsKinds) && len(keys.Columns) > 1 {
		text += " (" + strings.Join(kinds, ", ") + ")"
	}
	return text + " ON " + p.KeyNames(r, keys) + " FROM " + p.Catalog.RelationName(r, p.Path), true
}
