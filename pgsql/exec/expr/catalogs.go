package expr

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Functions that read rows of the system catalogs
//
// They read by the cursors of their query, and so see the DDL of its transaction.

// SequenceField names the function that takes the OID of a sequence and 0 for its last_value, or 1 for its is_called.
const SequenceField = "sequence_field"

// ReadsCatalogs tells whether the built-in function with a name is such a one.
func ReadsCatalogs(function string) bool { return catalogFunctions[function] != nil }

// catalogFunctions has them by name. All are strict.
var catalogFunctions = map[string]func(f *Frame, args []types.Value) types.Value{
	"obj_description": func(f *Frame, args []types.Value) types.Value {
		if len(args) == 2 {
			return f.Catalogs.first(comments, args[0], f.Catalogs.classNamed(args[1]), types.IntValue(0))[0]
		}
		return f.Catalogs.find(comments, args, func(row []types.Value) bool { return row[1].Int64() == 0 })[0]
	},
	"col_description": func(f *Frame, args []types.Value) types.Value {
		return f.Catalogs.first(comments, args[0], types.IntValue(int64(catalog.PgClassOID)), args[1])[0]
	},
	"shobj_description": func(f *Frame, args []types.Value) types.Value {
		return f.Catalogs.first(sharedComments, args[0], f.Catalogs.classNamed(args[1]))[0]
	},
	"_pg_index_position":            indexPosition,
	"pg_basetype":                   baseType,
	"pg_get_replica_identity_index": replicaIdentityIndex,
	"pg_relation_filenode":          filenode,
	"pg_relation_is_publishable":    isPublishable,
	SequenceField:                   func(f *Frame, args []types.Value) types.Value { return sequenceState(f, args[0])[args[1].Int64()] },
	"pg_sequence_last_value": func(f *Frame, args []types.Value) types.Value {
		if state := sequenceState(f, args[0]); state[1].Bool() {
			return state[0]
		}
		return types.Value{}
	},
}

// search finds rows of a catalog by an index with so many keys, or without one by the rowid, and reads some columns.
type search struct {
	table, index string
	keys         int
	columns      []string
}

var (
	comments       = &search{"pg_description", "pg_description_o_c_o_index", 3, []string{"description", "objsubid"}}
	sharedComments = &search{"pg_shdescription", "pg_shdescription_o_c_index", 2, []string{"description"}}
	classesByName  = &search{"pg_class", "pg_class_relname_nsp_index", 2, []string{"oid"}}
	indexesByOID   = &search{"pg_index", "pg_index_indexrelid_index", 1, []string{"indkey"}}
	indexesByTable = &search{"pg_index", "pg_index_indrelid_index", 1, []string{"indexrelid", "indimmediate", "indisprimary", "indisreplident"}}
	classesByOID   = &search{table: "pg_class", columns: []string{"relkind", "relpersistence", "relfilenode", "relreplident"}}
	typesByOID     = &search{table: "pg_type", columns: []string{"typbasetype"}}
	sequenceStates = &search{table: "polyreme_sequence", columns: []string{"last_value", "is_called"}}
)

// Catalogs keeps the cursors of these functions for one run of a query.
type Catalogs struct {
	Snapshot storage.Snapshot
	open     map[*search]searchCursors
}

type searchCursors struct {
	entries storage.Cursor
	rows    *storage.Rows
}

func (c *Catalogs) cursorsOf(s *search) searchCursors {
	if open, known := c.open[s]; known {
		return open
	} else if c.Snapshot == nil {
		Fail(pgerr.Unsupported("a function that reads %s is not supported in this place", s.table))
	} else if c.open == nil {
		c.open = map[*search]searchCursors{}
	}
	rows, err := storage.OpenRows(c.Snapshot, &storage.Tree{Name: s.table}, storage.Named(s.columns...), len(s.columns))
	Check(err)
	open := searchCursors{rows.Cursor, rows}
	if s.index != "" {
		open.entries, err = c.Snapshot.Open(&storage.Tree{Name: s.index, Keys: make([]storage.Key, s.keys), Table: s.table}, storage.Fetching)
		Check(err)
	}
	c.open[s] = open
	return open
}

// find returns the first row with a key that is wanted, or a row of NULLs.
func (c *Catalogs) find(s *search, key []types.Value, wanted func(row []types.Value) bool) []types.Value {
	open := c.cursorsOf(s)
	more, err := storage.Find(open.entries, key)
	for ; more; more, err = open.entries.Step(false) {
		order, err := open.entries.Compare(key)
		if Check(err); order != 0 {
			break
		}
		row, err := open.rows.Fetch(open.entries.RowID())
		if Check(err); row != nil && wanted(row) {
			return row
		}
	}
	Check(err)
	return make([]types.Value, len(s.columns))
}

func (c *Catalogs) first(s *search, key ...types.Value) []types.Value {
	return c.find(s, key, func([]types.Value) bool { return true })
}

// classNamed returns the OID of a system catalog, or NULL.
func (c *Catalogs) classNamed(name types.Value) types.Value {
	return c.first(classesByName, name, types.IntValue(int64(catalog.PgCatalogOID)))[0]
}

func indexPosition(f *Frame, args []types.Value) (none types.Value) {
	columns := f.Catalogs.first(indexesByOID, args[0])[0]
	if columns.IsNull() {
		return none
	}
	keys := types.ReadArray(columns.Bytes)
	for n := int64(1); keys.Next(); n++ {
		if keys.Elem.Int64() == args[1].Int64() {
			return types.IntValue(n)
		}
	}
	return none
}

func baseType(f *Frame, args []types.Value) types.Value {
	for oid := args[0]; ; {
		base := f.Catalogs.first(typesByOID, oid)[0]
		if base.IsNull() {
			return base
		} else if base.Int64() == 0 {
			return oid
		}
		oid = base
	}
}

// class is what the functions need of a row of pg_class. kind is "" if there is no such row.
type class struct {
	kind, persistence, identity string
	filenode                    types.Value
}

func (c *Catalogs) class(oid types.Value) class {
	row := c.first(classesByOID, oid)
	return class{kind: string(row[0].Bytes), persistence: string(row[1].Bytes), filenode: row[2], identity: string(row[3].Bytes)}
}

func replicaIdentityIndex(f *Frame, args []types.Value) types.Value {
	identity := f.Catalogs.class(args[0]).identity
	return f.Catalogs.find(indexesByTable, args, func(row []types.Value) bool {
		immediate, primary, chosen := row[1].Bool(), row[2].Bool(), row[3].Bool()
		return immediate && (identity == "d" && primary || identity == "i" && chosen)
	})[0]
}

// filenode is pg_relation_filenode. The tables of the system have no number in pg_class.
func filenode(f *Frame, args []types.Value) types.Value {
	switch c := f.Catalogs.class(args[0]); {
	case c.kind != "" && c.kind != "v" && args[0].Int64() < int64(catalog.FirstUserOID):
		return args[0]
	case c.filenode.Int64() != 0:
		return c.filenode
	}
	return types.Value{}
}

func isPublishable(f *Frame, args []types.Value) types.Value {
	c := f.Catalogs.class(args[0])
	if c.kind == "" {
		return types.Value{}
	}
	return types.BoolValue((c.kind == "r" || c.kind == "p") && c.persistence == "p" && args[0].Int64() >= int64(catalog.FirstUserOID))
}

// SequencePositions are builtin.Sequences that know better than a snapshot where a sequence is.
type SequencePositions interface {
	// Position returns last_value and is_called, or nil to leave the answer to the snapshot.
	Position(sequence uint32) ([]types.Value, error)
}

func sequenceState(f *Frame, oid types.Value) []types.Value {
	if known, ok := f.Env.Sequences.(SequencePositions); ok {
		state, err := known.Position(uint32(oid.Int64()))
		if Check(err); state != nil {
			return state
		}
	}
	return f.Catalogs.first(sequenceStates, oid)
}
