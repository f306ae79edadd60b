package database

import (
	"context"

	"polyreme/pgsql/settings"
)

// WorksInBackground tells whether this node is to do what acts without a client, as scheduled jobs do. It is false on all nodes but
// the leader, on a standby, in a demoted cluster, and after a restore until an operator allows it. The statement that defines such
// work has to call catalog.Edit.NoteBackgroundWork, or a restore does not switch it off.
func (r *Registry) WorksInBackground(ctx context.Context) bool {
	if !r.First.Leads() || !r.Machine.Version().Writable() {
		return false
	}
	cat, err := r.First.Catalogs.Newest(ctx)
	return err == nil && cat.Setting(settings.BackgroundWork) != "off"
}

// BackgroundWarnings has one while background work is switched off.
func (r *Registry) BackgroundWarnings(ctx context.Context) []string {
	if cat, err := r.First.Catalogs.Newest(ctx); err != nil || cat.Setting(settings.BackgroundWork) != "off" {
		return nil
	}
	return []string{settings.BackgroundWork + " is off, as after a restore, so no scheduled job runs. " + settings.BackgroundHint}
}
