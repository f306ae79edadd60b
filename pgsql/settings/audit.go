package settings

import (
	"strings"

	"polyreme/pgwire/pgerr"
)

// AuditClass is a set of pgaudit's classes of statements.
type AuditClass uint8

// The classes.
const (
	AuditRead AuditClass = 1 << iota
	AuditWrite
	AuditFunction
	AuditRole
	AuditDDL
	AuditMisc
	AuditSet // is a part of the class MISC
)

var auditClasses = map[string]AuditClass{
	"read": AuditRead, "write": AuditWrite, "function": AuditFunction, "role": AuditRole, "ddl": AuditDDL,
	"misc": AuditMisc | AuditSet, "misc_set": AuditSet, "all": AuditSet<<1 - 1, "none": 0,
}

// Name is that of one class, as the log has it.
func (c AuditClass) Name() string {
	return map[AuditClass]string{AuditRead: "READ", AuditWrite: "WRITE", AuditFunction: "FUNCTION", AuditRole: "ROLE", AuditDDL: "DDL", AuditMisc: "MISC", AuditSet: "MISC"}[c]
}

// Auditing is what the parameters of pgaudit say.
type Auditing struct {
	Classes AuditClass // whose statements are logged
	Role    string     // whose privileges choose the tables and columns that are logged; "" for none
}

// On tells whether anything is logged.
func (a Auditing) On() bool { return a != Auditing{} }

// parseAuditClasses reads a list in which - takes a class out again. It also returns the first word that is no class.
func parseAuditClasses(list string) (classes AuditClass, unknown string) {
	for word := range strings.SplitSeq(strings.ToLower(list), ",") {
		name, without := strings.CutPrefix(strings.Trim(word, ` "`), "-")
		switch class, known := auditClasses[name]; {
		case !known && list != "":
			return classes, "\"" + name + "\""
		case without:
			classes &^= class
		default:
			classes |= class
		}
	}
	return classes, ""
}

func checkAuditClasses(list string) (string, error) {
	if _, unknown := parseAuditClasses(list); unknown != "" {
		return "", pgerr.New(pgerr.InvalidParameterValue, "invalid value for parameter \"pgaudit.log\": %s is no class", unknown).
			WithHint("The classes are read, write, function, role, ddl, misc, misc_set, all and none.")
	}
	return list, nil
}

func ofAudit() []*Parameter {
	const category = "Customized Options"
	parameter := func(name, usual string, kind Kind, description string) *Parameter {
		return &Parameter{Name: "pgaudit." + name, Default: usual, Kind: kind, Context: Superuser, Category: category, Flags: []string{noShowAll}, Description: description}
	}
	log := parameter("log", "none", String, "Sets which classes of statements are logged.")
	log.check, log.keep = checkAuditClasses, func(s *State, _ *Parameter, value string) { s.Auditing.Classes, _ = parseAuditClasses(value) }
	role := parameter("role", "", String, "Sets the role whose privileges choose the reads and writes that are logged.")
	role.keep = func(s *State, _ *Parameter, value string) { s.Auditing.Role = value }
	level := parameter("log_level", "log", String, "The lines have the level INFO.")
	level.supported = []string{"log"}
	all := []*Parameter{
		log, role, level,
		parameter("log_catalog", "on", Bool, "Logs also the statements that use nothing but system catalogs."),
		parameter("log_relation", "off", Bool, "Logs a line for each relation of a statement."),
		parameter("log_statement", "on", Bool, "Logs the text of a statement, without its strings."),
	}
	for _, name := range []string{"log_client", "log_parameter", "log_rows", "log_statement_once"} {
		p := parameter(name, "off", Bool, "It cannot be switched on.")
		p.supported, all = []string{"off"}, append(all, p)
	}
	return all
}
