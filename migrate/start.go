package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"polyreme/logical/publisher"
	"polyreme/pgsql/parse/quote"
)

// Start checks the source, copies its roles, schema and rows, waits until the cluster has caught up, and compares the tables. The cluster goes on
// following the source afterwards.
func Start(ctx context.Context, c Config) error {
	if err := run(ctx, c, (*move).start); err != nil || !c.Follow {
		return err
	}
	err := run(ctx, c, func(m *move, ctx context.Context) error {
		return m.await(ctx, m.forward(), func() (bool, error) { return false, nil })
	})
	if ctx.Err() != nil {
		return nil
	}
	return err
}

func (m *move) start(ctx context.Context) error {
	if m.state != nil && m.state.Phase != following {
		return errors.New("the cutover of this move is over: polyreme migrate stop removes what is left of it")
	}
	if subscribed, err := m.subscribed(ctx); err != nil {
		return err
	} else if !subscribed {
		if err := m.setUp(ctx); err != nil {
			return err
		}
	}
	for _, step := range []func(context.Context) error{m.awaitCopy, m.refreshViews, m.compare} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	m.say("the cluster follows the source: polyreme migrate cutover switches over")
	return nil
}

// subscribed tells whether the cluster has the schema and the subscription, which come in one transaction.
func (m *move) subscribed(ctx context.Context) (bool, error) {
	if m.state == nil || m.target == nil {
		return false, nil
	}
	return m.target.has(ctx, subscriptionNamed(forward))
}

func (m *move) setUp(ctx context.Context) error {
	if m.target != nil {
		if used, err := m.target.has(ctx, userTables); err != nil {
			return err
		} else if used {
			return fmt.Errorf("database %s of the cluster has tables already: drop it, or name another with --to", m.target.named)
		}
	}
	for _, step := range []func(context.Context) error{m.check, m.makeDatabase, m.publish, m.copySchema} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

// makeDatabase makes the target with its roles.
func (m *move) makeDatabase(ctx context.Context) error {
	if m.target == nil {
		create, err := m.createDatabaseSQL(ctx, m.nodes.named)
		if err == nil {
			err = m.nodes.exec(ctx, create)
		}
		if isRefusal(err) && m.OmitRefused {
			err = m.nodes.exec(ctx, "CREATE DATABASE "+quote.Ident(m.nodes.named))
		}
		if err != nil {
			return err
		}
	}
	if err := m.raiseLevel(ctx, m.nodes.named); err != nil {
		return err
	}
	m.target.close()
	var err error
	if m.target, err = connect(ctx, m.nodes.title, m.To, ""); err != nil {
		return err
	}
	roles, err := m.roleStatements(ctx, m.target.named)
	if err != nil {
		return err
	}
	return m.commit(ctx, roles, "COMMIT")
}

// commit runs statements in a transaction of the target, and then a last one that must not fail.
func (m *move) commit(ctx context.Context, statements []string, last string) error {
	refused, err := m.target.try(ctx, statements)
	if err == nil && refused != nil && !m.OmitRefused {
		err = fmt.Errorf("the cluster refuses %s", refused[0])
	}
	if err != nil {
		return err
	}
	return m.target.exec(ctx, last)
}

// publish makes the publication and the slot at the source. The tables get their identities in the publication's transaction, so no UPDATE of the
// application is refused in between.
func (m *move) publish(ctx context.Context) error {
	statements := []string{"SET LOCAL lock_timeout = '1s'"}
	if m.state == nil {
		target, err := m.targetID(ctx)
		if err != nil {
			return err
		}
		m.state = &state{Phase: following, Target: target, Identities: map[string]bool{}}
		statements = append(statements, "CREATE PUBLICATION "+forward+" FOR ALL TABLES")
	}
	tables, err := m.source.rows(ctx, unidentifiedSQL)
	if err != nil {
		return err
	}
	for _, t := range tables {
		m.state.Identities[t[0]] = t[1] == "t"
		statements = append(statements, "ALTER TABLE "+t[0]+" REPLICA IDENTITY FULL")
	}
	if err := m.source.exec(ctx, append(statements, m.saveSQL())...); err != nil {
		return err
	}
	return m.source.execIf(ctx, slotNamed(m.slot), false, "SELECT pg_create_logical_replication_slot('"+m.slot+"', 'pgoutput')")
}

func (m *move) copySchema(ctx context.Context) (err error) {
	address, err := m.sourceForNodes()
	if err != nil {
		return err
	}
	if m.state.Schema, err = m.fingerprint(ctx); err != nil {
		return err
	}
	schema, err := m.schemaStatements(ctx)
	if err := cmp.Or(err, m.source.exec(ctx, m.saveSQL())); err != nil {
		return err
	}
	err = m.commit(ctx, schema, fmt.Sprintf("CREATE SUBSCRIPTION %s CONNECTION %s PUBLICATION %[1]s WITH (create_slot = false, slot_name = %[3]s); COMMIT",
		forward, quote.Literal(address), m.slot))
	if code(err) == "08006" && !m.target.lost() {
		return fmt.Errorf("%s: --from-for-nodes says how the nodes reach the source", reason(err))
	} else if err == nil {
		m.say("copied the roles and the schema")
	}
	return err
}

// sourceForNodes returns the connection string of the subscription, with the certificates in the place of their files.
func (m *move) sourceForNodes() (string, error) {
	info, err := m.source.address()
	if m.FromForNodes != "" {
		info, err = publisher.Parse(m.FromForNodes)
	}
	if err != nil {
		return "", err
	}
	for _, key := range publisher.PEMKeys {
		if path := info[key]; path != "" && path != "system" && !strings.Contains(path, "-----BEGIN ") {
			text, err := os.ReadFile(path)
			if info[key] = string(text); err != nil {
				return "", fmt.Errorf("%s: %w", key, err)
			}
		}
	}
	return info.String(), nil
}

// awaitCopy waits for the first copy of all tables.
func (m *move) awaitCopy(ctx context.Context) error {
	expected, err := m.source.value(ctx, "SELECT coalesce(sum(greatest(reltuples, 0))::bigint, 0) FROM "+userTables)
	if err != nil {
		return err
	}
	return m.await(ctx, m.forward(), func() (bool, error) {
		rows, err := m.target.rows(ctx, `SELECT count(*) FILTER (WHERE srsubstate = 'r'), count(*), coalesce(sum(pg_stat_get_tuples_inserted(srrelid)), 0)
			FROM pg_subscription_rel JOIN pg_subscription s ON s.oid = srsubid WHERE subname = '`+forward+"'")
		if err != nil {
			return false, err
		}
		ready, all := rows[0][0], rows[0][1]
		if ready == all {
			m.say("copied the rows of %s of %s tables", ready, all)
			return true, nil
		}
		if pause(ctx, 10*pollPause); m.due() {
			m.say("copying: %s of %s tables, %s of about %s rows", ready, all, rows[0][2], expected)
		}
		return false, nil
	})
}

// refreshViews fills the materialized views that are filled at the source. One that reads another waits for a later round.
func (m *move) refreshViews(ctx context.Context) error {
	const views = "SELECT oid::regclass FROM pg_class WHERE relkind = 'm' AND relispopulated = "
	filled, err := m.source.column(ctx, views+"true")
	if err != nil {
		return err
	}
	left, err := m.target.column(ctx, views+"false")
	for left = slices.DeleteFunc(left, func(view string) bool { return !slices.Contains(filled, view) }); len(left) > 0; {
		before := len(left)
		left = slices.DeleteFunc(left, func(view string) bool {
			err = m.target.exec(ctx, "SET LOCAL search_path TO DEFAULT", "REFRESH MATERIALIZED VIEW "+view)
			return err == nil
		})
		if len(left) == before {
			return err
		}
	}
	return err
}
