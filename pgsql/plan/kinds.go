package plan

import (
	"reflect"
	"slices"

	"polyreme/pgsql/ddl"
	"polyreme/pgsql/ddl/admin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// kinds has a row for each kind of statement: its node in the syntax tree, its command tag,
// and how it is planned.
var kinds map[reflect.Type]kind

func init() { kinds = kindsOf(slices.Concat(allKinds(), adminKinds())) } // EXPLAIN plans another one

func allKinds() []kind {
	return []kind{
		planned(planner.selectStatement),
		planned(planner.insertStatement),
		planned(planner.update),
		planned(planner.delete),
		planned(planner.merge),
		planned(planner.copyStatement),
		planned(planner.notify),
		planned(planner.explain),

		unlessCompleted(changesAs(createTableTag, (*ddl.Planner).CreateTable)),
		changesAs(createAsTag, (*ddl.Planner).CreateTableAs),
		changes("REFRESH MATERIALIZED VIEW", (*ddl.Planner).RefreshMaterializedView),
		changes("CREATE INDEX", (*ddl.Planner).CreateIndex),
		changes("CREATE VIEW", (*ddl.Planner).CreateView),
		changes("CREATE SEQUENCE", (*ddl.Planner).CreateSequence),
		planned(planner.createSchema),
		unlessScripted("CREATE EXTENSION", changes("CREATE EXTENSION", (*ddl.Planner).CreateExtension)),
		unlessScripted("ALTER EXTENSION", changes("ALTER EXTENSION", (*ddl.Planner).AlterExtension)),
		changes("ALTER EXTENSION", (*ddl.Planner).ExtensionMember),
		changes("ALTER EXTENSION", (*ddl.Planner).ExtensionStep),
		changes("ALTER EXTENSION", (*ddl.Planner).ExtensionConfig),
		changes("ALTER SEQUENCE", (*ddl.Planner).AlterSequence),
		changes("CREATE TYPE", (*ddl.Planner).CreateEnum),
		changes("CREATE TYPE", (*ddl.Planner).CreateRange),
		changes("CREATE TYPE", (*ddl.Planner).CreateComposite),
		changes("CREATE TYPE", (*ddl.Planner).CreateBaseType),
		changes("ALTER TYPE", (*ddl.Planner).AlterBaseType),
		changes("ALTER TYPE", (*ddl.Planner).AlterEnum),
		planned(planner.createFunction),
		changesAs(func(s *ast.AlterFunctionStmt) string { return "ALTER " + objectWord(s.Object) }, (*ddl.Planner).AlterFunction),
		changes("CREATE AGGREGATE", (*ddl.Planner).CreateAggregate),
		changes("CREATE OPERATOR", (*ddl.Planner).CreateOperator),
		changes("ALTER OPERATOR", (*ddl.Planner).AlterOperator),
		changes("CREATE OPERATOR CLASS", (*ddl.Planner).CreateOpClass),
		changes("CREATE OPERATOR FAMILY", (*ddl.Planner).CreateOpFamily),
		changes("ALTER OPERATOR FAMILY", (*ddl.Planner).AlterOpFamily),
		changes("CREATE ACCESS METHOD", (*ddl.Planner).CreateAccessMethod),
		changes("CREATE CONVERSION", (*ddl.Planner).CreateConversion),
		changes("CREATE CAST", (*ddl.Planner).CreateCast),
		changes("CREATE STATISTICS", (*ddl.Planner).CreateStatistics),
		changes("ALTER STATISTICS", (*ddl.Planner).AlterStatistics),
		changes("CREATE RULE", (*ddl.Planner).CreateRule),
		changes("CREATE TRIGGER", (*ddl.Planner).CreateTrigger),
		changes("CREATE EVENT TRIGGER", (*ddl.Planner).CreateEventTrigger),
		changes("ALTER EVENT TRIGGER", (*ddl.Planner).AlterEventTrigger),
		changesAs(func(s *ast.WrapperStmt) string { return either(s.Create, "CREATE", "ALTER") + " FOREIGN DATA WRAPPER" }, (*ddl.Planner).Wrapper),
		changesAs(func(s *ast.ServerStmt) string { return either(s.Create, "CREATE", "ALTER") + " SERVER" }, (*ddl.Planner).Server),
		changesAs(func(s *ast.UserMappingStmt) string { return s.Verb + " USER MAPPING" }, (*ddl.Planner).UserMapping),
		changes("IMPORT FOREIGN SCHEMA", (*ddl.Planner).ImportForeignSchema),
		changesAs(func(s *ast.PublicationStmt) string {
			return either(s.Verb == "CREATE", "CREATE", "ALTER") + " PUBLICATION"
		}, (*ddl.Planner).Publication),
		planned(planner.subscription),
		changes("CREATE COLLATION", (*ddl.Planner).CreateCollation),
		changes("ALTER COLLATION", (*ddl.Planner).RefreshCollation),
		changes("CREATE TEXT SEARCH CONFIGURATION", (*ddl.Planner).CreateTSConfig),
		changes("ALTER TEXT SEARCH CONFIGURATION", (*ddl.Planner).AlterTSConfig),
		changes("CREATE TEXT SEARCH DICTIONARY", (*ddl.Planner).CreateTSDictionary),
		changes("ALTER TEXT SEARCH DICTIONARY", (*ddl.Planner).AlterTSDictionary),
		changes("CREATE TEXT SEARCH PARSER", (*ddl.Planner).CreateTSParser),
		changes("CREATE TEXT SEARCH TEMPLATE", (*ddl.Planner).CreateTSTemplate),
		changes("CREATE DOMAIN", (*ddl.Planner).CreateDomain),
		changes("ALTER DOMAIN", (*ddl.Planner).AlterDomain),
		planned(planner.truncate),
		planned(planner.recompute),
		planned(planner.upkeep),
		planned(planner.restoreStats),
		planned(planner.setValid),
		planned(planner.dropLabel),
		unlessCompleted(changesAs(alterTableTag, (*ddl.Planner).AlterTable)),
		changesAs(func(s *ast.AlterTableMoveAllStmt) string { return "ALTER " + objectWord(s.Object) }, (*ddl.Planner).MoveAll),
		unlessScripted("ALTER EXTENSION", changesAs(setSchemaTag, (*ddl.Planner).SetSchema)),

		sessionsAs(transactionTag),
		sessionsAs(setTag),
		sessions[*ast.VariableShowStmt]("SHOW"),
		sessions[*ast.PrepareStmt]("PREPARE"),
		sessions[*ast.ExecuteStmt]("EXECUTE"),
		sessionsAs(func(s *ast.DeallocateStmt) string { return allTag("DEALLOCATE", s.Name) }),
		sessions[*ast.DeclareCursorStmt]("DECLARE CURSOR"),
		sessionsAs(fetchTag),
		sessionsAs(func(s *ast.ClosePortalStmt) string { return allTag("CLOSE CURSOR", s.Name) }),
		sessions[*ast.LockStmt]("LOCK TABLE"),
		sessionsAs(vacuumTag),
		planned(planner.discard),
		sessions[*ast.ListenStmt]("LISTEN"),
		sessions[*ast.UnlistenStmt]("UNLISTEN"),
		sessions[*ast.ReindexStmt]("REINDEX"),
		sessions[*ast.ClusterStmt]("CLUSTER"),
		sessions[*ast.CheckPointStmt]("CHECKPOINT"),
		sessions[*ast.LoadStmt]("LOAD"),
		sessions[*ast.ConstraintsSetStmt]("SET CONSTRAINTS"),
		sessions[*ast.DoStmt]("DO"),
		planned(planner.call),
	}
}

// adminKinds may be about roles, privileges or databases.
func adminKinds() []kind {
	return []kind{
		administers("CREATE ROLE", admin.Planner.CreateRole),
		administers("ALTER ROLE", admin.Planner.AlterRole),
		administers("ALTER ROLE", admin.Planner.AlterRoleSet),
		administers("DROP ROLE", admin.Planner.DropRole),
		administers("CREATE DATABASE", admin.Planner.CreateDatabase),
		administers("ALTER DATABASE", admin.Planner.AlterDatabase),
		administers("ALTER DATABASE", admin.Planner.AlterDatabaseSet),
		administers("DROP DATABASE", admin.Planner.DropDatabase),
		administers("CREATE TABLESPACE", admin.Planner.CreateTablespace),
		administers("ALTER TABLESPACE", admin.Planner.AlterTablespace),
		administers("ALTER SYSTEM", admin.Planner.AlterSystem),
		administers("ALTER DEFAULT PRIVILEGES", admin.Planner.AlterDefaults),
		administers("DROP OWNED", admin.Planner.DropOwned),
		administers("REASSIGN OWNED", admin.Planner.ReassignOwned),
		administers("SECURITY LABEL", admin.Planner.SecurityLabel),
		administers("COMMENT", admin.Planner.Comment),
		administersAs(func(s *ast.GrantStmt) string { return either(s.Grant, "GRANT", "REVOKE") }, admin.Planner.Grant),
		administersAs(func(s *ast.GrantRoleStmt) string { return either(s.Grant, "GRANT ROLE", "REVOKE ROLE") }, admin.Planner.GrantRole),
		administersAs(func(s *ast.PolicyStmt) string { return either(s.Create, "CREATE POLICY", "ALTER POLICY") }, admin.Planner.Policy),
		administersAs(func(s *ast.AlterOwnerStmt) string { return "ALTER " + objectWord(s.Object) }, admin.Planner.AlterOwner),
		administersAs(renameTag, admin.Planner.Rename),
		administersAs(dropTag, admin.Planner.Drop),
	}
}

func either[T any](first bool, a, b T) T {
	if first {
		return a
	}
	return b
}

// kind is a row of kinds.
type kind struct {
	node reflect.Type
	plan func(planner, ast.Stmt) *Statement
}

func kindsOf(rows []kind) map[reflect.Type]kind {
	m := make(map[reflect.Type]kind, len(rows))
	for _, k := range rows {
		m[k.node] = k
	}
	return m
}

// planned is a statement whose plan names its tag.
func planned[S ast.Stmt](plan func(planner, S) *Statement) kind {
	return kind{reflect.TypeFor[S](), func(a planner, s ast.Stmt) *Statement { return plan(a, s.(S)) }}
}

func (a planner) insertStatement(s *ast.InsertStmt) *Statement { return a.write(s, "INSERT 0") }

// changes is a statement about the schema.
func changes[S ast.Stmt](tag string, change func(*ddl.Planner, S) *ddl.Change) kind {
	return changesAs(func(S) string { return tag }, change)
}

func changesAs[S ast.Stmt](tag func(S) string, change func(*ddl.Planner, S) *ddl.Change) kind {
	return administersAs(tag, func(p admin.Planner, s S) *ddl.Change {
		p.Authorize(s)
		return change(p.DDL(), s)
	})
}

// administers is one whose planner decides who may run it.
func administers[S ast.Stmt](tag string, change func(admin.Planner, S) *ddl.Change) kind {
	return administersAs(func(S) string { return tag }, change)
}

// ddl begins a change of the schema.
func (a planner) ddl() *ddl.Planner { return ddl.New(a.analyzer, laterBody) }

// admin begins one for which privileges are checked.
func (a planner) admin() admin.Planner { return admin.New(a.ddl()) }

func administersAs[S ast.Stmt](tag func(S) string, change func(admin.Planner, S) *ddl.Change) kind {
	return planned(func(a planner, s S) *Statement {
		st := a.schemaChange(change(a.admin(), s))
		if st.Tag == "" {
			st.Tag = tag(s)
		}
		return st
	})
}

// sessions is a statement that the session does.
func sessions[S ast.Stmt](tag string) kind { return sessionsAs(func(S) string { return tag }) }

func sessionsAs[S ast.Stmt](tag func(S) string) kind {
	return planned(func(_ planner, s S) *Statement { return &Statement{Kind: Utility, Tag: tag(s)} })
}

// statement plans by the kind of statement.
func (a planner) statement(stmt ast.Stmt) *Statement {
	if k, ok := kinds[reflect.TypeOf(stmt)]; ok {
		return k.plan(a, stmt)
	}
	if u, ok := stmt.(*ast.Unsupported); ok {
		a.fail(-1, pgerr.Unsupported("%s is not supported", u.Kind))
	}
	return &Statement{Kind: Utility}
}

// schemaChange is the plan of a change of the schema.
func (a planner) schemaChange(c *ddl.Change) *Statement {
	a.admin().AuthorizeChange(c)
	return a.authorizedChange(c)
}

// authorizedChange is schemaChange without the check of privileges.
func (a planner) authorizedChange(c *ddl.Change) *Statement {
	st := &Statement{Kind: Schema, Temporary: c.Temporary}
	st.SchemaChange = SchemaChange{NewCatalog: c.Catalog, Changes: c.Changed, Rewrites: c.Rewrites, Refiled: c.Refiled, Restarts: c.Restarts, OnCommit: c.OnCommit, change: c}
	st.Placement, st.Work, st.Restriction, st.edit = c.Placement, c.Work, c.Restriction, c.Edit()
	a.callsOfChange(st, c)
	if st.Ops = c.Ops; c.Catalog == nil {
		st.Kind, st.Clears = Write, true
	}
	if c.Counts {
		st.Tag, st.TagCount = "SELECT", true
	}
	if st.edit != nil {
		st.NewNames = st.edit.NewNames()
		st.edit.ReliesOn(st.rely)
	}
	return st
}

// createSchema plans CREATE SCHEMA; one with elements is several statements, which the session runs.
func (a planner) createSchema(s *ast.CreateSchemaStmt) *Statement {
	st := &Statement{Kind: Utility}
	if len(s.Elems) == 0 {
		st = a.schemaChange(a.ddl().CreateSchema(s))
	}
	st.Tag = "CREATE SCHEMA"
	return st
}

// recompute plans a part of REINDEX, whose privileges the session has checked.
func (a planner) recompute(s *ast.RecomputeStmt) *Statement {
	st := a.schemaChange(a.ddl().Recompute(s.Table))
	st.Tag = "REINDEX"
	return st
}

// upkeep plans a part of a command of maintenance, whose privileges the session has checked.
func (a planner) upkeep(s *ast.UpkeepStmt) *Statement {
	st := a.schemaChange(a.ddl().Upkeep(s))
	st.Tag = "VACUUM"
	return st
}

// restoreStats plans a change of statistics, whose privileges the session has checked.
func (a planner) restoreStats(s *ast.RestoreStatsStmt) *Statement {
	st := a.schemaChange(a.ddl().RestoreStats(s))
	st.Tag = "ANALYZE"
	return st
}

// discard plans DISCARD: all but temporary relations is the session's.
func (a planner) discard(s *ast.DiscardStmt) *Statement {
	if s.Target != ast.DiscardTemp {
		return &Statement{Kind: Utility, Tag: [...]string{"DISCARD ALL", "DISCARD PLANS", "DISCARD SEQUENCES"}[s.Target]}
	}
	st := a.schemaChange(a.ddl().DiscardTemporary())
	st.Tag = "DISCARD TEMP"
	return st
}

// unlessCompleted leaves those statements of a kind to the session that it has to complete first: with the values
// of partition bounds.
func unlessCompleted(k kind) kind {
	return kind{k.node, func(a planner, s ast.Stmt) *Statement {
		if ddl.ComputesBounds(a.analyzer, s) {
			_, creates := s.(*ast.CreateStmt)
			return &Statement{Kind: Utility, Tag: either(creates, "CREATE TABLE", "ALTER TABLE")}
		}
		return k.plan(a, s)
	}}
}

// unlessScripted leaves those statements of a kind to the session that are about an extension with scripts.
func unlessScripted(tag string, k kind) kind {
	return kind{k.node, func(a planner, s ast.Stmt) *Statement {
		if ddl.HasScripts(s) {
			return &Statement{Kind: Utility, Tag: tag}
		}
		return k.plan(a, s)
	}}
}
