package settings

import (
	_ "embed" // parameters18.tsv
	"slices"
	"strings"

	"polyreme/pgsql/level"
	"polyreme/pgwire/pgerr"
)

// postgres18 are the parameters that PostgreSQL 16 to 18 have added, written by gen/parameters.sql.
//
//go:embed parameters18.tsv
var postgres18 string

// removedBy18 are the parameters that these versions have removed.
var removedBy18 = strings.Fields(`db_user_namespace force_parallel_mode lc_collate lc_ctype old_snapshot_threshold promote_trigger_file
	ssl_ecdh_curve trace_recovery_messages vacuum_defer_cleanup_age`)

// SelfGrant is the parameter with the options of the membership that a role gets in the roles that it creates.
const SelfGrant = "createrole_self_grant"

// ofLevels returns the parameter that shows the level, and those that only level 18 has.
func ofLevels() []*Parameter {
	all := []*Parameter{{
		Name: level.Setting, Default: level.V15.String(), Kind: Enum, Values: []string{level.V15.String(), level.V18.String()},
		Context: Internal, Category: "Polyreme", Description: "Shows the version of PostgreSQL that the database behaves as.",
		Extra: "ALTER DATABASE raises it.",
		keep:  func(s *State, _ *Parameter, value string) { s.Level, _ = level.Parse(value) }, // the value is one of Values
	}}
	for line := range strings.Lines(postgres18) {
		p := parameterOf(strings.Split(strings.TrimSuffix(line, "\n"), "\t"))
		p.since, all = level.Parameters, append(all, p)
	}
	return all
}

// ofLevel makes a parameter one whose value follows from the level.
func ofLevel(value func(level.Level) string) change {
	return func(p *Parameter) {
		always(value(level.V15))(p)
		p.byLevel = value
	}
}

// existsAt tells whether a level has the parameter.
func (p *Parameter) existsAt(l level.Level) bool {
	return l.Has(p.since) && !(l.Has(level.Parameters) && slices.Contains(removedBy18, p.Name))
}

// at returns the parameter as pg_settings describes it at a level.
func (p *Parameter) at(l level.Level) *Parameter {
	if p.byLevel == nil && (p.Unit == "" || !l.Has(level.Parameters)) {
		return p
	}
	described := *p
	if described.rangeHasUnit = l.Has(level.Parameters); p.byLevel != nil {
		always(p.byLevel(l))(&described)
	} else if p.Name == "maintenance_work_mem" {
		described.Min = 64
	}
	return &described
}

// AtLevel returns the state of a session in a database with a level.
func (s *State) AtLevel(l level.Level) *State {
	if l == s.Level {
		return s
	}
	return s.Override(level.Setting, l.String())
}

// knowing returns the default state at a level that has a parameter, if any has. Roles and the cluster keep settings for all levels.
func knowing(name string) *State {
	if p := Lookup(name); p != nil {
		return New().AtLevel(p.since)
	}
	return New()
}

func checkSelfGrant(value string) (string, error) {
	for _, word := range splitIdentifiers(value) {
		if word != "set" && word != "inherit" {
			return "", pgerr.New(pgerr.InvalidParameterValue, "invalid value for parameter \"%s\": \"%s\"", SelfGrant, value).
				WithDetail("Unrecognized key word: \"%s\".", word)
		}
	}
	return value, nil
}

// SelfGrantOptions reads a value of SelfGrant.
func SelfGrantOptions(value string) (inherit, set bool) {
	words := splitIdentifiers(value)
	return slices.Contains(words, "inherit"), slices.Contains(words, "set")
}
