// Package recheck turns the constraints that apply cannot test into conditions that it can.
//
// These are EXCLUDE, deferrable keys, and foreign keys with a period, a partitioned parent or an equality of their own. A statement has checked them
// under locks, but locks can be lost, and a large statement takes none for single keys. So COMMIT checks the same keys again on the newest state, and notes
// which ranges of the trees it reads. The entry is applied only if these ranges still have the same content. Otherwise COMMIT checks once more.
package recheck

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/txn/changeset"
	"polyreme/txn/tablewriter"
)

// ErrViolated tells that others have committed rows which do not go together with those of the transaction.
var ErrViolated = errors.New("a constraint does not hold any more")

// Config is what a check needs of its transaction.
type Config struct {
	Changes *changeset.Set
	Catalog *catalog.Catalog
	// Trees show the changes over the newest state.
	Trees    storage.Snapshot
	Env      *builtin.Env
	Describe func(*catalog.Index) (*descriptor.Index, error)
	// Locked tells whether nobody else can write to a table.
	Locked func(table uint32) bool
	// Room is how many bytes the ranges may take.
	Room int64
}

// Result says on what the verdict rests.
type Result struct {
	// Tables are those that were read. Without Complete they have to stay unchanged as a whole, and else only the Ranges.
	Tables   []uint32
	Ranges   []raftlog.Ranges
	Complete bool
	// Skipped tells that a constraint could not be checked, so that it holds only if no lock was lost.
	Skipped bool
}

// test tells whether a key violates one constraint.
type test func(key []types.Value) (bool, error)

type checker struct {
	Config
	ctx    context.Context
	trees  recorder
	result Result
}

// Check checks all assertions of a transaction.
func Check(ctx context.Context, config Config) (Result, error) {
	c := &checker{Config: config, ctx: ctx, trees: recorder{Snapshot: config.Trees, room: config.Room}}
	tests := map[changeset.Assertion]test{}
	err := c.Changes.EachAssertion(func(a changeset.Assertion, key []types.Value) (err error) {
		violates, known := tests[a]
		if !known {
			violates, err = c.testOf(a)
			tests[a] = violates
		}
		if violates == nil || err != nil {
			return err
		}
		if violated, err := violates(key); violated || err != nil {
			return cmp.Or(err, ErrViolated)
		}
		return context.Cause(ctx)
	})
	for _, k := range c.trees.cursors {
		if k.closeRange(); len(k.read.List) > 0 {
			c.result.Ranges = append(c.result.Ranges, k.read)
		}
	}
	c.result.Complete = c.trees.room >= 0
	return c.result, err
}

// testOf returns nil for a constraint that is gone, or is skipped.
func (c *checker) testOf(a changeset.Assertion) (test, error) {
	if a.ForeignKey != 0 {
		return c.ofForeignKey(a), nil
	}
	def := c.Catalog.Index(a.Index)
	if def == nil || !c.reads(def.Table) {
		return nil, nil
	}
	index, err := c.Describe(def)
	if err != nil {
		return nil, err
	}
	rivals, err := index.Excluder(&c.trees, c.Env)
	return func(key []types.Value) (bool, error) {
		c.trees.onlyHits = false
		conflict, err := rivals.Find(rivals.Stored(key))
		return conflict != nil, err
	}, err
}

func (c *checker) ofForeignKey(a changeset.Assertion) test {
	key := descriptor.NewForeignKey(c.Catalog, a.ForeignKey)
	if key == nil {
		return nil
	}
	var tables []uint32
	for _, table := range append(slices.Clip(key.Referenced), key.Children.Table.Relation) {
		if table.KeysDisabled || c.Changes.SkipsKeys(table.OID) { // A later statement may have made an orphan with full right.
			c.result.Skipped = true
			return nil
		}
		tables = append(tables, table.OID)
	}
	if !c.reads(tables...) {
		return nil
	}
	rows := tablewriter.NewValidator(c.ctx, &c.trees, key)
	return func(values []types.Value) (bool, error) {
		c.trees.onlyHits = !a.Referenced // No further row can take a parent away.
		return rows.Dangles(values, a.Referenced)
	}
}

// reads tells whether the keys of some tables can be checked here. After DDL they may have other types, and a table that goes ahead has a check of its own.
func (c *checker) reads(tables ...uint32) bool {
	if slices.ContainsFunc(tables, func(table uint32) bool {
		return c.Locked(table) && c.Changes.Alters(table) || c.Changes.Replaced.Has(table)
	}) {
		c.result.Skipped = true
		return false
	}
	c.result.Tables = append(c.result.Tables, tables...)
	return true
}
