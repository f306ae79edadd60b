package jobs

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/pgsql/catalog"
	"polyreme/pgwire"
)

// book is the session in which the scheduler reads jobs and records runs.
type book struct {
	conn     *pgconn.PgConn
	database uint32
}

// bookSettings take the place of those that the owner of the database may have given it.
var bookSettings = map[string]string{
	"application_name": "pg_cron scheduler", "search_path": "pg_catalog, pg_temp", "role": "none", "statement_timeout": "0", "lock_timeout": "200ms",
	"idle_session_timeout": "0", "default_transaction_isolation": "read committed", "default_transaction_read_only": "off",
	"polyreme.read_consistency": "linearizable", "pg_stat_statements.track": "none", "pgaudit.log": "none",
}

func openBook(ctx context.Context, server *pgwire.Server, home *catalog.Database, user string) (*book, error) {
	conn, err := openSession(ctx, server, home.Name, user, bookSettings)
	if err != nil {
		return nil, fmt.Errorf("connect to database %s: %w", home.Name, err)
	}
	return &book{conn, home.OID}, nil
}

// query runs a statement whose parameters have the texts that fmt prints.
func (b *book) query(ctx context.Context, sql string, args ...any) ([][][]byte, error) {
	params := make([][]byte, len(args))
	for i, arg := range args {
		if t, ok := arg.(time.Time); ok {
			arg = t.UTC().Format(time.RFC3339Nano)
		}
		params[i] = fmt.Append([]byte{}, arg)
	}
	result := b.conn.ExecParams(ctx, sql, params, nil, nil, nil).Read()
	return result.Rows, result.Err
}

// integer reads a column of such a type. NULL is 0.
func integer(text []byte) int64 {
	n, _ := strconv.ParseInt(string(text), 10, 64)
	return n
}

// job is a row of cron.job with its claim.
type job struct {
	id                                   int64
	name, schedule, host, database, user string
	active                               bool
	last                                 time.Time // is the due time of its last claim, or zero if it has no row of claims
	claimed                              bool      // the last run has no outcome yet
	run, pid                             int64     // are those of the last run
}

// jobs returns all, and first those that have waited longest.
func (b *book) jobs(ctx context.Context) (jobs []job, err error) {
	rows, err := b.query(ctx, `SELECT jobid, jobname, schedule, nodename, database, username, active, extract(epoch FROM due)::bigint, runid, pid
		FROM cron.job LEFT JOIN cron.job_claim USING (jobid) ORDER BY due, jobid`)
	for _, row := range rows {
		j := job{
			id: integer(row[0]), name: string(row[1]), schedule: string(row[2]), host: string(row[3]), database: string(row[4]), user: string(row[5]),
			active: string(row[6]) == "t", run: integer(row[8]), pid: integer(row[9]), claimed: row[9] != nil,
		}
		if row[7] != nil {
			j.last = time.Unix(integer(row[7]), 0)
		}
		jobs = append(jobs, j)
	}
	return jobs, err
}

// enter gives a job its row of claims.
func (b *book) enter(ctx context.Context, job int64) error {
	_, err := b.query(ctx, `INSERT INTO cron.job_claim (jobid, due) VALUES ($1, date_trunc('second', now())) ON CONFLICT DO NOTHING`, job)
	return err
}

// claim gives a run its id and returns its command, if the job is still as it was read and nobody has claimed the due time.
// It does not wait for a client whose transaction changes the job.
func (b *book) claim(ctx context.Context, j job, due time.Time, r *run, detailed bool) (command string, claimed bool, err error) {
	rows, err := b.query(ctx, `
		WITH free AS (
			SELECT jobid, database, username, command FROM cron.job_claim c JOIN cron.job USING (jobid)
			WHERE jobid = $1 AND due < $2 AND pid IS NULL AND active AND schedule = $4 AND database = $5 AND username = $6
			FOR UPDATE OF c SKIP LOCKED
		), claimed AS (
			UPDATE cron.job_claim c SET due = $2, pid = $3, runid = nextval('cron.runid_seq') FROM free WHERE c.jobid = free.jobid RETURNING free.*, runid, pid
		), detailed AS (
			INSERT INTO cron.job_run_details (jobid, runid, job_pid, database, username, command, status, start_time)
			SELECT jobid, runid, nullif(pid, 0), database, username, command, 'running', now() FROM claimed WHERE $7
		)
		SELECT runid, command FROM claimed`, j.id, due, r.pid(), j.schedule, j.database, j.user, detailed)
	if err != nil || len(rows) == 0 {
		return "", false, err
	}
	r.id = integer(rows[0][0])
	return string(rows[0][1]), true, nil
}

// finish records the outcome of a run of this node. It may replace what another node has recorded while it could not reach this one.
func (b *book) finish(ctx context.Context, job, run int64, o outcome) error {
	_, err := b.query(ctx, `
		WITH released AS (UPDATE cron.job_claim SET pid = NULL WHERE jobid = $1 AND runid = $2)
		UPDATE cron.job_run_details SET status = $3, return_message = $4, end_time = $5 WHERE runid = $2`, job, run, o.status(), o.message, o.at)
	return err
}

// finishIfLost records the failure of a run whose session no node has. The message is that of pg_cron.
func (b *book) finishIfLost(ctx context.Context, j job) error {
	if rows, err := b.query(ctx, `SELECT 1 FROM pg_stat_activity WHERE pid = $1`, j.pid); err != nil || len(rows) > 0 {
		return err
	}
	_, err := b.query(ctx, `
		WITH released AS (UPDATE cron.job_claim SET pid = NULL WHERE jobid = $1 AND runid = $2 AND pid IS NOT NULL RETURNING runid)
		UPDATE cron.job_run_details SET status = 'failed', return_message = 'server restarted', end_time = now() WHERE runid IN (SELECT runid FROM released)`,
		j.id, j.run)
	return err
}
