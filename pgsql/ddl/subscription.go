package ddl

import (
	"cmp"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// Errand is what the session has to do at the publisher for a statement about a subscription.
type Errand struct {
	Subscription *catalog.Entity // as the statement leaves it, or finds it if it drops it
	ListsTables  bool            // the statement needs ast.SubscriptionStmt.Tables
	CreatesSlot  bool
	DropsSlot    bool
	// Alone is what messages call the statement if it cannot run in a transaction block, else "".
	Alone string
}

// subscribing is a statement about a subscription.
type subscribing struct {
	*Planner
	s      *ast.SubscriptionStmt
	def    *catalog.Subscription
	errand Errand
	subscriptionFlags
}

// Subscription plans CREATE, ALTER and DROP SUBSCRIPTION. Each may make a node connect to another server, so only superusers may run them.
func (d *Planner) Subscription(s *ast.SubscriptionStmt) (*Change, *Errand) {
	p := &subscribing{Planner: d, s: s}
	switch s.Action {
	case ast.SubscriptionCreate:
		return p.create(), &p.errand
	case ast.SubscriptionDrop:
		return p.drop(), &p.errand
	}
	x := d.Edit.Entity(p.own(d.ownEntity(ast.ObjectSubscription, []string{s.Name}, nil)).OID)
	p.def = new(*x.Subscription())
	x.Definition, p.errand.Subscription = p.def, x
	p.alter()
	p.setTables()
	return d.Finish(), &p.errand
}

func (p *subscribing) own(x *catalog.Entity) *catalog.Entity {
	switch me := p.names.Role(); {
	case !p.names.Catalog.ActsAs(me.OID, x.Owner):
		p.failf(-1, pgerr.InsufficientPrivilege, "must be owner of subscription %s", x.Name)
	case !me.Superuser:
		p.failf(-1, pgerr.InsufficientPrivilege, "must be superuser to change subscriptions")
	}
	return x
}

func (p *subscribing) create() *Change {
	p.def = &catalog.Subscription{Database: p.names.Catalog.Current().OID, Connection: p.s.Connection, Slot: p.s.Name, SynchronousCommit: "off", Enabled: true}
	p.def.Streaming, p.def.Parallel, p.def.AsTableOwner = p.isLater(), p.isLater(), p.isLater()
	p.readOptions("connect enabled create_slot copy_data " + lastingOptions)
	p.reconcileOptions()
	if !p.names.Role().Superuser {
		p.failf(-1, pgerr.InsufficientPrivilege, "must be superuser to create subscriptions")
	}
	x := p.Edit.NewEntity(catalog.Entity{Class: catalog.PgSubscriptionOID, Name: p.s.Name, Owner: p.names.Role().OID, Definition: p.def})
	p.checkEntityName(x)
	p.def.Publications = p.distinctPublications()
	if p.errand = (Errand{Subscription: x, ListsTables: p.connect, CreatesSlot: p.createSlot}); p.createSlot {
		p.errand.Alone = "CREATE SUBSCRIPTION ... WITH (create_slot = true)"
	}
	p.setTables()
	c := p.Finish()
	for _, sql := range catalog.OriginTablesSQL {
		c.Ops = slices.Insert(c.Ops, 0, Op{SQL: sql})
	}
	return c
}

func (p *subscribing) drop() *Change {
	names := []string{p.s.Name}
	if x := p.names.Catalog.ResolveNamed(catalog.PgSubscriptionOID, nil, names); x != nil && p.own(x).Subscription().Slot != "" {
		p.errand = Errand{Subscription: x, DropsSlot: true, Alone: "DROP SUBSCRIPTION"}
	}
	return p.Drop(&ast.DropStmt{Object: ast.ObjectSubscription, Names: [][]string{names}, MissingOk: p.s.MissingOk})
}

func (p *subscribing) alter() {
	switch p.s.Action {
	case ast.SubscriptionConnection:
		p.def.Connection = p.s.Connection
	case ast.SubscriptionDisable:
		p.def.Enabled = false
	case ast.SubscriptionEnable:
		if p.def.Enabled = true; p.def.Slot == "" {
			p.failf(-1, pgerr.ObjectNotInPrerequisiteState, "cannot enable subscription that does not have a slot name")
		}
	case ast.SubscriptionSet:
		if p.readOptions(lastingOptions); p.def.Enabled && p.def.Slot == "" {
			p.failf(-1, pgerr.ObjectNotInPrerequisiteState, "cannot set slot_name = NONE for enabled subscription")
		}
	case ast.SubscriptionSkip:
		p.readOptions("lsn")
	case ast.SubscriptionRefresh:
		if !p.def.Enabled {
			p.failf(-1, pgerr.ObjectNotInPrerequisiteState, "ALTER SUBSCRIPTION ... REFRESH is not allowed for disabled subscriptions")
		}
		p.readOptions("copy_data")
		p.errand.ListsTables, p.errand.Alone = true, "ALTER SUBSCRIPTION ... REFRESH"
	default:
		p.alterPublications()
	}
}

func (p *subscribing) alterPublications() {
	p.readOptions("copy_data refresh")
	names, verb := p.distinctPublications(), "SET"
	switch p.s.Action {
	case ast.SubscriptionAddPublications:
		p.checkSubscribed(names, false, pgerr.DuplicateObject, "is already")
		names, verb = slices.Concat(p.def.Publications, names), "ADD"
	case ast.SubscriptionDropPublications:
		p.checkSubscribed(names, true, pgerr.InvalidObjectDefinition, "is not")
		names, verb = slices.DeleteFunc(slices.Clone(p.def.Publications), func(name string) bool { return slices.Contains(p.s.Publications, name) }), "DROP"
	}
	switch p.def.Publications = names; {
	case len(names) == 0:
		p.failf(-1, pgerr.InvalidObjectDefinition, "cannot drop all the publications from a subscription")
	case p.refresh && !p.def.Enabled:
		p.fail(-1, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "ALTER SUBSCRIPTION with refresh is not allowed for disabled subscriptions").
			WithHint("Use ALTER SUBSCRIPTION ... %s PUBLICATION ... WITH (refresh = false).", verb))
	case p.refresh:
		p.errand.ListsTables, p.errand.Alone = true, "ALTER SUBSCRIPTION with refresh"
	}
}

func (p *subscribing) checkSubscribed(names []string, wanted bool, code, complaint string) {
	for _, name := range names {
		if slices.Contains(p.def.Publications, name) != wanted {
			p.failf(-1, code, "publication \"%s\" %s in subscription \"%s\"", name, complaint, p.s.Name)
		}
	}
}

func (p *subscribing) distinctPublications() []string {
	for i, name := range p.s.Publications {
		if slices.Contains(p.s.Publications[:i], name) {
			p.failf(-1, pgerr.DuplicateObject, "publication name \"%s\" used more than once", name)
		}
	}
	return p.s.Publications
}

// setTables gives the subscription the tables that the publisher has named, if it was asked. Those that it has keep their states.
func (p *subscribing) setTables() {
	if p.s.Tables == nil {
		return
	}
	states, first := map[uint32]byte{}, byte(catalog.TableReady)
	for _, t := range p.def.Tables {
		states[t.OID] = t.State
	}
	if p.def.Tables = nil; p.copyData {
		first = catalog.TableWaits
	}
	for _, name := range p.s.Tables {
		r := p.names.NamedRelation(name)
		if r.Word() != "table" || r.System {
			p.fail(-1, r.NotFor(pgerr.WrongObjectType, "cannot use relation \"%s.%s\" as logical replication target", r.SchemaName, r.Name))
		}
		p.def.Tables = append(p.def.Tables, catalog.SubscribedTable{OID: r.OID, State: cmp.Or(states[r.OID], first)})
	}
	slices.SortFunc(p.def.Tables, func(a, b catalog.SubscribedTable) int { return cmp.Compare(a.OID, b.OID) })
	p.def.Tables = slices.Compact(p.def.Tables)
}
