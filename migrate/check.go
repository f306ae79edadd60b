package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/quote"
)

// Check lists all that keeps the source from being moved, and fails if there is any. It leaves both servers as they are.
func Check(ctx context.Context, c Config) error { return run(ctx, c, (*move).check) }

// userTables are the source's tables with rows of their own, for a query that goes on with AND.
const userTables = `pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind = 'r' AND nspname !~ '^pg_' AND nspname <> 'information_schema'`

// unidentifiedSQL gives the tables of which PostgreSQL refuses an UPDATE once they are published, and whether they have REPLICA IDENTITY NOTHING.
const unidentifiedSQL = `SELECT c.oid::regclass, relreplident = 'n' FROM ` + userTables + ` AND relpersistence = 'p' AND relreplident <> 'f' AND NOT EXISTS (
	SELECT FROM pg_index WHERE indrelid = c.oid AND indimmediate AND indisvalid AND CASE relreplident WHEN 'd' THEN indisprimary WHEN 'i' THEN indisreplident END)
	ORDER BY c.oid`

// findingsSQL gives what can be told from the source alone. An obstacle must be removed, and what is refused may be left out.
var findingsSQL = []string{
	`SELECT 'obstacle', 'wal_level is ' || setting || ': set it to logical, and restart the source' FROM pg_settings WHERE name = 'wal_level' AND setting <> 'logical'`,
	`SELECT 'obstacle', 'the source is a standby: give its primary as --from' WHERE pg_is_in_recovery()`,
	`SELECT 'obstacle', name || ' leaves no room for the two that a move needs: raise it, and restart the source' FROM pg_settings
	WHERE CASE name
		WHEN 'max_replication_slots' THEN setting::int < 2 + (SELECT count(*) FROM pg_replication_slots WHERE slot_name !~ '^polyreme_')
		WHEN 'max_wal_senders' THEN setting::int < 2 + (SELECT count(*) FROM pg_stat_replication WHERE application_name !~ '^polyreme_') END`,
	`SELECT 'obstacle', format('role %s may not replicate: connect as a superuser', rolname) FROM pg_roles WHERE rolname = current_user AND NOT rolsuper AND NOT rolreplication
		AND NOT EXISTS (SELECT FROM pg_roles r WHERE r.rolname ~ '_replication$' AND pg_has_role(r.oid, 'USAGE'))`,
	`SELECT 'refused', format('the rows of table %s: it is unlogged, so it is not replicated. ALTER TABLE … SET LOGGED', c.oid::regclass) FROM ` + userTables + ` AND relpersistence = 'u'`,
	`SELECT 'refused', count(*) || ' large objects: they are not replicated. Move them with pg_dump after the cutover' FROM pg_largeobject_metadata HAVING count(*) > 0`,
	`SELECT 'note', format('table %s has no key, and has REPLICA IDENTITY FULL during the move. Each UPDATE and DELETE of it reads the whole table in the cluster', name)
	FROM (` + unidentifiedSQL + `) t (name)`,
	`SELECT 'note', format('subscription %s is not moved. Disable it before the cutover', subname) FROM pg_subscription
	WHERE subdbid = (SELECT oid FROM pg_database WHERE datname = current_database())`,
	`SELECT 'note', format('replication slot %s is not moved. Its consumer needs a new one in the cluster', slot_name) FROM pg_replication_slots
	WHERE database = current_database() AND slot_name !~ '^polyreme_'`,
	`SELECT 'note', 'the passwords of roles cannot be read. Set them anew in the cluster' WHERE NOT has_table_privilege('pg_authid', 'SELECT')`,
}

func (m *move) check(ctx context.Context) error {
	const versionMin = 13
	if m.source.version() < versionMin {
		return fmt.Errorf("the source is PostgreSQL %d: upgrade it to %d or later first, or move it with pg_dump", m.source.version(), versionMin)
	}
	findings, err := m.source.rows(ctx, findingsSQL...)
	if err != nil {
		return err
	}
	refused, err := m.trial(ctx)
	if err != nil {
		return err
	}
	for _, text := range refused {
		findings = append(findings, []string{"refused", text})
	}
	counts := map[string]int{}
	for _, f := range findings {
		counts[f[0]]++
		m.say("%s: %s", f[0], f[1])
	}
	switch {
	case counts["obstacle"] > 0:
		return fmt.Errorf("the source cannot be moved yet: remove %s", count(counts["obstacle"], "obstacle"))
	case counts["refused"] > 0 && !m.OmitRefused:
		return fmt.Errorf("the cluster refuses %s: change that at the source, or leave it out with --omit-refused", count(counts["refused"], "thing"))
	}
	m.say("the source can be moved")
	return nil
}

// trial makes the source's roles and schema in a transaction of a scratch database, and returns what the cluster refuses of them.
func (m *move) trial(ctx context.Context) (refused []string, err error) {
	scratch := fmt.Sprintf("%s_check_%08x", forward, crc32.ChecksumIEEE([]byte(m.nodes.named)))
	drop := "DROP DATABASE IF EXISTS " + scratch + " WITH (FORCE)"
	create, err := m.createDatabaseSQL(ctx, scratch)
	if err := cmp.Or(err, m.nodes.exec(ctx, drop)); err != nil {
		return nil, err
	}
	if err = m.nodes.exec(ctx, create); isRefusal(err) {
		if m.target == nil {
			refused = []string{"the source's locale: " + reason(err) + ". Create the database in the cluster yourself"}
		}
		err = m.nodes.exec(ctx, "CREATE DATABASE "+scratch+" TEMPLATE template0")
	}
	if err != nil {
		return nil, err
	}
	defer func() { err = cmp.Or(err, m.nodes.exec(ctx, drop)) }()
	if err := m.raiseLevel(ctx, scratch); err != nil {
		return nil, err
	}
	roles, err := m.roleStatements(ctx, scratch)
	if err != nil {
		return nil, err
	}
	schema, err := m.schemaStatements(ctx)
	if err != nil {
		return nil, err
	}
	there, err := connect(ctx, m.nodes.title, m.To, scratch)
	if err != nil {
		return nil, err
	}
	defer there.close()
	more, err := there.try(ctx, append(roles, schema...))
	for _, text := range more {
		refused = append(refused, strings.ReplaceAll(text, scratch, quote.Ident(m.nodes.named)))
	}
	return refused, err
}

// try begins a transaction, and runs statements in it. It leaves out those that are refused, and says why.
func (s *server) try(ctx context.Context, statements []string) (refused []string, err error) {
	err = s.exec(ctx, "BEGIN")
	for i := 0; err == nil && i < len(statements); i++ {
		if err = s.exec(ctx, "SAVEPOINT one"); err != nil {
			break
		}
		if err = s.exec(ctx, statements[i]); isRefusal(err) {
			refused = append(refused, summary(statements[i])+": "+reason(err))
			err = s.exec(ctx, "ROLLBACK TO one")
		}
		if err == nil {
			err = s.exec(ctx, "RELEASE one")
		}
	}
	return refused, err
}

func isRefusal(err error) bool { return code(err) != "" && !passing(err) }

// reason is what a server has said of a statement that it has refused.
func reason(err error) string {
	e, _ := errors.AsType[*pgconn.PgError](err)
	if e.Hint == "" {
		return e.Message
	}
	return e.Message + ". " + strings.TrimSuffix(e.Hint, ".")
}

// summary is the beginning of a statement, up to where it may have a password or a body.
func summary(statement string) string {
	const wordsMax = 12
	tokens, _ := parse.Options{}.Tokens(statement) // It has come from a server.
	end := 0
	for _, t := range tokens[:min(len(tokens), wordsMax)] {
		if t.Kind == parse.TokenString || t.Text == "(" {
			break
		}
		end = t.End
	}
	return strings.Join(strings.Fields(statement[:end]), " ")
}
