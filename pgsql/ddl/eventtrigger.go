package ddl

import (
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Event triggers: their statements, and the commands that fire them. The session runs them (session/events.go).
// https://www.postgresql.org/docs/15/event-trigger-matrix.html

// The kinds of objects whose commands fire event triggers, by the verbs that they have.
var (
	eventObjects = strings.Split("AGGREGATE,COLLATION,CONVERSION,DOMAIN,EXTENSION,FOREIGN DATA WRAPPER,FOREIGN TABLE,FUNCTION,INDEX,LANGUAGE,"+
		"MATERIALIZED VIEW,OPERATOR,OPERATOR CLASS,OPERATOR FAMILY,POLICY,PROCEDURE,PUBLICATION,ROUTINE,RULE,SCHEMA,SEQUENCE,SERVER,STATISTICS,"+
		"SUBSCRIPTION,TABLE,TEXT SEARCH CONFIGURATION,TEXT SEARCH DICTIONARY,TEXT SEARCH PARSER,TEXT SEARCH TEMPLATE,TRANSFORM,TRIGGER,TYPE,"+
		"USER MAPPING,VIEW,ACCESS METHOD,CAST,CONSTRAINT", ",")
	eventCommands = []string{
		"ALTER DEFAULT PRIVILEGES", "ALTER LARGE OBJECT", "COMMENT", "CREATE TABLE AS", "DROP OWNED", "GRANT", "IMPORT FOREIGN SCHEMA",
		"REFRESH MATERIALIZED VIEW", "REVOKE", "SECURITY LABEL", "SELECT INTO",
	}
	rewritingCommands = []string{"ALTER MATERIALIZED VIEW", "ALTER TABLE", "ALTER TYPE"}
)

// Those of the other commands.
var (
	silentObjects  = []string{"DATABASE", "EVENT TRIGGER", "ROLE", "TABLESPACE"}
	silentCommands = strings.Split("ALTER SYSTEM,ANALYZE,BEGIN,CALL,CHECKPOINT,CLOSE,CLUSTER,COMMIT,COPY,DEALLOCATE,DECLARE CURSOR,DELETE,DISCARD,DO,"+
		"EXECUTE,EXPLAIN,FETCH,GRANT ROLE,INSERT,LISTEN,LOAD,LOCK TABLE,MERGE,MOVE,NOTIFY,PREPARE,REASSIGN OWNED,REINDEX,RELEASE,RESET,REVOKE ROLE,"+
		"ROLLBACK,SAVEPOINT,SELECT,SET,SET CONSTRAINTS,SHOW,START TRANSACTION,TRUNCATE TABLE,UNLISTEN,UPDATE,VACUUM", ",")
)

// isTagOf tells whether a command tag is one of some, or about one of some kinds of objects.
func isTagOf(tag string, commands, objects []string) bool {
	verb, object, _ := strings.Cut(tag, " ")
	return slices.Contains(commands, tag) || (verb == "CREATE" || verb == "ALTER" || verb == "DROP") && slices.Contains(objects, object)
}

// FiresEvents tells whether a statement with a command tag fires event triggers.
func FiresEvents(stmt ast.Stmt, tag string) bool {
	var object ast.ObjectType
	switch s := stmt.(type) {
	case *ast.CommentStmt:
		object = s.Object
	case *ast.GrantStmt:
		object = s.Object
	}
	silent := []ast.ObjectType{ast.ObjectDatabase, ast.ObjectEventTrigger, ast.ObjectRole, ast.ObjectTablespace}
	return isTagOf(tag, eventCommands, eventObjects) && !slices.Contains(silent, object)
}

// CreateEventTrigger plans CREATE EVENT TRIGGER.
func (d *Planner) CreateEventTrigger(s *ast.CreateEventTrigStmt) *Change {
	d.NeedSuperuser("create event trigger \""+s.Name+"\"", "Must be superuser to create an event trigger.")
	if !slices.Contains([]string{catalog.CommandStart, catalog.CommandEnd, catalog.SQLDrop, catalog.TableRewrite, catalog.Login}, s.Event) {
		d.failf(-1, pgerr.SyntaxError, "unrecognized event name \"%s\"", s.Event)
	} else if s.Event == catalog.Login { // at level 15 no setting would let a superuser past a trigger that fails
		d.names.NeedLevel(level.MoreEvents, -1, "event triggers on login are", "Have the client call the function.")
		if s.When != nil {
			d.failf(-1, pgerr.FeatureNotSupported, "tag filtering is not supported for login event triggers")
		}
	}
	t := &catalog.EventTrigger{Event: s.Event, Enabled: 'O'}
	for i, filter := range s.When {
		if filter.Variable != "tag" {
			d.failf(-1, pgerr.SyntaxError, "unrecognized filter variable \"%s\"", filter.Variable)
		} else if i > 0 {
			d.failf(-1, pgerr.SyntaxError, "filter variable \"tag\" specified more than once")
		}
		for _, written := range filter.Values {
			t.Tags = append(t.Tags, d.eventTag(s.Event, written))
		}
	}
	x := catalog.Entity{Class: catalog.PgEventTriggerOID, Name: s.Name, Owner: d.names.Role().OID, Definition: t}
	d.checkEntityName(&x)
	fn := d.requireFunction(s.Function)
	if t.Function = uint32(fn.OID); d.resultOf(fn) != types.EventTriggerOID {
		d.failf(-1, pgerr.InvalidObjectDefinition, "function %s must return type event_trigger", strings.Join(s.Function, "."))
	}
	d.Edit.NewEntity(x)
	return d.Finish()
}

// eventTag reads a value of WHEN TAG IN.
func (d *Planner) eventTag(event, written string) string {
	tag := strings.ToUpper(written)
	fires := isTagOf(tag, eventCommands, eventObjects) || tag == "REINDEX" && d.names.Catalog.Level.Has(level.MoreEvents)
	if event == catalog.TableRewrite {
		fires = slices.Contains(rewritingCommands, tag)
	} else if !fires && !isTagOf(tag, silentCommands, silentObjects) {
		d.failf(-1, pgerr.SyntaxError, "filter value \"%s\" not recognized for filter variable \"tag\"", written)
	}
	if !fires {
		d.failf(-1, pgerr.FeatureNotSupported, "event triggers are not supported for %s", written)
	}
	return tag
}

// AlterEventTrigger plans ENABLE and DISABLE.
func (d *Planner) AlterEventTrigger(s *ast.AlterEventTrigStmt) *Change {
	x := d.Edit.Entity(d.ownEntity(ast.ObjectEventTrigger, []string{s.Name}, nil).OID)
	t := *x.Definition.(*catalog.EventTrigger)
	t.Enabled, x.Definition = s.Enabled, &t
	return d.Finish()
}
