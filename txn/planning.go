package txn

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/service/oid"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
)

// A statement is planned for the catalog of the state that it will see. Where it turns out to
// see another one, Refresh has its plan carried over, or made again.

// Catalog returns the catalog that the next statement is planned against.
func (c *Client) Catalog(ctx context.Context) (*catalog.Catalog, error) {
	if c.tx != nil && c.tx.schema() != nil {
		return c.withLocal(c.tx.schema()), nil
	}
	cat, err := c.node.Catalogs.Newest(ctx)
	if err != nil {
		return nil, err
	}
	return c.withLocal(cat), nil
}

// Shares tells whether the plans for the client's statements are for all sessions: its
// transaction has not changed the schema.
func (c *Client) Shares() bool { return c.tx == nil || c.tx.schema() == nil }

// Meaning tells what names and constants mean now. A prepared statement keeps the
// settings that its constants were read under, as in PostgreSQL.
func (c *Client) Meaning(literals *settings.State) plans.Meaning {
	m := plans.Meaning{Settings: c.settings.PlanKey, Temporary: c.temporary.number}
	if literals.InputKey != c.settings.InputKey {
		m.Literals = literals.InputKey
	}
	return m
}

// Key gives the key under which a plan of text is shared. params are the types that the
// client has declared, literals the settings that its constants were read under.
func (c *Client) Key(text string, params []uint32, literals *settings.State) plans.Key {
	key := plans.Key{Text: text, Meaning: c.Meaning(literals)}
	if len(params) > 0 {
		b := make([]byte, 0, 4*len(params))
		for _, p := range params {
			b = binary.LittleEndian.AppendUint32(b, p)
		}
		key.Params = string(b)
	}
	return key
}

// Plan plans a statement of text against a catalog. literals are the settings that its
// constants were read under.
func (c *Client) Plan(ctx context.Context, raw ast.RawStmt, text string, params []uint32, cat *catalog.Catalog, literals *settings.State) (*plans.Plan, error) {
	if _, control := raw.Stmt.(*ast.TransactionStmt); !control {
		if err := c.followNeeds(ctx); err != nil {
			return nil, err
		}
	}
	return c.planWith(ctx, raw, text, params, plans.Circumstances{Catalog: cat, Literals: literals})
}

// planWith is Plan under some circumstances.
func (c *Client) planWith(ctx context.Context, raw ast.RawStmt, text string, params []uint32, under plans.Circumstances) (*plans.Plan, error) {
	cat, literals := c.withLocal(under.Catalog), under.Literals
	declared := make([]types.OID, len(params))
	for i, oid := range params {
		declared[i] = types.OID(oid)
	}
	options, drawn := c.optionsOf(ctx, cat, literals), c.oids
	options.ParamTypes, options.Families = declared, under.Families
	options.Gone, options.Avoided, options.RoleOID = under.Gone, under.Avoided, under.RoleOID
	var named []uint32
	options.Named = func(r *catalog.Relation) {
		if plans.Lockable(r) && !slices.Contains(named, r.OID) {
			named = append(named, r.OID)
		}
	}
	try := func() (*plan.Statement, error) {
		if under.Replica != nil {
			return plan.Replicate(under.Replica, options)
		}
		return plan.Plan(raw, text, options)
	}
	st, err := try()
	for wanted := uint32(oid.Min); err != nil; wanted *= 2 {
		switch {
		case errors.Is(err, plan.ErrNeedsTemporary):
			c.nameTemporary(cat)
			options.SearchPath, options.NamedPath, err = c.SearchPath(), c.NamedPath(), nil
		case errors.Is(err, catalog.ErrNeedsOIDs):
			c.node.OIDs.Give(c.oids)
			c.oids, err = c.node.OIDs.Take(ctx, wanted, c.settings.CommitTimeout)
		case plans.MayBeStale(err): // DDL that is under way may make it right: LookUp tries again then
			err = cmp.Or(c.lockTables(ctx, plans.LocksBeforeError(raw.Stmt, cat, options.Role, named), locks.Block, true), err)
		}
		if err != nil {
			return nil, err
		}
		drawn = c.oids
		st, err = try()
	}
	p := plans.New(st, raw, text, cat)
	p.OIDs = catalog.OIDs{Next: drawn.Next, End: c.oids.Next}
	p.Private = c.tx != nil && c.tx.schema() == cat.Replicated()
	p.Meaning, p.Settings, p.Literals = c.Meaning(literals), c.settings, literals
	p.Families, p.Gone, p.Avoided, p.Replica, p.RoleOID = under.Families, under.Gone, under.Avoided, under.Replica, under.RoleOID
	c.notePlan(p)
	return p, nil
}

func (c *Client) optionsOf(ctx context.Context, cat *catalog.Catalog, literals *settings.State) plan.Options {
	input := new(Input).Begin(ctx, c)
	options := plan.Options{
		Catalog: cat, SearchPath: c.SearchPath(), NamedPath: c.NamedPath(), Env: c.ValueEnv(cat),
		Literals: input.Metered(&literals.Env), User: c.User(), OIDs: &c.oids, SkipBodies: c.settings.SkipBodies,
		Interrupted: input.Interrupted,
	}
	who := c.settings.Identity()
	options.Role, options.SessionRole, options.Random = who.Current, who.Session, rand.Text
	options.NoRowSecurity, options.MD5 = c.settings.Is("row_security", "off"), c.settings.Is("password_encryption", "md5")
	options.Applies = c.settings.Applies
	options.Replica, options.NoViews, options.Setting = c.settings.Replica, c.settings.NoViews, c.settings.Show
	return options
}

// Refresh plans p again when the catalog has another version than it was made
// for. The result columns must stay what the client was told.
func (c *Client) Refresh(ctx context.Context, p *Portal, cat *catalog.Catalog) error {
	if p.Plan.Kind != plan.Utility && p.Plan.ForPart == 0 {
		if err := c.followNeeds(ctx); err != nil {
			return err
		}
	}
	if cat = c.withLocal(cat); p.Plan.Fits(cat) {
		return nil
	}
	if c.tx == nil || c.tx.schema() != cat.Replicated() {
		if next := p.Plan.Carry(cat); next != nil {
			return p.Renew(next)
		}
	}
	next, err := c.planAgain(ctx, p.Plan, cat)
	if err == nil {
		err = p.Renew(next)
	}
	if conflicts(err) && !p.Plan.AsStatement() { // it has come too far for another plan
		if kept := p.Plan.Keep(cat); kept != nil {
			return p.Renew(kept)
		}
	}
	return err
}

// planAgain plans a statement against cat, with the parameter types that its values already
// have, under the settings that it was planned with.
func (c *Client) planAgain(ctx context.Context, was *plans.Plan, cat *catalog.Catalog) (*plans.Plan, error) {
	now := c.settings
	c.settings = was.Settings
	defer func() { c.settings = now }()
	next, err := c.planWith(ctx, was.Raw, was.Text, was.Parameters(), was.Replanning(cat))
	if err != nil {
		return nil, err
	}
	if next = next.Like(was); next == nil {
		return nil, errSchemaConflict()
	}
	return next, nil
}

// LookUp runs look, which finds what names of a statement mean, on a catalog. When that fails, it makes sure that this node
// has not just missed a schema change that was acknowledged elsewhere. A node that cannot know says that, not that a name
// does not exist.
func (c *Client) LookUp(ctx context.Context, cat *catalog.Catalog, look func(*catalog.Catalog) error) error {
	err := look(cat)
	if err == nil || !plans.MayBeStale(err) {
		return err
	}

	if failure := c.catchUp(ctx); failure != nil {
		if c.settings.ReadConsistency != settings.Linearizable {
			return err // of what this node has
		}
		return failure
	}
	if t := c.tx; t != nil && t.schema() != nil {
		if failure := t.followOthers(ctx); failure != nil {
			return failure
		}
	}
	newer, failure := c.Catalog(ctx)
	if failure != nil {
		return failure
	}
	if newer == cat || c.Shares() && newer.Version == cat.Version {
		return err
	}
	return look(newer)
}

// followOthers lays the DDL of the transaction over the newest catalog of this node.
func (t *Transaction) followOthers(ctx context.Context) error {
	newest, err := t.node.Catalogs.Newest(ctx)
	if err != nil {
		return err
	}
	return t.followCatalog(newest)
}

// followCatalog has the changes and the reads take in a catalog of others.
func (t *Transaction) followCatalog(cat *catalog.Catalog) error {
	return cmp.Or(asSchemaConflict(t.changes.Follow(cat)), t.reads.followSchema(cat))
}

func asSchemaConflict(err error) error {
	if errors.Is(err, catalog.ErrConflict) {
		return errSchemaConflict()
	}
	return err
}

// refit is Refresh within LookUp.
func (c *Client) refit(ctx context.Context, p *Portal, cat *catalog.Catalog) error {
	return c.LookUp(ctx, cat, func(cat *catalog.Catalog) error { return c.Refresh(ctx, p, cat) })
}

// freshPlan makes sure that p is planned for the newest catalog here, that it has the locks of that plan,
// and that the state is not older than the tables it is planned for. A transaction that sees one
// state sees that through the newest schema.
func (t *Transaction) freshPlan(ctx context.Context, p *Portal) error {
	if t.oneSnapshot() && !t.changesSchema() && p.Plan.Kind != plan.Schema {
		return t.kept.plan(ctx, p)
	}
	if t.oneSnapshot() && (p.Plan.Kind == plan.Schema || t.node.Store.Changed(p.Plan.Touches, t.state.Index)) {
		if err := t.followOthers(ctx); err != nil {
			return err
		}
	}
	for range replansMax {
		cat, err := t.Catalog(ctx)
		if err != nil {
			return err
		}
		was, admitted := p.Plan, t.admitted
		if err := t.Refresh(ctx, p, cat); err != nil {
			return err
		}
		if p.Plan.Statement != was.Statement {
			if err := t.Admit(ctx, p); err != nil {
				return err
			}
		}
		if t.oneSnapshot() {
			return t.kept.plan(ctx, p)
		}
		older := p.Plan.NewerThan(t.state.Schema)
		if base := t.changes.Schema().Base; base != nil {
			older = base.Version > uint64(t.state.Schema)
		}
		if p.Plan.Kind == plan.Schema || !older && (t.admitted == admitted || !t.lacks(t.admitted, p.Plan)) { // DDL takes states of its own.
			return nil
		}
		if err := t.advance(ctx); err != nil {
			return err
		}
	}
	return errSchemaUnstable()
}

// errSchemaConflict is for a transaction whose tables others have changed.
func errSchemaConflict() error {
	return rowlocks.ConflictError{Client: pgerr.New(pgerr.SerializationFailure, "could not serialize access due to concurrent schema change").
		WithHint("The transaction might succeed if retried.")}
}

// translate gives the error that PostgreSQL would report for a failed
// operation of a plan.
func (c *Client) translate(p *plans.Plan, err error) error {
	if e, ok := errors.AsType[*pgerr.Error](err); !ok || e.Code == pgerr.SerializationFailure {
		return err
	}
	return p.Translate(err, c.ValueEnv(p.Catalog))
}
