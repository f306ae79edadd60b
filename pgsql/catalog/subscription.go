package catalog

import (
	"slices"

	"polyreme/pgsql/level"
	"polyreme/pgsql/types"
)

// Subscriptions bring the changes of another server into this database. Each has a replication origin whose id is its own OID.
// https://www.postgresql.org/docs/15/logical-replication-subscription.html

// PgSubscriptionOID is the class of subscriptions.
const PgSubscriptionOID uint32 = 6100

// Subscription is the definition of one.
type Subscription struct {
	Database          uint32
	Connection        string // It may have a password.
	Slot              string // "" for none
	Publications      []string
	SynchronousCommit string
	Skip              uint64 // the LSN at which the transaction that is left out commits, or 0

	Enabled, Binary, Streaming, DisableOnError bool
	OnlyLocal                                  bool // origin = none

	// These need level 18.
	Parallel         bool // streaming = parallel
	AsTableOwner     bool // run_as_owner = false
	PasswordOptional bool // password_required = false

	Tables []SubscribedTable // by OID
}

// SubscribedTable is a table that a subscription writes.
type SubscribedTable struct {
	OID uint32
	// State is what its row in pg_subscription_rel begins with. The state machine moves it on there, and the Catalog does not follow.
	State byte
}

// The states of a subscribed table.
const (
	TableWaits  = 'i' // none of its rows has been copied
	TableCopies = 'd' // some have
	TableReady  = 'r'
)

// OriginTablesSQL makes the tables that a database gets with its first replication origin. polyreme_origin has the LSNs at the other server and
// here, how often the origin has moved, and raftlog.Origin.Mark. polyreme_subscription has the options that pg_subscription lacks.
var OriginTablesSQL = []string{
	`CREATE TABLE IF NOT EXISTS polyreme_origin(id INTEGER PRIMARY KEY, remote INTEGER NOT NULL DEFAULT 0, local INTEGER NOT NULL DEFAULT 0,` +
		` moves INTEGER NOT NULL DEFAULT 0, mark TEXT NOT NULL DEFAULT '') STRICT`,
	`CREATE TABLE IF NOT EXISTS polyreme_subscription(oid INTEGER PRIMARY KEY, only_local INTEGER NOT NULL) STRICT`,
}

var (
	pgSubscription = newTable("pg_subscription", `oid* subdbid subskiplsn subname subowner subenabled subbinary substream subtwophasestate
		subdisableonerr subconninfo subslotname subsynccommit subpublications`)
	pgSubscription18    = &table{pgSubscription.name, append(slices.Clip(pgSubscription.columns), "suborigin", "subpasswordrequired", "subrunasowner"), pgSubscription.key}
	pgSubscriptionRel   = newTable("pg_subscription_rel", `srsubid* srrelid* srsubstate`)
	pgReplicationOrigin = newTable("pg_replication_origin", `roident* roname`)
	ownOrigin           = newTable("polyreme_origin", `id*`)
	ownSubscription     = newTable("polyreme_subscription", `oid* only_local`)
)

// Subscription returns the definition of an entity that is such, else nil.
func (x *Entity) Subscription() *Subscription {
	s, _ := x.Definition.(*Subscription)
	return s
}

// Needs implements Definition.
func (*Subscription) Needs() []Named { return nil }

func (*Subscription) describe(_ *Printer, x *Entity) string { return x.Name }

func (s *Subscription) row(w *rowWriter, x *Entity) {
	var slot types.Value
	if s.Slot != "" {
		slot = text(s.Slot)
	}
	t, values := pgSubscription, cells{
		"oid": number(x.OID), "subdbid": number(s.Database), "subskiplsn": types.LSNValue(s.Skip), "subname": text(x.Name),
		"subowner": number(x.Owner), "subenabled": flag(s.Enabled), "subbinary": flag(s.Binary), "substream": s.streaming(),
		"subtwophasestate": char('d'), "subdisableonerr": flag(s.DisableOnError), "subconninfo": text(s.Connection), "subslotname": slot,
		"subsynccommit": text(s.SynchronousCommit), "subpublications": textArray(s.Publications),
	}
	if w.level.Has(level.Catalogs) {
		t, values["suborigin"], values["subpasswordrequired"], values["subrunasowner"] = pgSubscription18, s.origin(), flag(!s.PasswordOptional), flag(!s.AsTableOwner)
	}
	w.add(t, values)
	w.add(ownSubscription, cells{"oid": number(x.OID), "only_local": flag(s.OnlyLocal)})
	w.add(pgReplicationOrigin, cells{"roident": number(x.OID), "roname": text("pg_" + oidText(x.OID))})
	w.add(ownOrigin, cells{"id": number(x.OID)})
	for _, t := range s.Tables {
		w.add(pgSubscriptionRel, cells{"srsubid": number(x.OID), "srrelid": number(t.OID), "srsubstate": char(t.State)})
	}
}

// streamsParallel is what the boolean substream stores for streaming = parallel.
const streamsParallel = 2

func (s *Subscription) streaming() types.Value {
	if s.Parallel {
		return number(streamsParallel)
	}
	return flag(s.Streaming)
}

// origin is the value of suborigin.
func (s *Subscription) origin() types.Value {
	if s.OnlyLocal {
		return text("none")
	}
	return text("any")
}

func readSubscription(v []types.Value) *Entity {
	return &Entity{Name: stringOf(v[3]), Owner: oidOf(v[4]), Definition: &Subscription{
		Database: oidOf(v[1]), Skip: types.LSNOf(v[2]), Enabled: v[5].Bool(), Binary: v[6].Bool(), Streaming: v[7].Bool(), DisableOnError: v[9].Bool(),
		Connection: stringOf(v[10]), Slot: stringOf(v[11]), SynchronousCommit: stringOf(v[12]), Publications: textsOf(v[13]), Parallel: v[7].Int64() == streamsParallel,
	}}
}

func (s *Subscription) readRest(l *loader, x *Entity) error {
	oid := []types.Value{number(x.OID)}
	err := l.query("SELECT only_local FROM polyreme_subscription WHERE oid = ?1", oid, func(v []types.Value) error {
		s.OnlyLocal = v[0].Bool()
		return nil
	})
	if err == nil && l.base.Level.Has(level.Catalogs) {
		err = l.query("SELECT subpasswordrequired, subrunasowner FROM pg_subscription WHERE oid = ?1", oid, func(v []types.Value) error {
			s.PasswordOptional, s.AsTableOwner = !v[0].Bool(), !v[1].Bool()
			return nil
		})
	}
	if err != nil {
		return err
	}
	return l.query("SELECT srrelid, srsubstate FROM pg_subscription_rel WHERE srsubid = ?1 ORDER BY srrelid", oid, func(v []types.Value) error {
		s.Tables = append(s.Tables, SubscribedTable{oidOf(v[0]), charOf(v[1])})
		return nil
	})
}

// unsubscribe takes a table that is dropped out of all subscriptions.
func (e *Edit) unsubscribe(table uint32) {
	isIt := func(t SubscribedTable) bool { return t.OID == table }
	for _, was := range e.base.Entities(PgSubscriptionOID) {
		if !slices.ContainsFunc(was.Subscription().Tables, isIt) {
			continue
		}
		if x := e.Entity(was.OID); x != nil {
			def := *x.Subscription()
			def.Tables = slices.DeleteFunc(slices.Clone(def.Tables), isIt)
			x.Definition = &def
		}
	}
}

// showsSubscriptions tells whether an object is one of the columns of pg_subscription that every role may read.
func (c *Catalog) showsSubscriptions(o *Object) bool {
	if o.Class != PgClassOID || o.OID != PgSubscriptionOID || o.Sub <= 0 {
		return false
	}
	column := c.RelationByOID(o.OID).ColumnByNum(o.Sub)
	return column != nil && column.Name != "subconninfo"
}
