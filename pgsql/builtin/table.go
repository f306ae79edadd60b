package builtin

import (
	"slices"
	"sort"
	"sync"

	"polyreme/pgsql/types"
)

// Table is the whole of what Polyreme knows about PostgreSQL's built-in
// functions and operators. It is immutable; there is one (Builtins).
type Table struct {
	functions      []Function
	functionByName map[string][]*Function
	laterByName    map[string][]*Function
	functionByOID  map[types.OID]*Function
	operators      []Operator
	operatorByName map[string][]*Operator
	operatorByOID  map[types.OID]*Operator

	functionsOf map[string][]*Function // by the extension that brings them
	added       map[string][]*Operator // operators that extensions bring, by name

	scalars    []scalarEntry
	aggregates []aggregateEntry
	sets       []setEntry
	casts      map[castKey]string
	listed     []string // as in the registry

	// orphans are implementations whose key is in no row; a test has it empty.
	orphans []string
}

// builtins holds the table once it is built. It is not an initialised variable
// because the functions in the table look into the table.
var builtins struct {
	once  sync.Once
	table *Table
}

// Builtins returns the table. The first call builds its indexes.
func Builtins() *Table {
	builtins.once.Do(func() { builtins.table = buildTable() })
	return builtins.table
}

// Functions returns the functions called name, in the order of their OIDs,
// implemented or not; those with a Schema are outside of pg_catalog.
func Functions(name string) []*Function { return Builtins().functionByName[name] }

// LaterFunctions returns those of a name that are Later. Functions has none of them.
func LaterFunctions(name string) []*Function { return Builtins().laterByName[name] }

// FunctionsOf returns the functions of an extension. Functions has none of them.
func FunctionsOf(extension string) []*Function { return Builtins().functionsOf[extension] }

// FunctionByOID returns the function oid, or nil.
func FunctionByOID(oid types.OID) *Function { return Builtins().functionByOID[oid] }

// Operators returns the operators called name, implemented or not.
func Operators(name string) []*Operator { return Builtins().operatorByName[name] }

// OperatorsOf returns the operators of an extension.
func OperatorsOf(extension string) (all []*Operator) {
	for o := range AllOperators {
		if o.Extension == extension {
			all = append(all, o)
		}
	}
	return all
}

// AddedOperators returns the operators of a name that extensions bring. Operators has none of them.
func AddedOperators(name string) []*Operator { return Builtins().added[name] }

// OperatorByOID returns the operator oid, or nil.
func OperatorByOID(oid types.OID) *Operator { return Builtins().operatorByOID[oid] }

// AllFunctions calls yield with each row of pg_proc in the order of OIDs.
func AllFunctions(yield func(*Function) bool) {
	t := Builtins()
	for i := range t.functions {
		if !yield(&t.functions[i]) {
			return
		}
	}
}

// AllOperators calls yield with each row of pg_operator in the order of OIDs.
func AllOperators(yield func(*Operator) bool) {
	t := Builtins()
	for i := range t.operators {
		if !yield(&t.operators[i]) {
			return
		}
	}
}

// implementations lists the rooms of the table; each file has its own.
func implementations() *registry {
	r := newRegistry()
	for _, register := range []func(*registry){
		registerComparisons,
		registerIntegers,
		registerFloats,
		registerNumerics,
		registerAggregates,
		registerText,
		registerLike, registerLocales,
		registerStatistics,
		registerCollectors, registerFold, registerStates,
		registerStrings,
		registerBinary,
		registerRegexps,
		registerDatetimes,
		registerArrays,
		registerCalls, registerDeclared,
		registerNotify,
		registerNetwork,
		registerMacaddr,
		registerBitStrings, registerEnums,
		registerMoney, registerGeometric, registerLSN,
		registerACL,
		registerHashes,
		registerFormatting,
		registerSchema,
		registerSession,
		registerSystem,
		registerPrivileges,
		registerJSON,
		registerJSONBuild,
		registerJSONChanges,
		registerJSONSets, registerJSONPaths, registerRanges, registerTextSearch,
		registerSeries,
		registerRowSets, registerPopulate,
		registerMoment, registerLater,
		registerInputOutput,
		registerPlanner,
		registerFormat6,
		registerSessionSets, registerMCVList,
		registerExtensions,
		registerOrders, registerInverted, registerNearest, registerXML, registerSnapshots, registerQuerying, registerBRIN,
	} {
		register(r)
	}
	return r
}

func buildTable() *Table {
	r := implementations()
	functions, operators := functionRows(), operatorRows()
	t := &Table{
		functions:      functions,
		functionByName: make(map[string][]*Function, len(functions)),
		laterByName:    map[string][]*Function{},
		functionByOID:  make(map[types.OID]*Function, len(functions)),
		operators:      operators,
		operatorByName: make(map[string][]*Operator, 128),
		operatorByOID:  make(map[types.OID]*Operator, len(operators)),
		functionsOf:    map[string][]*Function{},
		added:          map[string][]*Operator{},
	}
	for i := range t.functions {
		f := &t.functions[i]
		if impl := r.byKey[keyOf(f)]; impl != nil {
			t.implement(f, keyOf(f), impl)
			if impl.set != nil && !f.ReturnsSet { // a function with OUT arguments gives its one row as a table
				f.ReturnsSet, f.OneRow = true, true
			}
		}
		if f.Later {
			f.ReturnsSet = f.Columns != nil
			t.laterByName[f.Name] = append(t.laterByName[f.Name], f)
		} else if f.Extension == "" {
			t.functionByName[f.Name] = append(t.functionByName[f.Name], f)
		} else {
			t.functionsOf[f.Extension] = append(t.functionsOf[f.Extension], f)
		}
		t.functionByOID[f.OID] = f
	}
	for i := range t.operators {
		o := &t.operators[i]
		if f := t.functionByOID[o.Func]; f != nil {
			o.SQL = f.SQL
		}
		if o.Extension == "" {
			t.operatorByName[o.Name] = append(t.operatorByName[o.Name], o)
		} else {
			t.added[o.Name] = append(t.added[o.Name], o)
		}
		t.operatorByOID[o.OID] = o
	}
	for key, impl := range r.byKey { // in any order: a test has none
		if !impl.used {
			t.orphans = append(t.orphans, key)
		}
	}
	t.scalars = append(t.scalars, r.extra...)
	t.aggregates = append(t.aggregates, r.aggregates...)
	t.sets, t.listed = append(t.sets, r.sets...), r.listed
	t.addCasts()
	t.sortEntries()
	return t
}

// implement joins a row with its implementation. The first row with a key makes
// the entry that is registered on connections.
func (t *Table) implement(f *Function, key string, impl *implementation) {
	first := !impl.used
	impl.used = true
	name := sqliteName(key)
	f.Effects = impl.effects
	if impl.scalar == nil && impl.aggregate == nil && impl.set == nil {
		f.SQL = impl.template
		return
	}
	f.Columns, f.BySession = impl.columns, impl.session
	if impl.template != "" {
		f.SQL = name + "(" + impl.template + ")"
	} else {
		f.SQL = callTemplate(name, len(f.Args))
		if !impl.session {
			f.scalar = impl.scalar
		}
	}
	if !first {
		return
	}
	numeric := slices.Contains(f.Args, types.NumericOID)
	switch {
	case impl.scalar != nil:
		t.scalars = append(t.scalars, scalarEntry{
			name: name, strict: f.Strict, volatile: f.Volatility == 'v', numeric: numeric, run: impl.scalar, integer2: impl.integer2,
			numeric2: impl.numeric2,
		})
	case impl.aggregate != nil:
		t.aggregates = append(t.aggregates, aggregateEntry{
			name: name, skipNulls: impl.skipNulls, invertible: impl.invert, numeric: numeric, make: impl.aggregate,
		})
		t.aggregates = append(t.aggregates, aggregateEntry{
			name: name + overSuffix, skipNulls: impl.skipNulls, over: true, invertible: true, numeric: numeric, make: impl.aggregate,
		})
	default:
		t.sets = append(t.sets, setEntry{name: name, strict: f.Strict, columns: impl.columns, args: templateArgs(f.SQL, len(f.Args)), start: impl.set})
	}
}

// templateArgs counts the arguments of the widest call of a set function.
func templateArgs(sql string, declared int) int {
	n := declared
	for i := 0; i+1 < len(sql); i++ {
		if sql[i] == '@' && sql[i+1] != '*' {
			n++
		}
	}
	return n
}

// sortEntries makes the order of registration independent of everything.
func (t *Table) sortEntries() {
	sort.Slice(t.scalars, func(i, j int) bool { return t.scalars[i].name < t.scalars[j].name })
	sort.Slice(t.aggregates, func(i, j int) bool { return t.aggregates[i].name < t.aggregates[j].name })
	sort.Slice(t.sets, func(i, j int) bool { return t.sets[i].name < t.sets[j].name })
}
