package session

import (
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/txn"
)

const restorePointBytesMax = 63

// createRestorePoint is pg_create_restore_point. As in PostgreSQL it is no part of the transaction. The LSN is an index of the log.
func (f *functions) createRestorePoint(name types.Value) (none types.Value, err error) {
	if len(name.Bytes) > restorePointBytesMax {
		return none, pgerr.New(pgerr.InvalidParameterValue, "value too long for restore point (maximum %d characters)", restorePointBytesMax)
	}
	ctx := f.client.Running()
	defer f.client.AskAgain()
	result, index, err := f.db.Log.Propose(ctx, raftlog.RestorePoint(string(name.Bytes)))
	if err != nil {
		return none, txn.Failure(ctx, err)
	} else if result.Status != raftlog.Applied {
		return none, result.Unexpected()
	}
	return types.LSNValue(uint64(index)), nil
}
