package builtin

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"polyreme/pgsql/effect"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Querier is a Session that runs queries for functions which are given their texts.
type Querier interface {
	// Query runs one statement, which may not write.
	Query(sql string) (Result, error)
	// Fetch takes the next rows of a cursor.
	Fetch(cursor string, count int64) (Result, error)
}

// Result is what a query gives.
type Result struct {
	Fields []types.RecordField
	Rows   [][]types.Value
}

// isOf tells whether the columns have these types.
func (r Result) isOf(oids ...types.OID) bool {
	return slices.EqualFunc(r.Fields, oids, func(f types.RecordField, oid types.OID) bool { return f.Type == oid })
}

// registerQuerying implements the functions that run queries.
func registerQuerying(r *registry) {
	scalars := map[string]func(e *Env, q Querier, a []types.Value) (types.Value, error){
		"tsquery_rewrite_query": rewriteByQuery,
		"query_to_xml":          mapsToXML(1, func(m *xmlMapping, a []types.Value) error { return m.query(string(a[0].Bytes), "") }),
		"table_to_xml":          mapsToXML(1, func(m *xmlMapping, a []types.Value) error { return m.tables("c.oid = "+fmt.Sprint(a[0].Int64()), "") }),
		"schema_to_xml":         mapsToXML(1, func(m *xmlMapping, a []types.Value) error { return m.schema(string(a[0].Bytes)) }),
		"database_to_xml":       mapsToXML(0, func(m *xmlMapping, _ []types.Value) error { return m.database() }),
		"cursor_to_xml": mapsToXML(2, func(m *xmlMapping, a []types.Value) error {
			result, err := m.Fetch(string(a[0].Bytes), a[1].Int64())
			if err != nil {
				return err
			}
			return m.rows(result, "")
		}),
	}
	for key, run := range scalars { // in any order: each for itself
		r.scalar(key, func(e *Env, a []types.Value) (types.Value, error) {
			q, ok := e.Session.(Querier)
			if !ok {
				return types.Value{}, unsupportedFunction(key)
			}
			own := make([]types.Value, len(a)) // the query may call this function, too
			for i := range a {
				own[i] = a[i].Clone()
			}
			return run(e, q, own)
		})
	}
	r.set("ts_stat1", "$1", outColumns("ts_stat1"), lexemeCounts)
	r.set("ts_stat2", "$1,$2", outColumns("ts_stat2"), lexemeCounts)
	for _, key := range slices.AppendSeq([]string{"ts_stat1", "ts_stat2"}, maps.Keys(scalars)) { // in any order: each for itself
		r.byKey[key].session = true
		r.does(effect.Calls|effect.AsksSession, key)
	}
}

// rewriteByQuery is ts_rewrite with a query that gives what to replace, and by what.
func rewriteByQuery(e *Env, q Querier, a []types.Value) (types.Value, error) {
	v := a[0]
	if whole, err := e.query(v); err != nil || whole == nil {
		return v, err
	}
	result, err := q.Query(string(a[1].Bytes))
	if err != nil {
		return v, err
	} else if !result.isOf(types.TsqueryOID, types.TsqueryOID) {
		return v, pgerr.New(pgerr.InvalidParameterValue, "ts_rewrite query must return two tsquery columns")
	}
	for i := 0; i < len(result.Rows) && err == nil; i++ {
		if row := result.Rows[i]; !anyNull(row) {
			v, err = rewriteQuery(e, []types.Value{v, row[0], row[1]})
		}
	}
	return v, err
}

// lexemeCounts is ts_stat: for each word the documents that have it, and how often they do, perhaps with some weights only.
func lexemeCounts(e *Env, a []types.Value) (Rows, error) {
	q, ok := e.Session.(Querier)
	if !ok {
		return nil, unsupportedFunction("ts_stat")
	}
	var weights []int
	if len(a) > 1 {
		for _, letter := range a[1].Bytes {
			if w, ok := types.TSWeight(letter); ok {
				weights = append(weights, w)
			}
		}
	}
	result, err := q.Query(string(a[0].Bytes))
	if err != nil {
		return nil, err
	} else if !result.isOf(types.TsvectorOID) {
		return nil, pgerr.New(pgerr.InvalidParameterValue, "ts_stat query must return one tsvector column")
	}
	counts := map[string][2]int64{}
	for _, row := range result.Rows {
		for _, l := range types.ReadTSVector(row[0].Bytes) {
			n := max(len(l.At), 1)
			if weights != nil {
				n = len(slices.DeleteFunc(l.At, func(p types.TSPosition) bool { return !slices.Contains(weights, p.Weight()) }))
			}
			if had := counts[string(l.Text)]; n > 0 {
				counts[string(l.Text)] = [2]int64{had[0] + 1, had[1] + int64(n)}
			}
		}
	}
	rows := &tableRows{}
	for _, word := range slices.Backward(slices.Sorted(maps.Keys(counts))) {
		rows.rows = append(rows.rows, []types.Value{types.TextValue(word), types.IntValue(counts[word][0]), types.IntValue(counts[word][1])})
	}
	return rows, nil
}

// xmlMapping writes tables as XML.
// https://www.postgresql.org/docs/15/functions-xml.html#FUNCTIONS-XML-MAPPING
type xmlMapping struct {
	Querier
	env           *Env
	nulls, forest bool
	namespace     string
	depth         int // of the elements that are open
	out           []byte
}

// mapsToXML makes a function whose options follow so many other arguments.
func mapsToXML(others int, write func(*xmlMapping, []types.Value) error) func(*Env, Querier, []types.Value) (types.Value, error) {
	return func(e *Env, q Querier, a []types.Value) (types.Value, error) {
		m := &xmlMapping{Querier: q, env: e, nulls: a[others].Bool(), forest: a[others+1].Bool(), namespace: string(a[others+2].Bytes)}
		err := write(m, a)
		return types.TextBytes(m.out), err
	}
}

// element writes one. Those at the top declare the namespaces.
func (m *xmlMapping) element(name, gap string, content func() error) error {
	name = types.XMLName(name, true)
	if m.out = append(m.out, "<"+name...); m.depth == 0 {
		if m.out = append(m.out, ` xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"`...); m.namespace != "" {
			m.out = fmt.Appendf(m.out, ` xmlns="%s"`, xmlAttribute.Replace(m.namespace))
		}
	}
	m.out, m.depth = append(m.out, ">\n"+gap...), m.depth+1
	err := content()
	m.out, m.depth = append(m.out, "</"+name+">\n"...), m.depth-1
	return err
}

func (m *xmlMapping) query(sql, table string) error {
	result, err := m.Query(sql)
	if err != nil {
		return err
	} else if result.Fields == nil {
		return rangeError("invalid query")
	}
	return m.rows(result, table)
}

// rows writes those of a table; "" is none.
func (m *xmlMapping) rows(result Result, table string) error {
	name := "row"
	all := func() (err error) {
		for i := 0; i < len(result.Rows) && err == nil; i++ {
			err = m.element(name, "", func() error { return m.columns(result.Fields, result.Rows[i]) })
			m.out = append(m.out, '\n')
		}
		return err
	}
	if !m.forest {
		return m.element(cmp.Or(table, "table"), "\n", all)
	}
	name = cmp.Or(table, name)
	return all()
}

func (m *xmlMapping) columns(fields []types.RecordField, row []types.Value) (err error) {
	had := len(m.out)
	for i := 0; i < len(fields) && err == nil; i++ {
		if name := types.XMLName(fields[i].Name, true); !row[i].IsNull() {
			if f := fields[i]; f.Type == types.BpcharOID { // with its blanks
				row[i] = types.TextBytes(types.AppendText(nil, f.Type, f.Typmod, row[i], nil))
			}
			m.out, err = appendXML(m.env, append(m.out, "  <"+name+">"...), fields[i].Type, row[i], false)
			m.out = append(m.out, "</"+name+">\n"...)
		} else if m.nulls {
			m.out = append(m.out, "  <"+name+" xsi:nil=\"true\"/>\n"...)
		}
	}
	return cmp.Or(err, m.env.meter.Extend(had, len(m.out)-had))
}

// tables writes the relations c of pg_class that meet a condition, each with a gap after it.
func (m *xmlMapping) tables(condition, gap string) error {
	list, err := m.Query("SELECT c.oid::pg_catalog.regclass::pg_catalog.text, c.relname FROM pg_catalog.pg_class c WHERE " + condition + " ORDER BY c.relname")
	for i := 0; i < len(list.Rows) && err == nil; i++ {
		err = m.query("SELECT * FROM "+string(list.Rows[i][0].Bytes), string(list.Rows[i][1].Bytes))
		m.out = append(m.out, gap...)
	}
	return err
}

func (m *xmlMapping) schema(name string) error {
	oid, err := m.env.regIn(types.RegnamespaceOID, `"`+strings.ReplaceAll(name, `"`, `""`)+`"`)
	if err != nil {
		return err
	}
	return m.element(name, "\n", func() error {
		return m.tables(fmt.Sprintf("c.relnamespace = %d AND c.relkind IN ('r', 'm', 'v') AND pg_catalog.has_table_privilege(c.oid, 'SELECT')", oid), "\n")
	})
}

func (m *xmlMapping) database() error {
	return m.element(m.env.Catalog.Database(), "\n", func() error {
		list, err := m.Query("SELECT nspname FROM pg_catalog.pg_namespace WHERE nspname !~ '^(pg_|information_schema$)' AND pg_catalog.has_schema_privilege(oid, 'USAGE') ORDER BY 1")
		for i := 0; i < len(list.Rows) && err == nil; i++ {
			err = m.schema(string(list.Rows[i][0].Bytes))
			m.out = append(m.out, '\n')
		}
		return err
	})
}
