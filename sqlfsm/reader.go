package sqlfsm

import (
	"context"
	"errors"
	"fmt"

	"polyreme/pgsql/builtin"
	"polyreme/raftlog"
	"polyreme/sqlfsm/readers"
	"polyreme/sqlfsm/sqlite"
)

// Reader is a leased connection that sees one committed state. It belongs to
// one goroutine at a time; give it back with Release.
type Reader struct {
	readers.Reader
	Index  raftlog.Index         // the last entry in the state
	Schema raftlog.SchemaVersion // the schema's version in it

	store *Store
}

func (s *Store) newPool() *readers.Pool {
	return readers.New(readers.Config{
		Clients: s.config.Readers, CacheKiB: s.config.ReaderCacheKiB, Close: s.closeQuietly, Commits: s.groups.Load,
		Open: func(config sqlite.Config) (*sqlite.Conn, *builtin.Env, error) {
			own, err := s.connect(config)
			if err != nil {
				return nil, nil, err
			}
			return own.conn, own.env, nil
		},
		Refusal: func() error {
			if errors.Is(s.Fault(), raftlog.ErrDamaged) {
				return errDamagedReader
			}
			return nil
		},
	})
}

// closeQuietly closes a connection that read only.
func (s *Store) closeQuietly(conn *sqlite.Conn) {
	if err := conn.Close(); err != nil {
		s.log.Warn("read connection did not close cleanly", "error", err)
	}
}

// Reader leases a connection and pins the state as it is now. It may have to wait (readers.Pool.Lend).
func (s *Store) Reader(ctx context.Context) (*Reader, error) {
	r := &Reader{store: s}
	err := s.readers.LendPinned(ctx, &r.Reader)
	if err != nil {
		return nil, err
	}
	if r.Index, r.Schema, err = s.version(r.Conn); err != nil {
		r.Release()
		return nil, fmt.Errorf("pin snapshot: %w", err)
	}
	return r, nil
}

// Read gives look a Reader's connection, which the end of ctx interrupts. It is for work in the background, such as samples of tables.
func (s *Store) Read(ctx context.Context, look func(*sqlite.Conn) error) error {
	r, err := s.Reader(ctx)
	if err != nil {
		return err
	}
	defer r.Release()
	r.KeepCacheSmall()
	var w sqlite.Watcher
	defer w.Forget()
	w.Begin(ctx, r.Conn)
	defer w.End()
	return r.Err(look(r.Conn))
}

// Lease leases a connection without pinning a state: each statement on it sees
// the newest state as it begins. Index and Schema are not set. A caller that
// depends on the schema compares Store.SchemaVersion before its statement
// pins a state, and afterwards.
func (s *Store) Lease(ctx context.Context) (*Reader, error) {
	r := &Reader{store: s}
	return r.unless(s.readers.Lend(ctx, &r.Reader))
}

// Newest is Lease for one statement, which begins at once.
func (s *Store) Newest(ctx context.Context) (*Reader, error) {
	r := &Reader{store: s}
	return r.unless(s.readers.LendNewest(ctx, &r.Reader))
}

func (r *Reader) unless(err error) (*Reader, error) {
	if err != nil {
		return nil, err
	}
	return r, nil
}

// Clone leases another connection on the same state (readers.Reader.CloneTo).
func (r *Reader) Clone(ctx context.Context) (*Reader, error) {
	clone := &Reader{Index: r.Index, Schema: r.Schema, store: r.store}
	return clone.unless(r.CloneTo(ctx, &clone.Reader))
}

// Worker is Clone for a worker of a parallel query. It returns nil if no connection can be had at once.
func (r *Reader) Worker() *Reader {
	worker := &Reader{Index: r.Index, Schema: r.Schema, store: r.store}
	if !r.Hire(&worker.Reader) {
		return nil
	}
	return worker
}

// Crowded is readers.Pool.Crowded.
func (s *Store) Crowded() bool { return s.readers.Crowded() }

// Processors is readers.Pool.Processors.
func (s *Store) Processors() *readers.Processors { return s.readers.Processors() }
