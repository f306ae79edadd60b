package sqlfsm

import (
	"cmp"
	"errors"
	"fmt"
	"sync"

	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/violation"
)

// Entries that a node does not understand
//
// A statement that fails is a result, the same on every node. But if it fails because this build lacks a
// function, a collation, a setting or a piece of syntax, the other nodes have applied it, and this one must stop.
// Yet a fault of the planner may make a text that no node understands, and that must not stop them all.
//
// So one question is asked twice, whose answer depends on the entry and the build and on no data. The node that
// proposes an entry asks it first (Store.Vouch): what it does not understand is an error for its client and never
// reaches the log. Every node asks again before it applies an entry that was vouched for, and stops if it
// does not understand. Nodes of one build therefore never stop each other. For entries before version 6 nobody
// has vouched, and their failures stay results.

// ErrNotUnderstood is within the error with which a node stops at an entry that its proposer understood.
var ErrNotUnderstood = errors.New("this build of polyreme does not understand what the other nodes do")

func notUnderstood(why error) error {
	return fmt.Errorf("%w (%w): start the node with their binary", ErrNotUnderstood, why)
}

// vocabulary tells whether this build understands texts and settings.
type vocabulary struct {
	store *Store

	mu       sync.Mutex  // guards what follows
	empty    *connection // to an empty database in memory; opened when it is needed
	texts    map[string]bool
	settings map[raftlog.Setting]bool
	bytes    int // of the texts and settings, which were understood and are not looked at again
}

// understoodBytesMax bounds what a vocabulary remembers.
const understoodBytesMax = 1 << 20

// Vouch marks an entry as understood by this node, which is about to propose it, or returns the error for its client.
func (s *Store) Vouch(e *raftlog.Entry) error {
	if err := CheckFormat(cmp.Or(e.Format, s.Version()), e.Operations); err != nil {
		return err
	}
	err := s.vocabulary.understands(e)
	if e.Vouched = err == nil; err == nil {
		return nil
	}
	s.log.Error("a write is refused because this node does not understand its entry", "error", err)
	return violation.ClientError(err)
}

// understands returns an error that Classify calls deterministic for an entry that is not understood.
func (v *vocabulary) understands(e *raftlog.Entry) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, setting := range e.Settings {
		if err := v.setting(setting); err != nil {
			return err
		}
	}
	for i := range e.Operations {
		op := &e.Operations[i]
		if err := v.text(op.SQL); err != nil {
			return err
		}
		for n := 1; op.Kind == raftlog.OpSet && n < len(op.Params); n += 2 {
			if err := v.setting(raftlog.Setting{Name: string(op.Params[n-1].Bytes), Value: string(op.Params[n].Bytes)}); err != nil {
				return err
			}
		}
	}
	return nil
}

func (v *vocabulary) text(sql string) error {
	if sql == "" || v.texts[sql] {
		return nil
	}
	if err := v.makeRoom(len(sql)); err != nil {
		return err
	}
	err := v.empty.conn.Understands(sql)
	if err == nil && len(sql) < understoodBytesMax {
		v.texts[sql] = true
	}
	return err
}

func (v *vocabulary) setting(s raftlog.Setting) error {
	if v.settings[s] {
		return nil
	}
	if err := v.makeRoom(len(s.Name) + len(s.Value)); err != nil {
		return err
	}
	err := v.store.config.Settings(v.empty.env, []raftlog.Setting{s})
	if err == nil {
		v.settings[s] = true
	}
	return err
}

// makeRoom prepares to look at some bytes that are new.
func (v *vocabulary) makeRoom(bytes int) error {
	if v.bytes += bytes; v.texts == nil || v.bytes > understoodBytesMax {
		v.texts, v.settings, v.bytes = map[string]bool{}, map[raftlog.Setting]bool{}, bytes
	}
	if v.empty != nil {
		return nil
	}
	if v.store.closed.Load() {
		return ErrClosed
	}
	conn, err := sqlite.Open(sqlite.Config{Path: ":memory:", StatementCacheSize: -1})
	if err != nil {
		return err
	}
	// A pragma takes effect when it is compiled.
	conn.SetAuthorizer(func(action sqlite.Action, _, _, _, _ string) bool { return action != sqlite.ActionPragma })
	v.empty, err = v.store.equip(conn)
	return err
}

func (v *vocabulary) close() error {
	v.mu.Lock()
	defer v.mu.Unlock()
	empty := v.empty
	if v.empty = nil; empty == nil {
		return nil
	}
	return empty.conn.Close()
}

// understand returns the error that stops the node at an entry which its proposer understood, and it does not.
func (a *applier) understand(e *raftlog.Entry) error {
	if !e.Vouched {
		return nil
	}
	err := a.store.vocabulary.understands(e)
	if sqlite.Classify(err) == sqlite.Deterministic {
		return notUnderstood(err)
	}
	return err
}

// understandSchema does the same for the definitions of tables and indexes, after an operation has failed for
// a name that it lacks. They came by entries that were vouched for, but perhaps to another build or by a snapshot.
func (a *applier) understandSchema(failure error) error {
	if !a.format.Has(raftlog.VouchedEntries) || !sqlite.LacksName(failure) {
		return nil
	}
	stmt, err := a.writer.conn.Prepare("SELECT sql FROM sqlite_schema WHERE sql IS NOT NULL")
	if err != nil {
		return err
	}
	defer stmt.Release()
	definitions, err := stmt.Texts()
	if err != nil {
		return err
	}
	schema := raftlog.Entry{Vouched: true}
	for _, sql := range definitions {
		schema.Operations = append(schema.Operations, raftlog.Operation{SQL: sql})
	}
	return a.understand(&schema)
}
