package ddl

import (
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/deparse"
	"polyreme/pgsql/extension"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// readFunction makes the function that a statement declares.
func (d *Planner) readFunction(s *ast.CreateFunctionStmt, owner uint32) *catalog.Function {
	f := &catalog.Function{Function: &builtin.Function{Name: s.Name[len(s.Name)-1], Kind: 'f', Volatility: 'v'}, Parallel: 'u', Owner: owner}
	if s.Procedure {
		f.Kind = 'p'
	}
	given := d.readAttributes(f, s.Options)
	d.functionBody(f, s, given)
	d.readSignature(f, s)
	switch {
	case f.Atomic && slices.ContainsFunc(f.ArgTypes, typeconv.IsPolymorphic):
		d.failf(-1, pgerr.InvalidFunctionDefinition, "SQL function with unquoted function body cannot have polymorphic arguments")
	case given["rows"] && !f.ReturnsSet:
		d.failf(-1, pgerr.InvalidParameterValue, "ROWS is not applicable when function does not return a set")
	case !given["rows"] && f.ReturnsSet:
		f.Rows = catalog.DefaultRows
	}
	if !given["cost"] {
		f.Cost = catalog.DefaultCost
	}
	if f.Language == "internal" {
		if d.internalBody(f); !given["cost"] {
			f.Cost = 1
		}
	}
	return f
}

// readSignature reads the arguments and the result.
func (d *Planner) readSignature(f *catalog.Function, s *ast.CreateFunctionStmt) {
	var outs []types.OID
	modes, named, all := "", false, []types.OID{}
	for i := range s.Params {
		p := &s.Params[i]
		if p.Type.SetOf {
			d.failf(-1, pgerr.InvalidFunctionDefinition, "%ss cannot accept set arguments", f.Word())
		}
		if !d.names.TypeExists(p.Type) {
			d.failf(-1, pgerr.UndefinedObject, "type %s does not exist", strings.Join(p.Type.Names, "."))
		}
		oid := d.signatureType(f, p.Type, false)
		mode := map[ast.ParamMode]string{ast.ParamOut: "o", ast.ParamInOut: "b", ast.ParamVariadic: "v", ast.ParamTable: "t"}[p.Mode]
		if mode == "" {
			mode = "i"
		}
		if f.Variadic != 0 && (mode != "t" && mode != "o" || s.Procedure) {
			d.failf(-1, pgerr.InvalidFunctionDefinition, "VARIADIC parameter must be the last%s parameter", map[bool]string{false: " input"}[s.Procedure])
		}
		if mode != "o" && mode != "t" {
			f.ArgTypes = append(f.ArgTypes, oid)
		}
		if mode != "i" && mode != "v" {
			outs = append(outs, oid)
		}
		if mode == "v" {
			f.Variadic = d.readVariadic(oid)
		}
		d.checkParamName(s.Params[:i], p)
		d.paramDefault(f, p, oid, mode)
		modes, all = modes+mode, append(all, oid)
		f.ArgNames = append(f.ArgNames, p.Name)
		named = named || p.Name != ""
	}
	if !named {
		f.ArgNames = nil
	}
	if len(outs) > 0 || f.Variadic != 0 {
		f.ArgModes, f.AllTypes = modes, all
	}
	d.readResult(f, s, outs)
	d.checkPolymorphic(f)
}

// readVariadic returns the type of the elements of a VARIADIC argument.
func (d *Planner) readVariadic(oid types.OID) types.OID {
	switch oid {
	case types.AnyOID:
		return types.AnyOID
	case types.AnyarrayOID:
		return types.AnyelementOID
	case types.AnycompatiblearrayOID:
		return types.AnycompatibleOID
	}
	if types.IsDomainArray(oid) {
		oid = d.names.Catalog.BaseType(oid)
	}
	elem := types.ElemOf(oid)
	if elem == 0 {
		d.failf(-1, pgerr.InvalidFunctionDefinition, "VARIADIC parameter must be an array")
	}
	return elem
}

// checkParamName refuses a name that another parameter has. An input and an output may share one.
func (d *Planner) checkParamName(before []ast.FunctionParameter, p *ast.FunctionParameter) {
	input := func(m ast.ParamMode) bool { return m != ast.ParamOut && m != ast.ParamTable }
	output := func(m ast.ParamMode) bool { return !input(m) || m == ast.ParamInOut }
	for i := range before {
		b := &before[i]
		if p.Name != "" && b.Name == p.Name && (input(b.Mode) && input(p.Mode) || output(b.Mode) && output(p.Mode)) {
			d.failf(-1, pgerr.InvalidFunctionDefinition, "parameter name \"%s\" used more than once", p.Name)
		}
	}
}

func (d *Planner) paramDefault(f *catalog.Function, p *ast.FunctionParameter, oid types.OID, mode string) {
	output := mode == "o" || mode == "t"
	switch {
	case p.Default == nil && len(f.Defaults) > 0 && !output:
		d.failf(-1, pgerr.InvalidFunctionDefinition, "input parameters after one with a default value must also have defaults")
	case p.Default == nil && len(f.Defaults) > 0 && f.Procedure():
		d.failf(-1, pgerr.InvalidFunctionDefinition, "procedure OUT parameters cannot appear after one with a default value")
	case p.Default == nil:
		return
	case output:
		d.failf(-1, pgerr.InvalidFunctionDefinition, "only input parameters can have default values")
	}
	deparse.VisitNodes(p.Default, func(n any) bool {
		_, ok := n.(*ast.ColumnRef)
		if ok {
			d.failf(-1, pgerr.InvalidColumnReference, "cannot use table references in parameter default value")
		}
		return true
	})
	x := d.analyzer.KeptExpr(&analyze.Scope{}, p.Default, analyze.InDefault)
	value := oid
	if domain := d.names.Catalog.Domain(oid); domain != nil {
		value, _ = domain.Base()
	}
	y, ok := d.analyzer.CoerceTo(x, value, -1, typeconv.Assignment, x.Position())
	if !ok {
		d.failf(x.Position(), pgerr.DatatypeMismatch, "argument of DEFAULT must be type %s, not type %s", d.names.TypeText(oid), d.names.TypeText(x.Type()))
	}
	text, bad := deparse.Expr(y, d.names.SQL)
	if bad != nil {
		d.fail(bad.Position(), pgerr.Unsupported("this default is not supported"))
	}
	f.Defaults = append(f.Defaults, text)
}

// readResult settles what a function returns, which its OUT arguments may say.
func (d *Planner) readResult(f *catalog.Function, s *ast.CreateFunctionStmt, outs []types.OID) {
	table := slices.ContainsFunc(s.Params, func(p ast.FunctionParameter) bool { return p.Mode == ast.ParamTable })
	required := types.OID(0)
	switch {
	case len(outs) > 1, f.Procedure() && len(outs) > 0:
		required = types.RecordOID
	case len(outs) == 1:
		required = outs[0]
	}
	switch {
	case s.Returns != nil:
		result := *s.Returns
		result.At = ast.NoPos
		f.ResultType, f.ReturnsSet = d.signatureType(f, &result, true), s.Returns.SetOf
		if required != 0 && f.ResultType != required {
			d.failf(-1, pgerr.InvalidFunctionDefinition, "function result type must be %s because of OUT parameters", d.names.TypeText(required))
		}
	case required != 0:
		f.ResultType, f.ReturnsSet = required, table
	case f.Procedure():
		f.ResultType = types.VoidOID
	default:
		d.failf(-1, pgerr.InvalidFunctionDefinition, "function result type must be specified")
	}
	if base := d.names.Catalog.BaseType(f.ResultType); f.ReturnsSet && base != f.ResultType && types.IsComposite(base) {
		d.fail(-1, pgerr.Unsupported("sets of a domain over a composite type are not supported").WithHint("Return SETOF the composite type."))
	}
	if f.Language == "internal" { // it may have any pseudo-type
		return
	}
	if bt := types.ByOID(f.ResultType); bt != nil && bt.Kind == 'p' && !returnable(f, bt) {
		if f.Language == "sql" {
			d.failf(-1, pgerr.InvalidFunctionDefinition, "SQL functions cannot return type %s", d.names.TypeText(f.ResultType))
		}
		d.failf(-1, pgerr.FeatureNotSupported, "PL/pgSQL functions cannot return type %s", d.names.TypeText(f.ResultType))
	}
	if f.ResultType == types.EventTriggerOID && len(f.ArgTypes) > 0 {
		d.failf(-1, pgerr.InvalidFunctionDefinition, "event trigger functions cannot have declared arguments")
	}
	for _, oid := range f.ArgTypes {
		if bt := types.ByOID(oid); bt != nil && bt.Kind == 'p' && !typeconv.IsPolymorphic(oid) && (oid != types.RecordOID || f.Language == "sql") {
			if f.Language == "sql" {
				d.failf(-1, pgerr.InvalidFunctionDefinition, "SQL functions cannot have arguments of type %s", d.names.TypeText(oid))
			}
			d.failf(-1, pgerr.FeatureNotSupported, "PL/pgSQL functions cannot accept type %s", d.names.TypeText(oid))
		}
	}
}

// returnable tells whether a function may return a pseudo-type.
func returnable(f *catalog.Function, t *types.Type) bool {
	if t.OID == types.VoidOID || t.OID == types.RecordOID || typeconv.IsPolymorphic(t.OID) {
		return true
	}
	return f.Language == "plpgsql" && (t.Name == "trigger" || t.Name == "event_trigger")
}

// checkPolymorphic refuses a polymorphic result that no argument decides.
func (d *Planner) checkPolymorphic(f *catalog.Function) {
	outs := []types.OID{f.ResultType}
	for i, oid := range f.AllTypes {
		if f.ArgModes[i] == 'o' || f.ArgModes[i] == 't' {
			outs = append(outs, oid)
		}
	}
	for _, out := range outs {
		if detail := d.undetermined(out, f.ArgTypes); detail != "" {
			d.fail(-1, pgerr.New(pgerr.InvalidFunctionDefinition, "cannot determine result data type").WithDetail("%s", detail))
		}
	}
}

// undetermined says why arguments of some types do not tell which type a result has, or returns "".
func (d *Planner) undetermined(out types.OID, args []types.OID) string {
	if !typeconv.IsPolymorphic(out) || slices.ContainsFunc(args, func(in types.OID) bool {
		return typeconv.IsPolymorphic(in) && typeconv.IsCompatible(in) == typeconv.IsCompatible(out) && (typeconv.IsOfRanges(in) || !typeconv.IsOfRanges(out))
	}) {
		return ""
	}
	any := "anyelement, anyarray, anynonarray, anyenum, anyrange, or anymultirange"
	switch {
	case typeconv.IsOfRanges(out) && typeconv.IsCompatible(out):
		any = "anycompatiblerange or anycompatiblemultirange"
	case typeconv.IsOfRanges(out):
		any = "anyrange or anymultirange"
	case typeconv.IsCompatible(out):
		any = "anycompatible, anycompatiblearray, anycompatiblenonarray, anycompatiblerange, or anycompatiblemultirange"
	}
	return "A result of type " + d.names.TypeText(out) + " requires at least one input of type " + any + "."
}

// readAttributes reads the options, and returns which are there.
func (d *Planner) readAttributes(f *catalog.Function, options []ast.DefElem) map[string]bool {
	given := map[string]bool{}
	for i := range options {
		o := &options[i]
		if given[o.Name] && o.Name != "set" {
			d.failf(o.Pos(), pgerr.SyntaxError, "conflicting or redundant options")
		}
		given[o.Name] = true
		if f.Procedure() && !slices.Contains([]string{"as", "language", "set", "security", "transform"}, o.Name) {
			d.failf(o.Pos(), pgerr.InvalidFunctionDefinition, "invalid attribute in procedure definition")
		}
		d.functionAttribute(f, o)
	}
	return given
}

func (d *Planner) functionAttribute(f *catalog.Function, o *ast.DefElem) {
	on, _ := o.Arg.(ast.DefBool)
	word, _ := o.Arg.(ast.DefString)
	switch o.Name {
	case "language":
		f.Language = d.functionLanguage(string(word))
	case "volatility":
		f.Volatility = word[0]
	case "strict":
		f.Strict = bool(on)
	case "security":
		f.Definer = bool(on)
	case "leakproof":
		f.Leakproof = bool(on)
	case "cost":
		if f.Cost = d.positiveOption(o); f.Cost <= 0 {
			d.failf(-1, pgerr.InvalidParameterValue, "COST must be positive")
		}
	case "rows":
		if f.Rows = d.positiveOption(o); f.Rows <= 0 {
			d.failf(-1, pgerr.InvalidParameterValue, "ROWS must be positive")
		}
	case "parallel":
		at := slices.Index([]string{"safe", "restricted", "unsafe"}, string(word))
		if at < 0 {
			d.failf(-1, pgerr.SyntaxError, "parameter \"parallel\" must be SAFE, RESTRICTED, or UNSAFE")
		}
		f.Parallel = "sru"[at]
	case "set":
		d.functionConfig(f, o.Arg.(ast.DefSet).Set)
	case "window":
		d.fail(o.Pos(), pgerr.Unsupported("WINDOW functions are not supported"))
	case "support":
		d.fail(o.Pos(), pgerr.Unsupported("SUPPORT functions are not supported"))
	case "transform":
		d.fail(o.Pos(), pgerr.Unsupported("TRANSFORM is not supported"))
	}
}

func (d *Planner) functionLanguage(name string) string {
	switch name = strings.ToLower(name); name {
	case "sql", "plpgsql", "internal":
	case "c":
		if x := d.scripted(); x != nil && extension.Named(x.Name).Routines != nil {
			break
		} else if x != nil {
			d.fail(-1, extension.LoadsCode(x.Name))
		} else if !d.names.Role().Superuser {
			d.failf(-1, pgerr.InsufficientPrivilege, "permission denied for language c")
		}
		d.fail(-1, pgerr.Unsupported("functions in language %s are not supported", name).
			WithHint("Write the function in SQL or PL/pgSQL."))
	default:
		e := pgerr.New(pgerr.UndefinedObject, "language \"%s\" does not exist", name)
		d.fail(-1, e)
	}
	return name
}

func (d *Planner) positiveOption(o *ast.DefElem) float64 {
	switch n := o.Arg.(type) {
	case ast.DefInt:
		return float64(n)
	case ast.DefFloat:
		v, _ := strconv.ParseFloat(string(n), 64)
		return v
	}
	return 0
}

// functionConfig is a SET or RESET clause.
func (d *Planner) functionConfig(f *catalog.Function, s *ast.VariableSetStmt) {
	if s.Kind == ast.VarResetAll {
		f.Config = nil
		return
	}
	if s.Kind == ast.VarSetMulti || s.Kind == ast.VarSetSnapshot {
		d.fail(-1, pgerr.Unsupported("this form of SET is not supported in the definition of a function"))
	}
	value, unset, err := d.ValueToKeep(s)
	d.names.Check(-1, err)
	if !unset && strings.EqualFold(s.Name, "role") { // each call tests whether its session may take the role
		if value != "none" && d.names.Catalog.Role(value) == nil {
			if d.names.Notice(pgerr.UndefinedObject, "role \"%s\" does not exist", value); !d.names.Options.SkipBodies {
				d.failf(-1, pgerr.InvalidParameterValue, "role \"%s\" does not exist", value)
			}
		}
	} else if settings.IsMode(strings.ToLower(s.Name)) && d.names.Catalog.Level.Has(level.Parameters) {
		d.failf(-1, pgerr.FeatureNotSupported, "parameter \"%s\" cannot be set locally in functions", s.Name)
	} else if !unset {
		state, err := settings.New().AtLevel(d.names.Catalog.Level).With(s.Name, value)
		if d.names.Check(-1, err); state.Env.OwnTextConfig != "" {
			_, err := d.names.Catalog.DefaultTextConfig(value, d.names.Options.SearchPath)
			if err != nil {
				d.names.Notice(pgerr.UndefinedObject, "text search configuration \"%s\" does not exist", value)
			}
			if !d.names.Options.SkipBodies { // a dump has it later
				d.names.Check(-1, err)
			}
		}
	}
	same := func(item string) bool {
		name, _, _ := strings.Cut(item, "=")
		return strings.EqualFold(name, s.Name)
	}
	config := slices.Clone(f.Config)
	at := slices.IndexFunc(config, same)
	switch {
	case unset:
		config = slices.DeleteFunc(config, same)
	case at >= 0:
		config[at] = s.Name + "=" + value
	default:
		config = append(config, s.Name+"="+value)
	}
	f.Config = config
}

// functionBody reads what the function does.
func (d *Planner) functionBody(f *catalog.Function, s *ast.CreateFunctionStmt, given map[string]bool) {
	unquoted := s.HasBody || s.Return != nil
	if f.Language == "" {
		if !unquoted {
			d.failf(-1, pgerr.InvalidFunctionDefinition, "no language specified")
		}
		f.Language = "sql"
	}
	switch {
	case given["as"] && unquoted:
		d.failf(-1, pgerr.InvalidFunctionDefinition, "duplicate function body specified")
	case !given["as"] && !unquoted:
		d.failf(-1, pgerr.InvalidFunctionDefinition, "no function body specified")
	case unquoted && f.Language != "sql":
		d.failf(-1, pgerr.InvalidFunctionDefinition, "inline SQL function body only valid for language SQL")
	case unquoted:
		f.Atomic = true
		return
	}
	for i := range s.Options {
		if list, ok := s.Options[i].Arg.(ast.DefList); ok && s.Options[i].Name == "as" {
			if len(list) > 1 {
				d.failf(-1, pgerr.InvalidFunctionDefinition, "only one AS item needed for language \"%s\"", f.Language)
			}
			f.Body = string(list[0].(ast.DefString))
		}
	}
}

// outputNames are the names and types of the columns that the OUT arguments make.
func outputNames(f *catalog.Function) (columns []string) {
	for i, oid := range f.AllTypes {
		if m := f.ArgModes[i]; m != 'i' && m != 'v' {
			name := ""
			if i < len(f.ArgNames) {
				name = f.ArgNames[i]
			}
			columns = append(columns, name+" "+strconv.FormatUint(uint64(oid), 10))
		}
	}
	return columns
}

// ValueToKeep is SettingValue for a SET that the catalog keeps, which may be FROM CURRENT.
func (d *Planner) ValueToKeep(s *ast.VariableSetStmt) (value string, unset bool, err error) {
	if s.Kind != ast.VarSetCurrent {
		return SettingValue(s)
	}
	if d.names.Options.Setting == nil {
		return "", false, pgerr.Unsupported("SET … FROM CURRENT is not supported without a session")
	}
	value, err = d.names.Options.Setting(s.Name)
	return value, false, err
}
