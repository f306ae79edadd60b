package sqlfsm

import "polyreme/raftlog"

// forgetting is what an FSM knows of the last time that it forgot (Config.ForgetEvery).
type forgetting struct {
	groups int // applied since then
	schema raftlog.SchemaVersion
}

// forget replaces the applier, if that is due, by one that knows only what the file has, as after a restart.
// It has a new connection with no statements, parsed schema or pages, its functions have compiled nothing,
// and it reads ledger, sequences and catalog anew.
func (f *FSM) forget() error {
	every, schema := f.store.config.ForgetEvery, f.applier.versions.schema()
	if f.forgot.groups++; every == 0 || f.forgot.groups < every && f.forgot.schema == schema {
		return nil
	}
	f.forgot = forgetting{schema: schema}
	fresh, err := openApplier(f.store)
	if err != nil {
		return err
	}
	err = f.close()
	f.applier = fresh
	return err
}
