package ddl

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// relationKinds is a set of them.
type relationKinds uint8

const (
	onTable relationKinds = 1 << iota
	onForeign
	onView
	onMatview
	onIndex
	onSequence
	onComposite

	onTables = onTable | onForeign
)

// alterActions says of the actions of ALTER TABLE what messages call them, and which relations they are for. (ATPrepCmd)
var alterActions = map[ast.AlterTableKind]struct {
	name string
	on   relationKinds
}{
	ast.ATAddColumn:          {"ADD COLUMN", onTables | onComposite},
	ast.ATColumnDefault:      {"ALTER COLUMN ... SET DEFAULT", onTables | onView},
	ast.ATDropNotNull:        {"ALTER COLUMN ... DROP NOT NULL", onTables},
	ast.ATSetNotNull:         {"ALTER COLUMN ... SET NOT NULL", onTables},
	ast.ATSetExpression:      {"ALTER COLUMN ... SET EXPRESSION", onTables},
	ast.ATDropExpression:     {"ALTER COLUMN ... DROP EXPRESSION", onTables},
	ast.ATSetStatistics:      {"ALTER COLUMN ... SET STATISTICS", onTables | onMatview | onIndex},
	ast.ATSetColumnOptions:   {"ALTER COLUMN ... SET", onTables | onMatview},
	ast.ATResetColumnOptions: {"ALTER COLUMN ... RESET", onTables | onMatview},
	ast.ATSetStorage:         {"ALTER COLUMN ... SET STORAGE", onTables | onMatview},
	ast.ATSetCompression:     {"ALTER COLUMN ... SET COMPRESSION", onTable | onMatview},
	ast.ATDropColumn:         {"DROP COLUMN", onTables | onComposite},
	ast.ATAddConstraint:      {"ADD CONSTRAINT", onTables},
	ast.ATAlterConstraint:    {"ALTER CONSTRAINT", onTable},
	ast.ATValidateConstraint: {"VALIDATE CONSTRAINT", onTables},
	ast.ATDropConstraint:     {"DROP CONSTRAINT", onTables},
	ast.ATAlterColumnType:    {"ALTER COLUMN ... SET DATA TYPE", onTables | onComposite},
	ast.ATColumnFDWOptions:   {"ALTER COLUMN ... OPTIONS", onForeign},
	ast.ATGenericOptions:     {"OPTIONS", onForeign},
	ast.ATClusterOn:          {"CLUSTER ON", onTable | onMatview},
	ast.ATDropCluster:        {"SET WITHOUT CLUSTER", onTable | onMatview},
	ast.ATSetLogged:          {"SET LOGGED", onTable | onSequence},
	ast.ATSetUnlogged:        {"SET UNLOGGED", onTable | onSequence},
	ast.ATSetAccessMethod:    {"SET ACCESS METHOD", onTable | onMatview},
	ast.ATSetTablespace:      {"SET TABLESPACE", onTable | onMatview | onIndex},
	ast.ATSetOptions:         {"SET", onTable | onView | onMatview | onIndex},
	ast.ATResetOptions:       {"RESET", onTable | onView | onMatview | onIndex},
	ast.ATEnableTrigger:      {"ENABLE TRIGGER", onTables},
	ast.ATDisableTrigger:     {"DISABLE TRIGGER", onTables},
	ast.ATEnableRule:         {"ENABLE RULE", onTable},
	ast.ATDisableRule:        {"DISABLE RULE", onTable},
	ast.ATAddInherit:         {"INHERIT", onTables},
	ast.ATDropInherit:        {"NO INHERIT", onTables},
	ast.ATAddOf:              {"OF", onTable},
	ast.ATDropOf:             {"NOT OF", onTable},
	ast.ATReplicaIdentity:    {"REPLICA IDENTITY", onTable | onMatview},
	ast.ATEnableRowSecurity:  {"ENABLE ROW SECURITY", onTable},
	ast.ATDisableRowSecurity: {"DISABLE ROW SECURITY", onTable},
	ast.ATForceRowSecurity:   {"FORCE ROW SECURITY", onTable},
	ast.ATNoForceRowSecurity: {"NO FORCE ROW SECURITY", onTable},
	ast.ATAttachPartition:    {"ATTACH PARTITION", onTable | onIndex},
	ast.ATDetachPartition:    {"DETACH PARTITION", onTable},
	ast.ATDetachFinalize:     {"DETACH PARTITION ... FINALIZE", onTable},
}

// checkAction refuses an action of ALTER TABLE on a relation that it is not for.
func (d *Planner) checkAction(r *catalog.Relation, c *ast.AlterTableCmd) {
	kind := map[string]relationKinds{
		"table": onTable, "foreign table": onForeign, "view": onView, "materialized view": onMatview, "index": onIndex,
		"sequence": onSequence, "composite type": onComposite,
	}[r.Word()]
	if action, listed := alterActions[c.Kind]; listed && (action.on&kind == 0 || d.has(level.Refusals) && misfitsPartitioning(r, c.Kind)) {
		d.fail(-1, r.NotFor(pgerr.WrongObjectType, "ALTER action %s cannot be performed on relation \"%s\"", action.name, r.Name))
	}
}

// misfitsPartitioning tells whether an action is only for partitioned relations and r is none, or the other way around.
func misfitsPartitioning(r *catalog.Relation, action ast.AlterTableKind) bool {
	switch action {
	case ast.ATAttachPartition, ast.ATDetachPartition, ast.ATDetachFinalize:
		return r.Key == nil
	case ast.ATSetLogged, ast.ATSetUnlogged:
		return r.Key != nil
	}
	return false
}
