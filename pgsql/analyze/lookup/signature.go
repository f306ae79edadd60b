package lookup

import (
	"slices"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// SignatureType resolves the type of an argument or a result of a function, which may be a domain,
// a pseudo-type, or the rows of a table. Type modifiers mean nothing there.
func (l *Names) SignatureType(t *ast.TypeName) types.OID {
	if row := l.rowType(t); row != nil && len(t.ArrayBounds) == 0 {
		l.Use(l.Catalog.RelationByOID(row.Relation))
		return row.OID
	}
	oid, _, domain := l.ValueType(t)
	if domain != 0 {
		return domain
	}
	return oid
}

// TypeExists tells whether a type is there, whatever can be done with it.
func (l *Names) TypeExists(t *ast.TypeName) bool {
	name := t.Names[len(t.Names)-1]
	if t.PctType || types.ByName(name) != nil {
		return true
	}
	if len(t.Names) == 1 {
		return l.Catalog.ResolveType(l.Options.SearchPath, name) != nil
	}
	s := l.Catalog.SchemaNamed(l.Options.SearchPath, t.Names[len(t.Names)-2])
	return s == nil || s.System || l.Catalog.Type(s.OID, name) != nil
}

// rowType returns the type of a relation's rows that a name means, or nil.
func (l *Names) rowType(t *ast.TypeName) *catalog.Type {
	name := t.Names[len(t.Names)-1]
	var found *catalog.Type
	switch {
	case t.PctType:
	case len(t.Names) == 1 && types.ByName(name) == nil:
		found = l.Catalog.ResolveType(l.Options.SearchPath, name)
	case len(t.Names) > 1:
		if s := l.Catalog.SchemaNamed(l.Options.SearchPath, t.Names[len(t.Names)-2]); s != nil {
			found = l.Catalog.Type(s.OID, name)
		}
	}
	if found == nil || found.Relation == 0 {
		return nil
	}
	return found
}

// SearchPath is the path that a function sets, for a user whose schema of temporary relations is
// own; nil if it sets none.
func SearchPath(f *catalog.Function, user, own string) []string {
	for _, item := range f.Config {
		if value, ok := strings.CutPrefix(item, "search_path="); ok {
			path := catalog.SplitNames(value)
			if i := slices.Index(path, "$user"); i >= 0 {
				path[i] = user
			}
			return catalog.EffectivePath(path, own)
		}
	}
	return nil
}

// InputNames are the names of the arguments that a call gives.
func InputNames(f *builtin.Function) []string {
	if f.ArgModes == "" {
		return f.ArgNames
	}
	var names []string
	for i, name := range f.ArgNames {
		if m := f.ArgModes[i]; m != 'o' && m != 't' {
			names = append(names, name)
		}
	}
	return names
}

// InBody says where an error is.
func InBody(e *pgerr.Error, f *catalog.Function) *pgerr.Error {
	c := *e
	if c.Position > 0 {
		c.Position, c.InternalPosition, c.InternalQuery = 0, c.Position, f.Body
	}
	c.Where = strings.TrimPrefix(e.Where+"\nSQL function \""+f.Name+"\" during inlining", "\n")
	return &c
}
