package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"polyreme/archive"
	"polyreme/archive/restore"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
)

// A standby
//
// A standby is a restore that never ends (docs/decisions/0112). It is one node without raft and without a log: it lays down the
// newest state of an archive, applies the archive's segments as they appear, and serves reads. After a gap in the log, and after
// damage to its own files, it begins anew with the newest state.

const (
	followPeriod = time.Second
	// gapPatience is for how long a gap may close by itself. A manual backup is ahead of the log for a moment.
	gapPatience = 10 * time.Second
	// hardenPeriod is how often the databases are made durable. After a crash they need the log since then.
	hardenPeriod = 30 * time.Second
)

// following is what the identity of a standby has.
type following struct {
	Archive string `json:"archive"` // is the location that it was last started with
	// Reached is a position that its databases have durably. It is zero while they are not whole.
	Reached archive.Position `json:"reached,omitzero"`
}

// StandbyStatus is how a standby is doing.
type StandbyStatus struct {
	Archive string           `json:"archive"`
	Reached archive.Position `json:"reached"`         // is the last entry that it has applied
	Current time.Time        `json:"current"`         // is when it last had all that the archive had, or else the time of Reached
	Error   string           `json:"error,omitempty"` // is why it does not follow
}

// Lag is for how long the standby may have been behind the archive.
func (s StandbyStatus) Lag() time.Duration { return max(time.Since(s.Current), 0) }

// standby is a node that follows an archive. Its node has ports, identity and databases, and no cluster.
type standby struct {
	*Node
	job    restore.Job
	status atomic.Pointer[StandbyStatus]
}

// These errors end a run of a standby, and another run follows.
var (
	errAnew     = errors.New("the standby begins anew")
	errLaidDown = errors.New("the standby has laid down a state")
)

// runStandby is Run for a node with Config.StandbyOf.
func runStandby(ctx context.Context, config Config) error {
	if err := config.check(); err != nil {
		return err
	}
	for damages := 0; ; {
		s := &standby{Node: &Node{config: config, log: config.Logger}}
		err := s.run(ctx)
		if ctx.Err() != nil {
			return s.close()
		}
		if errors.Is(err, raftlog.ErrDamaged) {
			damages++
		}
		anew := errors.Is(err, errAnew) || errors.Is(err, raftlog.ErrDamaged) && damages <= healsMax
		if anew || errors.Is(err, restore.ErrDiffers) {
			s.log.Warn("the standby drops its databases, and takes the newest base backup", "why", err)
			if failure := s.record(archive.Position{}); failure != nil {
				anew, err = false, failure
			}
		}
		if failure := s.close(); !anew && !errors.Is(err, errLaidDown) {
			return errors.Join(err, failure)
		}
	}
}

func (s *standby) run(ctx context.Context) error {
	if err := s.Node.run(s.planFiles, s.listen, s.listenLocally, s.openDir); err != nil {
		return err
	}
	s.ports.peer.Close()
	s.identity.Standby.Archive = s.config.StandbyOf
	if s.identity.Standby.Reached.Index == 0 {
		if err := s.layDown(ctx); err != nil {
			return err
		}
		return errLaidDown
	}
	if err := s.openDatabases(); err != nil {
		return err
	}
	s.serve()
	s.config.Supervisor.report(Ready, "following "+s.config.StandbyOf)
	return s.follow(ctx)
}

// openArchive opens the archive unless it is open, and makes sure that it is of the standby's cluster.
func (s *standby) openArchive(ctx context.Context, patience time.Duration) error {
	if s.job.Archive != nil {
		return nil
	}
	options := s.archiveOptions()
	options.Patience, options.Retrying = patience, func(err error) { s.log.Debug("the standby waits for its store", "err", err) }
	a, err := archive.Open(ctx, s.identity.Standby.Archive, options)
	if err != nil {
		return err
	}
	if own := s.identity.Cluster; own != "" && own != a.Cluster() {
		a.Close()
		return fmt.Errorf("the archive is of the cluster %s, and this standby follows %s: clear its data directory to follow another one", a.Cluster(), own)
	}
	s.job = restore.Job{Archive: a, Dir: s.config.DataDir, Key: s.config.key, CheckRoom: s.checkRoom}
	return nil
}

// layDown gives the standby the newest state. It answers on the HTTP port meanwhile, and closes that port.
func (s *standby) layDown(ctx context.Context) error {
	const why = "this standby is restoring a base backup"
	s.ports.sql.Close() // Clients are not to wait there.
	defer serveNotReady(s.ports.http, why)()
	s.config.Supervisor.report(Waiting, why)
	if err := errors.Join(s.openArchive(ctx, DefaultPatience), dropDatabases(s.config.DataDir)); err != nil {
		return err
	}
	reached, err := s.job.Begin(ctx)
	if err != nil {
		return err
	}
	s.log.Info("base backup restored", "up_to", archive.FormatTime(reached.Time), "index", reached.Index)
	s.identity.Cluster = s.job.Archive.Cluster()
	return s.record(reached)
}

func (s *standby) record(reached archive.Position) error {
	s.identity.Standby.Reached = reached
	return s.identity.save(s.config.DataDir)
}

func (s *standby) openDatabases() (err error) {
	if _, err := os.Stat(filepath.Join(s.config.DataDir, sqlfsm.FileName)); errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%w: %w", raftlog.ErrDamaged, err)
	}
	if s.store, err = s.openMachine(); err != nil {
		return err
	}
	reached := s.identity.Standby.Reached
	s.status.Store(&StandbyStatus{Archive: s.identity.Standby.Archive, Reached: reached, Current: reached.Time})
	return nil
}

// step applies what the archive has, and notes how that went.
func (s *standby) step(ctx context.Context) error {
	status, began := *s.status.Load(), time.Now()
	err := s.openArchive(ctx, 0)
	if err == nil {
		status.Reached, err = s.job.Follow(ctx, s.store, status.Reached)
	}
	if err == nil {
		status.Current, status.Error = began, ""
	} else if status.Error = err.Error(); status.Reached.Time.After(status.Current) {
		status.Current = status.Reached.Time
	}
	s.status.Store(&status)
	return err
}

// follow returns when ctx ends, or when the databases are of no more use.
func (s *standby) follow(ctx context.Context) error {
	for hardened, moved, failing := time.Now(), time.Now(), false; ; {
		before := s.status.Load().Reached
		err := s.step(ctx)
		reached := s.status.Load().Reached
		if fault := s.store.Fault(); fault != nil || errors.Is(err, restore.ErrDiffers) {
			return errors.Join(fault, err)
		}
		if reached != before || !errors.Is(err, restore.ErrGap) {
			moved = time.Now()
		} else if time.Since(moved) > gapPatience {
			if later, _ := s.job.Archive.StateAfter(ctx, reached); later != nil { // The next step reports a store that fails.
				return fmt.Errorf("%w: %w", errAnew, err)
			}
		}
		if err != nil && !failing && ctx.Err() == nil {
			s.log.Warn("the standby does not follow its archive", "err", err)
		} else if err == nil && failing {
			s.log.Info("the standby follows its archive again")
		}
		failing = err != nil
		ends := !pause(ctx, followPeriod)
		if ends || time.Since(hardened) > hardenPeriod {
			if hardened, err = time.Now(), s.harden(); ends || err != nil {
				return err
			}
		}
	}
}

// harden makes the databases durable, and records how far they are.
func (s *standby) harden() error {
	reached := s.status.Load().Reached
	if reached == s.identity.Standby.Reached {
		return nil
	}
	if err := s.store.Harden(); err != nil {
		return err
	}
	return s.record(reached)
}

// close ends the clients, and closes everything. It is idempotent.
func (s *standby) close() error {
	if s.job.Archive != nil {
		s.job.Archive.Close()
	}
	return s.Abort()
}
