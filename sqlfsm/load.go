package sqlfsm

import (
	"errors"
	"math"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/raftlog/atrest"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/stream"
)

// A database can come into a cluster as the bytes of its file, in entries of the first database (OpLoad). Meanwhile it is among
// the files that databases share, and has no name. docs/decisions/0057.

// Values of Origin.Template.
const (
	Loading = math.MaxUint32     // its bytes are coming
	Loaded  = math.MaxUint32 - 1 // they have all come
)

// loadBytes hands some bytes of such a file over.
func (a *applier) loadBytes(e *raftlog.Entry) (raftlog.Result, error) {
	p, take := e.Operations[0].Params, a.store.config.OnLoad
	if len(p) != 3 || p[0].Kind != types.Int || p[1].Kind != types.Int || p[1].Int64() < 0 || p[2].Kind != types.Blob || take == nil {
		return failed(0, pgerr.New(pgerr.ProtocolViolation, "a part of a database's file is malformed")), nil
	}
	if loading, err := take(uint32(p[0].Int64()), p[1].Int64(), p[2].Bytes); loading || err != nil {
		return raftlog.Result{Status: raftlog.Applied}, err
	}
	return failed(0, ErrNotLoading), nil
}

// ErrNotLoading is for a load that the leader has given up.
var ErrNotLoading = pgerr.New(pgerr.ObjectNotInPrerequisiteState, "the cluster has given up the load of the database, for it had lost this node")

// Uproot makes a database file that nobody has open one that any cluster can load. It knows nothing of its log and its
// clients any more, and will take its copy of what databases share from the new cluster. The file is whole afterwards.
func Uproot(path string, key *atrest.Key) error {
	return rewrite(path, key, func(conn *sqlite.Conn) error {
		written, err := conn.HasTable("polyreme_written")
		if written {
			err = conn.Exec("UPDATE polyreme_written SET idx = 0")
		}
		return errors.Join(err, stream.ForgetOrigins(conn), conn.Exec(forgetClientsSQL+"; UPDATE polyreme_applied SET idx = 0, term = 0; UPDATE polyreme_shared SET generation = 0"))
	})
}
