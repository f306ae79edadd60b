package node

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"polyreme/cluster"
	"polyreme/pgsql/builtin"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/replay"
	"polyreme/sqlfsm/sqlite"
)

// format1Poll is how often a node looks whether the members of format 1 have been stopped.
const format1Poll = 500 * time.Millisecond

// leaveFormat1 returns when a data directory of format 1 may be opened, or ctx has ended. Opening it
// converts the log, after which the release of format 1 cannot use it any more. So what can go wrong
// is found out before: the upgrade of the database is rehearsed, and no member may still run that
// release. Other directories need none of this, since they stay as they are until all members agree.
func leaveFormat1(ctx context.Context, config Config) error {
	if err := config.check(); err != nil || !raftlog.HasFormat1(filepath.Join(config.DataDir, logDir)) {
		return err
	}
	lock, err := raftlog.LockDir(config.DataDir)
	if err != nil {
		return fmt.Errorf("data directory %s: %w", config.DataDir, err)
	}
	defer lock.Close()
	path := filepath.Join(config.DataDir, sqlfsm.FileName)
	state, err := sqlfsm.Inspect(path, nil)
	if err == nil {
		err = rehearseUpgrade(path)
	}
	if err != nil {
		return fmt.Errorf("the upgrade of %s fails, and the older release can still open it: %w", config.DataDir, err)
	}
	older := cluster.RunningFormat1(ctx, config.Network.Dial, state.Configuration)
	if older == "" {
		return nil
	}
	config.Logger.Warn(cluster.MessageAllAtOnce, "other", older, "why", cluster.ErrFormat1,
		"hint", "this node waits until the others are stopped, and the older release can still open its data")
	if listener, err := config.Network.Listen(config.HTTPAddr); err == nil { // else Open will say so
		defer serveNotReady(listener, cluster.MessageAllAtOnce)()
	}
	for ctx.Err() == nil && cluster.RunningFormat1(ctx, config.Network.Dial, state.Configuration) != "" {
		select {
		case <-time.After(format1Poll):
		case <-ctx.Done():
		}
	}
	return nil
}

// rehearseUpgrade tries the upgrade on a database file that nobody has open, and rolls it back.
func rehearseUpgrade(path string) (err error) {
	conn, err := sqlite.Open(sqlite.Config{Path: path})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, conn.Close()) }()
	if err := builtin.Register(conn, builtin.NewEnv()); err != nil {
		return err
	}
	if schema, err := conn.QueryInt64("SELECT schema FROM polyreme_applied"); err != nil || schema == 0 {
		return err // the catalog is still in the log
	}
	if err := conn.BeginImmediate(); err != nil {
		return err
	}
	return errors.Join(replay.RehearseUpgrade(conn), conn.Rollback())
}
