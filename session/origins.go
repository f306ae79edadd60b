package session

import (
	"context"
	"slices"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/database"
	"polyreme/sqlfsm/stream"
	"polyreme/txn"
)

// The functions on replication origins. Like those on slots they act at once, and not with their transaction.
// https://www.postgresql.org/docs/15/replication-origins.html

// originCalls are these functions, by their names after pg_replication_origin_.
var originCalls = map[string]func(*Session, context.Context, []types.Value) (types.Value, error){
	"create": (*Session).createOrigin, "drop": (*Session).dropOrigin, "oid": (*Session).originOID, "advance": (*Session).advanceOrigin,
	"progress": (*Session).originProgress, "session_setup": (*Session).setUpOrigin, "session_reset": (*Session).resetOrigin,
	"session_progress": (*Session).ownOriginProgress, "xact_setup": (*Session).placeTransaction,
	"xact_reset": func(s *Session, ctx context.Context, _ []types.Value) (types.Value, error) {
		if s.client.Origin() == nil {
			return void, nil
		}
		return s.placeTransaction(ctx, []types.Value{types.LSNValue(0), types.IntValue(0)})
	},
	"session_is_setup": func(s *Session, _ context.Context, _ []types.Value) (types.Value, error) {
		return types.BoolValue(s.client.Origin() != nil), nil
	},
}

var (
	void               = types.TextValue("")
	errNoSessionOrigin = pgerr.New(pgerr.ObjectNotInPrerequisiteState, "no replication origin is configured")
)

// callOrigins runs one of them.
func (f *functions) callOrigins(name string, args []types.Value) (v types.Value, err error) {
	defer f.client.AskAgain()
	err = f.client.Amid(func(ctx context.Context) (err error) {
		v, err = originCalls[name]((*Session)(f), ctx, types.CloneRow(args))
		return err
	})
	return v, err
}

// currentOrigins returns those of the database, with all that was acknowledged.
func (s *Session) currentOrigins(ctx context.Context) ([]stream.Origin, error) {
	if _, err := s.db.Current(ctx); err != nil {
		return nil, txn.Failure(ctx, err)
	}
	return s.db.Store.Origins(ctx)
}

func (s *Session) findOrigin(ctx context.Context, name string) (*stream.Origin, error) {
	all, err := s.currentOrigins(ctx)
	if err != nil {
		return nil, err
	} else if at := slices.IndexFunc(all, func(o stream.Origin) bool { return o.Name == name }); at >= 0 {
		return &all[at], nil
	}
	return nil, stream.ErrNoOrigin(name)
}

// originLock keeps an origin to one session. No slot has a name with a space.
func originLock(name string) raftlog.AdvisoryLock { return database.SlotLock("origin " + name) }

// holdOrigin takes the lock of an origin.
func (s *Session) holdOrigin(ctx context.Context, name string) (*stream.Origin, error) {
	o, err := s.findOrigin(ctx, name)
	if err != nil {
		return nil, err
	}
	got := false
	if own := s.client.Origin(); own == nil || own.ID != o.ID {
		got, err = s.client.HoldLock(ctx, originLock(name), false)
	}
	if err == nil && !got {
		err = pgerr.New(pgerr.ObjectInUse, "replication origin with ID %d is already active for PID %d", o.ID, s.db.SlotUser("origin "+name))
	}
	return o, err
}

func (s *Session) createOrigin(ctx context.Context, args []types.Value) (none types.Value, err error) {
	const nameBytesMax = 512
	switch name := string(args[0].Bytes); {
	case strings.HasPrefix(name, "pg_"):
		return none, pgerr.New(pgerr.ReservedName, "replication origin name \"%s\" is reserved", name).WithDetail("Origin names starting with \"pg_\" are reserved.")
	case len(name) > nameBytesMax:
		return none, pgerr.New(pgerr.ProgramLimitExceeded, "replication origin name is too long").WithDetail("Replication origin names must be no longer than %d bytes.", nameBytesMax)
	default:
		if err := s.db.AlterOrigin(ctx, raftlog.Origin{Action: raftlog.OriginCreate, Name: name}); err != nil {
			return none, err
		}
	}
	return s.originOID(ctx, args)
}

func (s *Session) originOID(ctx context.Context, args []types.Value) (types.Value, error) {
	o, err := s.findOrigin(ctx, string(args[0].Bytes))
	if pgerr.Code(err) == pgerr.UndefinedObject {
		return types.Value{}, nil
	} else if err != nil {
		return types.Value{}, err
	}
	return types.IntValue(int64(o.ID)), nil
}

func (s *Session) dropOrigin(ctx context.Context, args []types.Value) (types.Value, error) {
	return void, s.alterOrigin(ctx, raftlog.Origin{Action: raftlog.OriginDrop, Name: string(args[0].Bytes)})
}

func (s *Session) advanceOrigin(ctx context.Context, args []types.Value) (types.Value, error) {
	return void, s.alterOrigin(ctx, raftlog.Origin{Action: raftlog.OriginAdvance, Name: string(args[0].Bytes), LSN: types.LSNOf(args[1])})
}

// alterOrigin runs an action on the origin with its name, unless a session uses that.
func (s *Session) alterOrigin(ctx context.Context, change raftlog.Origin) error {
	o, err := s.holdOrigin(ctx, change.Name)
	if err != nil {
		return err
	}
	defer s.client.DropLock(originLock(o.Name))
	if change.ID = o.ID; change.Action == raftlog.OriginDrop && o.ID >= catalog.FirstUserOID {
		return pgerr.New(pgerr.DependentObjectsStillExist, "cannot drop replication origin \"%s\" because a subscription requires it", o.Name).WithHint("Drop the subscription instead.")
	}
	return s.db.AlterOrigin(ctx, change)
}

func (s *Session) originProgress(ctx context.Context, args []types.Value) (none types.Value, err error) {
	o, err := s.findOrigin(ctx, string(args[0].Bytes))
	if err != nil || o.Remote == 0 {
		return none, err
	}
	return o.Remote.Value(), nil
}

func (s *Session) ownOriginProgress(ctx context.Context, _ []types.Value) (types.Value, error) {
	if s.client.Origin() == nil {
		return types.Value{}, errNoSessionOrigin
	}
	return s.originProgress(ctx, []types.Value{types.TextValue(s.client.Origin().Name)})
}

func (s *Session) setUpOrigin(ctx context.Context, args []types.Value) (types.Value, error) {
	if s.client.Origin() != nil {
		return void, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "cannot setup replication origin when one is already setup")
	}
	o, err := s.holdOrigin(ctx, string(args[0].Bytes))
	if err == nil {
		s.client.SetOrigin(&raftlog.Origin{Action: raftlog.OriginReplay, ID: o.ID, Name: o.Name})
	}
	return void, err
}

func (s *Session) resetOrigin(context.Context, []types.Value) (types.Value, error) {
	o := s.client.Origin()
	if o == nil {
		return void, errNoSessionOrigin
	}
	s.client.SetOrigin(nil)
	s.client.DropLock(originLock(o.Name))
	return void, nil
}

// placeTransaction is pg_replication_origin_xact_setup.
func (s *Session) placeTransaction(_ context.Context, args []types.Value) (types.Value, error) {
	o := s.client.Origin()
	if o == nil {
		return void, errNoSessionOrigin
	}
	o.LSN, o.Time = types.LSNOf(args[0]), args[1].Int64()
	return void, nil
}

// listOrigins makes the rows of pg_replication_origin_status.
func (f *functions) listOrigins([]types.Value) (rows []builtin.Row, err error) {
	all, err := (*Session)(f).currentOrigins(f.client.Running())
	for _, o := range all {
		if own := f.client.Origin(); o.Moves > 0 || own != nil && own.ID == o.ID {
			rows = append(rows, builtin.Row{"local_id": types.IntValue(int64(o.ID)), "external_id": types.TextValue(o.Name), "remote_lsn": o.Remote.Value(), "local_lsn": o.Local.Value()})
		}
	}
	return rows, err
}
