package simtest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/node"
)

// TestSimulationOfEncryption encrypts a plain cluster node by node, and then rotates its master key, while clients write.
// The nodes crash between the steps of both. Snapshots are frequent, so that nodes which were down receive some.
func TestSimulationOfEncryption(t *testing.T) {
	forSeeds(t, func(t *testing.T, seed int64, dir string) {
		h := &history{}
		synctest.Test(t, func(t *testing.T) { simulateEncryption(t, dir, seed, h) })
		judge(t, seed, h)
	})
}

var errKilled = errors.New("killed")

// keyKeeper is the operator who gives the nodes their master keys.
type keyKeeper struct {
	*cluster
	random *rand.Rand
	file   string
	given  map[string]bool // the names of the members that get the key
	kills  int
}

func simulateEncryption(t *testing.T, dir string, seed int64, h *history) {
	c := newCluster(t, dir, nodes)
	defer c.close()
	k := &keyKeeper{cluster: c, random: rand.New(rand.NewPCG(uint64(seed), 9)), file: filepath.Join(dir, "master.key"), given: map[string]bool{}}
	c.logBytes, c.adjust = 32<<10, func(config *node.Config) {
		if k.given[config.Name] {
			config.Encryption.KeyFile = k.file
		}
	}
	for _, m := range c.members {
		c.start(m)
	}
	const secret = "confidential"
	for _, sql := range []string{"CREATE TABLE secret AS SELECT '" + secret + "' AS v", "CREATE DATABASE " + secret} {
		if err := c.exec(c.members[0], sql); err != nil {
			t.Fatal(err)
		}
	}
	ctx, stop := context.WithCancel(context.Background())
	var running sync.WaitGroup
	for i := range nodes {
		w := &client{cluster: c, number: i, member: c.members[i], random: rand.New(rand.NewPCG(uint64(seed), uint64(i)+100)), history: h}
		running.Go(func() { w.run(ctx) })
	}
	former, current := node.NewMasterKey(), node.NewMasterKey()
	for _, keys := range []string{former, current + "\n" + former} {
		k.write(keys)
		for _, m := range c.members {
			k.given[m.name] = true
			k.restart(m)
		}
	}
	k.write(current)
	c.suffer(k.random)
	stop()
	running.Wait()
	c.compare()
	c.close()
	if k.kills < 2*nodes {
		t.Errorf("only %d starts were killed", k.kills)
	}
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		if bytes.Contains(data, []byte(secret)) || bytes.Contains(data, []byte("register")) {
			return fmt.Errorf("%s is not encrypted", path)
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

func (k *keyKeeper) write(keys string) {
	if err := os.WriteFile(k.file, []byte(keys), 0o600); err != nil {
		k.t.Fatal(err)
	}
}

// restart crashes a member, and starts it until a start is not killed. The first start is killed at its first or second step.
func (k *keyKeeper) restart(m *member) {
	time.Sleep(time.Second)
	k.crash(m)
	for within := 2; m.run == nil; within = 5 {
		time.Sleep(time.Duration(k.random.Int64N(int64(time.Second))))
		config, left := k.config(m), k.random.IntN(within)
		config.Encryption.Interrupt = func(string) error {
			if left--; left < 0 {
				return errKilled
			}
			return nil
		}
		run, err := node.Open(config)
		if m.run = run; errors.Is(err, errKilled) {
			k.kills++
		} else if err != nil {
			k.t.Fatalf("start %s: %v", m.name, err)
		}
	}
}
