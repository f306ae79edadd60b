package changeset

import (
	"slices"
	"testing"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/settings"
	"polyreme/raftlog"
	"polyreme/txn/plans"
)

// planned is a statement of one operation that uses relations at versions.
func planned(kind plan.Kind, used ...raftlog.Dependency) *plans.Plan {
	return &plans.Plan{Statement: &plan.Statement{Kind: kind, Ops: []ddl.Op{{SQL: "write"}}}, Used: used}
}

// What follows from statements that are undone does not count any more, but their numbers are not given again.
func TestRollbackUndoesStatements(t *testing.T) {
	s := Set{Session: new(Session)}
	s.Add(&Statement{Plan: planned(plan.Write, raftlog.Dependency{Relation: 1, Version: 5})})
	savepoint, ddl := s.Mark(), planned(plan.Schema, raftlog.Dependency{Relation: 0, Version: 1})
	ddl.Catalog, ddl.Changes, ddl.NewCatalog = catalog.Empty(), []uint32{2}, catalog.Empty()
	s.Add(&Statement{Plan: ddl})
	s.Add(&Statement{Plan: planned(plan.Write, raftlog.Dependency{Relation: 2, Version: 8})})

	want := []raftlog.Dependency{{Relation: 1, Version: 5}, {Relation: 0, Version: 1}}
	if got := s.Dependencies(); !slices.Equal(got, want) {
		t.Errorf("it depends on %v, want %v: what it has altered is its own", got, want)
	}
	if own := s.Schema(); own != (Schema{ddl.Catalog, ddl.NewCatalog}) {
		t.Errorf("the schema is %+v", own)
	}
	if s.RollbackTo(savepoint, false); len(s.Statements) != 1 || s.Schema() != (Schema{}) {
		t.Errorf("%d statements are left, and the schema is %+v", len(s.Statements), s.Schema())
	}
	s.Add(&Statement{Plan: planned(plan.Write, raftlog.Dependency{Relation: 2, Version: 6})})
	want = []raftlog.Dependency{{Relation: 1, Version: 5}, {Relation: 2, Version: 6}}
	if got := s.Dependencies(); !slices.Equal(got, want) {
		t.Errorf("it depends on %v, want %v", got, want)
	}
	if s.Statements[1].Number != 3 {
		t.Error("a number was given twice")
	}
}

// The log runs a statement under its own settings, where these may matter to it.
func TestEntryChangesSettings(t *testing.T) {
	first := settings.New()
	other, err := first.With("timezone", "Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	name, err := other.With("application_name", "x") // No result depends on it.
	if err != nil {
		t.Fatal(err)
	}
	var s Set
	for _, under := range []*settings.State{first, other, name, name} {
		s.Add(&Statement{Plan: planned(plan.Write), Settings: under})
	}
	s.Statements[3].Plan.Effects = effect.AsksSettings
	var under []*settings.State
	all, err := s.Operations(Packing{First: s.FirstSettings(), Settings: func(state *settings.State) []raftlog.Setting {
		under = append(under, state)
		return nil
	}})
	if err != nil || len(all) != 6 || all[1].SQL == "write" || all[4].SQL == "write" || !slices.Equal(under, []*settings.State{other, name}) {
		t.Errorf("there are %d operations, and the settings change %d times: %v", len(all), len(under), err)
	}
}
