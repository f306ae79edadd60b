package sqlfsm

import (
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/treewriter"
)

// raiseVersion puts a version in force from the next entry on. A node that does not know it
// stops: it could not do what the others do.
func (a *applier) raiseVersion(e *raftlog.Entry) (raftlog.Result, error) {
	params := e.Operations[0].Params
	if len(params) != 1 || params[0].Kind != types.Int || params[0].Int64() < 1 || params[0].Int64() > 255 {
		return failed(0, pgerr.New(pgerr.ProtocolViolation, "no version to raise to")), nil
	}
	return raftlog.Result{Status: raftlog.Applied}, a.raiseTo(raftlog.Version(params[0].Int64()))
}

func (a *applier) raiseTo(next raftlog.Version) error {
	if err := raftlog.CheckVersion("the cluster", next, a.store.config.Knows); err != nil || next <= a.applied.version {
		return err
	}
	for _, p := range a.prepared.all { // Functions may give other results now, so each node has to try them again as a restarted one would.
		p.tables = nil
	}
	if a.applied.version = next; next.Has(raftlog.TreeWrites) {
		if err := a.writer.conn.Exec(treewriter.MarksTable); err != nil {
			return err
		}
	}
	if next.Has(raftlog.XactCounter) {
		if err := a.xacts.Upgrade(a.prepared.ids(), a.applied.clock); err != nil {
			return err
		}
	}
	return a.writer.conn.Run("UPDATE polyreme_applied SET format = ?1 WHERE id = 1", types.IntValue(int64(next)))
}

// followVersion gives a database other than the first the version in which one of its entries is
// written. The entry that put that version in force went to the first database alone. Up to version 5,
// with which they came, the files of the others did not record one.
func (a *applier) followVersion(encoded []byte) error {
	if version := raftlog.Version(encoded[0]); a.store.config.Database != 0 && version.Has(raftlog.FormatOfEachDatabase) {
		return a.raiseTo(version)
	}
	return nil
}

// Version returns the version that is in force in the last committed state.
func (s *Store) Version() raftlog.Version {
	own := raftlog.Version(s.inForce.Load())
	if s.config.InForce != nil {
		return max(own, s.config.InForce())
	}
	return own
}

// ErrUpgrading refuses a statement that the nodes of the last release could not apply.
var ErrUpgrading = pgerr.New(pgerr.ObjectNotInPrerequisiteState, "this statement has to wait until the upgrade of the cluster is complete").
	WithHint("Upgrade or remove the remaining nodes, and run the statement again. \"polyreme cluster status\" names their releases.")

// CheckFormat returns ErrUpgrading if one of some operations needs a later format.
func CheckFormat(format raftlog.Version, operations []raftlog.Operation) error {
	for i := range operations {
		if needs := operations[i].Needs; needs != 0 && !format.Has(needs) {
			return ErrUpgrading
		}
	}
	return nil
}
