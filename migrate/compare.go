package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

// Compare compares every table of the source with the cluster's, while clients go on writing.
func Compare(ctx context.Context, c Config) error {
	return run(ctx, c, func(m *move, ctx context.Context) error {
		if _, err := m.flowing(ctx); err != nil {
			return err
		}
		return m.compare(ctx)
	})
}

// flowing returns the stream that carries changes now.
func (m *move) flowing(ctx context.Context) (stream, error) {
	if m.state != nil && m.target != nil && m.state.Phase == switched && m.state.StreamBack {
		return m.backward(), nil
	}
	subscribed, err := m.subscribed(ctx)
	if err == nil && (!subscribed || m.state.Phase != following) {
		err = errors.New("no changes flow between the two databases: polyreme migrate begins a move")
	}
	return m.forward(), err
}

func (m *move) compare(ctx context.Context) error {
	s, err := m.flowing(ctx)
	if err != nil {
		return err
	}
	tables, err := s.from.column(ctx, "SELECT format('%I.%I', schemaname, tablename) FROM pg_publication_tables WHERE pubname = '"+s.name+"' ORDER BY 1")
	if err != nil {
		return err
	}
	locker, err := s.from.another(ctx)
	if err != nil {
		return err
	}
	defer locker.close()
	differing := 0
	for i, table := range tables {
		if err := m.pin(ctx, s, locker, table); err != nil {
			return err
		}
		theirs, ours, err := digests(ctx, s, table)
		switch {
		case err != nil:
			return err
		case theirs != ours:
			differing++
			m.say("table %s differs: %s has %s, and %s has %s", table, s.from.title, theirs, s.to.title, ours)
		case m.due():
			m.say("comparing: %d of %d tables", i+1, len(tables))
		}
	}
	if err := m.watch(ctx, s); err != nil {
		return err
	} else if differing > 0 {
		return fmt.Errorf("the rows of %s differ, so somebody has written to %s: run polyreme migrate stop, and begin anew", count(differing, "table"), s.to.title)
	}
	m.say("compared %s: all are equal", count(len(tables), "table"))
	return nil
}

// The writers of a table are held up for at most the first of these. Where that is too short for the stream, it is doubled, up to the second.
const holdLimitMin, holdLimitMax = time.Second, 16 * time.Second

// pin begins a transaction at each server in which a table has the same changes. For that the locker keeps the table's writers out until the stream
// has caught up.
func (m *move) pin(ctx context.Context, s stream, locker *server, table string) error {
	for limit := holdLimitMin; ; limit *= 2 {
		if err := m.closeIn(ctx, s); err != nil {
			return err
		}
		err := locker.exec(ctx, "BEGIN", fmt.Sprintf("SET LOCAL lock_timeout = %d", limit.Milliseconds()), "LOCK TABLE ONLY "+table+" IN SHARE MODE")
		if err == nil {
			err = m.catchUp(ctx, s, limit)
		}
		for _, side := range []*server{s.from, s.to} {
			if err == nil {
				err = side.exec(ctx, "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY", "SELECT FROM ONLY "+table+" LIMIT 1")
			}
		}
		slow := errors.Is(err, errSlow) || code(err) == lockNotAvailable
		if err := locker.exec(ctx, "ROLLBACK"); err != nil {
			return err
		}
		if slow && limit >= holdLimitMax {
			return fmt.Errorf("table %s is not quiet for long enough to be compared: try again when there are fewer or shorter writes", table)
		} else if !slow {
			return err
		}
	}
}

// digests ends these transactions with the number of the table's rows at each server, and a sum that depends on all of their values.
func digests(ctx context.Context, s stream, table string) (theirs, ours string, err error) {
	sql := `SELECT format('%s rows with the sum %s', count(*), coalesce(sum(('x' || left(md5(convert_to(ROW(t.*)::text, 'UTF8')), 15))::bit(60)::bigint), 0))
		FROM ONLY ` + table + " t"
	var there error
	var other sync.WaitGroup
	other.Go(func() { theirs, there = s.from.value(ctx, sql, "COMMIT") })
	ours, err = s.to.value(ctx, sql, "COMMIT")
	other.Wait()
	return theirs, ours, cmp.Or(err, there)
}
