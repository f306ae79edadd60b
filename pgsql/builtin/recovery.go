package builtin

import (
	"polyreme/pgsql/effect"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// registerRecovery registers the functions that tell a standby from the nodes of a cluster.
func registerRecovery(r *registry) {
	replayed := fact("replayed_lsn")
	r.scalar("pg_last_wal_receive_lsn", replayed)
	r.scalar("pg_last_wal_replay_lsn", replayed)
	r.scalar("pg_last_xact_replay_timestamp", fact("replayed_time"))
	r.scalar("pg_is_in_recovery", func(e *Env, _ []types.Value) (types.Value, error) {
		lsn, err := replayed(e, nil)
		return types.BoolValue(!lsn.IsNull()), err
	})
	onStandby := func(answer types.Value) Scalar {
		return func(e *Env, _ []types.Value) (types.Value, error) {
			if lsn, err := replayed(e, nil); !lsn.IsNull() {
				return answer, err
			}
			return types.Value{}, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "recovery is not in progress").
				WithHint("Recovery control functions can only be executed during recovery.")
		}
	}
	r.scalar("pg_is_wal_replay_paused", onStandby(types.BoolValue(false)))
	r.scalar("pg_get_wal_replay_pause_state", onStandby(types.TextValue("not paused")))
	r.does(effect.AsksSession, "pg_is_in_recovery", "pg_last_wal_receive_lsn", "pg_last_wal_replay_lsn", "pg_last_xact_replay_timestamp")
}
