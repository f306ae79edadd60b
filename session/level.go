package session

import (
	"context"
	"time"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/service/database"
)

// followLevel has a session go on at the level that its database has got since the last statement. A transaction keeps the settings
// with which it began.
func (s *Session) followLevel(ctx context.Context) {
	if s.defaults.Level == level.Newest || s.client.Tx() != nil {
		return
	}
	cat, err := s.db.Catalogs.Newest(ctx)
	if err != nil || cat.Version == s.levelAsked { // the statement meets the error itself
		return
	}
	s.levelAsked = cat.Version
	if at := s.manager.raised(ctx, s.db, cat).Level; at != s.defaults.Level {
		s.defaults = s.defaults.AtLevel(at)
		s.client.Use(s.client.Settings().AtLevel(at), s.client.Base().AtLevel(at))
	}
}

// raised returns the catalog of a database after its file has followed ALTER DATABASE. Where the file cannot be written now, clients
// go on at the level that it has, and the next one tries again.
func (m *Manager) raised(ctx context.Context, db *database.Database, cat *catalog.Catalog) *catalog.Catalog {
	if !cat.AwaitsRaise() || m.config.Replayed != nil {
		return cat
	}
	ctx, done := context.WithTimeout(ctx, raiseLimit)
	defer done()
	next, err := db.Raise(ctx, raiseLimit)
	if err != nil {
		m.Logger.Warn("a database stays at its old level for now", "database", cat.Current().Name, "err", err)
		return cat
	}
	return next
}

// raiseLimit is how long a client waits for that.
const raiseLimit = 30 * time.Second

// listSequenceData makes the row of pg_get_sequence_data. It has NULLs for what is no sequence that the role may read.
func (f *functions) listSequenceData(args []types.Value) ([]builtin.Row, error) {
	s, oid := (*Session)(f), uint32(args[0].Int64())
	cat, me := s.authority()
	r := cat.RelationByOID(oid)
	if r == nil {
		return nil, pgerr.New(pgerr.InternalError, "could not open relation with OID %d", oid)
	} else if r.Sequence == nil || s.isOthersTemporary(r) || cat.Rights(me, r.Object())&acl.Select == 0 {
		return []builtin.Row{{}}, nil
	}
	host := &functionHost{Session: s, ctx: s.client.Running()}
	rows, err := host.System("SELECT last_value, is_called FROM " + catalog.QualifiedName(r.SchemaName, r.Name))
	if len(rows) == 0 {
		return []builtin.Row{{}}, err
	}
	return []builtin.Row{{"last_value": rows[0][0], "is_called": rows[0][1]}}, nil
}
