package node

import (
	"context"
	"errors"
	"fmt"

	"polyreme/cluster"
)

// forming is what a node of --bootstrap-expect remembers until it knows its cluster.
type forming struct {
	Backs string `json:"backs"` // see cluster.Formation
}

var errForming = errors.New("this node has yet to find its cluster: start it with --bootstrap-expect and --join, as before")

// Form returns when a node of Config.BootstrapExpect knows whether it founds its cluster or joins it, and so can be
// opened. For any other node it does nothing.
func Form(ctx context.Context, config Config) (err error) {
	if err := config.check(); err != nil || config.BootstrapExpect == 0 {
		return err
	}
	if id, err := loadIdentity(config.DataDir); err != nil || id != nil && id.Forming == nil {
		return err
	}
	n := &Node{config: config, log: config.Logger}
	defer func() { err = errors.Join(err, n.close()) }()
	if err := n.run(n.listen, n.openDir); err != nil {
		return err
	}
	n.ports.sql.Close() // clients are not to wait there
	const why = "this node waits for the others to form a cluster"
	defer serveNotReady(n.ports.http, why)()
	config.Supervisor.report(Waiting, why)
	reloading, stop := context.WithCancel(ctx)
	defer stop()
	n.running.Go(func() { n.reloadOnRequest(reloading) })
	id := n.identity
	if id.Forming == nil { // Another process was faster.
		return nil
	}
	if err := dropDatabases(config.DataDir); err != nil { // A restore may have been cut short.
		return err
	}
	n.log.Info("waiting for the other nodes", "node", id.ID, "expect", config.BootstrapExpect)
	formed, err := cluster.Form(ctx, cluster.Formation{
		ID: id.ID, Expect: config.BootstrapExpect, Seeds: config.Join, Backs: id.Forming.Backs,
		Keep: func(backs string) error {
			id.Forming.Backs = backs
			return id.save(config.DataDir)
		},
		Listener: n.ports.peer, Dial: over(n.keeper, config.Network.Dial), Resolve: config.Network.Resolve, Logger: n.log,
	})
	if err != nil {
		return err
	}
	if formed.Founds && config.RestoreFrom != "" {
		if err := n.foundByRestore(ctx); err != nil {
			return fmt.Errorf("--restore-from: %w", err)
		}
		return nil
	}
	if id.Forming, id.Cluster = nil, formed.Cluster; formed.Founds {
		id.Joining, id.Cluster = nil, randomID()
		n.log.Info("this node founds the cluster")
	}
	return id.save(config.DataDir)
}
