package settings

import (
	"strings"

	"polyreme/pgwire/pgerr"
)

// PLpgSQL has the settings of that language.
// https://www.postgresql.org/docs/15/plpgsql-development-tips.html#PLPGSQL-EXTRA-CHECKS
type PLpgSQL struct {
	SkipAsserts      bool
	PrintParams      bool   // the errors of INTO STRICT show the variables of their query
	Conflict         string // between a variable and a column: error, use_variable or use_column
	Warnings, Errors Checks
}

// Checks is a set of PL/pgSQL's extra checks.
type Checks uint8

// The checks.
const (
	ShadowedVariables Checks = 1 << iota
	StrictMultiAssignment
	TooManyRows
)

var checkNames = map[string]Checks{"shadowed_variables": ShadowedVariables, "strict_multi_assignment": StrictMultiAssignment, "too_many_rows": TooManyRows}

func plpgsqlParameters() []*Parameter {
	all := []*Parameter{
		{
			Name: "plpgsql.check_asserts", Default: "on", Kind: Bool, Context: User, Description: "Perform checks given in ASSERT statements.",
			keep: func(s *State, _ *Parameter, value string) { s.PLpgSQL.SkipAsserts = value == "off" },
		},
		{
			Name: "plpgsql.extra_errors", Default: "none", Kind: String, Context: User, check: checkChecks,
			Description: "List of programming constructs that should produce an error.",
			keep:        func(s *State, _ *Parameter, value string) { s.PLpgSQL.Errors, _ = parseChecks(value) },
		},
		{
			Name: "plpgsql.extra_warnings", Default: "none", Kind: String, Context: User, check: checkChecks,
			Description: "List of programming constructs that should produce a warning.",
			keep:        func(s *State, _ *Parameter, value string) { s.PLpgSQL.Warnings, _ = parseChecks(value) },
		},
		{
			Name: "plpgsql.print_strict_params", Default: "off", Kind: Bool, Context: User,
			Description: "Print information about parameters in the DETAIL part of the error messages generated on INTO ... STRICT failures.",
			keep:        func(s *State, _ *Parameter, value string) { s.PLpgSQL.PrintParams = value == "on" },
		},
		{
			Name: "plpgsql.variable_conflict", Default: "error", Kind: Enum, Context: Superuser, Values: []string{"error", "use_variable", "use_column"},
			Description: "Sets handling of conflicts between PL/pgSQL variable names and table column names.",
			keep:        func(s *State, _ *Parameter, value string) { s.PLpgSQL.Conflict = value },
		},
	}
	for _, p := range all {
		p.Category, p.Flags = "Customized Options", []string{noShowAll}
	}
	return all
}

func checkChecks(value string) (string, error) {
	_, err := parseChecks(value)
	return value, err
}

func parseChecks(list string) (all Checks, err error) {
	switch list = strings.ToLower(list); list {
	case "all":
		return ShadowedVariables | StrictMultiAssignment | TooManyRows, nil
	case "none", "":
		return 0, nil
	}
	for name := range strings.SplitSeq(list, ",") {
		name = strings.TrimSpace(name)
		if name == "all" || name == "none" {
			return 0, &pgerr.Error{Code: pgerr.InvalidParameterValue, Detail: "Key word \"" + name + "\" cannot be combined with other key words."}
		} else if checkNames[name] == 0 {
			return 0, &pgerr.Error{Code: pgerr.InvalidParameterValue, Detail: "Unrecognized key word: \"" + name + "\"."}
		}
		all |= checkNames[name]
	}
	return all, nil
}
