package settings

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"polyreme/pgsql/level"
	"polyreme/pgsql/types"
	"polyreme/pgsql/types/charset"
	"polyreme/pgwire/pgerr"
)

// Consistency is what reads outside of the log see.
type Consistency uint8

// The levels of polyreme.read_consistency.
const (
	Linearizable Consistency = iota // all writes acknowledged before the read began
	Bounded                         // data at most polyreme.max_staleness old
	Local                           // what this node has applied
)

// Pair is a parameter with its value.
type Pair struct{ Name, Value string }

// State is the values of all parameters in one session. It is immutable.
type State struct {
	set map[string]string // canonical values of parameters that are not at their default, by lower-case name
	own []string          // those of its names that are the client's own

	// Derived values.
	Env             types.Env
	Level           level.Level // of the database
	SearchPath      []string    // as set, "$user" not replaced
	Temporary       string      // TemporarySchema of a log entry, "" for none
	ReadConsistency Consistency
	QuorumReads     bool // polyreme.read_proof says so
	Timeouts
	Encoding       *charset.Encoding // client_encoding; nil is UTF8
	WorkspaceBytes int64
	Memory
	Parallel          Parallel
	ConformingStrings bool
	SkipBodies        bool // check_function_bodies is off
	Replica           bool // session_replication_role says so
	Applies           bool // see Applying
	NoViews           bool // restrict_nonsystem_relation_kind has them
	Uncounted         bool // track_counts is off
	MessageLevel      int  // rank of client_min_messages
	LogStatement      string
	Auditing          Auditing
	PLpgSQL           PLpgSQL
	GenericPlans      bool // no plan is chosen by the values of parameters

	// Replayed are the parameters that results of a write depend on and that
	// are not at their default, ordered by name: what a log entry carries.
	Replayed []Pair
	// PlanKey distinguishes states under which the same text is planned
	// differently.
	PlanKey string
	// InputKey distinguishes states in which the text of a constant means different
	// values.
	InputKey string
}

// Timeouts are the limits of time in a State.
type Timeouts struct {
	MaxStaleness      time.Duration
	CommitTimeout     time.Duration
	StatementTimeout  time.Duration // 0 is none, as for those below
	TransactionLimit  time.Duration
	IdleTimeout       time.Duration
	IdleInTransaction time.Duration
	LockTimeout       time.Duration
	DeadlockTimeout   time.Duration
	LogSlowerThan     time.Duration // less than 0 is never
	ExplainSlowerThan time.Duration // likewise
}

// TemporarySchema names what a log entry carries beside parameters: the schema with
// the temporary relations of the session that it comes from.
const TemporarySchema = "polyreme.temporary_schema"

// New returns the state with all parameters at their defaults.
func New() *State { return derive(map[string]string{}) }

// ofExtension tells whether a parameter is one of an extension or a language, such as isn.weak. Clients could give it any value
// before the program had that extension.
func ofExtension(name string) bool {
	prefix, _, dotted := strings.Cut(lower(name), ".")
	return dotted && prefix != "polyreme"
}

// FromPairs returns the state that has the given parameters set, as a log
// entry carries them. Values that are not valid are an error, but for those of extensions.
func FromPairs(pairs []Pair) (*State, error) {
	set := make(map[string]string, len(pairs))
	temporary := ""
	for _, p := range pairs {
		if p.Name == TemporarySchema {
			temporary = p.Value
			continue
		}
		parameter := Lookup(p.Name)
		if parameter == nil && strings.Contains(p.Name, ".") { // a client's own
			set[lower(p.Name)] = p.Value
			continue
		}
		if parameter == nil {
			return nil, unknown(p.Name)
		}
		value, err := parameter.canonical(p.Value)
		if err != nil && ofExtension(p.Name) { // the release that wrote the entry took it for a client's own
			value, err = p.Value, nil
		}
		if err != nil {
			return nil, err
		}
		set[lower(p.Name)] = value
	}
	s := derive(set)
	s.Temporary = temporary
	return s, nil
}

// WithTemporary returns the state of a session with the schema of temporary
// relations, "" for none.
func (s *State) WithTemporary(schema string) *State {
	if schema == s.Temporary {
		return s
	}
	with := *s
	with.Temporary = schema
	return &with
}

// Changed returns all parameters that are not at their default, ordered by name: what a log
// entry carries whose operations ask for settings. The records that stand among them, such as slotsRecord, are left out.
func (s *State) Changed() []Pair {
	pairs := make([]Pair, 0, len(s.set))
	for _, name := range slices.Sorted(maps.Keys(s.set)) {
		if p := Lookup(name); p == nil && strings.Contains(name, ".") || p != nil && p.Default != s.set[name] {
			pairs = append(pairs, Pair{name, s.set[name]})
		}
	}
	return pairs
}

// Get returns the value of the parameter name as it is kept, without its unit.
func (s *State) Get(name string) (string, bool) {
	name = lower(name)
	p := lookup[name]
	switch v, isSet := s.set[name]; {
	case p != nil && !p.existsAt(s.Level):
		return "", false
	case isSet || p == nil:
		return v, isSet
	case p.byLevel != nil:
		return p.byLevel(s.Level), true
	}
	return p.Default, true
}

// Is tells whether a parameter has a value.
func (s *State) Is(name, value string) bool {
	v, _ := s.Get(name)
	return v == value
}

// Show returns the value of the parameter name as SHOW prints it.
func (s *State) Show(name string) (string, error) {
	v, ok := s.Get(name)
	if !ok {
		return "", unknown(name)
	}
	if p := Lookup(name); p != nil {
		return p.display(v), nil
	}
	return v, nil
}

// With returns the state with the parameter set to a value as SET gives it.
// It answers PostgreSQL's errors for unknown names and invalid values.
func (s *State) With(name, value string) (*State, error) {
	p := Lookup(name)
	if p == nil || !p.existsAt(s.Level) {
		if !strings.Contains(name, ".") {
			return nil, unknown(name)
		}
		if err := checkOwnName(name); err != nil {
			return nil, err
		}
	} else {
		if err := p.settable(); err != nil {
			return nil, err
		}
		canonical, err := p.at(s.Level).canonical(value)
		if err == nil && p.Name == "DateStyle" {
			canonical, err = p.canonical(completeDateStyle(value, s.Env.DateOutput, s.Env.DateOrder))
		}
		if err != nil {
			return nil, err
		}
		value = canonical
	}
	set := maps.Clone(s.set)
	set[lower(name)] = value
	return derive(set), nil
}

// Override returns the state with a parameter set that clients cannot change
// themselves. The value must be canonical.
func (s *State) Override(name, value string) *State {
	set := maps.Clone(s.set)
	set[lower(name)] = value
	return derive(set)
}

// Knowing returns the state with all of the client's own parameters that another has. Those that it lacked are empty.
func (s *State) Knowing(other *State) *State {
	var set map[string]string
	for _, name := range other.own {
		if _, known := s.set[name]; !known {
			if set == nil {
				set = maps.Clone(s.set)
			}
			set[name] = ""
		}
	}
	if set == nil {
		return s
	}
	return derive(set)
}

// WithoutOwn returns the state without the client's own parameters that have a prefix, and their names.
func (s *State) WithoutOwn(prefix string) (_ *State, names []string) {
	set := maps.Clone(s.set)
	for _, name := range s.own {
		if strings.HasPrefix(name, prefix+".") {
			delete(set, name)
			names = append(names, name)
		}
	}
	return derive(set), names
}

// ResetTo returns the state in which the parameter has the value that it has
// in base.
func (s *State) ResetTo(base *State, name string) (*State, error) {
	p := Lookup(name)
	if p == nil || !p.existsAt(s.Level) {
		if !strings.Contains(name, ".") {
			return nil, unknown(name)
		}
		if err := checkOwnName(name); err != nil {
			return nil, err
		}
	} else {
		if err := p.settable(); err != nil {
			return nil, err
		}
	}
	set := maps.Clone(s.set)
	delete(set, lower(name))
	if p == nil { // a parameter of the client's own stays known
		set[lower(name)] = ""
	}
	if v, ok := base.set[lower(name)]; ok {
		set[lower(name)] = v
	}
	return derive(set), nil
}

// Reported calls f with each parameter that clients are told of and whose
// value differs from that in before, which may be nil for all.
func (s *State) Reported(before *State, f func(name, value string)) {
	for _, p := range parameters {
		if !p.Report {
			continue
		}
		v, _ := s.Get(p.Name)
		if before != nil {
			if old, _ := before.Get(p.Name); old == v {
				continue
			}
		}
		f(p.Name, p.display(v))
	}
}

// ownName is what a client may call a parameter of its own.
var ownName = regexp.MustCompile(`^[A-Za-z_\x80-\xff][A-Za-z0-9_$\x80-\xff]*(\.[A-Za-z_\x80-\xff][A-Za-z0-9_$\x80-\xff]*)+$`)

// checkOwnName refuses a name with a dot that cannot be a client's own parameter.
func checkOwnName(name string) error {
	refused := pgerr.New(pgerr.InvalidName, "invalid configuration parameter name %q", name)
	if strings.HasPrefix(lower(name), "polyreme.") {
		return refused.WithDetail("%q is a reserved prefix.", "polyreme")
	}
	if !ownName.MatchString(name) {
		return refused.WithDetail("Custom parameter names must be two or more simple identifiers separated by dots.")
	}
	return nil
}

func unknown(name string) error {
	return pgerr.New(pgerr.UndefinedObject, "unrecognized configuration parameter %q", name)
}

// derive makes a State of canonical values. The map is the State's from then on.
func derive(set map[string]string) *State {
	s := &State{set: set, Env: *types.DefaultEnv()}
	for name := range set { // in any order: sorted below
		if lookup[name] == nil && strings.Contains(name, ".") {
			s.own = append(s.own, name)
		}
	}
	slices.Sort(s.own)
	var key strings.Builder
	for _, p := range parameters {
		if p.keep == nil && !p.Replayed {
			continue
		}
		value, isSet := set[lower(p.Name)]
		if !isSet {
			value = p.Default
		}
		if p.keep != nil {
			p.keep(s, p, value)
		}
		if p.Replayed && value != p.Default {
			s.Replayed = append(s.Replayed, Pair{p.Name, value})
			key.WriteString(p.Name + "=" + value + "\x00")
		}
	}
	if !s.ConformingStrings {
		key.WriteString("standard_conforming_strings=off\x00")
	}
	if s.Replica {
		key.WriteString("session_replication_role=replica\x00")
	}
	if _, s.Applies = set[applyingRecord]; s.Applies {
		key.WriteString(applyingRecord + "\x00")
	}
	if s.NoViews {
		key.WriteString("restrict_nonsystem_relation_kind=view\x00")
	}
	s.PlanKey = key.String()
	get := func(name string) string { v, _ := s.Get(name); return v }
	s.InputKey = get("TimeZone") + "\x00" + get("DateStyle") + "\x00" + get("IntervalStyle")
	return s
}

// Memory says when a statement needs temporary files, and how large they may be.
type Memory struct {
	WorkBytes        int64   // work_mem
	MaintenanceBytes int64   // maintenance_work_mem
	TempBufferBytes  int64   // temp_buffers
	HashFactor       float64 // hash_mem_multiplier
	TempFileBytes    int64   // temp_file_limit; negative for none
}

// Parallel says when a query uses several processors.
type Parallel struct {
	Workers          int     // max_parallel_workers
	WorkersPerGather int     // max_parallel_workers_per_gather
	SetupCost        float64 // parallel_setup_cost
	TupleCost        float64 // parallel_tuple_cost
	TableBytesMin    int64   // min_parallel_table_scan_size
}
