package archiver

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"time"
)

const (
	rememberPeriod = 5 * time.Second
	clockGrain     = time.Minute // to which the time of day is kept, so that an idle node seldom writes
)

// memory is the content of Config.MemoryFile, as JSON. The store cannot tell what it has lost, so the nodes have to know what it
// had, also after all of them were stopped. A node that lacks the file learns the status from the leader.
type memory struct {
	Status Status      `json:"status"`
	Clock  clockMemory `json:"clock"`
}

// recall reads the file, if there is one.
func (a *Archiver) recall() {
	var m memory
	data, err := a.config.Key.ReadFile(a.config.MemoryFile)
	if err == nil {
		err = json.Unmarshal(data, &m)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		a.config.Logger.Warn("the last status of the archive cannot be read", "err", err)
		m = memory{}
	}
	a.heard.Store(&heard{Status: m.Status})
	a.clock.clockMemory = m.Clock
}

// remember keeps the file up to date until ctx ends, and a last time then.
func (a *Archiver) remember(ctx context.Context) {
	var written []byte
	for ok, failing := true, false; ok; {
		ok = sleep(ctx, rememberPeriod)
		m := memory{a.heard.Load().Status, a.clock.memory()}
		m.Clock.Read = m.Clock.Read.Truncate(clockGrain)
		s := &m.Status // without what lasts only while a node runs
		s.Error, s.FailingSince, s.Waiting, s.SurveyError, s.CutOff, s.Covered = "", time.Time{}, time.Time{}, "", nil, 0
		data, err := json.Marshal(m)
		switch {
		case err != nil, bytes.Equal(data, written):
		case s.Location == "":
			_ = os.Remove(a.config.MemoryFile) // if there is one; no later archive takes it for its own
		default:
			err = a.config.Key.WriteFile(a.config.MemoryFile, data)
		}
		if err == nil {
			written = data
		} else if !failing {
			a.config.Logger.Warn("the status of the archive is not kept on disk", "err", err)
		}
		failing = err != nil
	}
}
