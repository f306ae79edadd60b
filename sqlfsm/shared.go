package sqlfsm

import (
	"bufio"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/raftlog/atrest"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/stream"
)

// What all databases share
//
// Each file has a copy of sharedTables. An entry changes that of its own database, as a part of its
// transaction, and counts polyreme_shared.generation up. The others adopt it before they are used
// again. Each generation is one version of their schema, so that it makes no difference how many a
// file adopts at once.

var sharedTables = []string{
	"polyreme_shared", "polyreme_file", "polyreme_setting", "pg_authid", "pg_auth_members", "pg_database", "pg_db_role_setting", "pg_shdescription",
	"pg_tablespace",
}

// Shared is a copy of what all databases share.
type Shared struct {
	Generation int64
	Files      []Origin
	authority  int64             // the last generation that changed who may do what
	rows       [][][]types.Value // of sharedTables
}

// Origin says which file a database began as a copy of; its own for an empty one, or Loading or Loaded.
type Origin struct{ Database, Template uint32 }

// generation returns that of a file, -1 if it has no such tables yet.
func generation(conn *sqlite.Conn) (int64, error) {
	if exists, err := conn.HasTable(sharedTables[0]); !exists {
		return -1, err
	}
	return conn.QueryInt64("SELECT generation FROM polyreme_shared")
}

// Shared reads this file's copy, between two entries.
func (f *FSM) Shared() (s *Shared, err error) {
	f.store.checkpoint.lock()
	defer f.store.checkpoint.unlock()
	conn, s := f.applier.writer.conn, new(Shared)
	if s.Generation, err = generation(conn); s.Generation <= 0 {
		return new(Shared), err
	}
	for _, table := range sharedTables {
		rows, err := allRows(conn, table)
		if err != nil {
			return nil, err
		}
		s.rows = append(s.rows, rows)
	}
	for _, row := range s.rows[1] {
		s.Files = append(s.Files, Origin{uint32(row[0].Int64()), uint32(row[1].Int64())})
	}
	s.authority, err = conn.QueryInt64("SELECT authority FROM polyreme_shared")
	return s, err
}

func allRows(conn *sqlite.Conn, table string) ([][]types.Value, error) {
	return conn.QueryRows("SELECT * FROM " + table + " ORDER BY rowid")
}

// Adopt makes the file's copy that of the log at an index, if it is older, between two entries. The
// file must have all of its own entries up to there.
func (f *FSM) Adopt(s *Shared, index raftlog.Index, term raftlog.Term) error {
	f.store.checkpoint.lock()
	defer f.store.checkpoint.unlock()
	a, conn := f.applier, f.applier.writer.conn
	own, err := generation(conn)
	if err != nil || own < 0 || own >= s.Generation {
		return err
	}
	f.store.readers.Stir()
	if err := conn.BeginImmediate(); err != nil {
		return err
	}
	a.applied.index, a.applied.term = max(a.applied.index, index), max(a.applied.term, term)
	if err := errors.Join(a.adopt(s, own), a.schemaChanged(true), a.writeApplied(false)); err != nil {
		return errors.Join(err, conn.Rollback())
	}
	if err := conn.Commit(); err != nil {
		return err
	}
	f.store.publish(a)
	return nil
}

func (a *applier) adopt(s *Shared, own int64) (err error) {
	run := func(sql string, params ...types.Value) {
		if err == nil {
			err = a.writer.conn.Run(sql, params...)
		}
	}
	for i, table := range sharedTables {
		run("DELETE FROM " + table)
		for _, row := range s.rows[i] {
			run("INSERT INTO "+table+" VALUES (?"+strings.Repeat(", ?", len(row)-1)+")", row...)
		}
	}
	run(setOwnSQL, types.IntValue(int64(a.store.config.Database)))
	for _, v := range [...][2]int64{{0, s.Generation}, {raftlog.SharedRelation, s.Generation}, {raftlog.AuthorityRelation, s.authority}} {
		if v[1] > own {
			run("INSERT OR REPLACE INTO polyreme_relation_version VALUES (?1, ?2)", types.IntValue(v[0]), types.IntValue(int64(a.versions.schema())+v[1]-own))
		}
	}
	return err
}

const setOwnSQL = "UPDATE polyreme_shared SET own = ?1"

// Sync makes the committed state survive a power cut.
func (s *Store) Sync() error { return s.mustSucceed(syncFile(s.path + "-wal")) }

// Compact moves all into the database file, where no reader is in the way.
func (s *Store) Compact() error {
	return errors.Join(s.mustSucceed(s.checkpoint.do(func() error { return s.checkpoint.empty(0) })), s.Sync())
}

// CopyTo makes the durable file of a new database in a directory: the committed state, without what
// is about this database's clients.
func (s *Store) CopyTo(dir string, database uint32) error {
	_, _, pages, err := s.OpenImage()
	if err != nil {
		return err
	}
	defer pages.Close()
	path := filepath.Join(dir, FileName)
	file, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	sums := sqlite.NewSumWriter(path, s.config.Key)
	out := bufio.NewWriterSize(io.MultiWriter(s.config.Key.File(file, atrest.Pages).Writer(), sums), 64*sqlite.PageSize)
	_, err = io.Copy(out, pages)
	if err := errors.Join(err, out.Flush(), file.Close(), sums.Save()); err != nil {
		return err
	}
	return rewrite(path, s.config.Key, func(conn *sqlite.Conn) error {
		return errors.Join(conn.Run(setOwnSQL, types.IntValue(int64(database))), conn.Exec(forgetClientsSQL), stream.ForgetOrigins(conn))
	})
}

const forgetClientsSQL = `DELETE FROM polyreme_session; DELETE FROM polyreme_outcome; DELETE FROM polyreme_stage; DELETE FROM polyreme_advisory;
	DROP TABLE IF EXISTS polyreme_prepared; DROP TABLE IF EXISTS polyreme_prepared_locks; ` + stream.ForgetSQL
