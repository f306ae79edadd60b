package session

import (
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// listPublished is pg_get_publication_tables.
func (f *functions) listPublished(args []types.Value) (rows []builtin.Row, err error) {
	cat, _ := (*Session)(f).authority()
	x := cat.Rival(&catalog.Entity{Class: catalog.PgPublicationOID, Name: string(args[0].Bytes)})
	if x == nil {
		return nil, pgerr.New(pgerr.UndefinedObject, "publication \"%s\" does not exist", args[0].Bytes)
	}
	tables := slices.DeleteFunc(slices.Clone(cat.Relations()), func(r *catalog.Relation) bool {
		return cat.PublishedAs(x, r) != r || r.Key != nil && !x.Definition.(*catalog.Publication).ViaRoot
	})
	if cat.Level.Has(level.LockRules) {
		if cat, err = f.outlastDDL(tables); err != nil {
			return nil, err
		}
	}
	for _, r := range tables {
		if r = cat.RelationByOID(r.OID); r == nil {
			continue
		}
		row := builtin.Row{"relid": types.IntValue(int64(r.OID))}
		row["qual"], row["attrs"] = cat.PublishedPart(x, r).Values()
		if row["attrs"].IsNull() && cat.Level.Has(level.Catalogs) { // a subscriber of version 18 would expect generated columns, too
			_, row["attrs"] = x.Definition.(*catalog.Publication).Unlisted(r).Values()
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// outlastDDL waits for the transactions that are dropping or rewriting some tables, and returns the catalog after them.
func (f *functions) outlastDDL(tables []*catalog.Relation) (*catalog.Catalog, error) {
	ctx, items := f.client.Running(), make([]locks.Item, len(tables))
	for i, r := range tables {
		items[i] = locks.OnTable(r.OID, locks.AccessShare)
	}
	if f.client.Contested(items) {
		if err := f.client.Outlast(ctx, items); err != nil {
			return nil, err
		}
	}
	return f.client.Catalog(ctx)
}

// listAllPublished makes the rows of pg_get_publication_tables with an array of names, as PostgreSQL 16 and later have it. A partition is
// left out where one of the publications has its changes as those of an ancestor.
func (f *functions) listAllPublished(args []types.Value) (rows []builtin.Row, err error) {
	cat, _ := (*Session)(f).authority()
	listed := map[uint32]bool{}
	for names := types.ReadArray(args[0].Bytes); names.Next(); {
		own, err := f.listPublished([]types.Value{names.Elem})
		if err != nil {
			return nil, err
		}
		for _, row := range own {
			row["pubid"] = types.IntValue(int64(cat.Rival(&catalog.Entity{Class: catalog.PgPublicationOID, Name: string(names.Elem.Bytes)}).OID))
			rows, listed[uint32(row["relid"].Int64())] = append(rows, row), true
		}
	}
	return slices.DeleteFunc(rows, func(row builtin.Row) bool {
		for r := cat.RelationByOID(uint32(row["relid"].Int64())); r.Bound != nil; r = cat.RelationByOID(r.Parents[0]) {
			if listed[r.Parents[0]] {
				return true
			}
		}
		return false
	}), nil
}
