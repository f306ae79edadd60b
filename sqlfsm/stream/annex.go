package stream

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"

	"polyreme/logical/changes"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// Records that have come ahead of their entry
//
// They stay in the tree that has received them. The entry only reserves their LSNs, and notes in polyreme_annex where they are. So between two
// chunks of polyreme_change there can be a gap, which one or more annexes fill. A tree that no annex names is dropped like any abandoned build.
//
// These records name a table by its OID. Which publications have that table is known only at the commit, so the annex has the numbers of the definitions.
const annexTable = `CREATE TABLE IF NOT EXISTS polyreme_annex(
	lsn INTEGER PRIMARY KEY, tree TEXT NOT NULL, place INTEGER NOT NULL, bytes INTEGER NOT NULL, numbers BLOB NOT NULL) STRICT`

// AnnexShape defines such a tree. The place of a chunk is one more than the bytes before it.
const AnnexShape = "(records, place INTEGER PRIMARY KEY)"

// Annex is the records of a transaction between two of its statements of DDL.
type Annex struct {
	Place, Bytes int64
	Tables       []uint32
}

// Operation returns the one that adds an annex in the first tree of a build to the stream.
func (a Annex) Operation(build uint64) raftlog.Operation {
	op := raftlog.Operation{Kind: raftlog.OpAnnex, Stage: build, Params: []types.Value{types.IntValue(a.Place), types.IntValue(a.Bytes)}}
	for _, oid := range a.Tables {
		op.Params = append(op.Params, types.IntValue(int64(oid)))
	}
	return op
}

var errMalformedAnnex = pgerr.New(pgerr.ProtocolViolation, "an annex of the change stream is malformed")

// Annex applies that operation.
func (c *Writer) Annex(tree string, params []types.Value) error {
	if len(params) < 2 || params[1].Int64() < 0 {
		return errMalformedAnnex
	}
	c.annexed = true
	if !c.isOn() || params[1].Int64() == 0 {
		return nil
	}
	numbers := map[int64]int64{}
	for _, oid := range params[2:] {
		t, err := c.Table(catalog.TablePhysical(uint32(oid.Int64())))
		if t == nil {
			return cmp.Or(err, error(errMalformedAnnex))
		}
		numbers[oid.Int64()] = t.Number
	}
	encoded, err := json.Marshal(numbers)
	if c.beginOnce(); err == nil && len(c.records) > 0 {
		err = c.write(0)
	}
	if err != nil {
		return err
	}
	err = errors.Join(c.conn.Exec(annexTable),
		c.run("INSERT INTO polyreme_annex VALUES (?1, ?2, ?3, ?4, ?5)", types.IntValue(c.lsn()), types.TextValue(tree), params[0], params[1], types.BlobValue(encoded)))
	c.state.offset += params[1].Int64()
	return err
}

// trimAnnexes forgets those that begin before an LSN.
func trimAnnexes(conn *sqlite.Conn, before types.Value) error {
	if exists, err := conn.HasTable("polyreme_annex"); !exists {
		return err
	}
	return conn.Run("DELETE FROM polyreme_annex WHERE lsn < ?1", before)
}

// Needs tells whether a tree has records of the stream.
func Needs(conn *sqlite.Conn, tree string) (bool, error) {
	if exists, err := conn.HasTable("polyreme_annex"); !exists {
		return false, err
	}
	row, err := conn.QueryRow("SELECT 1 FROM polyreme_annex WHERE tree = ?1", types.TextValue(tree))
	return row != nil, err
}

// annexedChunk returns the chunk at an LSN within a gap, and the numbers of the definitions of its tables.
func annexedChunk(conn *sqlite.Conn, lsn int64) (records []byte, numbers map[int64]int64, err error) {
	errMissing := fmt.Errorf("%w: the change stream lacks the records at %v", raftlog.ErrCorrupt, changes.LSN(lsn))
	annex, err := conn.QueryRow("SELECT tree, place + ?1 - lsn, numbers FROM polyreme_annex WHERE lsn <= ?1 AND ?1 < lsn + bytes ORDER BY lsn DESC", types.IntValue(lsn))
	if annex == nil {
		return nil, nil, cmp.Or(err, errMissing)
	}
	chunk, err := conn.QueryRow("SELECT records FROM "+string(annex[0].Bytes)+" WHERE place = ?1", annex[1])
	if chunk == nil || len(chunk[0].Bytes) == 0 {
		return nil, nil, cmp.Or(err, errMissing)
	}
	err = json.Unmarshal(annex[2].Bytes, &numbers)
	return chunk[0].Bytes, numbers, err
}
