package builtin

import (
	"polyreme/pgsql/builtin/xpath"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// XMLTable returns the function that gives the texts of so many columns of XMLTABLE. It is in no catalog. It takes the document, the
// path of the rows, the prefixes and names of namespaces in one array, the paths of the columns in another, and for each column the
// category of its type, or XMLCategory.
func XMLTable(columns int) *Function {
	return &Function{Name: "xmltable", SQL: "xml_table($1,$2,$3,$4,$5)", Kind: 'f', Volatility: 'i', ReturnsSet: true, Columns: numbered("c", columns)}
}

// XMLCategory stands for the type xml among categories.
const XMLCategory = 'x'

// registerXPath implements what asks a document by XPath.
// https://www.postgresql.org/docs/15/functions-xml.html#FUNCTIONS-XML-PROCESSING
func registerXPath(r *registry) {
	for _, key := range []string{"xpath", "xpath(text,xml)"} {
		r.scalar(key, xpathValues)
	}
	for _, key := range []string{"xpath_exists", "xpath_exists(text,xml)", "xmlexists"} {
		r.scalar(key, func(e *Env, a []types.Value) (types.Value, error) {
			v, err := e.askXML(a)
			nodes, areNodes := v.(xpath.Nodes)
			return types.BoolValue(!areNodes || len(nodes) > 0), err
		})
	}
	r.supportSet("xml_table", 5, XMLTable(rowSetColumnsMax).Columns, xmlTable)
	r.support("xml_required", false, func(_ *Env, a []types.Value) (types.Value, error) {
		if a[0].IsNull() {
			return a[0], pgerr.New(pgerr.NullValueNotAllowed, "null is not allowed in column \"%s\"", a[1].Bytes)
		}
		return a[0], nil
	})
}

// askXML evaluates a path over a document, perhaps with an array of namespaces.
func (e *Env) askXML(a []types.Value) (xpath.Value, error) {
	var pairs types.Array
	if len(a) > 2 {
		var err error
		if pairs, err = types.DecodeArray(a[2].Bytes); err != nil {
			return nil, err
		} else if len(pairs.Dims) != 0 && (len(pairs.Dims) != 2 || len(pairs.Elems) != 2*int(pairs.Dims[0].Len)) {
			return nil, rangeError("invalid array for XML namespace mapping").
				WithDetail("The array must be two-dimensional with length of the second axis equal to 2.")
		}
	}
	namespaces, err := xmlNamespaces(pairs.Elems, "neither namespace name nor URI may be null")
	if err != nil {
		return nil, err
	} else if len(a[0].Bytes) == 0 {
		return nil, rangeError("empty XPath expression")
	}
	document, err := xpath.Parse(a[1].Bytes, e.meter)
	if err != nil {
		return nil, err
	}
	path, err := e.compileXPath(a[0], namespaces)
	if err != nil {
		return nil, err
	}
	return path.Evaluate(document, e.meter)
}

func (e *Env) compileXPath(text types.Value, namespaces map[string]string) (*xpath.Path, error) {
	if err := e.meter.Room(pathWork * len(text.Bytes)); err != nil {
		return nil, err
	}
	return xpath.Compile(string(text.Bytes), namespaces)
}

// xmlNamespaces makes a map of prefixes and names in turn.
func xmlNamespaces(pairs []types.Value, ifNull string) (map[string]string, error) {
	if anyNull(pairs) {
		return nil, pgerr.New(pgerr.NullValueNotAllowed, "%s", ifNull)
	}
	namespaces := map[string]string{}
	for i := 0; i+1 < len(pairs); i += 2 {
		namespaces[string(pairs[i].Bytes)] = string(pairs[i+1].Bytes)
	}
	return namespaces, nil
}

func xpathValues(e *Env, a []types.Value) (types.Value, error) {
	v, err := e.askXML(a)
	if err != nil {
		return types.Value{}, err
	}
	var all []types.Value
	switch v := v.(type) {
	case xpath.Nodes:
		for size := 0; len(all) < len(v) && err == nil; {
			text := v[len(all)].AppendXML(nil)
			all, size, err = append(all, types.TextBytes(text)), size+len(text), e.meter.Extend(size, len(text))
		}
	case xpath.Number:
		all = append(all, types.TextBytes(types.AppendText(nil, types.Float8OID, -1, types.FloatValue(float64(v)), &e.Types)))
	default:
		var text string
		text, err = xpath.Text(v, e.meter)
		all = append(all, types.TextValue(xpath.Escape(text)))
	}
	array := types.NewArray(all)
	return array.Value(), err
}

// xmlRows are the rows of XMLTABLE.
type xmlRows struct {
	env        *Env
	rest       xpath.Nodes
	columns    []*xpath.Path
	categories string
}

func xmlTable(e *Env, a []types.Value) (Rows, error) {
	rows := &xmlRows{env: e, categories: string(a[4].Bytes)}
	if a[0].IsNull() {
		return rows, nil
	}
	document, err := xpath.Parse(a[0].Bytes, e.meter)
	if err != nil {
		return nil, err
	}
	pairs, _ := types.DecodeArray(a[2].Bytes) // the statement has just made them
	columns, _ := types.DecodeArray(a[3].Bytes)
	namespaces, err := xmlNamespaces(pairs.Elems, "namespace URI must not be null")
	if err != nil {
		return nil, err
	}
	for i, text := range append([]types.Value{a[1]}, columns.Elems...) {
		what := [...]string{"row", "column"}[min(i, 1)]
		if text.IsNull() {
			return nil, pgerr.New(pgerr.NullValueNotAllowed, "%s filter expression must not be null", what)
		} else if len(text.Bytes) == 0 {
			return nil, rangeError("%s path filter must not be empty string", what)
		}
		path, err := e.compileXPath(text, namespaces)
		if err != nil {
			return nil, err
		}
		rows.columns = append(rows.columns, path)
	}
	found, err := rows.columns[0].Evaluate(document, e.meter)
	rows.rest, _ = found.(xpath.Nodes)
	rows.columns = rows.columns[1:]
	return rows, err
}

func (x *xmlRows) Next() ([]types.Value, error) {
	if len(x.rest) == 0 {
		return nil, nil
	}
	row := make([]types.Value, len(x.columns))
	for i, path := range x.columns {
		v, err := path.Evaluate(x.rest[0], x.env.meter)
		if err == nil {
			row[i], err = x.column(v, x.categories[i])
		}
		if err != nil {
			return nil, err
		}
	}
	x.rest = x.rest[1:]
	return row, nil
}

// column is the text of a value for a type of some category.
func (x *xmlRows) column(v xpath.Value, category byte) (types.Value, error) {
	switch given := v.(type) {
	case xpath.Nodes:
		if len(given) == 0 {
			return types.Value{}, nil
		} else if category != XMLCategory && len(given) > 1 {
			return types.Value{}, pgerr.New(pgerr.CardinalityViolation, "more than one value returned by column XPath expression")
		} else if category == XMLCategory {
			var text []byte
			for _, n := range given {
				had := len(text)
				if text = n.AppendXML(text); x.env.meter.Extend(had, len(text)-had) != nil {
					break
				}
			}
			return types.TextBytes(text), x.env.meter.Room(len(text))
		}
	case xpath.Boolean:
		if category == 'N' {
			v = xpath.Number(types.BoolValue(bool(given)).Int64())
		}
	}
	text, err := xpath.Text(v, x.env.meter)
	if category == XMLCategory {
		text = xpath.Escape(text)
	}
	return types.TextValue(text), err
}
