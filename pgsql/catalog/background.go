package catalog

import "polyreme/pgsql/settings"

// NoteBackgroundWork records that the cluster has work which acts without a client. A restore switches that off.
func (e *Edit) NoteBackgroundWork() {
	if e.base.Setting(settings.BackgroundRecord) == "" {
		e.Shared().System = settings.NoteBackgroundWork(e.Shared().System)
	}
}
