package largeobject

import (
	"cmp"
	"fmt"
	"math"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

const (
	pageBytes = 2048 // LOBLKSIZE
	sizeMax   = math.MaxInt32 * pageBytes
)

// object is a large object. Pages may be short or missing: what they lack before the end is zeros.
type object struct {
	Host
	oid types.Value
}

func create(h Host, oid types.Value, data []byte) (types.Value, error) {
	sql, wanted := "INSERT INTO pg_catalog.pg_largeobject_metadata VALUES ($1, $2, $3)", oid.Int64() != 0
	if !wanted {
		sql += " ON CONFLICT DO NOTHING" // a dump may have brought one with the number
	}
	for {
		if !wanted {
			n, err := h.NewOID()
			if err != nil {
				return oid, err
			}
			oid = types.IntValue(int64(n))
		}
		if rows, err := h.System(sql+" RETURNING oid", oid, types.IntValue(int64(h.Role())), types.ACLValue(h.DefaultACL())); err != nil {
			return oid, err
		} else if len(rows) > 0 {
			return oid, object{h, oid}.write(0, data)
		}
	}
}

// check tells why the object cannot be opened in a mode, or, with none, be dropped.
func (o object) check(mode int64) error {
	rows, err := o.System("SELECT lomowner, lomacl FROM pg_catalog.pg_largeobject_metadata WHERE oid = $1", o.oid)
	if err == nil && len(rows) == 0 {
		return o.errMissing()
	}
	needed := map[int64]acl.Rights{invRead: acl.Select, invWrite: acl.Select | acl.Update, invRead | invWrite: acl.Select | acl.Update}[mode&(invRead|invWrite)]
	if err != nil || o.May(uint32(rows[0][0].Int64()), types.ACLOf(rows[0][1]), needed) {
		return err
	}
	if needed == 0 {
		return pgerr.New(pgerr.InsufficientPrivilege, "must be owner of large object %d", o.oid.Int64())
	}
	return pgerr.New(pgerr.InsufficientPrivilege, "permission denied for large object %d", o.oid.Int64())
}

// hold keeps others from dropping the object, whose new pages would outlast it. They may have done so since the transaction's snapshot.
func (o object) hold() error {
	defer o.BeyondSnapshot()()
	rows, err := o.System("SELECT FROM pg_catalog.pg_largeobject_metadata WHERE oid = $1 FOR KEY SHARE", o.oid)
	if err == nil && len(rows) == 0 {
		return o.errMissing()
	}
	return err
}

func (o object) errMissing() error {
	return pgerr.New(pgerr.UndefinedObject, "large object %d does not exist", o.oid.Int64())
}

func checkTarget(of string, at int64) error {
	if at < 0 || at > sizeMax {
		return pgerr.New(pgerr.InvalidParameterValue, "invalid large object %s target: %d", of, at)
	}
	return nil
}

func (o object) unlink() error {
	defer o.BeyondSnapshot()()
	if err := o.check(0); err != nil {
		return err
	}
	return o.drop()
}

func (o object) drop() error {
	if err := o.dropComment(); err != nil {
		return err
	}
	if _, err := o.System("DELETE FROM pg_catalog.pg_largeobject_metadata WHERE oid = $1", o.oid); err != nil {
		return err
	}
	return o.dropFrom(0)
}

// dropComment changes the schema, and so looks first whether there is one.
func (o object) dropComment() error {
	rows, err := o.System("SELECT FROM pg_catalog.pg_description WHERE objoid = $1 AND classoid = 'pg_catalog.pg_largeobject'::regclass", o.oid)
	if len(rows) > 0 {
		_, err = o.SystemOnce(fmt.Sprintf("COMMENT ON LARGE OBJECT %d IS NULL", o.oid.Int64()))
	}
	return err
}

func (o object) dropFrom(page int64) error {
	_, err := o.System("DELETE FROM pg_catalog.pg_largeobject WHERE loid = $1 AND pageno >= $2", o.oid, types.IntValue(page))
	return err
}

func (o object) size() (int64, error) {
	rows, err := o.System("SELECT pageno, data FROM pg_catalog.pg_largeobject WHERE loid = $1 ORDER BY pageno DESC LIMIT 1", o.oid)
	if len(rows) == 0 {
		return 0, err
	}
	return rows[0][0].Int64()*pageBytes + int64(len(rows[0][1].Bytes)), err
}

func (o object) get(at, n int64) (types.Value, error) {
	if n < 0 {
		return types.Value{}, pgerr.New(pgerr.InvalidParameterValue, "requested length cannot be negative")
	}
	if err := cmp.Or(o.check(invRead), checkTarget("seek", at)); err != nil {
		return types.Value{}, err
	}
	data, err := o.read(at, n)
	return types.BlobValue(data), err
}

func (o object) read(at, n int64) ([]byte, error) {
	size, err := o.size()
	if n = min(n, size-at); err != nil || n <= 0 {
		return []byte{}, err
	} else if n > types.ValueBytesMax {
		return nil, pgerr.New(pgerr.ProgramLimitExceeded, "large object read request is too large")
	}
	first := at / pageBytes
	rows, err := o.System("SELECT pageno, data FROM pg_catalog.pg_largeobject WHERE loid = $1 AND pageno BETWEEN $2 AND $3",
		o.oid, types.IntValue(first), types.IntValue((at+n-1)/pageBytes))
	data := make([]byte, at%pageBytes+n)
	for _, row := range rows {
		copy(data[(row[0].Int64()-first)*pageBytes:], row[1].Bytes)
	}
	return data[at%pageBytes:], err
}

func (o object) put(at int64, data []byte) error {
	if err := cmp.Or(o.check(invWrite), checkTarget("seek", at)); err != nil {
		return err
	} else if err := o.hold(); err != nil {
		return err
	}
	return o.write(at, data)
}

func (o object) write(at int64, data []byte) (err error) {
	if at+int64(len(data)) > sizeMax {
		return pgerr.New(pgerr.InvalidParameterValue, "invalid large object write request size: %d", len(data))
	}
	for len(data) > 0 && err == nil {
		n := min(int64(len(data)), pageBytes-at%pageBytes)
		err = o.writePage(at, data[:n], pageBytes)
		at, data = at+n, data[n:]
	}
	return err
}

// writePage writes within one page, and keeps so much of what follows there.
func (o object) writePage(at int64, data []byte, keep int64) error {
	before := at % pageBytes
	_, err := o.System(`INSERT INTO pg_catalog.pg_largeobject AS o VALUES ($1, $2, $3) ON CONFLICT (loid, pageno) DO UPDATE
		SET data = overlay(excluded.data PLACING substring(o.data FOR $4::int) FROM 1) || substring(o.data FROM $5::int FOR $6::int)`,
		o.oid, types.IntValue(at/pageBytes), types.BlobValue(append(make([]byte, before), data...)),
		types.IntValue(before), types.IntValue(before+int64(len(data))+1), types.IntValue(keep))
	return err
}

func (o object) truncate(size int64) error {
	if err := checkTarget("truncation", size); err != nil {
		return err
	}
	if err := o.dropFrom(size/pageBytes + 1); err != nil {
		return err
	}
	return o.writePage(size, nil, 0)
}
