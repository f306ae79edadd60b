package subscription

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"polyreme/logical/changes"
	"polyreme/logical/publisher"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/quote"
	"polyreme/pgwire/pgerr"
	"polyreme/service/database"
	"polyreme/sqlfsm/stream"
)

// worker runs one definition of a subscription. After a failure it connects anew, and goes on where the origin stands.
type worker struct {
	*Supervisor
	subscription found
	status       *Status // Supervisor.mu guards it.
	log          *slog.Logger
	stop         context.CancelFunc
	ended        chan struct{} // run closes it.

	// singlyUntil is an LSN up to which each transaction is committed by itself: one of them has failed among others.
	singlyUntil changes.LSN
}

// The pause after a failure begins at the first, and doubles up to the second, which is the default of wal_retrieve_retry_interval.
const retryPauseMin, retryPauseMax = 100 * time.Millisecond, 5 * time.Second

// errAmongOthers ends an attempt that has failed with several transactions uncommitted. The next one commits those before the culprit.
var errAmongOthers = errors.New("one of several transactions has failed")

func (w *worker) run(ctx context.Context) {
	defer close(w.ended)
	for pause := retryPauseMin; ; pause = min(2*pause, retryPauseMax) {
		began := time.Now()
		err := w.survive(ctx)
		w.note(func(s *Status) { s.PID, s.Copying = 0, 0 })
		if ctx.Err() != nil {
			return
		}
		if errors.Is(err, errAmongOthers) || time.Since(began) > retryPauseMax {
			pause = retryPauseMin
		}
		if !errors.Is(err, errAmongOthers) {
			w.report(pgerr.From(err))
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return
		}
	}
}

func (w *worker) note(change func(*Status)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change(w.status)
}

// report shows a failure, and logs it unless it is the same as the last.
func (w *worker) report(e *pgerr.Error) {
	var last *pgerr.Error
	w.note(func(s *Status) { last, s.Failure = s.Failure, e })
	if last == nil || Explain(last) != Explain(e) {
		w.log.Error("a subscription has stopped", "sqlstate", e.Code, "error", Explain(e))
	}
}

// Explain returns all that a failure says, in one line.
func Explain(e *pgerr.Error) string {
	var parts []string
	for _, part := range []string{e.Message, e.Detail, e.Where, e.Hint} {
		if part != "" {
			parts = append(parts, strings.TrimSuffix(part, "."))
		}
	}
	return strings.ReplaceAll(strings.Join(parts, ". "), "\n", "; ")
}

// survive makes one attempt. Each new leader runs the same changes, so a panic that ended the process would end all nodes in turn.
func (w *worker) survive(ctx context.Context) (err error) {
	defer func() {
		if r := recover(); r != nil {
			w.log.Error("panic in the worker of a subscription", "panic", r, "stack", string(debug.Stack()))
			err = pgerr.New(pgerr.InternalError, "internal error in the worker")
		}
	}()
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)
	db, err := w.config.Databases.Use(w.subscription.database.File())
	if err != nil {
		return err
	}
	defer db.Release()
	a, err := w.begin(ctx, db)
	if err != nil {
		return err
	}
	if a.session, err = w.config.Open(ctx, a.catalog.Current().Name, a.owner, end); err != nil {
		return err
	}
	defer a.session.Close()
	if err = a.follow(ctx); ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return a.judge(ctx, err)
}

// begin reads where the subscription stands, with all that was acknowledged.
func (w *worker) begin(ctx context.Context, db *database.Database) (*attempt, error) {
	cat, err := db.Current(ctx)
	if err != nil {
		return nil, err
	}
	origins, err := db.Store.Origins(ctx)
	x := cat.Entity(w.subscription.OID)
	at := slices.IndexFunc(origins, func(o stream.Origin) bool { return o.ID == w.subscription.OID })
	switch {
	case err != nil:
		return nil, err
	case x == nil || x.Version != w.subscription.Version || at < 0:
		<-ctx.Done() // The supervisor ends this worker at its next look.
		return nil, context.Cause(ctx)
	case !cat.Attributes(x.Owner).Superuser:
		return nil, pgerr.New(pgerr.InsufficientPrivilege, "the owner of the subscription is no superuser").WithHint("Give it another with ALTER SUBSCRIPTION ... OWNER TO.")
	}
	return &attempt{worker: w, db: db, catalog: cat, def: x.Subscription(), owner: cat.Attributes(x.Owner), origin: origins[at], tables: map[uint32]*table{}}, nil
}

// passing are the SQLSTATEs of failures here that say nothing about the changes: of the cluster, or of other transactions.
var passing = []string{"08", "40", "53", "57", pgerr.LockNotAvailable, pgerr.ReadOnlySQLTransaction}

// judge says where an attempt has failed and what helps. It counts the failure, and disables the subscription if that asks for it.
func (a *attempt) judge(ctx context.Context, err error) error {
	a.session.Rollback()
	e := *pgerr.From(err)
	_, remote := errors.AsType[publisher.Error](err)
	switch {
	case slices.ContainsFunc(passing, func(code string) bool { return strings.HasPrefix(e.Code, code) }), remote && a.copying == nil:
		return err
	case a.copying != nil:
		e.Where = fmt.Sprintf("This was the first copy of table \"%s\"", a.copying)
		e.Hint = cmp.Or(e.Hint, "Change the table or its rows here so that the publisher's rows fit.")
		a.note(func(s *Status) { s.CopyErrors++ })
	case a.transactions > 1:
		a.singlyUntil = a.final
		return errAmongOthers
	default:
		if e.Where = "This was the transaction that finished at " + a.final.String(); a.changing != nil {
			e.Where = fmt.Sprintf("This was a change of table \"%s\" in the transaction that finished at %s", a.changing.Name, a.final)
		}
		e.Hint = fmt.Sprintf("Change the table or its rows here so that the change fits, or leave the transaction out: ALTER SUBSCRIPTION %s SKIP (lsn = '%s')",
			quote.Ident(a.subscription.Name), a.final)
		a.note(func(s *Status) { s.ApplyErrors, s.failedAt = s.ApplyErrors+1, a.final+1 })
	}
	if a.def.DisableOnError {
		a.report(&e)
		if err := a.alter(ctx, "DISABLE"); err != nil {
			return err
		}
		a.log.Warn("a subscription has been disabled because of an error")
	}
	return &e
}

func (a *attempt) alter(ctx context.Context, how string) error {
	return a.session.Alter(ctx, "ALTER SUBSCRIPTION "+quote.Ident(a.subscription.Name)+" "+how)
}

func (a *attempt) connect(ctx context.Context) (*publisher.Conn, error) {
	return publisher.Connect(ctx, a.config.Dial, a.def.Connection, a.subscription.Name, a.owner.Name)
}

// relation returns the table here that has the name of one at the publisher.
func relation(cat *catalog.Catalog, name publisher.Name) (*catalog.Relation, error) {
	if schema := cat.Schema(name.Schema); schema != nil {
		if r := cat.Relation(schema.OID, name.Table); r != nil {
			return r, nil
		}
	}
	return nil, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "logical replication target relation \"%s\" does not exist", name)
}

// checkColumns makes sure that a table takes values for some columns.
func checkColumns(r *catalog.Relation, columns []string) error {
	missing := slices.DeleteFunc(slices.Clone(columns), func(name string) bool { return r.Column(name) != nil && r.Column(name).Generated == 0 })
	if len(missing) == 0 {
		return nil
	}
	return pgerr.New(pgerr.ObjectNotInPrerequisiteState, "logical replication target relation \"%s.%s\" is missing replicated column%s: \"%s\"",
		r.SchemaName, r.Name, "s"[:min(len(missing)-1, 1)], strings.Join(missing, `", "`))
}
