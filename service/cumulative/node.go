package cumulative

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	"polyreme/raftlog"
)

// Peers are the other nodes.
type Peers interface {
	ID() string
	Members() []string
	// Ask calls their Answer, and gives take one reply at a time.
	Ask(ctx context.Context, question []byte, take func(reply []byte))
}

// Node has what the clients of one node have counted. Its methods may be called from any goroutine.
type Node struct {
	peers Peers

	mu  sync.Mutex // guards what follows
	own Databases
	// heard has the last answers of the others, by their ids: the sums must not fall while one of them is away.
	heard map[string]Databases
}

// New returns one that has counted nothing.
func New(peers Peers) *Node {
	return &Node{peers: peers, own: Databases{}, heard: map[string]Databases{}}
}

// Take empties what a session of a database has counted.
func (n *Node) Take(database uint32, p *Pending) {
	n.mu.Lock()
	defer n.mu.Unlock()
	p.moveTo(n.own.Of(database))
}

// question asks for the counts of all databases, and of the objects of one, after a reset there.
type question struct {
	Database uint32
	Reset    int64  // Database.Reset as the asking node knows it
	Object   uint32 // whose counts are to be set to zero, or 0
}

type answer struct {
	Node      string
	Databases Databases
}

// Answer serves another node.
func (n *Node) Answer(_ context.Context, payload []byte) ([]byte, error) {
	var q question
	if err := json.Unmarshal(payload, &q); err != nil {
		return nil, err
	}
	n.mu.Lock()
	a := answer{n.peers.ID(), Databases{}}
	n.follow(q)
	a.Databases.add(n.own, q.Database)
	n.mu.Unlock()
	return json.Marshal(a)
}

// follow makes the reset of a question. The mutex is held.
func (n *Node) follow(q question) {
	n.own.Of(q.Database).follow(q.Reset)
	n.own[q.Database].zero(q.Object)
	for _, of := range n.heard {
		of.Of(q.Database).zero(q.Object)
	}
}

// Sums returns those of all nodes, with the objects of one database.
func (n *Node) Sums(ctx context.Context, database uint32) Databases {
	return n.ask(ctx, question{Database: database})
}

// Reset sets the counts of an object to zero on all nodes, or for 0 those of its database. A node that is away
// learns of the latter when it is back.
func (n *Node) Reset(ctx context.Context, database, object uint32) {
	q := question{Database: database, Object: object}
	if object == 0 {
		q.Reset = raftlog.Microseconds(time.Now())
	}
	n.ask(ctx, q)
}

func (n *Node) ask(ctx context.Context, q question) Databases {
	n.mu.Lock()
	n.follow(q)
	q.Reset = n.own[q.Database].Reset
	n.mu.Unlock()
	payload, _ := json.Marshal(q) // numbers
	n.peers.Ask(ctx, payload, n.hear)
	members, sums := n.peers.Members(), Databases{}
	n.mu.Lock()
	defer n.mu.Unlock()
	maps.DeleteFunc(n.heard, func(id string, _ Databases) bool { return !slices.Contains(members, id) })
	sums.add(n.own, q.Database)
	for _, of := range n.heard { // in any order: they are summed
		sums.add(of, q.Database)
	}
	return sums
}

func (n *Node) hear(reply []byte) {
	var a answer
	if json.Unmarshal(reply, &a) != nil || a.Databases == nil {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	for oid := range a.Databases {
		d, before := a.Databases.Of(oid), n.heard[a.Node][oid]
		if n.own.Of(oid).follow(d.Reset); d.Objects == nil && before != nil && before.Reset == d.Reset {
			d.Objects = before.Objects // they were not asked for
		}
	}
	n.heard[a.Node] = a.Databases
}

// Maintenance is what is done to tables.
type Maintenance uint8

// The kinds of maintenance.
const (
	Vacuum Maintenance = iota
	Analyze
	AutoAnalyze
)

// Maintained counts that for some tables of a database.
func (n *Node) Maintained(ctx context.Context, database uint32, tables []uint32, how Maintenance) {
	sums, now, p := n.Sums(ctx, database).Of(database), raftlog.Microseconds(time.Now()), Pending{}
	for _, table := range tables {
		c := p.Of(table)
		if c[Vacuums+Counter(how)], c[LastVacuum+Counter(how)] = 1, now; how == Vacuum {
			c[InsertedAtVacuum] = sums.Of(table)[Inserted]
		} else {
			c[ChangedAtAnalyze] = sums.Of(table).Changed()
		}
	}
	n.Take(database, &p)
}

// Forget drops the objects of a database that are gone, and the databases that are.
func (n *Node) Forget(database uint32, hasDatabase, hasObject func(oid uint32) bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	maps.DeleteFunc(n.own.Of(database).Objects, func(oid uint32, _ *Counts) bool { return !hasObject(oid) })
	maps.DeleteFunc(n.own, func(oid uint32, _ *Database) bool { return !hasDatabase(oid) })
}

// Save writes the counts to a file, for the next start.
func (n *Node) Save(path string) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	data, _ := json.Marshal(n.own) // numbers
	return os.WriteFile(path, data, 0o600)
}

// Load takes what Save has left, and removes the file: as in PostgreSQL, a crash sets the counts to zero.
func (n *Node) Load(path string) error {
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var saved Databases
	if err = errors.Join(err, json.Unmarshal(data, &saved), os.Remove(path)); err != nil {
		return err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	for oid, d := range saved {
		n.own.add(Databases{oid: d}, oid)
	}
	return nil
}
