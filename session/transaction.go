package session

import (
	"context"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/txn"
)

// transaction runs BEGIN, COMMIT, SAVEPOINT and their kind.
func (s *Session) transaction(ctx context.Context, t *ast.TransactionStmt, r *pgwire.Reply) error {
	switch t.Kind {
	case ast.TransBegin, ast.TransStart:
		return s.beginExplicit(ctx, t, r)
	case ast.TransCommit, ast.TransRollback:
		return s.end(ctx, t, r)
	case ast.TransSavepoint, ast.TransRelease, ast.TransRollbackTo:
		return s.savepoint(ctx, t, r)
	case ast.TransPrepare:
		return s.prepareTransaction(ctx, t.GID, r)
	}
	return s.finishPrepared(ctx, t.GID, t.Kind == ast.TransCommitPrepared, r)
}

func warning(code, format string, args ...any) *pgerr.Error {
	e := pgerr.New(code, format, args...)
	e.Severity = "WARNING"
	return e
}

func (s *Session) beginExplicit(ctx context.Context, t *ast.TransactionStmt, r *pgwire.Reply) error {
	tag := "BEGIN"
	if t.Kind == ast.TransStart {
		tag = "START TRANSACTION"
	}
	switch tx := s.client.Tx(); {
	case tx == nil:
		s.client.Begin(txn.Explicit)
	case tx.Explicit():
		s.notice(warning(pgerr.ActiveSQLTransaction, "there is already a transaction in progress"), r)
	default: // the statements before it become a part of the block
		if err := s.client.Flush(ctx); err != nil {
			return err
		}
		tx.MakeExplicit()
	}
	if err := s.client.Tx().SetModes(t.Modes); err != nil {
		return err
	}
	r.CommandComplete(tag)
	return nil
}

// end runs COMMIT and ROLLBACK. COMMIT of a transaction that has failed is a ROLLBACK.
func (s *Session) end(ctx context.Context, t *ast.TransactionStmt, r *pgwire.Reply) error {
	tag := "COMMIT"
	if t.Kind == ast.TransRollback {
		tag = "ROLLBACK"
	}
	tx := s.client.Tx()
	explicit := tx != nil && tx.Explicit()
	if !explicit {
		if t.Chain {
			return pgerr.New(pgerr.NoActiveSQLTransaction, "%s AND CHAIN can only be used in transaction blocks", tag)
		}
		s.notice(warning(pgerr.NoActiveSQLTransaction, "there is no transaction in progress"), r)
	}
	if tx != nil {
		if tx.Failed() {
			tag = "ROLLBACK"
		} else if explicit || t.Kind == ast.TransRollback {
			if err := s.client.Flush(ctx); err != nil {
				return err
			}
		}
		modes := tx.Modes
		if tag == "ROLLBACK" {
			s.client.Rollback()
		} else if err := s.client.Commit(ctx); err != nil {
			return err
		}
		if t.Chain {
			s.client.Begin(txn.Explicit).Modes = modes
		}
	}
	r.CommandComplete(tag)
	return nil
}

// savepoint runs SAVEPOINT, RELEASE and ROLLBACK TO. Cursors go with what they read.
func (s *Session) savepoint(ctx context.Context, t *ast.TransactionStmt, r *pgwire.Reply) error {
	tx := s.client.Tx()
	if tx == nil || !tx.Explicit() {
		command := map[ast.TransactionKind]string{ast.TransRelease: "RELEASE SAVEPOINT", ast.TransRollbackTo: "ROLLBACK TO SAVEPOINT"}[t.Kind]
		if command == "" {
			command = "SAVEPOINT"
		}
		return pgerr.New(pgerr.NoActiveSQLTransaction, "%s can only be used in transaction blocks", command)
	}
	if err := s.client.Flush(ctx); err != nil {
		return err
	}
	switch t.Kind {
	case ast.TransSavepoint:
		if err := tx.Savepoint(ctx, t.Name); err != nil {
			return err
		}
		r.CommandComplete("SAVEPOINT")
	case ast.TransRelease:
		if err := tx.Release(ctx, t.Name); err != nil {
			return err
		}
		s.cursors.keep(tx.Savepoints())
		for _, p := range s.portals { // in any order: each for itself
			p.level = min(p.level, tx.Savepoints())
		}
		r.CommandComplete("RELEASE")
	default:
		s.cursors.dropFragile()
		if err := tx.RollbackTo(t.Name); err != nil {
			return err
		}
		s.cursors.drop(tx.Savepoints() - 1)
		s.dropPortalsAfter(tx.Savepoints() - 1)
		r.CommandComplete("ROLLBACK")
	}
	return nil
}

// needTransaction begins one that ends with the client's batch, if none runs.
func needTransaction(c *txn.Client) {
	if c.Tx() == nil {
		c.Begin(txn.Implicit)
	}
}
