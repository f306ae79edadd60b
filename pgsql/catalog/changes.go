package catalog

import (
	"cmp"
	"maps"
	"slices"

	"polyreme/pgsql/types"
)

// changes are the objects in which one version of the schema differs from the one
// before, by OID; a nil value is a dropped object.
type changes struct {
	schemas    map[uint32]*Schema
	relations  map[uint32]*Relation
	types      map[types.OID]*Type // those that schemas declare, without their arrays
	functions  map[uint32]*Function
	extensions map[uint32]*Extension
	entities   map[uint32]*Entity
	comments   map[uint32][]comment // all those on what has the OID
	grants     map[uint32][]grant   // the same
	shared     *Shared              // nil where it stays
	authority                       // all defaults; versions are 0 where they stay
}

func newChanges() changes {
	return changes{
		schemas: map[uint32]*Schema{}, relations: map[uint32]*Relation{}, types: map[types.OID]*Type{}, functions: map[uint32]*Function{},
		extensions: map[uint32]*Extension{}, entities: map[uint32]*Entity{}, comments: map[uint32][]comment{}, grants: map[uint32][]grant{},
	}
}

// comment is a row of pg_description.
type comment struct {
	class uint32
	sub   int32
	text  string
}

// setComment puts c in its place among the comments on an object, or takes the one
// there away where c has no text.
func setComment(comments []comment, c comment) []comment {
	i, found := slices.BinarySearchFunc(comments, c, func(a, b comment) int {
		return cmp.Or(cmp.Compare(a.class, b.class), cmp.Compare(a.sub, b.sub))
	})
	if found {
		comments = slices.Delete(comments, i, i+1)
	}
	if c.text == "" {
		return comments
	}
	return slices.Insert(comments, i, c)
}

// with returns the schema with the changes made. It shares with c what they do not
// touch.
func (c *Catalog) with(by *changes, version uint64, nextOID uint32) *Catalog {
	next := &Catalog{
		Version: version, NextOID: nextOID, Level: c.Level, entities: c.entities.with(by.entities),
		schemas: c.schemas, schemaNames: c.schemaNames, Shared: c.Shared, authority: c.authority, grants: c.grants.next(), extensions: c.extensions,
		relations: c.relations.next(), types: c.types.next(), comments: c.comments.next(),
		relationNames: c.relationNames.next(), typeNames: c.typeNames.next(),
		functions: c.functions.next(), functionNames: c.functionNames.next(),
		constraintHome: c.constraintHome.next(), constraintUses: c.constraintUses.next(),
		dependents: dependents{c.referencing.next(), c.viewsOver.next(), c.children.next(), c.ownedSequences.next()},
	}
	if len(by.schemas) > 0 {
		next.schemas = maps.Clone(c.schemas)
		for oid, s := range by.schemas { // in any order: it makes a map
			if s == nil {
				delete(next.schemas, oid)
			} else {
				next.schemas[oid] = s
			}
		}
		next.deriveSchemas()
	}
	// First all that goes, so that its names are free for what comes.
	for oid := range by.relations { // in any order: each has names of its own
		if old := c.relations.get(oid); old != nil && old.Index == nil { // An index goes with its table, but entries of 0.3 may name it.
			next.removeRelation(old)
		}
	}
	for oid := range by.types { // in any order: each has names of its own
		next.removeType(c.types.get(oid))
	}
	for oid := range by.functions { // in any order: each for itself
		next.removeFunction(c.functions.get(oid))
	}
	next.changeExtensions(by.extensions)
	for _, t := range by.types { // in any order: each has names of its own
		next.addType(t)
	}
	for _, r := range by.relations { // in any order: each has names of its own
		if r != nil {
			r.SettleRowID()
			next.addRelation(r)
		}
	}
	for _, f := range by.functions { // in any order: each has its place in the lists
		if f != nil {
			next.addFunction(f)
		}
	}
	for oid, comments := range by.comments { // in any order: it makes a map
		if len(comments) == 0 {
			next.comments.drop(oid)
		} else {
			next.comments.set(oid, comments)
		}
	}
	return next
}

// objects returns the OIDs of those that are changed, made or dropped.
func (by *changes) objects() []uint32 {
	oids := slices.Concat(sortedKeys(by.relations), sortedKeys(by.schemas), sortedKeys(by.functions), sortedKeys(by.extensions), sortedKeys(by.entities))
	for _, oid := range sortedKeys(by.types) {
		oids = append(oids, uint32(oid))
	}
	return oids
}
