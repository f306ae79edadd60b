package sqlfsm

import (
	"context"
	"errors"
	"fmt"

	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// PinPages is Reader for who copies pages. It calls pinned with the number of pages that the state has, while the writer
// stands still: Config.OnPageWritten has been told of all that the state has, and of nothing later.
func (s *Store) PinPages(ctx context.Context, pinned func(pages uint32)) (*Reader, error) {
	r, err := s.Lease(ctx)
	if err != nil {
		return nil, err
	}
	select {
	case s.checkpoint.token <- struct{}{}:
		defer s.checkpoint.unlock()
	case <-ctx.Done():
		r.Release()
		return nil, context.Cause(ctx)
	}
	if err = r.Conn.BeginRead(); err == nil {
		r.Index, r.Schema, err = s.version(r.Conn)
	}
	if err != nil {
		r.Release()
		return nil, err
	}
	pinned(r.Conn.Space().Pages)
	return r, nil
}

// ReadPages returns the bytes of some pages, one after the other.
func (r *Reader) ReadPages(numbers []uint32) ([]byte, error) {
	stmt, err := r.Conn.Prepare("SELECT data FROM sqlite_dbpage WHERE pgno = ?1")
	if err != nil {
		return nil, r.Err(err)
	}
	defer stmt.Release()
	data := make([]byte, 0, len(numbers)*sqlite.PageSize)
	for _, number := range numbers {
		if err := stmt.BindInt64(1, int64(number)); err != nil {
			return nil, err
		}
		if row, err := stmt.Step(); err != nil || !row {
			return nil, r.Err(errors.Join(fmt.Errorf("page %d cannot be read", number), err))
		}
		data = append(data, stmt.ColumnBytes(0)...)
		stmt.Reset()
	}
	return data, nil
}

// Term returns that of the last entry that the file has.
func (r *Reader) Term() (raftlog.Term, error) {
	at, err := loadApplied(r.Conn)
	return at.term, r.Err(err)
}

// LogIsTooLarge tells whether the write-ahead log has grown so far that who can do without its reader should release it.
// That is before the readers of clients are ended.
func (s *Store) LogIsTooLarge() bool {
	size := s.checkpoint.size.Load()
	return size > s.config.LogBytesMax/2 || size > idleFactor*s.config.CheckpointBytes && s.config.DiskIsShort()
}
