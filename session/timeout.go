package session

import (
	"time"

	"polyreme/pgwire/pgerr"
	"polyreme/txn"
)

func errIdleTimeout() *pgerr.Error {
	return &pgerr.Error{Severity: "FATAL", Code: pgerr.IdleSessionTimeout, Message: "terminating connection due to idle-session timeout"}
}

func errIdleInTransactionTimeout() *pgerr.Error {
	return &pgerr.Error{
		Severity: "FATAL", Code: pgerr.IdleInTransactionTimeout,
		Message: "terminating connection due to idle-in-transaction timeout",
	}
}

// IdleLimit implements pgwire.Session.
func (s *Session) IdleLimit(ready bool) (time.Duration, *pgerr.Error) {
	limit, err := s.idleLimit(ready)
	tx := s.client.Tx()
	if tx == nil || tx.End().IsZero() {
		return limit, err
	}
	if left := max(time.Until(tx.End()), 1); limit == 0 || left <= limit {
		return left, txn.ErrTimeout()
	}
	return limit, err
}

func (s *Session) idleLimit(ready bool) (time.Duration, *pgerr.Error) {
	switch {
	case !ready:
		return 0, nil
	case s.client.Settings().IdleInTransaction == 0 && s.client.Settings().IdleTimeout == 0:
		return 0, nil
	case s.client.Tx() != nil && s.client.Tx().Explicit():
		return s.client.Settings().IdleInTransaction, errIdleInTransactionTimeout()
	}
	return s.client.Settings().IdleTimeout, errIdleTimeout()
}

// timeBatch returns from when on statement_timeout counts in the extended protocol: from the first message
// after a statement has ended, through all Executes of a portal, up to its end or to Sync.
func (s *Session) timeBatch() time.Time {
	if s.batchBegan.IsZero() && s.client.Settings().StatementTimeout > 0 {
		s.batchBegan = time.Now()
	}
	return s.batchBegan
}
