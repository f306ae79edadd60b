package session

import (
	"slices"
	"strings"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/settings"
	"polyreme/txn/plans"
)

// The audit log, by the settings of pgaudit
//
// A statement is logged when it begins to run, so also if it fails or is rolled back later. The tables and columns that it
// uses are those for which its analysis has noted privileges.

// auditNumbers are those of the last line.
type auditNumbers struct {
	statement    int  // counts the client's statements that were logged
	substatement int  // counts what was logged within that one
	begun        bool // the client's present statement has a number
}

// audited are the privileges by which a table is chosen, with what a line says of each.
var audited = []struct {
	right   acl.Rights
	class   settings.AuditClass
	command string
}{
	{acl.Insert, settings.AuditWrite, "INSERT"},
	{acl.Update, settings.AuditWrite, "UPDATE"},
	{acl.Delete, settings.AuditWrite, "DELETE"},
	{acl.Select, settings.AuditRead, "SELECT"},
}

var objectTypes = map[byte]string{'v': "VIEW", 'm': "MATERIALIZED VIEW", 'S': "SEQUENCE", 'f': "FOREIGN TABLE", 'r': "TABLE", 'p': "TABLE"}

// auditLine is one line, without what all lines of its statement have.
type auditLine struct {
	kind     string // SESSION or OBJECT
	class    settings.AuditClass
	command  string
	relation *catalog.Relation // nil for none
}

// Audit implements txn.Host.
func (h *host) Audit(p *plans.Plan) { (*Session)(h).auditRun(p) }

func (s *Session) auditRun(p *plans.Plan) {
	state := s.client.Settings()
	if !state.Auditing.On() || p.ForCall != 0 || p.ForPart != 0 { // The statement that they belong to has their tables.
		return
	}
	lines := auditLines(p, state)
	if len(lines) == 0 {
		return
	}
	n := &s.auditNumbers
	if n.substatement++; !n.begun {
		*n = auditNumbers{n.statement + 1, 1, true}
	}
	text := "<not logged>"
	if state.Is("pgaudit.log_statement", "on") {
		text = s.redacted(p)
	}
	for _, l := range lines {
		objectType, name := "", ""
		if r := l.relation; r != nil {
			objectType, name = objectTypes[r.Kind], r.SchemaName+"."+r.Name
		}
		s.logger().Info("AUDIT", "audit_type", l.kind, "statement_id", n.statement, "substatement_id", n.substatement, "class", l.class.Name(),
			"command", l.command, "object_type", objectType, "object_name", name, "statement", text, "role", s.client.User(), "remote", s.start.RemoteAddr)
	}
}

func auditLines(p *plans.Plan, state *settings.State) (lines []auditLine) {
	classes, class := state.Auditing.Classes, auditClassOf(p)
	byRelation, withCatalogs, usesOwn := state.Is("pgaudit.log_relation", "on"), state.Is("pgaudit.log_catalog", "on"), false
	add := func(l auditLine) {
		if !slices.Contains(lines, l) {
			lines = append(lines, l)
		}
	}
	for _, a := range p.Accesses {
		r := p.Catalog.RelationByOID(a.Relation.OID)
		if r == nil || !withCatalogs && r.OID < catalog.FirstUserOID {
			continue
		}
		usesOwn = true
		for _, use := range audited {
			columns, needed := a.Needs[use.right]
			if needed && choosesAudit(p.Catalog, state.Auditing.Role, r, use.right, columns) {
				add(auditLine{"OBJECT", use.class, use.command, r})
			}
			if needed && byRelation && classes&use.class != 0 {
				add(auditLine{"SESSION", use.class, use.command, r})
			}
		}
	}
	isData := class&(settings.AuditRead|settings.AuditWrite) != 0 && len(p.Accesses) > 0
	if classes&class != 0 && (!isData || usesOwn && !byRelation) {
		add(auditLine{"SESSION", class, p.Command(), nil})
	}
	return lines
}

// choosesAudit tells whether a role has a privilege on a relation, or on one of some columns. No columns stand for any.
func choosesAudit(cat *catalog.Catalog, name string, r *catalog.Relation, right acl.Rights, columns []int16) bool {
	role := cat.Role(name)
	if role == nil || r.OID < catalog.FirstUserOID { // Every role may read the catalogs.
		return false
	}
	return len(columns) == 0 && cat.May(role.OID, r, right, nil) ||
		slices.ContainsFunc(columns, func(column int16) bool { return cat.May(role.OID, r, right, []int16{column}) })
}

func auditClassOf(p *plans.Plan) settings.AuditClass {
	switch p.Raw.Stmt.(type) {
	case *ast.TruncateStmt:
		return settings.AuditWrite
	case *ast.DoStmt, *ast.CallStmt:
		return settings.AuditFunction
	case *ast.VariableSetStmt:
		return settings.AuditSet
	}
	switch command := p.Command(); {
	case p.Kind == plan.Utility:
		return settings.AuditMisc
	case p.Kind != plan.Schema && (p.Kind == plan.Write || p.Effects.Has(effect.Changes)):
		return settings.AuditWrite
	case p.Kind != plan.Schema:
		return settings.AuditRead
	case strings.HasSuffix(command, " ROLE"), slices.Contains([]string{"GRANT", "REVOKE", "ALTER DEFAULT PRIVILEGES"}, command):
		return settings.AuditRole
	}
	return settings.AuditDDL
}
