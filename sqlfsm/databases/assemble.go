package databases

import (
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
	"polyreme/sqlfsm"
)

// PathOf returns the file of a database in a data directory.
func PathOf(dir string, database uint32) string {
	if database != 0 {
		dir = dirOf(OthersDir(dir), database)
	}
	return filepath.Join(dir, sqlfsm.FileName)
}

// Assemble makes the databases of a data directory of files that a Copier has given, so that it can be opened. It leaves
// out those whose files are not there: their entries fail, and no entry may change what databases share.
func Assemble(dir string, cut Cut) error {
	if len(cut.Files) == 1 {
		return nil
	}
	t := manifest{Applied: cut.Index, Generation: cut.Generation, Files: map[uint32]raftlog.Index{}}
	for database := range cut.Files { // in any order: it makes a map
		if _, err := os.Stat(PathOf(dir, database)); database != 0 && err == nil {
			t.Files[database] = 0
		}
	}
	if err := os.MkdirAll(OthersDir(dir), 0o700); err != nil {
		return err
	}
	return t.write(OthersDir(dir))
}

// ApplyCommands is ApplyBatch without raft. A command without data moves the index alone.
func (m *Machine) ApplyCommands(commands []raftlog.Command) ([][]raftlog.Result, error) {
	logs := make([]*raft.Log, len(commands))
	for i, c := range commands {
		if logs[i] = (&raft.Log{Index: uint64(c.Index), Term: uint64(c.Term), Type: raft.LogCommand, Data: c.Data}); c.Data == nil {
			logs[i].Type = raft.LogNoop
		}
	}
	results := make([][]raftlog.Result, len(logs))
	for i, answer := range m.ApplyBatch(logs) {
		if err, failed := answer.(error); failed {
			return nil, err
		}
		results[i], _ = answer.([]raftlog.Result)
	}
	return results, nil
}
