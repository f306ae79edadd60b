package sqlitefile

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"regexp"

	"golang.org/x/sys/unix"

	"polyreme/pgsql/types"
	"polyreme/sqlfsm/sqlite"
)

// file is an open SQLite file.
type file struct{ conn *sqlite.Conn }

func openFile(path, options string, readOnly bool) (file, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return file{}, err
	}
	uri := url.URL{Scheme: "file", Path: path, RawQuery: options}
	conn, err := sqlite.Open(sqlite.Config{Path: uri.String(), Foreign: true, ReadOnly: readOnly})
	return file{conn}, err
}

// openSource opens a file to read one state of it. Its program may go on writing.
func openSource(path string) (file, error) {
	wal, err := checkHeader(path)
	if err != nil {
		return file{}, err
	}
	if path, err = filepath.EvalSymlinks(path); err != nil {
		return file{}, err
	}
	options := "mode=ro"
	switch {
	case !wal || exists(path+"-wal"):
	case unix.Access(filepath.Dir(path), unix.W_OK) != nil: // no reader can make the files of the WAL there
		options = "immutable=1"
	default: // only a connection that may write removes them again
		options = "mode=rw"
	}
	f, err := openFile(path, options, true)
	if err != nil {
		return file{}, err
	}
	if err := f.conn.BeginRead(); err != nil {
		return file{}, errors.Join(err, f.conn.Close())
	}
	return f, nil
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

var sqlScript = regexp.MustCompile(`^(?i)\s*(PRAGMA |BEGIN|CREATE |--)`)

// checkHeader says what else a file is, if it is no SQLite database, and whether it is in WAL mode.
// https://sqlite.org/fileformat.html#the_database_header
func checkHeader(path string) (wal bool, err error) {
	const headerBytes, writeVersion, walVersion = 100, 18, 2
	if info, err := os.Stat(path); err != nil {
		return false, err
	} else if !info.Mode().IsRegular() {
		return false, fmt.Errorf("%s is not a regular file", path)
	}
	f, err := os.Open(path)
	if err != nil {
		return false, err
	}
	defer f.Close()
	switch header, err := io.ReadAll(io.LimitReader(f, headerBytes)); {
	case err != nil:
		return false, err
	case len(header) == headerBytes && bytes.HasPrefix(header, []byte("SQLite format 3\x00")):
		return header[writeVersion] == walVersion, nil
	case len(header) == 0:
		return false, fmt.Errorf("%s is empty", path)
	case bytes.HasPrefix(header, []byte("\x1f\x8b")):
		return false, fmt.Errorf("%s is compressed: unpack it with gunzip", path)
	case sqlScript.Match(header):
		return false, fmt.Errorf("%s is a script: make a database of it with sqlite3 NEW.db < %[1]s", path)
	}
	return false, fmt.Errorf("%s is not a SQLite database, or it is encrypted", path)
}

// each gives take the rows of a query, which are valid during the call.
func (f file) each(ctx context.Context, sql string, take func(row []types.Value) error) error {
	stmt, err := f.conn.Prepare(sql)
	if err != nil {
		return err
	}
	defer stmt.Close()
	row := make([]types.Value, stmt.ColumnCount())
	for ctx.Err() == nil {
		if more, err := stmt.Step(); err != nil || !more {
			return err
		}
		for i := range row {
			row[i] = stmt.ColumnUTF8(i)
		}
		if err := take(row); err != nil {
			return err
		}
	}
	return context.Cause(ctx)
}

// texts returns the rows of a query of the schema. NULL is "", and a text ends at a NUL, as it does for SQLite.
func (f file) texts(ctx context.Context, sql string) (rows [][]string, err error) {
	err = f.each(ctx, sql, func(row []types.Value) error {
		texts := make([]string, len(row))
		for i, v := range row {
			text, _, _ := bytes.Cut(appendRaw(nil, v), []byte{0})
			texts[i] = string(text)
		}
		rows = append(rows, texts)
		return nil
	})
	return rows, err
}

// explain says in the user's words what SQLite has found wrong with a file.
func explain(path string, err error) error {
	switch e, ok := errors.AsType[*sqlite.Error](err); {
	case !ok:
		return err
	case e.Damaged():
		return fmt.Errorf("%s is damaged (%s): sqlite3's command .recover may save its rows", path, e.Message)
	case sqlite.Classify(e) == sqlite.Busy:
		return fmt.Errorf("%s is locked by another program: stop that, or use a backup of the file", path)
	case exists(path + "-journal"):
		return fmt.Errorf("%s has an unfinished transaction (%s): open it once with sqlite3", path, e.Message)
	}
	return fmt.Errorf("%s: %w", path, err)
}
