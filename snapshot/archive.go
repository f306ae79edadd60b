package snapshot

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"polyreme/raftlog/atrest"
	"polyreme/raftlog/durable"
	"polyreme/sqlfsm/sqlite"
)

// Of several databases a stream carries an archive, in the place of the one file:
//
//	magic     "plyrarch"
//	contents  a line of JSON: name and size of each file
//	files     their bytes, and then those of the first database
const archiveMagic = "plyrarch"

// contentsBytesMax bounds that line. It is enough for a million databases.
const contentsBytesMax = 64 << 20

// OthersSuffix is what the name of the directory with all other databases has more than that of the first.
const OthersSuffix = "-others"

// ManifestName is the one file in that directory that has no pages. It has only numbers, and is never encrypted.
const ManifestName = "manifest"

// File is a file in that directory.
type File struct {
	Name string
	Size int64 // more than 0
}

// ArchiveHead returns what precedes the bytes of files.
func ArchiveHead(files []File) []byte {
	contents, _ := json.Marshal(files) // strings and numbers
	return fmt.Appendf(nil, "%s%s\n", archiveMagic, contents)
}

// unpacker takes the chunks of a stream, and makes each file but the first database durable.
type unpacker struct {
	dir   string
	key   *atrest.Key
	first io.Writer
	held  []byte // the beginning of the stream, until the contents are whole
	begun bool
	left  []File // of the first the size that is left
	file  *os.File
	sums  *sqlite.SumWriter
	both  io.Writer
}

func (u *unpacker) Write(chunk []byte) (_ int, err error) {
	rest := chunk
	if !u.begun {
		rest, err = u.head(chunk)
	}
	for err == nil && len(rest) > 0 && len(u.left) > 0 {
		n := min(u.left[0].Size, int64(len(rest)))
		err, rest = u.add(rest[:n]), rest[n:]
	}
	if err == nil {
		_, err = u.first.Write(rest)
	}
	return len(chunk), err
}

// head takes a chunk while the contents are not whole, and returns the bytes that follow them.
func (u *unpacker) head(chunk []byte) (rest []byte, err error) {
	if u.held == nil && !bytes.HasPrefix(chunk, []byte(archiveMagic)) {
		u.begun = true
		return chunk, u.drop()
	}
	line, rest, whole := bytes.Cut(chunk, []byte("\n"))
	if u.held = append(u.held, line...); len(u.held) > contentsBytesMax {
		return nil, fmt.Errorf("%w: its list of files does not end", errStream)
	}
	if !whole {
		return nil, nil
	}
	contents := u.held[len(archiveMagic):]
	u.begun, u.held = true, nil
	if json.Unmarshal(contents, &u.left) != nil || slices.ContainsFunc(u.left, func(f File) bool { return f.Size <= 0 || !filepath.IsLocal(f.Name) }) {
		return nil, fmt.Errorf("%w: its list of files", errStream)
	}
	return rest, u.drop()
}

// add writes the next bytes of a file.
func (u *unpacker) add(data []byte) (err error) {
	path := filepath.Join(u.dir, u.left[0].Name)
	if u.file == nil {
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return err
		}
		if u.file, err = os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_RDWR, 0o600); err != nil {
			return err
		}
		key := u.key
		if u.left[0].Name == ManifestName {
			key = nil
		}
		u.sums = sqlite.NewSumWriter(path, key)
		u.both = io.MultiWriter(key.File(u.file, atrest.Pages).Writer(), u.sums)
	}
	_, err = u.both.Write(data)
	if u.left[0].Size -= int64(len(data)); err != nil || u.left[0].Size > 0 {
		return err
	}
	if filepath.Ext(path) == ".sqlite" {
		err = u.sums.Save()
	}
	err = errors.Join(err, u.file.Sync(), u.file.Close(), durable.SyncDir(filepath.Dir(path)), durable.SyncDir(u.dir))
	u.file, u.left = nil, u.left[1:]
	return err
}

// drop removes what was received.
func (u *unpacker) drop() error {
	if u.file != nil {
		u.file.Close()
	}
	return os.RemoveAll(u.dir)
}
