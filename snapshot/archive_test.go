package snapshot

import (
	"bytes"
	"fmt"
	"path/filepath"
	"slices"
	"testing"
)

// TestLongListOfFiles: the list of files may be longer than a chunk of the stream.
func TestLongListOfFiles(t *testing.T) {
	var files []File
	for oid := range 20_000 {
		files = append(files, File{Name: fmt.Sprint(16384+oid, "/db.sqlite"), Size: 1 << 20})
	}
	u := &unpacker{dir: filepath.Join(t.TempDir(), "others"), first: new(bytes.Buffer)}
	if _, err := newDecoder(u).Write(streamOf(t, ArchiveHead(files))); err != nil || !slices.Equal(u.left, files) {
		t.Errorf("%d of %d files are expected: %v", len(u.left), len(files), err)
	}
}
