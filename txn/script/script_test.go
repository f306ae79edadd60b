package script

import (
	"slices"
	"testing"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/settings"
	"polyreme/raftlog"
	"polyreme/txn/plans"
)

// planned is a statement that uses relations at versions.
func planned(kind plan.Kind, used ...raftlog.Dependency) *plans.Plan {
	return &plans.Plan{Statement: &plan.Statement{Kind: kind}, Used: used}
}

func wrote(t *Script, p *plans.Plan, under *settings.State) *Step {
	st := &Step{Form: Statement, Number: t.Number(), Plan: p, Settings: under}
	st.Operations = []raftlog.Operation{{Statement: st.Number, SQL: "write"}}
	t.Push(st)
	return st
}

// TestScriptIsCut: what follows from steps that are undone does not count any more, but their
// numbers are not given again.
func TestScriptIsCut(t *testing.T) {
	var s Script
	state := settings.New()
	altered := catalog.Empty()
	wrote(&s, planned(plan.Write, raftlog.Dependency{Relation: 1, Version: 5}), state)
	ddl := planned(plan.Schema, raftlog.Dependency{Relation: 0, Version: 7})
	ddl.Version, ddl.Catalog, ddl.Changes, ddl.NewCatalog = 7, catalog.Empty(), []uint32{2}, altered
	wrote(&s, ddl, state)
	wrote(&s, planned(plan.Write, raftlog.Dependency{Relation: 2, Version: 8}), state)

	want := []raftlog.Dependency{{Relation: 1, Version: 5}, {Relation: 0, Version: 7}}
	if got := s.Dependencies(); !slices.Equal(got, want) {
		t.Errorf("depends on %v, want %v: what it has altered is its own", got, want)
	}
	if own := s.Schema(); !own.Changed || own.Base != 7 || own.Catalog != altered {
		t.Errorf("schema %+v", own)
	}
	if gone := s.Cut(1); len(gone) != 2 || s.Schema().Changed {
		t.Errorf("%d steps undone, schema %+v", len(gone), s.Schema())
	}
	wrote(&s, planned(plan.Write, raftlog.Dependency{Relation: 2, Version: 6}), state)
	want = []raftlog.Dependency{{Relation: 1, Version: 5}, {Relation: 2, Version: 6}}
	if got := s.Dependencies(); !slices.Equal(got, want) {
		t.Errorf("depends on %v, want %v", got, want)
	}
	if st := s.Numbered(3); st == nil || s.Numbered(1) != nil {
		t.Error("a number was given twice")
	}
}

// TestScriptChangesSettings: the log runs a statement under its own settings, where these may
// matter to it.
func TestScriptChangesSettings(t *testing.T) {
	first := settings.New()
	other, err := first.With("timezone", "Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	name, err := other.With("application_name", "x") // no result depends on it
	if err != nil {
		t.Fatal(err)
	}
	var s Script
	wrote(&s, planned(plan.Write), first)
	wrote(&s, planned(plan.Write), other)
	wrote(&s, planned(plan.Write), name)
	asks := planned(plan.Write)
	asks.Effects = effect.AsksSettings
	wrote(&s, asks, name)
	var under []*settings.State
	all, _, _ := s.Operations(Packing{Settings: func(state *settings.State) []raftlog.Setting {
		under = append(under, state)
		return nil
	}})
	if len(all) != 6 || all[1].SQL == "write" || all[4].SQL == "write" || !slices.Equal(under, []*settings.State{other, name}) {
		t.Errorf("%d operations, settings changed %d times", len(all), len(under))
	}
}
