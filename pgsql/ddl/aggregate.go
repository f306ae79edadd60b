package ddl

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// aggregateDefinition is CREATE AGGREGATE while it is read.
type aggregateDefinition struct {
	*Planner
	f       *catalog.Function
	options map[string]*ast.DefElem
}

var aggregateOptions = strings.Fields(`sfunc stype sspace finalfunc finalfunc_extra finalfunc_modify initcond msfunc minvfunc mstype msspace
	mfinalfunc mfinalfunc_extra mfinalfunc_modify minitcond combinefunc serialfunc deserialfunc sortop parallel basetype hypothetical`)

// CreateAggregate plans CREATE AGGREGATE. (DefineAggregate, AggregateCreate)
func (d *Planner) CreateAggregate(s *ast.CreateAggregateStmt) *Change {
	rv := RangeVarOf(s.Aggregate.Name)
	schema := d.schemaFor(rv.Schema, rv.Name, -1)
	a := aggregateDefinition{d, &catalog.Function{
		Function: &builtin.Function{Name: rv.Name, Kind: 'a', Volatility: 'i'},
		Language: "internal", Body: "aggregate_dummy", Cost: 1, Parallel: 'u', Owner: d.names.Role().OID,
	}, map[string]*ast.DefElem{}}
	for i := range s.Options {
		name := s.Options[i].Name
		if slices.Contains([]string{"sfunc1", "stype1", "initcond1"}, name) {
			name = strings.TrimSuffix(name, "1")
		}
		if a.options[name] = &s.Options[i]; !slices.Contains(aggregateOptions, name) {
			d.names.Warning(pgerr.SyntaxError, "aggregate attribute \"%s\" not recognized", name)
		}
	}
	a.checkOptions()
	if s.Aggregate.Ordered {
		d.fail(-1, pgerr.Unsupported("user-defined ordered-set aggregates are not supported").WithHint("Create an ordinary aggregate, and call it with ORDER BY among its arguments."))
	}
	a.arguments(s)
	a.define()
	if old := d.names.Catalog.FunctionWith(schema.OID, rv.Name, a.f.ArgTypes); old != nil {
		d.replaceFunction(&ast.CreateFunctionStmt{Replace: s.Replace}, old, a.f)
	} else {
		d.Edit.NewFunction(schema, a.f)
	}
	return d.Finish()
}

func (a aggregateDefinition) invalid(format string, args ...any) {
	a.failf(-1, pgerr.InvalidFunctionDefinition, format, args...)
}

func (a aggregateDefinition) checkOptions() {
	for _, name := range [...]string{"stype", "sfunc"} {
		if a.options[name] == nil {
			a.invalid("aggregate %s must be specified", name)
		}
	}
	for _, name := range [...]string{"msfunc", "minvfunc", "mfinalfunc", "msspace", "minitcond"} {
		switch given := a.options[name] != nil; {
		case a.options["mstype"] == nil && given:
			a.invalid("aggregate %s must not be specified without mstype", name)
		case a.options["mstype"] != nil && !given && (name == "msfunc" || name == "minvfunc"):
			a.invalid("aggregate %s must be specified when mstype is specified", name)
		}
	}
	if (a.options["serialfunc"] == nil) != (a.options["deserialfunc"] == nil) {
		a.invalid("must specify both or neither of serialization and deserialization functions")
	}
}

func (a aggregateDefinition) arguments(s *ast.CreateAggregateStmt) {
	params := s.Aggregate.Params
	switch base := a.options["basetype"]; {
	case s.OldForm && base == nil:
		a.invalid("aggregate input type must be specified")
	case !s.OldForm && base != nil:
		a.invalid("basetype is redundant with aggregate input type specification")
	case s.OldForm && !strings.EqualFold(writtenType(a.optionType(base)), "any"):
		params = []ast.FunctionParameter{{Type: a.optionType(base)}}
	}
	for _, p := range params {
		if !a.names.TypeExists(p.Type) {
			a.failf(-1, pgerr.UndefinedObject, "type %s does not exist", writtenType(p.Type))
		}
		oid, mode := a.names.SignatureType(p.Type), "i"
		if p.Mode == ast.ParamVariadic {
			a.f.Variadic, mode = a.readVariadic(oid), "v"
		}
		a.f.ArgTypes, a.f.ArgNames, a.f.ArgModes = append(a.f.ArgTypes, oid), append(a.f.ArgNames, p.Name), a.f.ArgModes+mode
	}
	if strings.Join(a.f.ArgNames, "") == "" {
		a.f.ArgNames = nil
	}
	if a.f.AllTypes = a.f.ArgTypes; a.f.Variadic == 0 {
		a.f.AllTypes, a.f.ArgModes = nil, ""
	}
	if a.f.Variadic == types.AnyOID {
		a.fail(-1, pgerr.Unsupported("aggregates with VARIADIC \"any\" are not supported").WithHint("Use VARIADIC anyarray."))
	}
}

func (a aggregateDefinition) define() {
	def := &catalog.Aggregation{Moving: catalog.Accumulator{FinalModify: 'r'}}
	if o := a.options["parallel"]; o != nil {
		a.functionAttribute(a.f, o)
	}
	def.Plain, a.f.ResultType = a.accumulator("")
	if a.options["serialfunc"] != nil {
		a.invalid("serialization functions may be specified only when the aggregate transition data type is internal")
	}
	if o := a.options["combinefunc"]; o != nil {
		def.Combine = a.stateFunction(o, "combine", def.Plain.State, def.Plain.State)
	}
	if a.checkPolymorphic(a.f); a.options["mstype"] != nil {
		var result types.OID
		if def.Moving, result = a.accumulator("m"); result != a.f.ResultType {
			a.invalid("moving-aggregate implementation returns type %s, but plain implementation returns type %s", a.typeText(result), a.typeText(a.f.ResultType))
		}
	}
	if o := a.options["sortop"]; o != nil {
		if len(a.f.ArgTypes) != 1 {
			a.invalid("sort operator can only be specified for single-argument aggregates")
		}
		of := a.f.ArgTypes[0]
		if def.SortOperator = a.operatorWith(a.optionNames(o), [2]types.OID{of, of}); def.SortOperator == 0 {
			a.failf(-1, pgerr.UndefinedFunction, "operator does not exist: %s %s %[1]s", a.typeText(of), strings.Join(a.optionNames(o), "."))
		}
	}
	a.f.Aggregation = def
}

// accumulator reads the options with a prefix, "m" for the moving one. It also returns the type of the result.
func (a aggregateDefinition) accumulator(prefix string) (c catalog.Accumulator, result types.OID) {
	c.State, c.FinalModify = a.stateType(a.options[prefix+"stype"]), 'r'
	if o := a.options[prefix+"sspace"]; o != nil {
		c.Space = int32(a.positiveOption(o))
	}
	if o := a.options[prefix+"finalfunc_modify"]; o != nil {
		text := a.optionOrTrue(o)
		at := slices.Index([]string{"read_only", "shareable", "read_write"}, text)
		if at < 0 {
			a.failf(-1, pgerr.SyntaxError, "parameter \"%s\" must be READ_ONLY, SHAREABLE, or READ_WRITE", o.Name)
		}
		c.FinalModify = "rsw"[at]
	}
	if o := a.options[prefix+"initcond"]; o != nil {
		if c.Start, c.HasStart = a.optionText(o), true; !typeconv.IsPolymorphic(c.State) {
			a.analyzer.CoerceTo(&tree.Const{Base: tree.Typed(types.UnknownOID, -1, -1), Val: types.TextValue(c.Start)}, a.names.Catalog.BaseType(c.State), -1, typeconv.Implicit, -1)
		}
	}
	c.Step = a.stateFunction(a.options[prefix+"sfunc"], "transition", c.State, a.f.ArgTypes...)
	strict := a.names.Catalog.AnyFunction(c.Step).Strict
	if strict && !c.HasStart && (len(a.f.ArgTypes) == 0 || !a.binaryCoercible(a.f.ArgTypes[0], c.State)) {
		a.invalid("must not omit initial value when transition function is strict and transition type is not compatible with input type")
	}
	if o := a.options[prefix+"invfunc"]; o != nil {
		if c.Inverse = a.stateFunction(o, "inverse transition", c.State, a.f.ArgTypes...); a.names.Catalog.AnyFunction(c.Inverse).Strict != strict {
			a.invalid("strictness of aggregate's forward and inverse transition functions must match")
		}
	}
	args := []types.OID{c.State}
	if o := a.options[prefix+"finalfunc_extra"]; o != nil && a.optionFlag(o) {
		c.FinalExtra, args = true, append(args, a.f.ArgTypes...)
	}
	if a.options[prefix+"finalfunc"] == nil {
		return c, c.State
	}
	final, result := a.support(a.options[prefix+"finalfunc"], args)
	if c.Final = a.callable(final); c.FinalExtra && final.Strict {
		a.invalid("final function with extra arguments must not be declared STRICT")
	}
	return c, result
}

func (a aggregateDefinition) stateType(o *ast.DefElem) types.OID {
	if writtenType(a.optionType(o)) == "internal" {
		a.fail(-1, pgerr.Unsupported("aggregates with a state of type internal are not supported").WithHint("Keep the state in an array or a composite type."))
	}
	oid := a.names.SignatureType(a.optionType(o))
	if t := types.ByOID(oid); t != nil && t.Kind == 'p' && !typeconv.IsPolymorphic(oid) {
		a.invalid("aggregate transition data type cannot be %s", a.typeText(oid))
	}
	if detail := a.undetermined(oid, a.f.ArgTypes); detail != "" {
		a.fail(-1, pgerr.New(pgerr.InvalidFunctionDefinition, "cannot determine transition data type").WithDetail("%s", detail))
	}
	a.names.Require(acl.Usage, catalog.PgTypeOID, uint32(oid))
	return oid
}

// stateFunction returns a function that makes the next state.
func (a aggregateDefinition) stateFunction(o *ast.DefElem, word string, state types.OID, args ...types.OID) uint32 {
	fn, result := a.support(o, append([]types.OID{state}, args...))
	if result != state {
		a.failf(-1, pgerr.DatatypeMismatch, "return type of %s function %s is not %s", word, strings.Join(a.optionNames(o), "."), a.typeText(state))
	}
	return a.callable(fn)
}

// support returns the function that an option names for arguments of some types, which may be polymorphic, and the type that
// it returns for them. (lookup_agg_function)
func (a aggregateDefinition) support(o *ast.DefElem, args []types.OID) (*builtin.Function, types.OID) {
	name := a.optionNames(o)
	if fn := a.exactFunction(name, args...); fn != nil {
		return fn, a.resultOf(fn)
	}
	// A type that no function is declared for stands in for the polymorphic ones.
	element, array := types.CidOID, types.ArrayOf(types.CidOID)
	given, stands := slices.Clone(args), map[types.OID]types.OID{}
	for i, oid := range args {
		if given[i] = a.names.Catalog.BaseType(oid); oid == types.AnyarrayOID || oid == types.AnycompatiblearrayOID {
			given[i] = array
		} else if typeconv.IsPolymorphic(oid) {
			given[i] = element
		}
		if typeconv.IsCompatible(oid) {
			stands = map[types.OID]types.OID{element: types.AnycompatibleOID, array: types.AnycompatiblearrayOID}
		} else if typeconv.IsPolymorphic(oid) && len(stands) == 0 {
			stands = map[types.OID]types.OID{element: types.AnyelementOID, array: types.AnyarrayOID}
		}
	}
	all := slices.DeleteFunc(a.names.Overloads(name), func(c typeconv.Candidate) bool { return len(c.Args) != len(args) })
	var best *typeconv.Candidate
	if all = typeconv.MatchArgTypes(given, all); len(all) > 0 {
		best = typeconv.SelectCandidate(given, all)
	}
	if best == nil {
		a.requireFunction(name, args...)
	}
	actual, result := a.names.ResolveGenerics(given, best.Args, a.resultOf(best.Fn), -1)
	for i, oid := range given {
		if !a.binaryCoercible(oid, actual[i]) {
			a.failf(-1, pgerr.DatatypeMismatch, "function %s requires run-time type coercion", typeconv.CallSignature(name, actual, nil, a.typeText))
		}
	}
	return best.Fn, cmp.Or(stands[result], result)
}
