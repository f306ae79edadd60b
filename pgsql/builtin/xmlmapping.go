package builtin

import (
	"cmp"
	"fmt"
	"strings"

	"polyreme/pgsql/types"
)

// xmlMapping writes tables as XML.
// https://www.postgresql.org/docs/15/functions-xml.html#FUNCTIONS-XML-MAPPING
type xmlMapping struct {
	Querier
	env           *Env
	nulls, forest bool
	namespace     string
	depth         int // of the elements that are open
	out           []byte
	pending       []byte // the XML Schema, until it is written before the data
}

// xmlWriter is a method of xmlMapping, which gets the first argument of its function.
type xmlWriter func(m *xmlMapping, of types.Value) error

// xmlMappings returns the functions that give data as XML, its XML Schema, or both.
func xmlMappings() map[string]querying {
	all := map[string]querying{
		"cursor_to_xmlschema": mapsToXML((*xmlMapping).cursorSchema, nil),
		"cursor_to_xml": func(e *Env, q Querier, a []types.Value) (types.Value, error) {
			return mapsToXML(nil, func(m *xmlMapping, cursor types.Value) error {
				result, err := m.Fetch(string(cursor.Bytes), a[1].Int64())
				if err != nil {
					return err
				}
				return m.rows(result, "")
			})(e, q, a)
		},
	}
	for kind, writers := range map[string][2]xmlWriter{ // in any order: it makes a map
		"query":    {(*xmlMapping).querySchema, func(m *xmlMapping, sql types.Value) error { return m.query(string(sql.Bytes), "") }},
		"table":    {(*xmlMapping).tableSchema, func(m *xmlMapping, oid types.Value) error { return m.tables(fmt.Sprint("c.oid = ", oid.Int64()), "") }},
		"schema":   {(*xmlMapping).schemaSchema, func(m *xmlMapping, name types.Value) error { return m.schema(string(name.Bytes)) }},
		"database": {(*xmlMapping).databaseSchema, func(m *xmlMapping, _ types.Value) error { return m.database() }},
	} {
		all[kind+"_to_xmlschema"], all[kind+"_to_xml"] = mapsToXML(writers[0], nil), mapsToXML(nil, writers[1])
		all[kind+"_to_xml_and_xmlschema"] = mapsToXML(writers[0], writers[1])
	}
	return all
}

// mapsToXML makes a function of what writes the XML Schema and what writes the data. One may be nil. The last three arguments are options.
func mapsToXML(schema, data xmlWriter) querying {
	return func(e *Env, q Querier, a []types.Value) (_ types.Value, err error) {
		options := a[len(a)-3:]
		m := &xmlMapping{Querier: q, env: e, nulls: options[0].Bool(), forest: options[1].Bool(), namespace: string(options[2].Bytes)}
		if schema != nil {
			err = m.schemaDocument(schema, a[0])
		}
		if data != nil && err == nil {
			m.pending, m.out = m.out, nil
			err = data(m, a[0])
		}
		return types.TextBytes(m.out), err
	}
}

// placeSchema writes the XML Schema, if one is waiting.
func (m *xmlMapping) placeSchema() {
	if m.pending != nil {
		m.out, m.pending = append(append(m.out, m.pending...), "\n\n"...), nil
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
	if m.pending != nil && m.namespace != "" {
		m.out = fmt.Appendf(m.out, ` xsi:schemaLocation="%s #"`, xmlAttribute.Replace(m.namespace))
	} else if m.pending != nil {
		m.out = append(m.out, ` xsi:noNamespaceSchemaLocation="#"`...)
	}
	m.out, m.depth = append(m.out, ">\n"+gap...), m.depth+1
	m.placeSchema()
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
	m.placeSchema()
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

// The relations c and the schemas n that a role finds in the XML of a schema or a database.
const (
	mappedTables  = "c.relkind IN ('r', 'm', 'v') AND pg_catalog.has_table_privilege(c.oid, 'SELECT')"
	mappedSchemas = "n.nspname !~ '^(pg_|information_schema$)' AND pg_catalog.has_schema_privilege(n.oid, 'USAGE')"
)

// tablesOf returns the condition for the relations c of a schema.
func (m *xmlMapping) tablesOf(schema string) (string, error) {
	oid, err := m.env.regIn(types.RegnamespaceOID, `"`+strings.ReplaceAll(schema, `"`, `""`)+`"`)
	return fmt.Sprintf("c.relnamespace = %d AND %s", oid, mappedTables), err
}

func (m *xmlMapping) schema(name string) error {
	condition, err := m.tablesOf(name)
	if err != nil {
		return err
	}
	return m.element(name, "\n", func() error { return m.tables(condition, "\n") })
}

func (m *xmlMapping) schemas() (Result, error) {
	return m.Query("SELECT n.nspname FROM pg_catalog.pg_namespace n WHERE " + mappedSchemas + " ORDER BY 1")
}

func (m *xmlMapping) database() error {
	return m.element(m.env.Catalog.Database(), "\n", func() error {
		list, err := m.schemas()
		for i := 0; i < len(list.Rows) && err == nil; i++ {
			err = m.schema(string(list.Rows[i][0].Bytes))
			m.out = append(m.out, '\n')
		}
		return err
	})
}
