package builtin

import (
	"cmp"
	"fmt"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// The XML Schemas of what xmlmapping.go writes. As in PostgreSQL, they leave out the modifiers of the columns' types.

// xsdType is what the SQL standard says of a type: its name, the type of XML Schema that it restricts, and how.
type xsdType struct{ name, base, facets string }

const (
	xsdDate = `\p{Nd}{4}-\p{Nd}{2}-\p{Nd}{2}`
	xsdTime = `\p{Nd}{2}:\p{Nd}{2}:\p{Nd}{2}(.\p{Nd}+)?`
	xsdZone = `(\+|-)\p{Nd}{2}:\p{Nd}{2}`

	xsdNoFacets = "\n  "
	xsdMany     = ` minOccurs="0" maxOccurs="unbounded"`
)

func xsdPattern(pattern string) string { return "\n    <xsd:pattern value=\"" + pattern + "\"/>\n  " }

func xsdRange(greatest int64) string {
	return fmt.Sprintf("\n    <xsd:maxInclusive value=\"%d\"/>\n    <xsd:minInclusive value=\"%d\"/>\n  ", greatest, -greatest-1)
}

var xsdTypes = map[types.OID]xsdType{
	types.BoolOID:        {"BOOLEAN", "boolean", ""},
	types.BpcharOID:      {"CHAR", "string", xsdNoFacets},
	types.ByteaOID:       {"", "base64Binary", xsdNoFacets},
	types.DateOID:        {"DATE", "date", xsdPattern(xsdDate)},
	types.Float4OID:      {"REAL", "float", ""},
	types.Float8OID:      {"DOUBLE", "double", ""},
	types.Int2OID:        {"SMALLINT", "short", xsdRange(1<<15 - 1)},
	types.Int4OID:        {"INTEGER", "int", xsdRange(1<<31 - 1)},
	types.Int8OID:        {"BIGINT", "long", xsdRange(1<<63 - 1)},
	types.NumericOID:     {"NUMERIC", "", ""},
	types.TextOID:        {"", "string", xsdNoFacets},
	types.TimeOID:        {"TIME", "time", xsdPattern(xsdTime)},
	types.TimestampOID:   {"TIMESTAMP", "dateTime", xsdPattern(xsdDate + "T" + xsdTime)},
	types.TimestamptzOID: {"TIMESTAMP_WTZ", "dateTime", xsdPattern(xsdDate + "T" + xsdTime + xsdZone)},
	types.TimetzOID:      {"TIME_WTZ", "time", xsdPattern(xsdTime + xsdZone)},
	types.VarcharOID:     {"VARCHAR", "string", xsdNoFacets},
	types.XMLOID:         {"XML", "", ""},
}

const xsdOfXML = `<xsd:complexType mixed="true">
  <xsd:sequence>
    <xsd:any name="element" minOccurs="0" maxOccurs="unbounded" processContents="skip"/>
  </xsd:sequence>
</xsd:complexType>

`

func (m *xmlMapping) print(format string, args ...any) { m.out = fmt.Appendf(m.out, format, args...) }

// schemaDocument writes the element xsd:schema around its content.
func (m *xmlMapping) schemaDocument(content xmlWriter, of types.Value) error {
	if m.print("<xsd:schema\n    xmlns:xsd=\"http://www.w3.org/2001/XMLSchema\""); m.namespace != "" {
		m.print("\n    targetNamespace=\"%s\"\n    elementFormDefault=\"qualified\"", xmlAttribute.Replace(m.namespace))
	}
	m.print(">\n\n")
	err := content(m, of)
	m.print("</xsd:schema>")
	return cmp.Or(err, m.env.meter.Room(len(m.out)))
}

// qualified is the name of a type of XML Schema that stands for an object of the database.
func (m *xmlMapping) qualified(kind string, names ...string) string {
	kind += "." + types.XMLName(m.env.Catalog.Database(), true)
	for _, name := range names {
		kind += "." + types.XMLName(name, true)
	}
	return kind
}

// defineTypes writes the definitions of the types of some fields, and returns their names.
func (m *xmlMapping) defineTypes(fields []types.RecordField) (names map[types.OID]string, err error) {
	names = map[types.OID]string{}
	for i := 0; i < len(fields) && err == nil; i++ {
		err = m.defineType(fields[i].Type, names)
	}
	return names, err
}

func (m *xmlMapping) defineType(oid types.OID, names map[types.OID]string) error {
	if names[oid] != "" {
		return nil
	}
	found, err := m.Query(fmt.Sprint("SELECT n.nspname, t.typname, t.typbasetype FROM pg_catalog.pg_type t JOIN pg_catalog.pg_namespace n ON n.oid = t.typnamespace WHERE t.oid = ", oid))
	if err != nil || len(found.Rows) == 0 {
		return err
	}
	schema, name, over := string(found.Rows[0][0].Bytes), string(found.Rows[0][1].Bytes), types.OID(found.Rows[0][2].Int64())
	t, restriction := xsdTypes[oid], ""
	switch names[oid] = cmp.Or(t.name, m.qualified("UDT", schema, name)); {
	case oid == types.XMLOID:
		m.out = append(m.out, xsdOfXML...)
		return nil
	case over != 0:
		names[oid], err = m.qualified("Domain", schema, name), m.defineType(over, names)
		restriction = "  <xsd:restriction base=\"" + names[over] + "\"/>\n"
	case t.base != "":
		if oid == types.ByteaOID && m.env.Types.XMLHex {
			t.base = "hexBinary"
		}
		restriction = "  <xsd:restriction base=\"xsd:" + t.base + "\">" + t.facets + "</xsd:restriction>\n"
	}
	m.print("<xsd:simpleType name=\"%s\">\n%s</xsd:simpleType>\n\n", names[oid], restriction)
	return err
}

// complexType writes one that is a group of elements.
func (m *xmlMapping) complexType(name, group string, elements ...string) {
	m.print("<xsd:complexType name=\"%s\">\n  <xsd:%s>\n", name, group)
	for _, element := range elements {
		m.print("    %s\n", element)
	}
	m.print("  </xsd:%s>\n</xsd:complexType>\n\n", group)
}

// xsdElement is the start tag of an element, without its end.
func xsdElement(name, of string) string {
	return `<xsd:element name="` + types.XMLName(name, true) + `" type="` + of + `"`
}

// rowsSchema is for the rows of a table with a schema and a name, or of a query without these.
func (m *xmlMapping) rowsSchema(fields []types.RecordField, table ...string) error {
	names, err := m.defineTypes(fields)
	rowType, tableType, name := "RowType", "TableType", ""
	if table != nil {
		rowType, tableType, name = m.qualified(rowType, table...), m.qualified(tableType, table...), table[1]
	}
	null := ` minOccurs="0"`
	if m.nulls {
		null = ` nillable="true"`
	}
	var columns []string
	for _, f := range fields {
		columns = append(columns, xsdElement(f.Name, names[f.Type])+null+"></xsd:element>")
	}
	if m.complexType(rowType, "sequence", columns...); m.forest {
		m.print("%s/>\n\n", xsdElement(cmp.Or(name, "row"), rowType))
		return err
	}
	m.complexType(tableType, "sequence", xsdElement("row", rowType)+xsdMany+"/>")
	m.print("%s/>\n\n", xsdElement(cmp.Or(name, "table"), tableType))
	return err
}

func (m *xmlMapping) querySchema(sql types.Value) error {
	result, err := m.Query("SELECT * FROM (" + strings.TrimRight(string(sql.Bytes), "; \t\r\n") + "\n) q LIMIT 0")
	if err != nil {
		return err
	}
	return m.rowsSchema(result.Fields)
}

func (m *xmlMapping) cursorSchema(cursor types.Value) error {
	result, err := m.DescribeCursor(string(cursor.Bytes))
	if err != nil {
		return err
	}
	return m.rowsSchema(result.Fields)
}

const relationsInSchemas = " FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace"

// relations returns the schemas and names of the relations c in schemas n that meet a condition, and all their columns.
func (m *xmlMapping) relations(condition string) (names [][]string, columns []types.RecordField, err error) {
	list, err := m.Query("SELECT n.nspname, c.relname" + relationsInSchemas + " WHERE " + condition + " ORDER BY c.relname")
	if err != nil {
		return nil, nil, err
	}
	for _, row := range list.Rows {
		names = append(names, []string{string(row[0].Bytes), string(row[1].Bytes)})
	}
	list, err = m.Query("SELECT a.attname, a.atttypid" + relationsInSchemas + " JOIN pg_catalog.pg_attribute a ON a.attrelid = c.oid" +
		" WHERE a.attnum > 0 AND NOT a.attisdropped AND " + condition + " ORDER BY c.relname, c.oid, a.attnum")
	for _, row := range list.Rows {
		columns = append(columns, types.RecordField{Name: string(row[0].Bytes), Type: types.OID(row[1].Int64())})
	}
	return names, columns, err
}

func (m *xmlMapping) tableSchema(oid types.Value) error {
	names, columns, err := m.relations(fmt.Sprint("c.oid = ", oid.Int64()))
	if err != nil {
		return err
	} else if names == nil {
		return pgerr.New(pgerr.UndefinedTable, "relation with OID %d does not exist", oid.Int64())
	}
	return m.rowsSchema(columns, names[0]...)
}

// typesOf defines the types of the columns of some relations, and returns the names of the relations.
func (m *xmlMapping) typesOf(condition string) ([][]string, error) {
	names, columns, err := m.relations(condition)
	if err == nil {
		_, err = m.defineTypes(columns)
	}
	return names, err
}

func (m *xmlMapping) schemaSchema(name types.Value) error {
	schema := string(name.Bytes)
	condition, err := m.tablesOf(schema)
	if err != nil {
		return err
	}
	tables, err := m.typesOf(condition)
	group, kind, occurs := "all", "TableType", ""
	if m.forest {
		group, kind, occurs = "sequence", "RowType", xsdMany
	}
	var elements []string
	for _, table := range tables {
		elements = append(elements, xsdElement(table[1], m.qualified(kind, table...))+occurs+"/>")
	}
	m.complexType(m.qualified("SchemaType", schema), group, elements...)
	m.print("%s/>\n\n", xsdElement(schema, m.qualified("SchemaType", schema)))
	return err
}

func (m *xmlMapping) databaseSchema(types.Value) error {
	if _, err := m.typesOf(mappedTables + " AND " + mappedSchemas); err != nil {
		return err
	}
	schemas, err := m.schemas()
	var elements []string
	for _, row := range schemas.Rows {
		elements = append(elements, xsdElement(string(row[0].Bytes), m.qualified("SchemaType", string(row[0].Bytes)))+"/>")
	}
	m.complexType(m.qualified("CatalogType"), "all", elements...)
	m.print("%s/>\n\n", xsdElement(m.env.Catalog.Database(), m.qualified("CatalogType")))
	return err
}
