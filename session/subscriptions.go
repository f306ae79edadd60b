package session

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"polyreme/logical/changes"
	"polyreme/logical/publisher"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/sqlfsm/stream"
	"polyreme/txn"
)

// The statements about subscriptions. Such a statement is planned first, which checks it and its role. Then the session does at the
// publisher what the plan asks for, and runs the statement with the publisher's tables.

// subscribing is such a statement that runs.
type subscribing struct {
	*Session
	of     *portal
	stmt   ast.SubscriptionStmt // completed
	errand *ddl.Errand
	reply  *pgwire.Reply
	conn   *publisher.Conn // nil unless the errand needs it
}

func (s *Session) subscription(ctx context.Context, p *portal, t *ast.SubscriptionStmt, last bool, r *pgwire.Reply) error {
	if err := s.client.CheckWritable(p.Plan.Tag); err != nil {
		return err
	}
	if _, err := s.db.Current(ctx); err != nil { // The role may just have lost its right to have this node connect.
		return txn.Failure(ctx, err)
	}
	c := &subscribing{Session: s, of: p, stmt: *t, reply: r}
	c.stmt.Completed = true
	trial, err := c.plan(ctx, c.stmt)
	if err != nil {
		return err
	}
	c.errand = trial.Plan.Errand
	if err := c.check(ctx); err != nil {
		return err
	}
	if x := c.errand.Subscription; c.errand.ListsTables || c.errand.DropsSlot {
		if c.conn, err = publisher.Connect(ctx, s.manager.config.Dial, x.Subscription().Connection, x.Name, trial.Plan.Catalog.Attributes(x.Owner).Name); err != nil {
			return c.errNoPublisher(err)
		}
		defer c.conn.Close()
	}
	return txn.Failure(ctx, c.finish(ctx, last || c.errand.Alone != ""))
}

func (c *subscribing) plan(ctx context.Context, stmt ast.SubscriptionStmt) (*portal, error) {
	raw := c.of.Plan.Raw
	raw.Stmt = &stmt
	return c.portalOf(ctx, raw, c.of.Plan.Text)
}

// check finds the faults that a plan cannot know.
func (c *subscribing) check(ctx context.Context) error {
	switch {
	case c.errand.Alone != "" && c.calls.depth > 0:
		return pgerr.New(pgerr.ActiveSQLTransaction, "%s cannot be executed from a function", c.errand.Alone)
	case c.errand.Alone != "" && c.client.Tx() != nil:
		return pgerr.New(pgerr.ActiveSQLTransaction, "%s cannot run inside a transaction block", c.errand.Alone)
	case c.stmt.Action == ast.SubscriptionDrop:
		return nil
	}
	def := c.errand.Subscription.Subscription()
	if slices.ContainsFunc(c.stmt.Options, func(o ast.DefElem) bool { return o.Name == "slot_name" }) && def.Slot != "" {
		if err := checkSlotName(def.Slot); err != nil {
			return err
		}
	}
	switch c.stmt.Action {
	case ast.SubscriptionCreate, ast.SubscriptionConnection:
		info, err := publisher.Parse(def.Connection)
		if err != nil {
			return err
		}
		return info.Check()
	case ast.SubscriptionSkip:
		all, err := c.currentOrigins(ctx)
		at := slices.IndexFunc(all, func(o stream.Origin) bool { return o.ID == c.errand.Subscription.OID })
		if skip := changes.LSN(def.Skip); at >= 0 && skip != 0 && skip < all[at].Remote {
			return pgerr.New(pgerr.InvalidParameterValue, "skip WAL location (LSN %s) must be greater than origin LSN %s", skip, all[at].Remote)
		}
		return err
	}
	return nil
}

func (c *subscribing) errNoPublisher(err error) error {
	if !c.errand.DropsSlot {
		return err
	}
	return pgerr.New(pgerr.ConnectionFailure, "could not connect to publisher when attempting to drop replication slot \"%s\": %s",
		c.errand.Subscription.Subscription().Slot, strings.TrimPrefix(pgerr.From(err).Message, "could not connect to the publisher: ")).
		WithHint("Use ALTER SUBSCRIPTION ... DISABLE to disable the subscription, and then use ALTER SUBSCRIPTION ... SET (slot_name = NONE) to disassociate it from the slot.")
}

// finish does the errand, and runs the statement.
func (c *subscribing) finish(ctx context.Context, last bool) (err error) {
	if c.errand.DropsSlot {
		err = c.dropRemoteSlot(ctx)
	} else if c.errand.ListsTables {
		err = c.listTables(ctx)
	} else if c.stmt.Action == ast.SubscriptionCreate && c.client.Settings().Level.Has(level.Subscribers) {
		c.notice(warning(pgerr.Warning, "subscription was created, but is not connected").
			WithHint("To initiate replication, you must manually create the replication slot, enable the subscription, and refresh the subscription."), c.reply)
	} else if c.stmt.Action == ast.SubscriptionCreate {
		c.notice(warning(pgerr.Warning, "tables were not subscribed, you will have to run ALTER SUBSCRIPTION ... REFRESH PUBLICATION to subscribe the tables"), c.reply)
	}
	if err == nil && c.stmt.Action == ast.SubscriptionCreate {
		err = c.manager.NoteReplication(ctx, c.datid)
	}
	if err != nil {
		return err
	}
	p, err := c.plan(ctx, c.stmt)
	if err != nil {
		return err
	}
	for _, n := range p.Plan.Notices {
		c.notice(n, c.reply)
	}
	if !c.errand.CreatesSlot {
		_, err = c.run(ctx, p, 0, last, c.reply)
		return err
	}
	slot := c.errand.Subscription.Subscription().Slot
	if err := c.conn.CreateSlot(ctx, slot); err != nil {
		return err
	}
	c.notice(pgerr.New(pgerr.SuccessfulCompletion, "created replication slot \"%s\" on publisher", slot), c.reply)
	if err = c.runAlone(ctx, p); err != nil && pgerr.Code(err) != pgerr.TransactionResolutionUnknown {
		limited, done := context.WithTimeout(context.WithoutCancel(ctx), currentLimit)
		defer done()
		if failure := c.conn.DropSlot(limited, slot); failure != nil {
			c.notice(warning(pgerr.Warning, "%s", pgerr.From(failure).Message), c.reply)
		}
	}
	return err
}

// runAlone runs a statement, and commits it with what its event triggers have done.
func (c *subscribing) runAlone(ctx context.Context, p *portal) error {
	if _, err := c.run(ctx, p, 0, true, c.reply); err != nil || c.client.Tx() == nil {
		return err
	}
	err := c.client.Commit(ctx)
	if err != nil {
		c.reply.TakeBack()
	}
	return err
}

func (c *subscribing) listTables(ctx context.Context) error {
	publications := c.errand.Subscription.Subscription().Publications
	missing, err := c.conn.Missing(ctx, publications)
	if err != nil {
		return err
	}
	for _, name := range missing {
		c.notice(warning(pgerr.UndefinedObject, "publication \"%s\" does not exist on the publisher", name), c.reply)
	}
	names, err := c.conn.Tables(ctx, publications)
	c.stmt.Tables = []*ast.RangeVar{}
	for _, name := range names {
		c.stmt.Tables = append(c.stmt.Tables, ddl.RangeVarOf([]string{name.Schema, name.Table}))
	}
	return err
}

// dropRemoteSlot disables the subscription, so that its worker lets go of the slot, and drops the slot. If the node dies meanwhile, the subscription is
// still there and can be dropped again, and no slot is left that nobody knows of.
func (c *subscribing) dropRemoteSlot(ctx context.Context) error {
	def := c.errand.Subscription.Subscription()
	if def.Enabled {
		p, err := c.plan(ctx, ast.SubscriptionStmt{Action: ast.SubscriptionDisable, Name: c.stmt.Name, Completed: true})
		if err == nil {
			err = c.runAlone(ctx, p)
		}
		if err != nil {
			return err
		}
		c.reply.TakeBack()
	}
	switch err := c.conn.DropSlot(ctx, def.Slot); {
	case pgerr.Code(err) == pgerr.UndefinedObject:
		c.notice(warning(pgerr.Warning, "%s", pgerr.From(err).Message), c.reply)
	case err != nil:
		return err
	default:
		c.notice(pgerr.New(pgerr.SuccessfulCompletion, "dropped replication slot \"%s\" on publisher", def.Slot), c.reply)
	}
	return nil
}

// checkUnsubscribed refuses to drop a database, which may be nil, while it has subscriptions: their slots would stay.
func (s *Session) checkUnsubscribed(ctx context.Context, d *catalog.Database) error {
	n := 0
	err := s.manager.EachSubscription(ctx, func(of *catalog.Database, _ *catalog.Entity) {
		if d != nil && of.OID == d.OID {
			n++
		}
	})
	if err != nil || n == 0 {
		return err
	}
	e := pgerr.New(pgerr.ObjectInUse, "database \"%s\" is being used by logical replication subscription", d.Name)
	if n == 1 {
		return e.WithDetail("There is 1 subscription.")
	}
	return e.WithDetail("There are %d subscriptions.", n)
}

// beforeConnection is a text up to where a connection string may begin, also within a DO block.
var beforeConnection = regexp.MustCompile(`(?is)^.*?\bsubscription\b.*?\bconnection\b`)

// withoutConnection cuts a statement that others are shown before the connection string of a subscription.
func withoutConnection(sql string) string {
	if before := beforeConnection.FindString(sql); before != "" {
		return before + " …"
	}
	return sql
}
