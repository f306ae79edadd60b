package statistics

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Call is a call of pg_restore_relation_stats, pg_restore_attribute_stats, or of the function that clears what these set. A fault in the
// name of the relation or column is an error. A fault in a statistic is a warning, and the other statistics are still restored.
type Call struct {
	Schema, Relation string

	ofColumn, clears bool
	given            map[string]types.Value // without NULLs
	notify           func(*pgerr.Error)
	warned           bool
	stmt             ast.RestoreStatsStmt
}

var float4Array = types.ArrayOf(types.Float4OID)

// The types of the arguments, by their names.
var (
	relationArgs = map[string]types.OID{
		"schemaname": types.TextOID, "relname": types.TextOID,
		"relpages": types.Int4OID, "reltuples": types.Float4OID, "relallvisible": types.Int4OID, "relallfrozen": types.Int4OID,
	}
	columnArgs = map[string]types.OID{
		"schemaname": types.TextOID, "relname": types.TextOID, "attname": types.TextOID, "attnum": types.Int2OID, "inherited": types.BoolOID,
		"null_frac": types.Float4OID, "avg_width": types.Int4OID, "n_distinct": types.Float4OID,
		"most_common_vals": types.TextOID, "most_common_freqs": float4Array, "histogram_bounds": types.TextOID, "correlation": types.Float4OID,
		"most_common_elems": types.TextOID, "most_common_elem_freqs": float4Array, "elem_count_histogram": float4Array,
		"range_length_histogram": types.TextOID, "range_empty_frac": types.Float4OID, "range_bounds_histogram": types.TextOID,
	}
)

// ReadCall reads the arguments of a function. Those of one that restores come each after its type. notify is given the warnings.
func ReadCall(function string, args []types.Value, notify func(*pgerr.Error)) (*Call, error) {
	c := &Call{ofColumn: strings.Contains(function, "attribute"), clears: strings.Contains(function, "clear"), given: map[string]types.Value{}, notify: notify}
	required := []string{"schemaname", "relname"}
	if c.clears {
		required = append(required, "attname", "inherited")[:len(args)]
		for i, name := range required {
			c.give(name, args[i])
		}
	} else if err := c.readPairs(args); err != nil {
		return nil, err
	}
	c.Schema, c.Relation = string(c.given["schemaname"].Bytes), string(c.given["relname"].Bytes)
	return c, c.require(required...)
}

func (c *Call) give(name string, v types.Value) {
	if !v.IsNull() {
		c.given[name] = v
	}
}

func (c *Call) has(name string) bool { return !c.given[name].IsNull() }

func (c *Call) readPairs(args []types.Value) error {
	known := relationArgs
	if c.ofColumn {
		known = columnArgs
	}
	const pair = 4 // a name and a value, with their types
	if len(args)%pair != 0 {
		return pgerr.New(pgerr.InternalError, "variadic arguments must be name/value pairs").
			WithHint("Provide an even number of variadic arguments that can be divided into pairs.")
	}
	for i := 0; i < len(args); i += pair {
		name, of, value := strings.ToLower(string(args[i+1].Bytes)), types.OID(args[i+2].Int64()), args[i+3]
		switch nameType := types.OID(args[i].Int64()); {
		case args[i+1].IsNull():
			return pgerr.New(pgerr.InternalError, "name at variadic position %d is null", i/2+1)
		case nameType != types.TextOID:
			return pgerr.New(pgerr.InternalError, "name at variadic position %d has type %s, expected type text", i/2+1, types.FormatType(nameType, -1))
		case value.IsNull(), name == "version": // the statistics of all versions mean the same
		case known[name] == 0:
			c.warn(pgerr.New(pgerr.Warning, "unrecognized argument name: \"%s\"", args[i+1].Bytes))
		case known[name] != of:
			c.warn(pgerr.New(pgerr.Warning, "argument \"%s\" has type %s, expected type %s", args[i+1].Bytes, types.FormatType(of, -1), types.FormatType(known[name], -1)))
		default:
			c.give(name, value)
		}
	}
	return nil
}

func (c *Call) require(names ...string) error {
	for _, name := range names {
		if !c.has(name) {
			return errArgument("argument \"%s\" must not be null", name)
		}
	}
	return nil
}

func errArgument(format string, args ...any) *pgerr.Error {
	return pgerr.New(pgerr.InvalidParameterValue, format, args...)
}

// warn leaves some statistics out.
func (c *Call) warn(e *pgerr.Error, dropped ...string) {
	warning := *e
	warning.Severity, c.warned = "WARNING", true
	c.notify(&warning)
	for _, name := range dropped {
		delete(c.given, name)
	}
}

// Result is the value of the function: nothing, or whether all was restored.
func (c *Call) Result() types.Value {
	if c.clears {
		return types.TextValue("")
	}
	return types.BoolValue(!c.warned)
}

func (c *Call) set(column string, v types.Value) {
	if !v.IsNull() {
		c.stmt.Values = append(c.stmt.Values, ast.CatalogValue{Column: column, Value: v})
	}
}

// Statement returns what the call changes of its relation. env is what the texts of values are read with.
func (c *Call) Statement(cat *catalog.Catalog, r *catalog.Relation, env *types.Env) (*ast.RestoreStatsStmt, error) {
	if c.stmt.Relation = r.OID; !c.ofColumn {
		c.setSizes(cat)
		return &c.stmt, nil
	}
	column, err := c.column(r)
	if err = cmp.Or(err, c.require("inherited")); err != nil {
		return nil, err
	}
	if c.stmt.Column, c.stmt.Inherited, c.stmt.Clears = column.Num, c.given["inherited"].Bool(), c.clears; !c.clears {
		(&columnCall{Call: c, of: column, in: env, out: valueEnv(cat)}).setAll()
	}
	return &c.stmt, nil
}

func (c *Call) setSizes(cat *catalog.Catalog) {
	if c.clears {
		zero := types.IntValue(0)
		c.given = map[string]types.Value{"relpages": zero, "reltuples": float4(-1), "relallvisible": zero, "relallfrozen": zero}
	}
	if err := CheckRows(c.given["reltuples"]); err != nil {
		c.warn(err, "reltuples")
	}
	if !cat.Level.Has(level.Catalogs) { // pg_class has no such column, and nothing is frozen here
		delete(c.given, "relallfrozen")
	}
	for _, name := range []string{"relpages", "reltuples", "relallvisible", "relallfrozen"} {
		c.set(name, c.given[name])
	}
}

// CheckRows tells why a value cannot be the reltuples of a relation.
func CheckRows(v types.Value) *pgerr.Error {
	if rows := v.Float8(); math.IsNaN(rows) || math.IsInf(rows, 0) {
		return errArgument("argument \"reltuples\" must be a finite value")
	} else if rows < -1 {
		return errArgument("argument \"reltuples\" must not be less than -1.0")
	}
	return nil
}

// column returns the one that the call names. Of an index that must be an expression.
func (c *Call) column(r *catalog.Relation) (*catalog.Column, error) {
	name, num := string(c.given["attname"].Bytes), int16(c.given["attnum"].Int64())
	columns := r.LiveColumns()
	if r.Index != nil {
		columns = nil
		for i, key := range r.Index.Columns {
			if key.Num == 0 {
				columns = append(columns, &catalog.Column{Num: int16(i + 1), Name: key.Name, Type: key.Type, Typmod: key.Typmod})
			}
		}
	}
	switch at := slices.IndexFunc(columns, func(column *catalog.Column) bool { return column.Name == name || column.Num == num }); {
	case c.has("attname") && c.has("attnum"):
		return nil, errArgument("cannot specify both \"attname\" and \"attnum\"")
	case !c.has("attname") && !c.has("attnum"):
		return nil, errArgument("must specify either \"attname\" or \"attnum\"")
	case at >= 0:
		return columns[at], nil
	case catalog.SystemColumnNum(name) != 0:
		return nil, pgerr.New(pgerr.FeatureNotSupported, "cannot modify statistics on system column \"%s\"", name)
	case c.has("attname"):
		return nil, pgerr.New(pgerr.UndefinedColumn, "column \"%s\" of relation \"%s\" does not exist", name, r.Name)
	}
	return nil, pgerr.New(pgerr.UndefinedColumn, "column %d of relation \"%s\" does not exist", num, r.Name)
}
