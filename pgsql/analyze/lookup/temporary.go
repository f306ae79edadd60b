package lookup

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/tree"
	"polyreme/pgwire/pgerr"
)

// IsOwnTemporary tells whether a statement means its session's schema of temporary
// relations by the name.
func (l *Names) IsOwnTemporary(name string) bool {
	return name == catalog.TemporaryAlias || name != "" && name == l.Temporary
}

// IsTemporaryName tells whether a schema is one of temporary relations.
func IsTemporaryName(schema string) bool {
	_, ok := catalog.TemporaryNumber(schema)
	return ok
}

// IsOthers tells whether the relation is a temporary one of another session.
func (l *Names) IsOthers(r *catalog.Relation) bool {
	return r.IsTemporary() && r.SchemaName != l.Temporary
}

// IsTemporarySequence tells whether the argument of nextval is a sequence that only
// this session has. Those of other sessions are refused.
func (l *Names) IsTemporarySequence(arg tree.Expr) bool {
	k, ok := arg.(*tree.Const)
	if !ok || k.Val.IsNull() {
		return false
	}
	r := l.Catalog.RelationByOID(uint32(k.Val.Int64()))
	if r != nil && l.planning && l.IsOthers(r) {
		l.Fail(-1, errOthers())
	}
	return r != nil && r.IsTemporary()
}

// CheckOthers refuses to use temporary relations of other sessions.
func (l *Names) CheckOthers() {
	if slices.ContainsFunc(l.Found.Relations, l.IsOthers) {
		l.Fail(-1, errOthers())
	}
}

// CheckLocalViews fails if the text of a local view among some relations would mean other tables or columns in this catalog, as it may in that of an old snapshot.
func (l *Names) CheckLocalViews(among []*catalog.Relation) {
	for _, r := range among {
		if r.IsLocal() && r.View != nil && !l.Catalog.HasNamesOf(l.Catalog.Local().Followed(), r.View) {
			l.Fail(-1, pgerr.New(pgerr.UndefinedTable, "a relation that view \"%s\" reads was concurrently altered", r.Name))
		}
	}
}

func errOthers() *pgerr.Error {
	return pgerr.New(pgerr.FeatureNotSupported, "cannot access temporary tables of other sessions")
}
