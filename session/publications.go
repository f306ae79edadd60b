package session

import (
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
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
	for _, r := range cat.Relations() {
		if cat.PublishedAs(x, r) != r || r.Key != nil && !x.Definition.(*catalog.Publication).ViaRoot {
			continue
		}
		row := builtin.Row{"relid": types.IntValue(int64(r.OID))}
		row["qual"], row["attrs"] = cat.PublishedPart(x, r).Values()
		rows = append(rows, row)
	}
	return rows, nil
}
