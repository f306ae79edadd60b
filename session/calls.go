package session

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/session/largeobject"
	"polyreme/session/modify"
	"polyreme/txn"
	"polyreme/txn/plans"
)

// calls are the functions of schemas as a session runs them.
type calls struct {
	compiled    map[functionKey]*compiled
	system      map[string]*plpgsql.Statement // of built-in functions, by their texts
	plain       [2]*settings.State            // the last that these had, before and after their search path
	objects     largeobject.Descriptors
	reply       *pgwire.Reply      // to the statement that runs
	started     *plans.Plan        // of that statement
	uses        uses               // what has called them
	loops       []*loop            // that they are in or have left for the time being, the newest last
	pinned      []*cursor          // that their loops run over, the innermost last
	stack       plpgsql.Stack      // of those that run
	depth       int                // of the functions that run
	triggers    int                // among them
	definers    int                // among them, with SECURITY DEFINER
	acting      [2]*settings.State // outside and inside the last of these
	restriction *restriction       // the operation that they run in, or nil
	events      *events            // of the innermost command that fires event triggers, or nil
	within      int                // subtransactions that they have open
	atomic      bool               // the innermost cannot end the transaction
}

// functionKey says what a function is compiled for.
type functionKey struct {
	collation uint32
	oid       uint32
	relation  uint32 // whose trigger it is, or 0
	actual    string // types of a polymorphic one
}

// compiled is a function for arguments of some types.
type compiled struct {
	*plpgsql.Function
	declared *catalog.Function
	outside  *settings.State // that its SET clauses were applied to last
	inside   *settings.State // and what they made of it
}

const (
	compiledMax = 1000
	callsPerKB  = 1 // of max_stack_depth: about as many as PostgreSQL has room for
	depthMax    = 10_000
)

// enterFunction begins a function, which can end the transaction where it is not atomic. leave ends
// it.
func (s *Session) enterFunction(ctx context.Context, atomic bool) (h *functionHost, leave func(), err error) {
	was := &s.calls
	depth, outer := was.depth, was.atomic
	kB, _ := s.client.Settings().Get("max_stack_depth")
	if room, _ := strconv.Atoi(kB); depth >= min(room*callsPerKB, depthMax) {
		return nil, nil, pgerr.New(pgerr.StatementTooComplex, "stack depth limit exceeded").
			WithHint("Increase the configuration parameter \"max_stack_depth\" (currently %skB), after ensuring the platform's stack depth limit is adequate.", kB)
	}
	if depth == 0 {
		outer = s.client.InBlock()
	}
	was.depth, was.atomic = depth+1, atomic || outer
	done := s.client.AskOnce()
	return &functionHost{Session: s, ctx: ctx}, func() { was.depth, was.atomic = depth, outer; done() }, nil
}

// inBlock tells whether other statements may follow in the transaction, as they do in a function.
func (s *Session) inBlock() bool {
	followed := s.calls.depth > 0 || s.pipelined && s.client.Settings().Level.Has(level.Pipelines)
	if followed && s.client.Tx() == nil {
		s.client.Begin(txn.Implicit)
	}
	return followed || s.client.InBlock()
}

var _ builtin.FunctionCaller = (*functions)(nil)

// CallFunction implements builtin.FunctionCaller.
func (f *functions) CallFunction(callee builtin.Callee, args []types.Value) (v types.Value, err error) {
	if err := f.start.Memory.Admit(types.Footprint(args)); err != nil {
		return v, err
	}
	defer f.client.Calling(f.isStable(callee))()
	err = f.client.Amid(func(ctx context.Context) error {
		got, err := (*Session)(f).callFunction(ctx, callee, types.CloneRow(args), nil)
		if err == nil {
			v = got.Value
		}
		return err
	})
	return v, err
}

// isStable tells whether a function that a query calls is STABLE.
func (f *functions) isStable(callee builtin.Callee) bool {
	cat, err := f.client.Catalog(f.client.Running())
	return err == nil && cat.Function(callee.OID) != nil && cat.Function(callee.OID).ReadsByCall()
}

// CallSet implements builtin.FunctionCaller.
func (f *functions) CallSet(callee builtin.Callee, defined []byte, args []types.Value) (builtin.KeptRows, error) {
	if err := f.start.Memory.Admit(types.Footprint(args)); err != nil {
		return nil, err
	}
	set := &rowQueue{space: f.client.Space(), room: (*Session)(f).resultBytes()}
	defer f.client.Calling(f.isStable(callee))()
	err := f.client.Amid(func(ctx context.Context) error {
		return (*Session)(f).callSet(ctx, callee, defined, types.CloneRow(args), set.add)
	})
	if err != nil {
		set.Drop()
		return nil, err
	}
	return set, nil
}

// callSet is callFunction for one that gives rows, which take may keep.
func (s *Session) callSet(ctx context.Context, callee builtin.Callee, defined []byte, args []types.Value, take func([]types.Value) error) error {
	takeAll := func(rows [][]types.Value, err error) error {
		for i := 0; err == nil && i < len(rows); i++ {
			err = take(rows[i])
		}
		return err
	}
	if f := builtin.FunctionByOID(types.OID(callee.OID)); f != nil {
		return takeAll(s.tableFunction(ctx, f, defined, args))
	}
	takeReturned := func(got *plpgsql.Returned) error { return takeAll(got.RowsAs(defined)) }
	last, err := s.callFunction(ctx, callee, args, takeReturned)
	if err != nil {
		return err
	}
	return takeReturned(last)
}

// callFunction runs a function that a schema declares. Of a polymorphic one each argument comes
// after its type. Of a large set take gets the first rows.
func (s *Session) callFunction(ctx context.Context, callee builtin.Callee, args []types.Value, take func(*plpgsql.Returned) error) (*plpgsql.Returned, error) {
	h, leave, err := s.enterFunction(ctx, true)
	if err != nil {
		return nil, err
	}
	defer leave()
	h.take = take
	if routine, declared := h.routine(callee); declared != nil {
		return h.callRoutine(routine, declared, args)
	}
	f, args, err := h.compiled(callee, args)
	if err != nil {
		return nil, err
	}
	if f.Trigger || f.Event {
		e := pgerr.New(pgerr.FeatureNotSupported, "trigger functions can only be called as triggers")
		e.Where = "compilation of PL/pgSQL function \"" + f.declared.Name + "\" near line 1"
		return nil, e
	}
	if f.declared.Strict && slices.ContainsFunc(args, types.Value.IsNull) {
		return &plpgsql.Returned{}, nil
	}
	settings, base := s.client.Settings(), s.client.Base()
	got, err := h.invoke(ctx, f, args)
	if err != nil { // there may be no transaction that takes its SET back
		s.client.Use(settings, base)
	}
	return got, err
}

// invoke runs a function with the values of its arguments.
func (h *functionHost) invoke(ctx context.Context, f *compiled, args []types.Value) (got *plpgsql.Returned, err error) {
	err = h.configured(f, func() (err error) {
		got, err = plpgsql.Call(ctx, f.Function, h, args)
		return err
	})
	return got, err
}

// Modify implements txn.Host.
func (h *host) Modify(ctx context.Context, p *txn.Portal) (raftlog.StatementResult, error) {
	h.calls.uses.begin(p.Plan, p.Params)
	defer h.calls.uses.end()
	result, err := modify.Run(ctx, h.client.Tx(), p, h)
	if e, ok := errors.AsType[*pgerr.Error](err); ok && e.Detail != "" {
		err = p.Plan.Discreet(p.Plan.Catalog, e)
	}
	return result, h.calls.uses.explain(err)
}

// EnterAction implements modify.Host.
func (h *host) EnterAction(owner uint32) (leave func()) {
	h.calls.triggers++
	restore := (*Session)(h).actAs(owner)
	return func() { restore(); h.calls.triggers-- }
}

// Role implements modify.Host.
func (h *host) Role() uint32 {
	_, me := (*Session)(h).authority()
	return me
}

// ActAs implements modify.Host.
func (h *host) ActAs(role uint32) (restore func()) { return (*Session)(h).actAs(role) }

// CallTrigger implements modify.Host.
func (h *host) CallTrigger(ctx context.Context, function uint32, t *plpgsql.Trigger) (row []types.Value, err error) {
	if (*Session)(h).skipsTrigger(t) {
		return nil, nil
	}
	host, leave, err := (*Session)(h).enterFunction(ctx, true)
	if err != nil {
		return nil, err
	}
	defer leave()
	defer h.client.Calling(false)()
	cat, err := h.client.Catalog(ctx)
	if err != nil {
		return nil, err
	}
	declared := cat.Function(function)
	if declared == nil {
		return nil, errNoFunction(function)
	}
	f, err := host.compile(cat, declared, functionKey{relation: t.Relation}, nil)
	if err != nil {
		return nil, err
	}
	if rel := cat.RelationByOID(t.Relation); rel != nil {
		t.RowType = types.OID(rel.RowType)
	}
	h.calls.uses = append(h.calls.uses, use{table: t.Relation})
	defer h.calls.uses.end()
	h.calls.triggers++
	defer func() { h.calls.triggers-- }()
	err = host.asTruncatedOwner(cat, t, func() error {
		return host.configured(f, func() (err error) {
			row, err = plpgsql.CallTrigger(ctx, f.Function, host, t)
			return err
		})
	})
	return row, err
}

func errNoFunction(oid uint32) error {
	return pgerr.New(pgerr.UndefinedFunction, "function with OID %d does not exist", oid)
}

// configured runs a function under the settings of its SET clauses.
func (h *functionHost) configured(f *compiled, run func() error) error {
	if h.tracksFunction(f.declared) {
		defer h.countCall(uint32(f.declared.OID))()
	}
	return h.asDeclared(f, run)
}

// asDeclared is configured for a call that is counted already.
func (h *functionHost) asDeclared(f *compiled, run func() error) error {
	if f.declared.Definer {
		defer h.actAs(f.declared.Owner)()
	}
	if len(f.declared.Config) > 0 {
		restore, err := h.configure(f)
		if err != nil {
			return err
		}
		defer restore()
	}
	return run()
}

// configure puts the SET clauses of a function into force, until restore is called.
func (h *functionHost) configure(f *compiled) (restore func(), err error) {
	outside := h.client.Settings()
	setsRole := slices.ContainsFunc(f.declared.Config, func(set string) bool { return strings.HasPrefix(strings.ToLower(set), "role=") })
	if f.outside != outside || setsRole { // the session may have lost that role
		inside := outside
		for _, set := range f.declared.Config {
			if name, value, _ := strings.Cut(set, "="); strings.EqualFold(name, "role") {
				inside, err = h.changedRole(inside, "role", value, false)
			} else {
				inside, err = inside.With(name, value)
			}
			if err != nil {
				return nil, err
			}
		}
		if own := inside.Env.OwnTextConfig; own != "" && own != outside.Env.OwnTextConfig {
			if inside, err = h.withTextConfig(inside, own); err != nil {
				return nil, err
			}
		}
		f.outside, f.inside = outside, inside
	}
	inside, base := f.inside, h.client.Base()
	h.client.Use(inside, base)
	return func() {
		now := h.client.Settings()
		if now == inside {
			h.client.Use(outside, h.client.Base())
			return
		}
		if setsRole {
			now = now.As(outside.Identity())
		}
		for _, set := range f.declared.Config { // others that the function has set stay
			name, _, _ := strings.Cut(set, "=")
			to := outside
			was, _ := base.Get(name)
			if is, _ := h.client.Base().Get(name); is != was { // by SET without LOCAL
				to = h.client.Base()
			}
			if back, err := now.ResetTo(to, name); err == nil {
				now = back
			}
		}
		h.client.Use(now, h.client.Base())
	}, nil
}

// compiled returns a function for arguments as they came, and their values.
func (h *functionHost) compiled(callee builtin.Callee, args []types.Value) (*compiled, []types.Value, error) {
	cat, err := h.client.Catalog(h.ctx)
	if err != nil {
		return nil, nil, err
	}
	declared := cat.Function(callee.OID)
	if declared == nil {
		return nil, nil, errNoFunction(callee.OID)
	}
	actual, args := plpgsql.SplitArguments(declared, args)
	for i := len(declared.ArgModes) - 1; i >= 0 && declared.Procedure(); i-- {
		if declared.ArgModes[i] == 'o' { // CALL gives these, too
			if args = slices.Delete(args, i, i+1); actual != nil {
				actual = slices.Delete(actual, i, i+1)
			}
		}
	}
	f, err := h.compile(cat, declared, functionKey{collation: callee.Collation}, actual)
	return f, args, err
}

// compile returns a function for the trigger of a relation, if it is for one, and for some
// types of its arguments, if it is polymorphic.
func (h *functionHost) compile(cat *catalog.Catalog, declared *catalog.Function, key functionKey, actual []types.OID) (*compiled, error) {
	key.oid = uint32(declared.OID)
	for _, oid := range actual {
		key.actual += strconv.Itoa(int(oid)) + " "
	}
	if f := h.calls.compiled[key]; f != nil && f.declared == declared && !f.Outdated(cat) {
		return f, nil
	}
	signature := plpgsql.SignatureOf(cat, declared, h.client.ValueEnv(cat).RegOut(types.RegprocedureOID, int64(declared.OID)), actual)
	signature.Collation = key.collation
	body, err := plpgsql.CompileDeclared(signature, declared, h)
	if err != nil {
		return nil, inBody(err, declared.Body)
	}
	if h.calls.compiled == nil || len(h.calls.compiled) >= compiledMax {
		h.calls.compiled = map[functionKey]*compiled{}
	}
	f := &compiled{Function: body, declared: declared}
	h.calls.compiled[key] = f
	return f, nil
}

// check compiles the body of a function in PL/pgSQL that is to be made.
// (plpgsql_validator)
func (h *functionHost) check(p *portal) error {
	f := p.Plan.Function
	if check, _ := h.client.Settings().Get("check_function_bodies"); check == "off" || f.Language != "plpgsql" {
		return nil
	}
	name := f.Name + "()"
	actual := slices.Clone(f.Args) // any type will do
	for i, oid := range actual {
		if typeconv.IsPolymorphic(oid) {
			actual[i] = typeconv.Over(oid, types.Int4OID)
		}
	}
	compiled, err := plpgsql.Compile(plpgsql.SignatureOf(p.Plan.NewCatalog, f, name, actual), f.Body, h)
	if err != nil {
		return inText(err, p.Plan.Text, f.Body)
	}
	for _, found := range compiled.Shadowing {
		switch e := pgerr.From(inText(found, p.Plan.Text, f.Body)); {
		case h.PLpgSQL().Errors&settings.ShadowedVariables != 0:
			return e
		case h.PLpgSQL().Warnings&settings.ShadowedVariables != 0:
			e.Severity = "WARNING"
			h.Notice(e)
		}
	}
	return nil
}

// inBody tells where an error in the text of a function is.
func inBody(err error, body string) error {
	e := *pgerr.From(err)
	if e.Position > 0 {
		e.InternalPosition, e.InternalQuery, e.Position = e.Position, body, 0
	}
	return &e
}
