package plan

import (
	"cmp"

	"polyreme/pgsql/ddl"
	"polyreme/pgsql/parse/ast"
)

// allTag is the tag of a statement about the object of that name, or about all.
func allTag(tag, name string) string {
	if name == "" {
		return tag + " ALL"
	}
	return tag
}

func setTag(s *ast.VariableSetStmt) string {
	if s.Kind == ast.VarReset || s.Kind == ast.VarResetAll {
		return "RESET"
	}
	return "SET"
}

func fetchTag(s *ast.FetchStmt) string {
	if s.Move {
		return "MOVE"
	}
	return "FETCH"
}

func vacuumTag(s *ast.VacuumStmt) string {
	if s.Vacuum {
		return "VACUUM"
	}
	return "ANALYZE"
}

func createTableTag(s *ast.CreateStmt) string {
	return either(s.Server == "", "CREATE TABLE", "CREATE FOREIGN TABLE")
}

func createAsTag(s *ast.CreateTableAsStmt) string {
	if s.MatView {
		return "CREATE MATERIALIZED VIEW"
	}
	return "CREATE TABLE AS"
}

func alterTableTag(s *ast.AlterTableStmt) string { return "ALTER " + objectWord(s.Object) }

func setSchemaTag(s *ast.AlterObjectSchemaStmt) string { return "ALTER " + objectWord(s.Object) }

func renameTag(s *ast.RenameStmt) string {
	if s.Object == ast.ObjectColumn {
		return "ALTER " + objectWord(s.Relation)
	}
	return "ALTER " + objectWord(s.Object)
}

func dropTag(s *ast.DropStmt) string { return "DROP " + objectWord(s.Object) }

// objectWord is the kind of an object in tags.
func objectWord(o ast.ObjectType) string {
	switch o {
	case ast.ObjectView:
		return "VIEW"
	case ast.ObjectIndex:
		return "INDEX"
	case ast.ObjectSequence:
		return "SEQUENCE"
	case ast.ObjectSchema:
		return "SCHEMA"
	case ast.ObjectMatView:
		return "MATERIALIZED VIEW"
	case ast.ObjectFunction:
		return "FUNCTION"
	case ast.ObjectProcedure:
		return "PROCEDURE"
	case ast.ObjectRoutine:
		return "ROUTINE"
	case ast.ObjectAggregate:
		return "AGGREGATE"
	case ast.ObjectType_, ast.ObjectAttribute:
		return "TYPE"
	case ast.ObjectDomain, ast.ObjectDomainConstraint:
		return "DOMAIN"
	case ast.ObjectTrigger:
		return "TRIGGER"
	case ast.ObjectExtension:
		return "EXTENSION"
	case ast.ObjectRole:
		return "ROLE"
	case ast.ObjectDatabase:
		return "DATABASE"
	case ast.ObjectTablespace:
		return "TABLESPACE"
	case ast.ObjectForeignTable:
		return "FOREIGN TABLE"
	case ast.ObjectRule:
		return "RULE"
	case ast.ObjectPolicy:
		return "POLICY"
	case ast.ObjectLargeObject:
		return "LARGE OBJECT"
	}
	return cmp.Or(ddl.KindWord(o), "TABLE")
}

func transactionTag(s *ast.TransactionStmt) string {
	switch s.Kind {
	case ast.TransBegin:
		return "BEGIN"
	case ast.TransStart:
		return "START TRANSACTION"
	case ast.TransCommit:
		return "COMMIT"
	case ast.TransRollback, ast.TransRollbackTo:
		return "ROLLBACK"
	case ast.TransSavepoint:
		return "SAVEPOINT"
	case ast.TransRelease:
		return "RELEASE"
	case ast.TransPrepare:
		return "PREPARE TRANSACTION"
	case ast.TransCommitPrepared:
		return "COMMIT PREPARED"
	}
	return "ROLLBACK PREPARED"
}
