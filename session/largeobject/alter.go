package largeobject

import (
	"fmt"

	"polyreme/pgsql/ddl"
	"polyreme/pgsql/types"
)

// alterRows is how many objects are read and locked at once.
const alterRows = 1000

// Alter does what DDL asks for.
func Alter(h Host, c ddl.LargeObjectChange) error {
	const query = "SELECT oid, lomowner, lomacl FROM pg_catalog.pg_largeobject_metadata WHERE %s AND oid > %d::oid ORDER BY oid LIMIT %d FOR NO KEY UPDATE"
	for after := int64(0); ; {
		rows, err := h.SystemOnce(fmt.Sprintf(query, c.Where, after, alterRows))
		if err == nil && len(rows) == 0 && after == 0 {
			return c.Missing
		}
		for i := 0; err == nil && i < len(rows); i++ {
			after = rows[i][0].Int64()
			err = object{h, rows[i][0]}.alter(ddl.LargeObject{Owner: uint32(rows[i][1].Int64()), ACL: types.ACLOf(rows[i][2])}, c.Change)
		}
		if err != nil || len(rows) < alterRows {
			return err
		}
	}
}

func (o object) alter(was ddl.LargeObject, change func(*ddl.LargeObject) error) error {
	is := was
	switch err := change(&is); {
	case err != nil:
		return err
	case is.Dropped:
		return o.drop()
	case is.Owner == was.Owner && types.ACLValue(is.ACL).Identical(types.ACLValue(was.ACL)):
		return nil
	}
	_, err := o.System("UPDATE pg_catalog.pg_largeobject_metadata SET lomowner = $2, lomacl = $3 WHERE oid = $1", o.oid, types.IntValue(int64(is.Owner)), types.ACLValue(is.ACL))
	return err
}
