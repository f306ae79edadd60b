package subscription

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"polyreme/logical/changes"
	"polyreme/logical/publisher"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/quote"
	"polyreme/pgwire/copyfmt"
	"polyreme/pgwire/pgerr"
)

// The first copy
//
// A worker with tables to copy takes a snapshot at the publisher, and applies the stream up to the snapshot's LSN. There it stops, copies
// the tables one after the other, and goes on. So no change is applied twice or left out.
//
// A table is copied in the order of its key, in pieces. Each piece is a commit, which stores the last key as the origin's mark. The snapshot ends
// with its connection, so the next attempt has a later one. On the way there it applies the stream to the part that has been copied: inserts
// arrive, and changes of rows that are not here find nothing. The table then has some of the snapshot's rows, among them all up to the mark, and
// the copy goes on after the mark and passes over the rows that are there. Only an UPDATE of the key can bring a row that is not here before the
// mark, so the mark goes back to the beginning at such an UPDATE.
//
// A table without a key at both servers is copied in one transaction.

// pieceBytes is how much of a table is written at once.
const pieceBytes = 2 << 20

// firstCopy is the part of an attempt that copies.
type firstCopy struct {
	snapshot *publisher.Conn // nil when there is nothing to copy
	taken    changes.LSN     // the snapshot's
	copying  *publisher.Name // the table that is being copied, or nil
	mark     mark
	marked   bool // The mark has changed since the last commit.
}

// mark is how far the copy of a table is. Only one table is ever partly copied.
type mark struct {
	Table uint32
	Key   []string // the columns
	After []string // their values in the last row; nil at the beginning
}

// String is the mark as the origin keeps it.
func (m *mark) String() string {
	text, _ := json.Marshal(m) // It has nothing but texts and a number.
	return string(text)
}

// uncopied returns the tables that are not ready, with the one that is partly copied first.
func (a *attempt) uncopied() (tables []*catalog.Relation) {
	for _, state := range []byte{catalog.TableCopies, catalog.TableWaits} {
		for _, oid := range slices.Sorted(maps.Keys(a.origin.Tables)) {
			if r := a.catalog.RelationByOID(oid); r != nil && a.origin.Tables[oid] == state {
				tables = append(tables, r)
			}
		}
	}
	return tables
}

// takeSnapshot takes one if there are tables to copy. The stream has begun, so nobody else can move the slot beyond the snapshot.
func (a *attempt) takeSnapshot(ctx context.Context) (err error) {
	if a.uncopied() == nil {
		return nil
	}
	if a.origin.Mark != "" {
		if err := json.Unmarshal([]byte(a.origin.Mark), &a.mark); err != nil {
			return err
		}
	}
	if a.snapshot, err = a.connect(ctx); err == nil {
		a.taken, err = a.snapshot.TakeSnapshot(ctx)
	}
	return err
}

func (a *attempt) endSnapshot() {
	if a.snapshot != nil {
		a.snapshot.Close()
		a.snapshot = nil
	}
}

// watchKey takes the mark back if a change gives a row of its table another key.
func (a *attempt) watchKey(t *table, m *publisher.Message) {
	if m.Old == nil || m.New == nil || a.mark.After == nil || t.local.OID != a.mark.Table || a.origin.Tables[a.mark.Table] != catalog.TableCopies {
		return
	}
	if slices.ContainsFunc(a.mark.Key, func(column string) bool {
		i := slices.Index(t.Columns, column)
		return i < 0 || m.New[i].Form != publisher.Unchanged && !bytes.Equal(m.Old[i].Bytes, m.New[i].Bytes)
	}) {
		a.mark.After, a.marked = nil, true
	}
}

// copyIfDue copies the tables if all transactions before the snapshot have come. next is an LSN before which no further one commits.
func (a *attempt) copyIfDue(ctx context.Context, next changes.LSN) (err error) {
	if a.snapshot == nil || next < a.taken {
		return nil
	}
	if err := a.commit(ctx, a.taken); err != nil {
		return err
	}
	if a.catalog, err = a.db.Catalogs.Newest(ctx); err != nil {
		return err
	}
	for _, r := range a.uncopied() {
		a.copying = &publisher.Name{Schema: r.SchemaName, Table: r.Name}
		a.note(func(s *Status) { s.Copying = r.OID })
		if err := a.copyTable(ctx, r); err != nil {
			return err
		}
	}
	a.copying = nil
	a.note(func(s *Status) { s.Copying = 0 })
	a.endSnapshot()
	return nil
}

// tableCopy writes the rows of one table.
type tableCopy struct {
	*attempt
	source  *publisher.Table
	resumes bool // The table may have some of the rows.

	piece   []byte              // in the text format of COPY
	pending [][]publisher.Datum // the same rows, if the copy resumes
}

func (a *attempt) copyTable(ctx context.Context, r *catalog.Relation) error {
	source, err := a.snapshot.Describe(ctx, *a.copying, a.def.Publications)
	if err != nil {
		return err
	}
	source.Columns = slices.DeleteFunc(source.Columns, func(name string) bool { // Both servers compute such a column.
		return slices.Contains(source.Generated, name) && (r.Column(name) == nil || r.Column(name).Generated != 0)
	})
	if err := checkColumns(r, source.Columns); err != nil {
		return err
	}
	if len(uniqueWithin(r, source.Key)) != len(source.Key) {
		source.Key = nil
	}
	c := &tableCopy{attempt: a, source: source, resumes: a.origin.Tables[r.OID] == catalog.TableCopies}
	switch {
	case c.resumes && source.Key == nil:
		return pgerr.New(pgerr.ObjectNotInPrerequisiteState, "the copy cannot go on, because the table has lost its key").WithHint("Give it the same key at both servers again.")
	case !c.resumes || a.mark.Table != r.OID || !slices.Equal(a.mark.Key, source.Key):
		a.mark = mark{Table: r.OID, Key: source.Key}
	}
	a.log.Info("a table of a subscription is copied", "table", source.Name.String(), "resumed", a.mark.After != nil)
	if err := a.snapshot.Rows(ctx, source, a.mark.After, func(row [][]byte) error { return c.add(ctx, row) }); err != nil {
		return err
	}
	if err := c.write(ctx); err != nil {
		return err
	}
	a.mark = mark{Table: r.OID}
	return c.commitAs(ctx, catalog.TableReady)
}

var copyText = &copyfmt.Options{Delimiter: '\t', Null: `\N`}

func (c *tableCopy) add(ctx context.Context, row [][]byte) error {
	for i, value := range row {
		if i > 0 {
			c.piece = append(c.piece, copyText.Delimiter)
		}
		c.piece = copyfmt.AppendText(c.piece, value, copyText)
	}
	if c.piece = append(c.piece, '\n'); c.resumes {
		tuple := make([]publisher.Datum, len(row))
		for i, value := range row {
			tuple[i] = publisher.Datum{Form: publisher.Text, Bytes: bytes.Clone(value)}
		}
		c.pending = append(c.pending, tuple)
	}
	if len(c.piece) < pieceBytes {
		return nil
	}
	if err := c.write(ctx); err != nil || c.source.Key == nil {
		return err
	}
	c.mark.After = nil
	for _, column := range c.source.Key {
		c.mark.After = append(c.mark.After, string(row[slices.Index(c.source.Columns, column)]))
	}
	return c.commitAs(ctx, catalog.TableCopies)
}

// write writes the piece. If the table has some of its rows, it inserts the others one by one.
func (c *tableCopy) write(ctx context.Context) error {
	piece, pending, into := c.piece, c.pending, c.source.SQL()
	if c.piece, c.pending = c.piece[:0], nil; len(c.source.Columns) > 0 {
		into += " (" + publisher.List(c.source.Columns, quote.Ident) + ")"
	}
	err := c.session.Copy(ctx, "COPY "+into+" FROM STDIN", piece)
	if !c.resumes || pgerr.Code(err) != pgerr.UniqueViolation {
		return err
	}
	c.session.Rollback()
	params := make([]string, len(c.source.Columns))
	for i := range params {
		params[i] = fmt.Sprint("$", i+1)
	}
	sql := "INSERT INTO " + into + " OVERRIDING SYSTEM VALUE VALUES (" + strings.Join(params, ", ") + ") ON CONFLICT (" + publisher.List(c.source.Key, quote.Ident) + ") DO NOTHING"
	for _, row := range pending {
		if err := c.session.Change(ctx, sql, row); err != nil {
			return err
		}
	}
	return nil
}

// commitAs commits what has been written, with the mark and a state of the table.
func (c *tableCopy) commitAs(ctx context.Context, state byte) error {
	c.origin.Tables[c.mark.Table], c.marked = state, true
	if err := c.commit(ctx, c.taken); err != nil {
		return err
	}
	c.note(func(s *Status) { s.Failure = nil })
	return nil
}
