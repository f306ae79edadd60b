package catalog

import (
	"maps"
	"slices"
	"strings"

	"polyreme/pgsql/builtin/textsearch"
	"polyreme/pgsql/types"
)

// Entry is an object in a schema of which there are few, and which is nothing but its rows in the catalogs. Its class
// says which of the last fields it has. These are replaced, not changed.
type Entry struct {
	Class, OID    uint32
	Schema, Owner uint32
	Name          string
	Version       uint64 // of the schema that made or changed it

	Collation  *Collation
	Dictionary *Dictionary
	Map        []Mapping // of a configuration of text search
}

// namedClass is what differs between the classes of Entry.
type namedClass struct {
	oid   uint32
	word  string    // in messages
	reg   types.OID // the type whose values name one
	table *table    // begins with OID, name, schema and owner
	// write returns the other values of an object's row in table, and writes its other rows.
	write func(w *rowWriter, o *Entry) []types.Value
	// read is the inverse. It asks l for other rows; that is nil for the system's objects.
	read func(l *loader, o *Entry, v []types.Value) error
}

var namedClasses = []namedClass{
	{PgCollationOID, "collation", types.RegcollationOID, pgCollation, (*rowWriter).collation, (*loader).collation},
	{PgTSDictOID, "text search dictionary", types.RegdictionaryOID, pgTSDict, (*rowWriter).dictionary, (*loader).dictionary},
	{PgTSConfigOID, "text search configuration", types.RegconfigOID, pgTSConfig, (*rowWriter).textConfig, (*loader).textConfig},
}

// classOf returns the class with an OID, or whose objects a reg* type names; or nil.
func classOf(oid uint32) *namedClass {
	return first(namedClasses, func(k *namedClass) bool { return k.oid == oid || uint32(k.reg) == oid })
}

// ClassWord is what messages call the objects of a class of Entry, "" for other classes.
func ClassWord(class uint32) string {
	if k := classOf(class); k != nil {
		return k.word
	}
	return ""
}

// Named returns the object with an OID, also one of the system's; or nil.
func (c *Catalog) Named(class, oid uint32) *Entry {
	o := c.named[oid]
	if oid < FirstUserOID {
		o = c.systemNamed().byOID[oid]
	} else if oid == textsearch.UnaccentDictionary {
		o = c.unaccentEntry()
	}
	if o == nil || o.Class != class {
		return nil
	}
	return o
}

// AllNamed returns those that users have made, in the order of OIDs.
func (c *Catalog) AllNamed() []*Entry { return sortedValues(c.named) }

// NamedIn returns the object of a name in a schema, or nil.
func (c *Catalog) NamedIn(class, schema uint32, name string) *Entry {
	if schema == PgCatalogOID {
		return c.systemNamed().byName[objectName{class, name}]
	}
	if o := c.unaccentEntry(); o != nil && o.Class == class && o.Schema == schema && o.Name == name {
		return o
	}
	for _, o := range c.named { // in any order: one has the name
		if o.Class == class && o.Schema == schema && o.Name == name {
			return o
		}
	}
	return nil
}

// ResolveNamed returns the object that a name, with or without a schema, means under a search path; or nil.
func (c *Catalog) ResolveNamed(class uint32, path, name []string) *Entry {
	last := name[len(name)-1]
	switch {
	case len(name) > 1:
		path = name[len(name)-2 : len(name)-1]
	case !slices.Contains(path, "pg_catalog"):
		path = append([]string{"pg_catalog"}, path...)
	}
	for _, schema := range path {
		if s := c.Schema(schema); s != nil && c.NamedIn(class, s.OID, last) != nil {
			return c.NamedIn(class, s.OID, last)
		}
	}
	return nil
}

// NameOf is the name of an object as a search path requires it.
func (c *Catalog) NameOf(o *Entry, path []string) string {
	if found := c.ResolveNamed(o.Class, path, []string{o.Name}); found != nil && found.OID == o.OID {
		return QuoteIdent(o.Name)
	}
	return QualifiedName(c.schemas[o.Schema].Name, o.Name)
}

// NewNamed gives an object its OID, and adds it.
func (e *Edit) NewNamed(o *Entry) *Entry {
	o.OID = e.NewOID()
	e.named[o.OID] = o
	return o
}

// Named returns a user's object for change.
func (e *Edit) Named(oid uint32) *Entry {
	if _, changed := e.named[oid]; !changed {
		e.named[oid] = new(*e.base.named[oid])
	}
	return e.named[oid]
}

// DropNamed drops an object. What uses it is the caller's to drop.
func (e *Edit) DropNamed(o *Entry) {
	e.named[o.OID] = nil
	e.dropComments(o.Class, o.OID)
}

// withNamed returns objects with some changed.
func withNamed(all, changed map[uint32]*Entry) map[uint32]*Entry {
	if len(changed) == 0 {
		return all
	}
	next := map[uint32]*Entry{}
	maps.Copy(next, all)
	maps.Copy(next, changed)
	maps.DeleteFunc(next, func(_ uint32, o *Entry) bool { return o == nil })
	return next
}

// named writes the rows of an object, which may be nil.
func (w *rowWriter) named(o *Entry) {
	if o == nil {
		return
	}
	k := classOf(o.Class)
	w.add(k.table, append([]types.Value{number(o.OID), text(o.Name), number(o.Schema), number(o.Owner)}, k.write(w, o)...)...)
	w.depend(o.Class, o.OID, 0, PgNamespaceOID, o.Schema, 0, 'n')
}

// readRow makes an object of its row.
func (k *namedClass) readRow(l *loader, v []types.Value) (*Entry, error) {
	o := &Entry{Class: k.oid, OID: oidOf(v[0]), Name: stringOf(v[1]), Schema: oidOf(v[2]), Owner: oidOf(v[3])}
	return o, k.read(l, o, v[4:])
}

// readNamed reads the objects that have changed.
func (l *loader) readNamed() error {
	for i := range namedClasses {
		k := &namedClasses[i]
		err := l.changed(strings.Join(k.table.columns, ", "), k.table.name+" ON oid = relation AND oid >= 16384", func(v []types.Value) error {
			o, err := k.readRow(l, v)
			o.Version, l.named[o.OID] = l.versions[o.OID], o
			delete(l.relations, o.OID)
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}
