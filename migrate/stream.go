package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"time"
)

// stream is a direction in which changes flow.
type stream struct {
	from, to *server
	name     string // of its publication and its subscription
}

func (m *move) forward() stream  { return stream{m.source, m.target, forward} }
func (m *move) backward() stream { return stream{m.target, m.source, backward} }

// failureLimit is how long an error that does not pass by itself may stop a stream. Its worker tries again meanwhile, so an error that the user has
// just mended does not count.
const failureLimit = 8 * time.Second

// due tells whether it is time to show progress again.
func (m *move) due() bool {
	if m.shown.IsZero() || time.Since(m.shown) < showPause {
		m.shown = cmp.Or(m.shown, time.Now())
		return false
	}
	m.shown = time.Now()
	return true
}

// await asks again and again until something is so. Meanwhile it shows the lag, and fails if the stream cannot go on.
func (m *move) await(ctx context.Context, s stream, is func() (bool, error)) error {
	for {
		if time.Since(m.verified) > showPause {
			if err := m.watch(ctx, s); err != nil {
				return err
			}
		}
		if so, err := is(); so || err != nil {
			return err
		}
		if m.due() {
			lag, err := s.from.value(ctx, "SELECT pg_size_pretty(greatest(pg_current_wal_lsn() - confirmed_flush_lsn, 0)) FROM "+slotNamed(m.slot))
			if err != nil {
				return err
			}
			m.say("following: %s is %s behind", s.to.title, lag)
		}
		pause(ctx, pollPause)
	}
}

// watch fails if a stream cannot go on.
func (m *move) watch(ctx context.Context, s stream) error {
	if kept, err := s.from.has(ctx, slotNamed(m.slot)+" AND wal_status IS DISTINCT FROM 'lost'"); err != nil {
		return err
	} else if !kept {
		return fmt.Errorf("%s has lost the replication slot %s, and with it changes: run polyreme migrate stop, and begin anew", s.from.title, m.slot)
	}
	failure, err := m.failure(ctx, s)
	switch {
	case err != nil:
		return err
	case failure == nil:
		m.failing = time.Time{}
	case m.failing.IsZero():
		m.failing = time.Now()
	case time.Since(m.failing) > outageLimit, time.Since(m.failing) > failureLimit && !passingCode(failure[0]):
		return errors.New("the stream has stopped: " + failure[1])
	}
	return nil
}

// failure returns the SQLSTATE and the text of what stops a stream now, or nil.
func (m *move) failure(ctx context.Context, s stream) ([]string, error) {
	var rows [][]string
	var err error
	if m.verified = time.Now(); s.name == backward {
		rows, err = s.from.rows(ctx, "SELECT '08006', 'the source does not read it. Its log says why' FROM "+slotNamed(m.slot)+" AND NOT active")
	} else if err = m.verifySchema(ctx); err == nil {
		rows, err = s.to.rows(ctx, `SELECT sqlstate, coalesce(error, 'its subscription is disabled') FROM polyreme_subscriptions()
			WHERE database = current_database() AND name = '`+forward+`' AND state IN ('failing', 'disabled')`)
	}
	if rows == nil {
		return nil, err
	}
	return rows[0], nil
}

// errSlow says that a stream has not caught up in the time that it was given.
var errSlow = errors.New("the stream does not catch up")

// catchUp waits until the subscriber has all that has been committed so far, but not beyond a limit unless that is 0. The message is a commit that
// flushes all before it: a server sends only what it has flushed.
func (m *move) catchUp(ctx context.Context, s stream, limit time.Duration) error {
	began := time.Now()
	if err := s.from.exec(ctx, "SET LOCAL synchronous_commit = local", "SELECT pg_logical_emit_message(true, '"+forward+"', '')"); err != nil {
		return err
	}
	end, err := s.from.value(ctx, "SELECT pg_current_wal_flush_lsn()")
	if err != nil {
		return err
	}
	return m.await(ctx, s, func() (bool, error) {
		reached, err := s.from.has(ctx, slotNamed(m.slot)+" AND confirmed_flush_lsn >= '"+end+"'")
		if !reached && err == nil && limit != 0 && time.Since(began) > limit {
			err = errSlow
		}
		return reached, err
	})
}

// closeIn waits until a stream is so little behind that it catches up in a moment, or gets no closer.
func (m *move) closeIn(ctx context.Context, s stream) error {
	const moment = 200 * time.Millisecond
	for last := time.Duration(math.MaxInt64); ; {
		began := time.Now()
		err := m.catchUp(ctx, s, 0)
		took := time.Since(began)
		if err != nil || took < moment || took >= last {
			return err
		}
		last = took
	}
}
