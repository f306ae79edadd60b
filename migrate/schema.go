package migrate

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"

	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/quote"
)

// What the source has besides rows, as statements for the cluster.

// createDatabaseSQL returns the statement that makes a database with the source's locale.
func (m *move) createDatabaseSQL(ctx context.Context, name string) (string, error) {
	locale, err := m.source.value(ctx, `SELECT format('LC_COLLATE %L LC_CTYPE %L', datcollate, datctype) || CASE j->>'datlocprovider'
		WHEN 'i' THEN format(' LOCALE_PROVIDER icu ICU_LOCALE %L', coalesce(j->>'daticulocale', j->>'datlocale'))
		WHEN 'b' THEN format(' LOCALE_PROVIDER builtin BUILTIN_LOCALE %L', j->>'datlocale') ELSE '' END
		FROM pg_database d, to_jsonb(d) j WHERE datname = current_database()`)
	return "CREATE DATABASE " + quote.Ident(name) + " TEMPLATE template0 " + locale, err
}

// raiseLevel has a database of the cluster behave as PostgreSQL 18 if the source is newer than 15. That counts for new sessions.
func (m *move) raiseLevel(ctx context.Context, database string) error {
	if m.source.version() <= 15 {
		return nil
	}
	return m.nodes.exec(ctx, "ALTER DATABASE "+quote.Ident(database)+" SET polyreme.postgres_version = 18")
}

// roleStatements make the source's roles that the cluster lacks, and give a database the source's owner, privileges and settings. A role that
// the cluster has already stays as it is.
func (m *move) roleStatements(ctx context.Context, database string) ([]string, error) {
	known, err := m.nodes.column(ctx, "SELECT quote_literal(rolname) FROM pg_roles")
	if err != nil {
		return nil, err
	}
	password := "NULL"
	if readable, err := m.source.value(ctx, "SELECT has_table_privilege('pg_authid', 'SELECT')"); err != nil {
		return nil, err
	} else if readable == "t" {
		password = "(SELECT rolpassword FROM pg_authid a WHERE a.oid = r.oid)"
	}
	fresh := "(SELECT oid FROM pg_roles WHERE rolname !~ '^pg_' AND rolname NOT IN (" + strings.Join(known, ", ") + "))"
	name, here := quote.Literal(database), "(SELECT oid FROM pg_database WHERE datname = current_database())"
	return m.source.column(ctx,
		`SELECT format('CREATE ROLE %I %sSUPERUSER %sINHERIT %sCREATEROLE %sCREATEDB %sLOGIN %sREPLICATION %sBYPASSRLS', VARIADIC rolname::text ||
			ARRAY(SELECT CASE WHEN has THEN '' ELSE 'NO' END FROM unnest(ARRAY[rolsuper, rolinherit, rolcreaterole, rolcreatedb, rolcanlogin, rolreplication, rolbypassrls]) has))
			|| format(' CONNECTION LIMIT %s PASSWORD %L', rolconnlimit, `+password+`) || coalesce(' VALID UNTIL ' || quote_literal(rolvaliduntil), '')
		FROM pg_roles r WHERE oid IN `+fresh+` ORDER BY oid`,
		`SELECT format('GRANT %s TO %s', roleid::regrole, member::regrole) || CASE WHEN admin_option THEN ' WITH ADMIN OPTION' ELSE '' END
			|| CASE WHEN j->>'set_option' = 'false' OR j->>'inherit_option' <> rolinherit::text
			THEN format('%s INHERIT %s, SET %s', CASE WHEN admin_option THEN ',' ELSE ' WITH' END, j->>'inherit_option', j->>'set_option') ELSE '' END
		FROM pg_auth_members m JOIN pg_roles r ON r.oid = member, to_jsonb(m) j WHERE member IN `+fresh+` OR roleid IN `+fresh+` ORDER BY 1`,
		`SELECT format('ALTER DATABASE %I OWNER TO %s', `+name+`, datdba::regrole) FROM pg_database WHERE oid = `+here,
		`SELECT format('REVOKE ALL ON DATABASE %I FROM PUBLIC', `+name+`) FROM pg_database WHERE datacl IS NOT NULL AND oid = `+here,
		`SELECT format('GRANT %s ON DATABASE %I TO %s', privilege_type, `+name+`, CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END)
			|| CASE WHEN is_grantable THEN ' WITH GRANT OPTION' ELSE '' END FROM pg_database, aclexplode(datacl) WHERE oid = `+here,
		`SELECT CASE WHEN setrole = 0 THEN format('ALTER DATABASE %I', `+name+`) WHEN setdatabase = 0 THEN format('ALTER ROLE %s', setrole::regrole)
			ELSE format('ALTER ROLE %s IN DATABASE %I', setrole::regrole, `+name+`) END
			|| format(' SET %I TO %s', key, CASE WHEN key NOT IN ('search_path', 'temp_tablespaces') THEN quote_literal(value) ELSE (
				SELECT string_agg(quote_literal(coalesce(replace(item[1], '""', '"'), lower(item[2]))), ', ') FROM regexp_matches(value, '"((?:[^"]|"")*)"|([^", ]+)', 'g') item) END)
		FROM pg_db_role_setting, unnest(setconfig) pair, split_part(pair, '=', 1) key, substr(pair, length(key) + 2) value
		WHERE setdatabase = `+here+` OR setdatabase = 0 AND setrole IN `+fresh)
}

// pgDump returns the program that dumps the source: the one of its version where Debian or Red Hat put it, or else the one on the path.
func (m *move) pgDump() string {
	for _, pattern := range []string{"/usr/lib/postgresql/%d/bin/pg_dump", "/usr/pgsql-%d/bin/pg_dump"} {
		if path, err := exec.LookPath(fmt.Sprintf(pattern, m.source.version())); err == nil && m.PgDump == "" {
			return path
		}
	}
	return cmp.Or(m.PgDump, "pg_dump")
}

// restriction is a command of psql that pg_dump puts around its output.
var restriction = regexp.MustCompile(`(?m)^\\(un)?restrict [A-Za-z0-9]{32,}$`)

// schemaStatements returns those that make the source's schema.
func (m *move) schemaStatements(ctx context.Context) ([]string, error) {
	address, err := m.source.address()
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, m.pgDump(), "--schema-only", "--no-subscriptions", "--no-tablespaces", "--no-password", "--encoding=UTF8")
	cmd.Env = append(os.Environ(), "PGPASSWORD="+address["password"]) // Other users see the arguments.
	delete(address, "password")
	var complaints bytes.Buffer
	cmd.Args, cmd.Stderr = append(cmd.Args, "--dbname="+address.String()), &complaints
	dump, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %v: %s: the schema is read with pg_dump %d or later, which --pg-dump can name",
			cmd.Path, err, strings.Join(strings.Fields(complaints.String()), " "), m.source.version())
	}
	return split(restriction.ReplaceAllString(string(dump), ""))
}

// split returns the statements of a dump, but for those about the move's own publications. The body of a routine may have semicolons between
// BEGIN ATOMIC and END, and a rule has them in parentheses.
func split(script string) (statements []string, err error) {
	tokens, err := parse.Options{}.Tokens(script)
	first, depth, blocks := 0, 0, 0
	for i, t := range tokens {
		word := t.Text
		if t.Kind != parse.TokenWord && t.Kind != parse.TokenSymbol {
			continue
		} else if i > 0 && (tokens[i-1].Text == "as" || tokens[i-1].Text == ".") && t.Kind == parse.TokenWord { // It is a name.
			continue
		}
		switch {
		case word == "(":
			depth++
		case word == ")":
			depth--
		case word == "atomic" && i > 0 && tokens[i-1].Text == "begin", word == "case" && blocks > 0:
			blocks++
		case word == "end" && blocks > 0:
			blocks--
		case word == ";" && depth+blocks == 0:
			if !isOwn(tokens[first:i]) {
				statements = append(statements, script[tokens[first].Start:t.Start])
			}
			first = i + 1
		}
	}
	return statements, err
}

func isOwn(statement []parse.Token) bool {
	at := slices.IndexFunc(statement, func(t parse.Token) bool { return t.Text == "publication" })
	return at >= 0 && at+1 < len(statement) && strings.HasPrefix(statement[at+1].Text, forward)
}

// fingerprintSQL gives a digest of each kind of the source's objects. The rows of most catalogs count as changed when they are written at all:
// ALTER COLUMN … TYPE may change the values of a column and leave its type, and no stream tells of that.
const fingerprintSQL = `WITH n AS (SELECT oid, nspname, nspacl FROM pg_namespace WHERE nspname !~ '^pg_' AND nspname <> 'information_schema'),
	c AS (SELECT * FROM pg_class WHERE relnamespace IN (SELECT oid FROM n) AND relkind NOT IN ('i', 'I'))
SELECT kind, md5(string_agg(what, ' ' ORDER BY what COLLATE "C")) FROM (
	SELECT 'schemas', n::text FROM n
	UNION ALL SELECT 'tables', (oid, relname, relnamespace, relpersistence, relowner, relacl, relrowsecurity, relforcerowsecurity, relreplident, relispartition)::text FROM c
	UNION ALL SELECT 'tables', (inhrelid, inhparent)::text FROM pg_inherits WHERE inhrelid IN (SELECT oid FROM c)
	UNION ALL SELECT 'columns', (attrelid, attnum, xmin)::text FROM pg_attribute WHERE attrelid IN (SELECT oid FROM c)
	UNION ALL SELECT 'columns', (oid, xmin)::text FROM pg_attrdef WHERE adrelid IN (SELECT oid FROM c)
	UNION ALL SELECT 'indexes', pg_get_indexdef(indexrelid) FROM pg_index WHERE indisvalid AND indrelid IN (SELECT oid FROM c)
	UNION ALL SELECT 'constraints', (oid, conname, convalidated, condeferrable, condeferred)::text FROM pg_constraint WHERE connamespace IN (SELECT oid FROM n)
	UNION ALL SELECT 'sequences', s::text FROM pg_sequence s WHERE seqrelid IN (SELECT oid FROM c)
	UNION ALL SELECT 'views or rules', (oid, xmin)::text FROM pg_rewrite WHERE ev_class IN (SELECT oid FROM c)
	UNION ALL SELECT 'triggers', (oid, xmin)::text FROM pg_trigger WHERE tgrelid IN (SELECT oid FROM c)
	UNION ALL SELECT 'policies', (oid, xmin)::text FROM pg_policy WHERE polrelid IN (SELECT oid FROM c)
	UNION ALL SELECT 'functions', (oid, xmin)::text FROM pg_proc WHERE pronamespace IN (SELECT oid FROM n)
	UNION ALL SELECT 'types', (oid, xmin)::text FROM pg_type WHERE typnamespace IN (SELECT oid FROM n)
	UNION ALL SELECT 'types', (oid, enumlabel)::text FROM pg_enum
	UNION ALL SELECT 'extensions', (extname, extversion)::text FROM pg_extension
	UNION ALL SELECT 'large objects', 'some' WHERE EXISTS (SELECT FROM pg_largeobject_metadata)
) all_objects (kind, what) GROUP BY kind`

func (m *move) fingerprint(ctx context.Context) (map[string]string, error) {
	rows, err := m.source.rows(ctx, fingerprintSQL)
	digests := map[string]string{}
	for _, row := range rows {
		digests[row[0]] = row[1]
	}
	return digests, err
}

// verifySchema fails if the source's schema is not the one that was copied.
func (m *move) verifySchema(ctx context.Context) error {
	now, err := m.fingerprint(ctx)
	if m.verified = time.Now(); err != nil || maps.Equal(now, m.state.Schema) {
		return err
	}
	either := maps.Clone(now)
	maps.Copy(either, m.state.Schema)
	changed := slices.DeleteFunc(slices.Sorted(maps.Keys(either)), func(kind string) bool { return now[kind] == m.state.Schema[kind] })
	return fmt.Errorf("the schema of the source has changed since it was copied (%s), and logical replication does not carry that: "+
		"run polyreme migrate stop, drop the database %s in the cluster, and begin anew", strings.Join(changed, ", "), m.nodes.named)
}
