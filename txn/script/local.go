package script

import (
	"slices"

	"polyreme/txn/local"
)

// Locals is the state of the session's local relations after a step.
type Locals struct {
	State *local.State
	Shown *local.State // what the system catalogs of the workspace show of them
}

// Locals returns those after the last step.
func (t *Script) Locals() Locals {
	if n := len(t.Steps); n > 0 {
		return t.Steps[n-1].locals
	}
	return Locals{State: t.Committed}
}

// Local tells whether the operations of the step are about local relations. The log gets none of these.
func (st *Step) Local() bool {
	if st.Form == Statement {
		return st.Plan.IsLocal()
	}
	tables := st.Tables
	if st.Form == Check {
		tables = tables[:min(len(tables), 1)]
	}
	// No step changes both kinds of tables. If one did, the log would get it and refuse it, and nothing would be lost unnoticed.
	replicated := func(oid uint32) bool { return !st.Catalog.RelationByOID(oid).IsLocal() }
	return st.Sets != nil || len(tables) > 0 && !slices.ContainsFunc(tables, replicated)
}

// ChangesLocal tells whether a step changes local tables.
func (t *Script) ChangesLocal() bool {
	return slices.ContainsFunc(t.Steps, func(st *Step) bool { return st.Form != Check && st.Local() })
}

// ForLog returns the script without what is about local relations. Its steps have the same places. A query that has read
// such a relation cannot run again in the result.
func (t *Script) ForLog() *Script {
	differs := func(st *Step) bool { return st.Local() || st.Rerun != nil && st.Plan.NeedsLocal() }
	if !slices.ContainsFunc(t.Steps, differs) {
		return t
	}
	logged := *t
	logged.Steps = slices.Clone(t.Steps)
	for i, st := range t.Steps {
		if !differs(st) {
			continue
		}
		rest := *st
		if rest.Rerun = nil; st.Local() {
			rest.Form, rest.Operations, rest.Spilled, rest.Tables, rest.Shows = Rows, nil, Spilled{}, nil, nil
		}
		logged.Steps[i] = &rest
	}
	return &logged
}

// mayShareTables tells whether two steps can be one as far as local tables go: the log gets all operations of a step, or none.
func (st *Step) mayShareTables(other *Step) bool {
	return st.Plan.NamesLocal == other.Plan.NamesLocal && st.writesLocal() == other.writesLocal()
}

func (st *Step) writesLocal() bool {
	return st.Form == Rows && st.Catalog.RelationByOID(st.Plan.Target).IsLocal() || st.Local()
}
