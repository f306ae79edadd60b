package subscription

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"polyreme/logical/changes"
	"polyreme/logical/publisher"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/quote"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// table is one of the publisher's, and the table with its name here. Columns belong together by their names.
type table struct {
	*publisher.Relation
	version uint64 // of the catalog that the rest is for
	local   *catalog.Relation
	unfit   error  // why local cannot take the changes, or nil
	only    string // its name without the tables that inherit from it

	key      []int             // the columns by which a row is found
	unique   bool              // an index here makes sure that they find one row at most
	matchers []string          // for each column: a format of its comparison with the parameter of a number
	texts    map[string]string // of statements, by their shapes

	shape  []byte // reused
	params []publisher.Datum
}

// textsMax bounds the shapes of statements that a table remembers. There is one for each set of NULLs in a key and of unchanged values.
const textsMax = 256

// resolve finds the table in a catalog.
func (t *table) resolve(cat *catalog.Catalog) (err error) {
	if t.local != nil && t.version == cat.Version {
		return nil
	}
	if t.local, err = relation(cat, t.Name); err != nil {
		return err
	}
	t.version, t.texts, t.key, t.matchers = cat.Version, map[string]string{}, nil, nil
	if t.only, t.unfit = t.SQL(), checkColumns(t.local, t.Columns); t.local.Key == nil {
		t.only = "ONLY " + t.only
	}
	if t.unfit != nil {
		return nil
	}
	var identity []string
	for i, name := range t.Columns {
		if t.Identity[i] {
			identity = append(identity, name)
		}
	}
	index := uniqueWithin(t.local, identity)
	t.unique = index != nil
	for i, name := range t.Columns {
		if t.Identity[i] && (index == nil || slices.Contains(index, name)) {
			t.key = append(t.key, i)
		}
		t.matchers = append(t.matchers, matcher(cat, t.local.Column(name), t.unique))
	}
	return nil
}

// uniqueWithin returns the columns of an index that identifies the rows of a table by some of the given columns, or nil.
func uniqueWithin(r *catalog.Relation, columns []string) (key []string) {
	for _, index := range append([]*catalog.Index{cmp.Or(r.IdentityIndex(), &catalog.Index{})}, r.Indexes...) {
		key = nil
		for _, part := range index.Columns {
			if c := r.ColumnByNum(part.Num); c != nil && c.NotNull && slices.Contains(columns, c.Name) {
				key = append(key, c.Name)
			}
		}
		if index.Unique && !index.Deferrable && !index.Invalid && index.Where == "" && len(key) == len(index.Columns) {
			return key
		}
	}
	return nil
}

// matcher returns the format of the condition that a column has the value of a parameter. Outside of an index many types have no equality, or
// one that takes different values for equal, so their texts are compared.
func matcher(cat *catalog.Catalog, c *catalog.Column, indexed bool) string {
	plain := func(text string) string { return strings.ReplaceAll(text, "%", "%%") }
	name, typeName := plain(quote.Ident(c.Name)), plain((&catalog.Printer{Catalog: cat}).TypeName(c.Type, types.TypmodUnknown))
	exact := []types.OID{
		types.BoolOID, types.Int2OID, types.Int4OID, types.Int8OID, types.TextOID, types.VarcharOID, types.ByteaOID, types.UUIDOID,
		types.DateOID, types.TimestampOID, types.TimestamptzOID,
	}
	switch declared := cat.TypeByOID(c.Type); {
	case !indexed && declared != nil: // A cast to text could be a function of the type's owner, which must not run as the worker.
		value := "$%d::" + plain((&catalog.Printer{Catalog: cat}).TypeName(c.Type, c.Typmod))
		return name + " IS DISTINCT FROM NULL AND concat(" + name + ") = concat(" + value + ")"
	case !indexed && !slices.Contains(exact, c.Type):
		return name + "::text = $%d::" + plain((&catalog.Printer{Catalog: cat}).TypeName(c.Type, c.Typmod)) + "::text"
	case declared != nil && declared.Extension != 0 && declared.Elem == 0: // Its operators are in its schema, which is in no search path.
		return name + " OPERATOR(" + plain(quote.Ident(cat.SchemaByOID(declared.Schema).Name)) + ".=) $%d::" + typeName
	case declared != nil && c.Domain == 0:
		return name + " = $%d::" + typeName
	case declared != nil:
		return name + "::" + typeName + " = $%d::" + typeName
	}
	return name + " = $%d"
}

// statement returns the SQL of a change, or "" if there is nothing to do, and its parameters. These are valid until the next call.
func (t *table) statement(m *publisher.Message) (string, []publisher.Datum, error) {
	if m.Old != nil && len(m.Old) != len(t.Columns) || m.New != nil && len(m.New) != len(t.Columns) {
		return "", nil, errProtocol("a row of table \"%s\" has other columns than the table", t.Name)
	}
	// The shape has the kind, a letter for each new value that says whether it is written, and one for each value of the key.
	t.shape, t.params = append(t.shape[:0], byte(m.Kind)), t.params[:0]
	add := func(d publisher.Datum, leftOut bool) {
		if leftOut {
			t.shape = append(t.shape, '-')
		} else {
			t.shape, t.params = append(t.shape, '$'), append(t.params, d)
		}
	}
	for i, d := range m.New {
		keepsKey := m.Kind == changes.Update && m.Old == nil && t.Identity[i] && len(t.key) < len(t.Columns)
		add(d, d.Form == publisher.Unchanged || keepsKey)
	}
	if m.Kind != changes.Insert {
		if len(t.key) == 0 && !t.Full {
			return "", nil, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "published relation \"%s\" has no replica identity", t.Name)
		}
		old := m.Old
		if old == nil {
			old = m.New
		}
		for _, i := range t.key {
			add(old[i], old[i].Bytes == nil)
		}
	}
	sql, known := t.texts[string(t.shape)]
	if !known {
		if len(t.texts) >= textsMax {
			clear(t.texts)
		}
		sql = t.write(m.Kind, t.shape[1:1+len(m.New)], t.shape[1+len(m.New):])
		t.texts[string(t.shape)] = sql
	}
	return sql, t.params, nil
}

// write makes the statement of a shape.
func (t *table) write(kind changes.Kind, values, key []byte) string {
	var columns, params, assignments, conditions []string
	for i, mark := range values {
		if mark == '$' {
			column, param := quote.Ident(t.Columns[i]), fmt.Sprint("$", len(params)+1)
			columns, params, assignments = append(columns, column), append(params, param), append(assignments, column+" = "+param)
		}
	}
	n := len(params)
	for i, mark := range key {
		if column := t.key[i]; mark == '$' {
			n++
			conditions = append(conditions, fmt.Sprintf(t.matchers[column], n))
		} else {
			conditions = append(conditions, quote.Ident(t.Columns[column])+" IS NOT DISTINCT FROM NULL")
		}
	}
	where := cmp.Or(strings.Join(conditions, " AND "), "true")
	switch found := " FROM " + t.only + " WHERE " + where + " LIMIT 1 FOR UPDATE)"; {
	case t.unique:
	case t.local.Key == nil: // Of several equal rows one is changed.
		where = "ctid = (SELECT ctid" + found
	default:
		where = "(tableoid, ctid) = (SELECT tableoid, ctid" + found
	}
	switch {
	case kind == changes.Delete:
		return "DELETE FROM " + t.only + " WHERE " + where
	case kind == changes.Insert && columns == nil:
		return "INSERT INTO " + t.SQL() + " DEFAULT VALUES"
	case kind == changes.Insert:
		return "INSERT INTO " + t.SQL() + " (" + strings.Join(columns, ", ") + ") OVERRIDING SYSTEM VALUE VALUES (" + strings.Join(params, ", ") + ")"
	case columns == nil:
		return ""
	}
	return "UPDATE " + t.only + " SET " + strings.Join(assignments, ", ") + " WHERE " + where
}
