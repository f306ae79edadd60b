package sqlfsm

import (
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// versions are the versions of all relations, as the table
// polyreme_relation_version has them. A relation that is not in it has version
// 0; relation 0 is the schema as a whole. Entries that change the schema write
// the table by their own operations.
type versions map[int64]raftlog.SchemaVersion

// update reads those that are new, and returns their relations. A version is never less than the schema's was
// before.
func (v versions) update(conn *sqlite.Conn) (altered []uint32, err error) {
	s, err := conn.Prepare("SELECT relation, version FROM polyreme_relation_version WHERE version > ?1")
	if err != nil {
		return nil, err
	}
	defer s.Release()
	if err := s.Bind(1, types.IntValue(int64(v.schema()))); err != nil {
		return nil, err
	}
	for {
		row, err := s.Step()
		if err != nil || !row {
			return altered, err
		}
		altered = append(altered, uint32(s.ColumnInt64(0)))
		v[s.ColumnInt64(0)] = raftlog.SchemaVersion(s.ColumnInt64(1))
	}
}

func (v versions) schema() raftlog.SchemaVersion { return v[0] }

// hold tells whether an entry was planned against the definitions of now.
func (v versions) hold(dependencies []raftlog.Dependency) bool {
	for _, d := range dependencies {
		if v[int64(d.Relation)] != d.Version {
			return false
		}
	}
	return true
}
