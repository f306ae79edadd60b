package sqlfsm

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/readers"
	"polyreme/sqlfsm/sqlite"
)

// Comparing replicas
//
// Nodes that have applied the same log have the same data. The leader has them prove it,
// one part of a table after the other: an entry (OpDigest) names the rows, each node
// digests them when it comes to that place in the log, and the digests are compared
// (cluster/compare.go). A table that no entry has written since it was digested is left out.

const (
	// So much one entry reads, which takes some milliseconds. The entry says so itself: the
	// nodes may be of several releases.
	digestRowsMax  = 2048
	digestBytesMax = 1 << 20

	digestsKept = 16 // until they are asked for
)

// digested is a part of a table that an entry had digested.
type digested struct {
	index raftlog.Index
	sum   [raftlog.DigestBytes]byte
	table string
	next  types.Value // the rowid that the next part comes after, or for an index the packed entry
	whole bool        // there is no next part
}

// digests are those of the last parts, and with them how far the comparison is: a new
// leader goes on with it.
type digests struct {
	mu    sync.Mutex // guards all below
	last  []digested
	began map[string]raftlog.Index // where the newest reading of each table has begun
}

func (d *digests) note(part digested, first bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.last) == digestsKept {
		d.last = append(d.last[:0], d.last[1:]...)
	}
	d.last = append(d.last, part)
	if d.began == nil {
		d.began = map[string]raftlog.Index{}
	}
	if first {
		d.began[part.table] = part.index
	}
}

// newest returns the part that was digested last.
func (d *digests) newest() digested {
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.last) == 0 {
		return digested{whole: true}
	}
	return d.last[len(d.last)-1]
}

// digest digests the part of a table that the entry names. A table that was dropped
// meanwhile has none.
func (a *applier) digest(e *raftlog.Entry) (raftlog.Result, error) {
	params := e.Operations[0].Params
	if len(params) == 4 && params[1].Kind == types.Blob && a.format.Has(raftlog.TreeWrites) {
		return a.digestIndex(params)
	}
	if len(params) != 4 || params[0].Kind != types.Text || slices.ContainsFunc(params[1:], func(v types.Value) bool { return v.Kind != types.Int }) {
		return failed(0, pgerr.New(pgerr.ProtocolViolation, "digest of something else than rows of a table")), nil
	}
	if err := a.use(nil); err != nil { // virtual columns call functions
		return raftlog.Result{}, err
	}
	after := params[1].Int64()
	part := digested{index: a.where.index, table: string(params[0].Bytes), next: params[1], whole: true}
	known, err := tableNames(a.writer.conn, part.table)
	if err != nil {
		return raftlog.Result{}, err
	}
	if len(known) == 1 {
		if err := part.read(a.writer.conn, params[2].Int64(), params[3].Int64()); err != nil {
			return raftlog.Result{}, err
		}
	}
	a.store.digests.note(part, after == math.MinInt64)
	return raftlog.Result{Status: raftlog.Applied}, nil
}

// read digests the rows after part.next, up to a number of rows and bytes.
func (part *digested) read(conn *sqlite.Conn, rowsMax, bytesMax int64) (err error) {
	if part.table == schemaTable {
		part.sum, err = tableDigest(conn, part.table)
		return err
	}
	stmt, err := conn.Prepare("SELECT rowid, * FROM " + sqlite.Quote(part.table) + " WHERE rowid > ?1 ORDER BY rowid")
	if err != nil {
		return err
	}
	defer stmt.Release()
	if err := stmt.Bind(1, part.next); err != nil {
		return err
	}
	digester := raftlog.NewDigester()
	row := make([]types.Value, stmt.ColumnCount())
	for rows, bytes := int64(0), int64(0); ; rows++ {
		more, err := stmt.Step()
		if err != nil {
			return err
		}
		part.whole = !more
		if !more || rows >= rowsMax || bytes >= bytesMax {
			copy(part.sum[:], digester.Sum(nil, len(row), 0))
			return nil
		}
		for i := range row {
			row[i] = stmt.Column(i)
			bytes += int64(len(row[i].Bytes))
		}
		part.next = row[0]
		digester.Row(row)
	}
}

// NextDigest returns the operation that has every node digest the next part of the data,
// or nil when all that has changed was digested.
func (s *Store) NextDigest(ctx context.Context) (*raftlog.Operation, error) {
	last := s.digests.newest()
	if !last.whole {
		return digestOperation(last.table, last.next), nil
	}
	r, err := s.Reader(ctx)
	if err != nil {
		return nil, err
	}
	defer r.Release()
	tables, err := tableNames(r.Conn, "")
	if err == nil && s.Version().Has(raftlog.TreeWrites) {
		tables, err = withIndexes(r.Conn, tables)
	}
	if err != nil {
		return nil, r.Err(err)
	}
	if last.table == "" && s.config.Database != 0 { // it may be open for a short time only
		last.table = tables[int(r.Index)%len(tables)]
	}
	for _, table := range tables {
		if written, unknown := s.sinceDigest(table); table > last.table && (written || unknown) {
			return firstDigest(table), nil
		}
	}
	idle := last.index == r.Index // nothing but the comparison is going on
	for _, table := range tables {
		if written, unknown := s.sinceDigest(table); written || unknown && !idle {
			return firstDigest(table), nil
		}
	}
	return nil, nil
}

// sinceDigest tells whether a table was written since it was digested. That is unknown for one that has not been digested, and for
// the state machine's own tables, which every entry may write.
func (s *Store) sinceDigest(table string) (written, unknown bool) {
	s.digests.mu.Lock()
	began, digested := s.digests.began[table]
	s.digests.mu.Unlock()
	if !digested || strings.HasPrefix(table, "polyreme_") {
		return false, true
	}
	table, _, _ = strings.Cut(table, indexSeparator)
	relation, _ := catalog.TableOID(table) // 0 stands for all tables of the catalog
	return s.Written(relation) > began, false
}

func firstDigest(table string) *raftlog.Operation {
	if strings.Contains(table, indexSeparator) {
		return digestOperation(table, raftlog.Packed(nil))
	}
	return digestOperation(table, types.IntValue(math.MinInt64))
}

func digestOperation(table string, after types.Value) *raftlog.Operation {
	return &raftlog.Operation{Kind: raftlog.OpDigest, Params: []types.Value{
		types.TextValue(table), after, types.IntValue(digestRowsMax), types.IntValue(digestBytesMax),
	}}
}

// DigestAt returns what the OpDigest at an index gave here, or nil where that is not known.
func (s *Store) DigestAt(index raftlog.Index) []byte {
	s.digests.mu.Lock()
	defer s.digests.mu.Unlock()
	for _, part := range s.digests.last {
		if part.index == index {
			return part.sum[:]
		}
	}
	return nil
}

// Diverged stops the state machine: most others have another digest at the index.
func (s *Store) Diverged(index raftlog.Index) {
	s.digests.mu.Lock()
	table := ""
	for _, part := range s.digests.last {
		if part.index == index {
			table = part.table
		}
	}
	s.digests.mu.Unlock()
	_ = s.fatal(fmt.Errorf("%w in table %s at entry %d", raftlog.ErrDiverged, table, index))
	s.readers.EndWhere(errDamagedReader, func(*readers.Lease) bool { return true })
}
