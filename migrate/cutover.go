package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"polyreme/pgsql/parse/quote"
)

// Cutover makes the source read-only, waits for its last change, and sets the sequences. Clients can write to the cluster then.
func Cutover(ctx context.Context, c Config) error { return run(ctx, c, (*move).cutover) }

// Back is Cutover the other way, along the stream that a cutover has left.
func Back(ctx context.Context, c Config) error { return run(ctx, c, (*move).back) }

// Stop removes all that a move has made but the data. Before the cutover it gives the move up, and after that it ends the stream back.
func Stop(ctx context.Context, c Config) error {
	return run(ctx, c, func(m *move, ctx context.Context) error {
		if m.state == nil {
			m.say("no move is under way")
			return nil
		}
		return m.cleanUp(ctx)
	})
}

func (m *move) cutover(ctx context.Context) error {
	if m.state == nil {
		return m.finished(ctx, m.source, "the cutover is over already")
	}
	if m.state.Phase == following {
		if err := m.switchOver(ctx); err != nil {
			return err
		}
	}
	if m.state.Phase != switched || !m.state.StreamBack {
		return m.cleanUp(ctx)
	}
	if err := m.turnStream(ctx); err != nil {
		return err
	}
	m.say("the source follows the cluster: polyreme migrate back returns to it, and polyreme migrate stop ends that")
	return nil
}

// turnStream enables the stream back. The forward one ends before, or the changes that go back would come in again.
func (m *move) turnStream(ctx context.Context) error {
	if err := m.endStream(ctx, m.forward()); err != nil {
		return err
	}
	return m.source.execIf(ctx, subscriptionNamed(backward)+" AND NOT subenabled", true, "ALTER SUBSCRIPTION "+backward+" ENABLE")
}

// finished is for a command that finds no move. It has run to its end before if it has left a server, which may be nil, read-only.
func (m *move) finished(ctx context.Context, left *server, message string) error {
	var frozen bool
	var err error
	if left != nil {
		frozen, err = left.has(ctx, frozenDatabase)
	}
	if !frozen {
		return cmp.Or(err, errors.New("no move is under way: polyreme migrate begins one"))
	}
	m.say("%s", message)
	return nil
}

func (m *move) switchOver(ctx context.Context) error {
	s, err := m.flowing(ctx)
	if err != nil {
		return err
	}
	if err := m.awaitCopy(ctx); err != nil {
		return err
	}
	if m.state.StreamBack = m.StreamBack; m.StreamBack {
		if err := m.prepareStreamBack(ctx); err != nil {
			return err
		}
	}
	return m.handOver(ctx, s, func() error {
		if err := m.verifySchema(ctx); err != nil {
			return cmp.Or(thaw(ctx, m.source), err)
		}
		if m.StreamBack { // The slot begins after the last change that has come in.
			if err := m.target.exec(ctx, "SELECT pg_create_logical_replication_slot('"+m.slot+"', 'pgoutput')"); err != nil {
				return err
			}
		}
		return m.enter(ctx, switched)
	})
}

// prepareStreamBack does all for it that can be done while clients write, and so finds out early if the source cannot reach the cluster.
func (m *move) prepareStreamBack(ctx context.Context) error {
	info, err := m.target.address()
	if err := cmp.Or(err, m.endStream(ctx, m.backward())); err != nil { // An earlier run may have left a part.
		return err
	}
	if err := m.target.exec(ctx, "DROP PUBLICATION IF EXISTS "+backward, "CREATE PUBLICATION "+backward+" FOR ALL TABLES"); err != nil {
		return err
	}
	err = m.source.exec(ctx, fmt.Sprintf("CREATE SUBSCRIPTION %s CONNECTION %s PUBLICATION %[1]s WITH (create_slot = false, slot_name = %[3]s, copy_data = false, enabled = false)",
		backward, quote.Literal(cmp.Or(m.ToForSource, info.String())), m.slot))
	if code(err) == "08006" && !m.source.lost() {
		return fmt.Errorf("%s: --to-for-source says how the source reaches the cluster", reason(err))
	}
	return err
}

func (m *move) back(ctx context.Context) error {
	switch {
	case m.state == nil:
		return m.finished(ctx, m.target, "clients are back at the source already")
	case m.state.Phase == following || !m.state.StreamBack || m.target == nil:
		return errors.New("there is no stream back: polyreme migrate cutover --stream-back leaves one")
	case m.state.Phase == switched:
		if err := m.turnStream(ctx); err != nil { // The cutover may not have come to its end.
			return err
		}
		err := m.handOver(ctx, m.backward(), func() error {
			if err := m.enter(ctx, returned); err != nil {
				return err
			}
			return thaw(ctx, m.source)
		})
		if err != nil {
			return err
		}
	}
	return m.cleanUp(ctx)
}

// handOver stops the writes at the publisher of a stream, brings the last changes and the sequences to its subscriber, and calls open.
func (m *move) handOver(ctx context.Context, s stream, open func() error) error {
	writers, err := s.from.column(ctx, "SELECT 'the prepared transaction ' || quote_literal(gid) FROM pg_prepared_xacts WHERE database = current_database()",
		"SELECT 'the subscription ' || subname FROM pg_subscription JOIN pg_database d ON d.oid = subdbid WHERE datname = current_database() AND subenabled")
	if writers != nil {
		return fmt.Errorf("%s could still change %s after the cutover: end that first", writers[0], s.from.title)
	}
	set := map[string]string{}
	if err := cmp.Or(err, copySequences(ctx, s, set), m.closeIn(ctx, s)); err != nil { // Most sequences do not move in the meantime.
		return err
	}
	m.say("making %s read-only", s.from.title)
	began := time.Now()
	err = m.freeze(ctx, s)
	if err == nil {
		err = copySequences(ctx, s, set)
	}
	if err == nil {
		err = open()
	}
	if err == nil {
		m.say("%s has all changes and %s, after %.1f s without writes: send the clients there", s.to.title, count(len(set), "sequence"), time.Since(began).Seconds())
	}
	return err
}

// freeze makes the publisher of a stream read-only, and waits until the subscriber has its last change.
func (m *move) freeze(ctx context.Context, s stream) error {
	if err := s.from.exec(ctx, "ALTER DATABASE "+quote.Ident(s.from.named)+" SET default_transaction_read_only = on"); err != nil {
		return err
	}
	frozen, err := s.from.value(ctx, "SELECT clock_timestamp()")
	for round := 0; err == nil; round++ { // A session that was just beginning is seen only in a later round.
		var found bool
		if found, err = endSessions(ctx, s.from, frozen); err != nil || !found && round > 0 {
			break
		}
		err = m.catchUp(ctx, s, 0)
	}
	return err
}

const frozenDatabase = `pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase
	WHERE datname = current_database() AND setrole = 0 AND 'default_transaction_read_only=on' = ANY (setconfig)`

// endSessions ends the sessions of other clients that began before a time, and waits until they are gone. It tells whether there were any.
func endSessions(ctx context.Context, s *server, before string) (found bool, err error) {
	for began := time.Now(); time.Since(began) < outageLimit; pause(ctx, pollPause) {
		left, err := s.column(ctx, `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND backend_type = 'client backend'
			AND application_name <> '`+application+"' AND backend_start <= "+quote.Literal(before))
		if left == nil {
			return found, err
		}
		found = true
	}
	return found, fmt.Errorf("some sessions of %s do not end: stop their clients", s.title)
}

// thaw lets clients write to a server again. Those that have connected meanwhile have to connect anew for that.
func thaw(ctx context.Context, s *server) error {
	frozen, err := s.has(ctx, frozenDatabase)
	if !frozen {
		return err
	}
	now, err := s.value(ctx, "ALTER DATABASE "+quote.Ident(s.named)+" RESET default_transaction_read_only", "SELECT clock_timestamp()")
	if err == nil {
		_, err = endSessions(ctx, s, now)
	}
	return err
}

// copySequences gives the sequences of a stream's subscriber the states that they have at its publisher. set has the statement that has last
// set each of them.
func copySequences(ctx context.Context, s stream, set map[string]string) error {
	reads, err := s.from.column(ctx, `SELECT format('SELECT %L, last_value, is_called FROM %1$s', oid::regclass) FROM pg_class WHERE relkind = 'S' AND relpersistence <> 't'`)
	if reads == nil {
		return err
	}
	states, err := s.from.rows(ctx, reads...)
	if err != nil {
		return err
	}
	var changed []string
	for _, state := range states {
		if sql := fmt.Sprintf("SELECT setval(%s, %s, %s)", quote.Literal(state[0]), quote.Literal(state[1]), quote.Literal(state[2])); set[state[0]] != sql {
			set[state[0]], changed = sql, append(changed, sql)
		}
	}
	return s.to.exec(ctx, changed...)
}

// endStream drops the subscription and the slot of a stream, as far as they are there.
func (m *move) endStream(ctx context.Context, s stream) error {
	if s.to != nil {
		alter := "ALTER SUBSCRIPTION " + s.name
		if err := s.to.execIf(ctx, subscriptionNamed(s.name), true, alter+" DISABLE", alter+" SET (slot_name = NONE)", "DROP SUBSCRIPTION "+s.name); err != nil {
			return err
		}
	}
	for began := time.Now(); s.from != nil; pause(ctx, pollPause) { // The worker may need a moment to let go.
		err := s.from.exec(ctx, "SELECT pg_drop_replication_slot(slot_name) FROM "+slotNamed(m.slot))
		if code(err) != objectInUse || time.Since(began) > outageLimit {
			return err
		}
	}
	return nil
}

// cleanUp removes all that the move has made but the data, and its state last.
func (m *move) cleanUp(ctx context.Context) error {
	if m.state.Phase != switched {
		if err := thaw(ctx, m.source); err != nil {
			return err
		}
	}
	if err := cmp.Or(m.endStream(ctx, m.forward()), m.endStream(ctx, m.backward())); err != nil {
		return err
	}
	if m.target != nil {
		if err := m.unpublish(ctx, m.target, backward); err != nil {
			return err
		}
	}
	if err := m.unpublish(ctx, m.source, forward); err != nil {
		return err
	}
	if m.state.Phase == switched {
		m.say("the move is over, and the source stays read-only")
	} else {
		m.say("the move is over, and clients write to the source")
	}
	return nil
}

// unpublish drops a publication, and gives the tables the identities that they had.
func (m *move) unpublish(ctx context.Context, s *server, publication string) error {
	tables, err := s.column(ctx, "SELECT c.oid::regclass FROM "+userTables+" AND relreplident = 'f'")
	statements := []string{"SET LOCAL lock_timeout = '1s'", "DROP PUBLICATION IF EXISTS " + publication}
	for _, table := range slices.Sorted(maps.Keys(m.state.Identities)) {
		if identity := map[bool]string{false: "DEFAULT", true: "NOTHING"}[m.state.Identities[table]]; slices.Contains(tables, table) {
			statements = append(statements, "ALTER TABLE "+table+" REPLICA IDENTITY "+identity)
		}
	}
	if err != nil {
		return err
	}
	return s.exec(ctx, statements...)
}
