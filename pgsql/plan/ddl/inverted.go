package ddl

import (
	"fmt"
	"slices"
	"strings"

	"polyreme/pgsql/builtin/inverted"
	"polyreme/pgsql/builtin/nearest"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/quote"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Inversion writes the SQL that keeps an inverted index: a table of keys, blocks and postings or codes, and
// SQLite's triggers on the indexed one. While it is not filled it has a row with the key x'00', whose
// block is the first rowid that it lacks.
type Inversion struct {
	table, index string
	columns      []string // that it depends on, the rowid first
	where        string
	// add makes the statement that enters the rows of a query, and remove the one that takes out the old row of a trigger.
	add    func(rows string) string
	remove func() string
}

// firstRows is how many rows the statement indexes that makes an index. service/backfill does the others.
const firstRows = 64

// Invert returns the Inversion of an index.
func (d *Planner) Invert(r *catalog.Relation, i *catalog.Index) *Inversion {
	v := &Inversion{table: r.Physical, index: i.Physical, columns: []string{r.RowID}, where: "1"}
	physical := func(text string) string {
		for _, num := range usedColumns(r, d.analyzer.CatalogExpr(d.analyzer.RelationScope(r), text)) {
			if name := r.ColumnByNum(num).Physical; !slices.Contains(v.columns, name) {
				v.columns = append(v.columns, name)
			}
		}
		return d.physicalExpr(r, text, emit.InKey)
	}
	hidden := func(name string) string {
		v.columns = append(v.columns, name)
		return name
	}
	value := func(n int) string {
		key := i.Columns[n]
		if key.Num != 0 {
			return physical(catalog.QuoteIdent(r.ColumnByNum(key.Num).Name))
		} else if i.Computed {
			return hidden(i.HiddenKey(n))
		}
		return physical(key.Expr)
	}
	if i.NearestClass() != nil {
		v.keepCodes(i, value(0))
	} else {
		v.keepPostings(i, value)
	}
	if i.Where != "" && i.Computed {
		v.where = hidden(i.HiddenPredicate())
	} else if i.Where != "" {
		v.where = physical(i.Where)
	}
	return v
}

func (v *Inversion) create() []emit.Op {
	changed := make([]string, len(v.columns))
	for n, c := range v.columns {
		changed[n] = "old." + c + " IS NOT new." + c + " COLLATE BINARY"
	}
	return append([]emit.Op{
		{SQL: "CREATE TABLE " + v.index + " (k BLOB, b INTEGER, p BLOB, PRIMARY KEY (k, b)) STRICT, WITHOUT ROWID"},
		v.trigger("e", "UPDATE ON "+v.index+" WHEN new.p = x''", "DELETE FROM "+v.index+" WHERE k = new.k AND b = new.b"),
		v.trigger("i", "INSERT ON "+v.table, v.add(v.row("new"))),
		v.trigger("u", "UPDATE OF "+strings.Join(v.columns, ", ")+" ON "+v.table+" WHEN "+strings.Join(changed, " OR "), v.remove()+"; "+v.add(v.row("new"))),
		v.onDelete(),
		{SQL: "INSERT INTO " + v.index + " SELECT x'00', rowid, NULL FROM " + v.table + " ORDER BY rowid LIMIT 1"},
	}, v.Fill(firstRows)...)
}

func (v *Inversion) trigger(suffix, event, body string) emit.Op {
	return emit.Op{SQL: "CREATE TRIGGER " + v.index + suffix + " AFTER " + event + " BEGIN " + body + "; END"}
}

func (v *Inversion) onDelete() emit.Op { return v.trigger("d", "DELETE ON "+v.table, v.remove()) }

// unfilled is the first rowid that the index lacks, or NULL.
func (v *Inversion) unfilled() string { return "(SELECT b FROM " + v.index + " WHERE k = x'00')" }

// row is a query for the old or the new row of a trigger, if the index is filled that far.
func (v *Inversion) row(which string) string {
	list := make([]string, len(v.columns))
	for n, c := range v.columns {
		list[n] = which + "." + c + " AS " + c
	}
	return "SELECT " + strings.Join(list, ", ") + " WHERE (" + which + ".rowid >= " + v.unfilled() + ") IS NOT TRUE"
}

// keepPostings makes it the Inversion of a GIN or GiST index. value returns the SQL of a column of the index.
func (v *Inversion) keepPostings(i *catalog.Index, value func(n int) string) {
	args := v.columns[0]
	for n, key := range i.Columns {
		if oid := i.InvertedAs(key); oid != 0 {
			args += fmt.Sprintf(", %d, %d, %s", n, oid, value(n))
		}
	}
	postings := func(rows string) string {
		return "row_set((SELECT inverted_postings(" + args + ") FROM (" + rows + ") WHERE " + v.where + "))"
	}
	v.add = func(rows string) string {
		return "INSERT INTO " + v.index + " SELECT m1, m2, m3 FROM " + postings(rows) + " WHERE 1 ON CONFLICT DO UPDATE SET p = inverted_union(p, excluded.p)"
	}
	v.remove = func() string {
		return fmt.Sprintf("UPDATE %s SET p = inverted_without(p, old.rowid) WHERE b = old.rowid >> %d AND k IN (SELECT m1 FROM %s)",
			v.index, inverted.BlockBits, postings(v.row("old")))
	}
}

// keepCodes makes it the Inversion of an index that orders rows by distance.
func (v *Inversion) keepCodes(i *catalog.Index, value string) {
	key, rowid := i.Columns[0], v.columns[0]
	rows := nearest.BlockRows(i.NearestClass().CodeBytes(key.Typmod))
	entry := fmt.Sprintf("nearest_entry(%s, %s, %s & %d, %s)", quote.Literal(i.Method), quote.Literal(catalog.OpClassByOID(key.OpClass).Name), rowid, rows-1, value)
	v.add = func(from string) string {
		return fmt.Sprintf("INSERT INTO %s SELECT x'%02x', %s & %d, %s FROM (%s) WHERE %s ON CONFLICT DO UPDATE SET p = nearest_with(p, excluded.p)",
			v.index, nearest.List, rowid, -rows, entry, from, v.where)
	}
	v.remove = func() string {
		return fmt.Sprintf("UPDATE %s SET p = nearest_without(p, old.rowid & %d) WHERE k = x'%02x' AND b = old.rowid & %d", v.index, rows-1, nearest.List, -rows)
	}
}

// checkNearest refuses an index whose class of distances cannot have its column or its options.
func (d *Planner) checkNearest(i *catalog.Index) {
	class, key := i.NearestClass(), i.Columns[0]
	if class == nil {
		return
	}
	if of := catalog.OpClassByOID(key.OpClass); key.Type != of.Input {
		d.failf(-1, pgerr.DatatypeMismatch, "operator class \"%s\" does not accept data type %s", of.Name, d.names.TypeText(key.Type))
	}
	d.names.Check(-1, class.Check(key.Typmod, i.Options))
}

// Fill indexes so many more rows.
func (v *Inversion) Fill(rows int64) []emit.Op {
	rest := " FROM " + v.table + " WHERE rowid >= " + v.unfilled() + " ORDER BY rowid LIMIT "
	next, params := "(SELECT rowid"+rest+"1 OFFSET ?1)", []types.Value{types.IntValue(rows)}
	return []emit.Op{
		{SQL: v.add("SELECT " + strings.Join(v.columns, ", ") + rest + "?1"), Params: params},
		{SQL: "DELETE FROM " + v.index + " WHERE k = x'00' AND NOT EXISTS " + next, Params: params},
		{SQL: "UPDATE " + v.index + " SET b = " + next + " WHERE k = x'00'", Params: params},
	}
}

// Unfilled is a query that gives 1 while an inverted index lacks rows.
func Unfilled(i *catalog.Index) string { return "SELECT 1 FROM " + i.Physical + " WHERE k = x'00'" }

// dropIndexOps drops what SQLite has of an index.
func (d *Planner) dropIndexOps(i *catalog.Index) []emit.Op {
	ops := d.dropEntriesOps(i)
	for _, h := range i.HiddenColumns() {
		ops = append(ops, dropColumnOp(catalog.TablePhysical(i.Table), h.Physical))
	}
	return ops
}

func (d *Planner) dropEntriesOps(i *catalog.Index) []emit.Op {
	switch {
	case i.Physical == "":
		return nil
	case !i.Inverted:
		return []emit.Op{{Step: emit.DropIndex, Params: textValues(i.Physical)}}
	}
	drop := "DROP TRIGGER " + i.Physical
	return []emit.Op{{SQL: drop + "i"}, {SQL: drop + "u"}, {SQL: drop + "d"}, {Step: emit.DropTables, Params: []types.Value{types.TextValue(i.Physical)}}}
}
