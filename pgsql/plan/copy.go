package plan

import (
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types/charset"
	"polyreme/pgwire/pgerr"
)

// CopyFormat is a format of COPY.
type CopyFormat uint8

// Formats.
const (
	CopyText CopyFormat = iota
	CopyCSV
	CopyBinary
)

// CopyPlan is COPY. For TO its statement is a query. For FROM it is an INSERT whose parameters
// are the columns in storage form, with their typmods applied on input.
type CopyPlan struct {
	Encoding   *charset.Encoding // nil is client_encoding
	From       bool
	Writes     bool // its query changes something: the session runs that as a statement
	Columns    []Column
	Relation   *catalog.Relation // nil for COPY (query) TO
	Format     CopyFormat
	Delimiter  byte
	Null       string
	Header     bool
	HeaderOnly bool // HEADER MATCH
	Quote      byte
	Escape     byte
	ForceQuote []bool // per column; nil: none
	ForceNot   []bool // FORCE_NOT_NULL
	ForceNull  []bool
	Freeze     bool

	// Default is the text that stands for the default of a column, or nil. Defaulted are the places of the columns that have one then.
	// For each of these a parameter after those of the columns tells whether the row takes it.
	Default   *string
	Defaulted []int

	SkipsErrors bool   // ON_ERROR ignore
	RejectLimit int64  // how many rows it may skip; 0 for any number
	Verbosity   string // "default", "verbose" or "silent"
}

// copyStatement plans COPY.
func (a planner) copyStatement(s *ast.CopyStmt) *Statement {
	if s.Filename != "" || s.Program {
		a.fail(-1, pgerr.Unsupported("COPY to or from a file or a program is not supported: use STDIN and STDOUT"))
	}
	p := &CopyPlan{From: s.From}
	st := &Statement{Kind: Copy, Tag: "COPY", TagCount: true, Copy: p}
	switch {
	case s.Rel == nil:
		a.copyQuery(st, p, s)
	case s.From:
		a.copyFrom(st, p, s)
	default:
		a.copyTo(st, p, s)
	}
	a.copyOptions(p, s.Options)
	st.Columns = p.Columns
	return st
}

func (a planner) copyQuery(st *Statement, p *CopyPlan, s *ast.CopyStmt) {
	options := a.names.Options
	options.Facts = nil
	inner, err := Plan(ast.RawStmt{Stmt: s.Query, Variables: a.names.Options.Variables}, a.names.SQL, options)
	a.names.Check(-1, err)
	sel, ok := s.Query.(*ast.SelectStmt)
	switch {
	case ok && sel.HasInto():
		a.failf(-1, pgerr.FeatureNotSupported, "COPY (SELECT INTO) is not supported")
	case inner.Modify != nil && inner.Modify.rules == "DO INSTEAD NOTIFY":
		a.failf(-1, pgerr.FeatureNotSupported, "COPY query must not be a utility command")
	case inner.Modify != nil && inner.Modify.rules != "":
		a.failf(-1, pgerr.FeatureNotSupported, "%s rules are not supported for COPY", inner.Modify.rules)
	case inner.Columns == nil:
		a.failf(-1, pgerr.FeatureNotSupported, "COPY query must have a RETURNING clause")
	case inner.Kind == Write && len(inner.Params) > 0:
		a.failf(-1, pgerr.UndefinedParameter, "there is no parameter $1")
	case inner.Kind == Write:
		p.Writes, p.Columns = true, inner.Columns
		a.names.UseWholeSchema()
		return
	}
	q := a.analyzer.Query(&analyze.Scope{}, sel)
	p.Columns = shownColumns(q)
	a.noCopyParams()
	a.planQuery(st, q)
}

func (a planner) noCopyParams() {
	if len(a.analyzer.Params) > 0 {
		a.failf(-1, pgerr.UndefinedParameter, "there is no parameter $1")
	}
}

// copyColumns resolves the column list; generated columns are not copied.
func (a planner) copyColumns(rel *catalog.Relation, names []string) []*catalog.Column {
	var out []*catalog.Column
	if len(names) == 0 {
		for _, c := range rel.Columns {
			if !c.Dropped && c.Generated == 0 {
				out = append(out, c)
			}
		}
		return out
	}
	for _, n := range names {
		c := rel.Column(n)
		if c == nil {
			a.failf(-1, pgerr.UndefinedColumn, "column \"%s\" of relation \"%s\" does not exist", n, rel.Name)
		}
		if c.Generated != 0 {
			a.fail(-1, pgerr.New(pgerr.InvalidColumnReference, "column \"%s\" is a generated column", n).
				WithDetail("Generated columns cannot be used in COPY."))
		}
		for _, other := range out {
			if other == c {
				a.failf(-1, pgerr.DuplicateColumn, "column \"%s\" specified more than once", n)
			}
		}
		out = append(out, c)
	}
	return out
}

func describeColumn(rel *catalog.Relation, c *catalog.Column) Column {
	return Column{Name: c.Name, Type: c.Type, Typmod: c.Typmod, Relation: rel.OID, Attnum: c.Num}
}

func (a planner) copyTo(st *Statement, p *CopyPlan, s *ast.CopyStmt) {
	rel := a.names.NamedRelation(s.Rel)
	switch rel.Kind {
	case catalog.KindTable, catalog.KindMatview:
		if rel.Foreign != nil {
			a.fail(-1, pgerr.New(pgerr.WrongObjectType, "cannot copy from foreign table \"%s\"", rel.Name).WithHint("Try the COPY (SELECT ...) TO variant."))
		} else if rel.View != nil && rel.View.Empty {
			a.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "cannot copy from unpopulated materialized view \"%s\"", rel.Name).
				WithHint("Use the REFRESH MATERIALIZED VIEW command."))
		} else if rel.Key != nil {
			a.fail(-1, pgerr.New(pgerr.WrongObjectType, "cannot copy from partitioned table \"%s\"", rel.Name).WithHint("Try the COPY (SELECT ...) TO variant."))
		}
	case catalog.KindView:
		a.fail(-1, pgerr.New(pgerr.WrongObjectType, "cannot copy from view \"%s\"", rel.Name).WithHint("Try the COPY (SELECT ...) TO variant."))
	case catalog.KindSequence:
		a.failf(-1, pgerr.WrongObjectType, "cannot copy from sequence \"%s\"", rel.Name)
	default:
		a.failf(-1, pgerr.WrongObjectType, "cannot copy from non-table relation \"%s\"", rel.Name)
	}
	p.Relation = rel
	sc := &analyze.Scope{}
	r := a.analyzer.RelationEntry(sc, rel)
	q := &tree.Query{Level: &sc.Level, From: []tree.FromItem{&tree.FromEntry{Entry: r}}}
	r.Access = a.names.Access(rel)
	r.Access.Need(acl.Select)
	for _, c := range a.copyColumns(rel, s.Columns) {
		q.Targets = append(q.Targets, tree.Target{X: tree.Named(tree.VarOf(r, c.Num))})
		p.Columns = append(p.Columns, describeColumn(rel, c))
	}
	a.names.Permit()
	r.Filter = a.analyzer.Policies(r).Using(analyze.PolicySelect, false)
	a.planQuery(st, q)
}

// copyFrom plans the INSERT that stores one row.
func (a planner) copyFrom(st *Statement, p *CopyPlan, s *ast.CopyStmt) {
	rel := a.names.Relation(s.Rel)
	if rel.Kind != catalog.KindView {
		rel = a.names.TargetRelation(s.Rel, "copy to")
	} else if !rel.WrittenInstead(catalog.OnInsert) {
		a.fail(-1, pgerr.New(pgerr.WrongObjectType, "cannot copy to view \"%s\"", rel.Name).
			WithHint("To enable copying to a view, provide an INSTEAD OF INSERT trigger."))
	}
	a.names.Does(effect.Inserts)
	p.Relation = rel
	st.Target, st.target = rel.OID, rel
	sc := &analyze.Scope{}
	r := a.analyzer.RelationEntry(sc, rel)
	in := &tree.Insert{With: &tree.Query{Level: &sc.Level}, Target: r}
	in.Columns = a.copyColumns(rel, s.Columns)
	r.Access = a.names.Access(rel)
	r.Access.Need(acl.Insert)
	if a.names.Permit(); a.analyzer.Policies(r).Binds() {
		a.fail(-1, pgerr.Unsupported("COPY FROM not supported with row-level security").WithHint("Use INSERT statements instead."))
	}
	var row []tree.Expr
	for i, c := range in.Columns {
		r.Access.Need(acl.Insert, c.Num)
		p.Columns = append(p.Columns, describeColumn(rel, c))
		row = append(row, &tree.Param{Base: tree.Typed(c.Type, c.Typmod, -1), Num: i + 1})
	}
	if slices.ContainsFunc(s.Options, func(d ast.DefElem) bool { return d.Name == "default" }) {
		a.copyDefaults(p, in.Columns, row)
	}
	in.Rows = [][]tree.Expr{row}
	if s.Where != nil {
		a.analyzer.Modifier().CopyWhere(in, s.Where)
		a.noCopyParams()
	}
	a.analyzer.Modifier().CompleteColumns(in)
	step := tree.Step{Insert: in, Counts: true}
	q := step.AsQuery(&a.names.Common)
	st.Bounded, a.names.Common.Params = isBounded(&step, q), len(p.Columns)+len(p.Defaulted)
	a.modify(st, q).Kind = Copy
}

// copyDefaults lets each column of a row that has a default take it in the place of its parameter.
func (a planner) copyDefaults(p *CopyPlan, columns []*catalog.Column, row []tree.Expr) {
	for i, c := range columns {
		if x := a.analyzer.Modifier().DefaultOf(p.Relation, c); !tree.IsNull(x) {
			p.Defaulted = append(p.Defaulted, i)
			marked := &tree.Param{Base: tree.TypedBool(-1), Num: len(row) + len(p.Defaulted)}
			row[i] = &tree.Case{Base: tree.Typed(c.Type, c.Typmod, -1), Whens: []tree.When{{When: marked, Then: x}}, Else: row[i]}
		}
	}
}

// copyOptions reads the options of COPY.
func (a planner) copyOptions(p *CopyPlan, options []ast.DefElem) {
	o := &copyOptions{planner: a, plan: p}
	for i := range options {
		o.read(&options[i])
	}
	o.finish()
	o.checkDefault()
	switch {
	case p.SkipsErrors && p.Format == CopyBinary:
		o.failf(-1, pgerr.SyntaxError, "only ON_ERROR STOP is allowed in BINARY mode")
	case p.RejectLimit > 0 && !p.SkipsErrors:
		o.failf(-1, pgerr.InvalidParameterValue, "COPY REJECT_LIMIT requires ON_ERROR to be set to IGNORE")
	}
}

type copyOptions struct {
	planner
	plan                      *CopyPlan
	delimiter, quote, escape  string
	null                      string
	hasNull, hasDelimiter     bool
	forceQuote, forceNot, nul *ast.DefElem
	seen                      map[string]bool
}

func (o *copyOptions) read(d *ast.DefElem) {
	if o.seen == nil {
		o.seen = map[string]bool{}
	}
	if o.seen[d.Name] {
		o.failf(d.Pos(), pgerr.SyntaxError, "conflicting or redundant options")
	}
	o.seen[d.Name] = true
	switch d.Name {
	case "format":
		switch text := defText(d); text {
		case "text":
			o.plan.Format = CopyText
		case "csv":
			o.plan.Format = CopyCSV
		case "binary":
			o.plan.Format = CopyBinary
		default:
			o.failf(d.Pos(), pgerr.InvalidParameterValue, "COPY format \"%s\" not recognized", text)
		}
	case "delimiter":
		o.delimiter, o.hasDelimiter = defText(d), true
	case "null":
		o.null, o.hasNull = defText(d), true
	case "header":
		text := defText(d)
		if text == "match" {
			if !o.plan.From {
				o.failf(-1, pgerr.FeatureNotSupported, "cannot use \"match\" with HEADER in COPY TO")
			}
			o.plan.HeaderOnly = true
		} else if !slices.Contains([]string{"", "true", "false", "on", "off", "0", "1"}, strings.ToLower(text)) {
			o.failf(-1, pgerr.SyntaxError, "header requires a Boolean value or \"match\"")
		}
		o.plan.Header = o.plan.HeaderOnly || defOn(d)
	case "quote":
		o.quote = defText(d)
	case "escape":
		o.escape = defText(d)
	case "force_quote":
		o.forceQuote = d
	case "force_not_null":
		o.forceNot = d
	case "force_null":
		o.nul = d
	case "freeze":
		o.plan.Freeze = defOn(d)
	case "encoding":
		if o.plan.Encoding = charset.Named(defText(d)); o.plan.Encoding == nil {
			o.failf(d.Pos(), pgerr.InvalidParameterValue, "argument to option \"encoding\" must be a valid encoding name")
		}
		o.names.Check(-1, o.plan.Encoding.Check())
	case "default":
		o.plan.Default = new(defText(d))
	case "on_error":
		if !o.plan.From {
			o.failf(d.Pos(), pgerr.InvalidParameterValue, "COPY ON_ERROR cannot be used with COPY TO")
		}
		o.plan.SkipsErrors = o.choice(d, "stop", "ignore") == "ignore"
	case "log_verbosity":
		o.plan.Verbosity = o.choice(d, "default", "verbose", "silent")
	case "reject_limit":
		o.plan.RejectLimit = o.rejectLimit(d)
	default:
		o.failf(d.Pos(), pgerr.SyntaxError, "option \"%s\" not recognized", d.Name)
	}
}

// choice returns the value of an option that is one of some words.
func (o *copyOptions) choice(d *ast.DefElem, words ...string) string {
	word := strings.ToLower(defText(d))
	if !slices.Contains(words, word) {
		o.failf(d.Pos(), pgerr.InvalidParameterValue, "COPY %s \"%s\" not recognized", strings.ToUpper(d.Name), defText(d))
	}
	return word
}

func (o *copyOptions) rejectLimit(d *ast.DefElem) int64 {
	limit, err := strconv.ParseInt(defText(d), 10, 64)
	if err != nil {
		o.failf(-1, pgerr.SyntaxError, "%s requires a numeric value", d.Name)
	} else if limit <= 0 {
		o.failf(-1, pgerr.InvalidParameterValue, "REJECT_LIMIT (%d) must be greater than zero", limit)
	}
	return limit
}

// checkDefault checks the option DEFAULT against the others.
func (o *copyOptions) checkDefault() {
	switch p := o.plan; {
	case p.Default == nil:
	case p.Format == CopyBinary:
		o.failf(-1, pgerr.SyntaxError, "cannot specify DEFAULT in BINARY mode")
	case strings.ContainsAny(*p.Default, "\r\n"):
		o.failf(-1, pgerr.InvalidParameterValue, "COPY default representation cannot use newline or carriage return")
	case !p.From:
		o.failf(-1, pgerr.FeatureNotSupported, "COPY DEFAULT cannot be used with COPY TO")
	case strings.IndexByte(*p.Default, p.Delimiter) >= 0:
		o.failf(-1, pgerr.FeatureNotSupported, "COPY delimiter character must not appear in the DEFAULT specification")
	case p.Format == CopyCSV && strings.IndexByte(*p.Default, p.Quote) >= 0:
		o.failf(-1, pgerr.FeatureNotSupported, "CSV quote character must not appear in the DEFAULT specification")
	case *p.Default == p.Null:
		o.failf(-1, pgerr.FeatureNotSupported, "NULL specification and DEFAULT specification cannot be the same")
	}
}

// finish fills in the defaults of the format and checks the options together.
func (o *copyOptions) finish() {
	p := o.plan
	csv := p.Format == CopyCSV
	if p.Format == CopyBinary {
		switch {
		case o.hasDelimiter:
			o.failf(-1, pgerr.SyntaxError, "cannot specify DELIMITER in BINARY mode")
		case o.hasNull:
			o.failf(-1, pgerr.SyntaxError, "cannot specify NULL in BINARY mode")
		case p.Header:
			o.failf(-1, pgerr.FeatureNotSupported, "cannot specify HEADER in BINARY mode")
		}
	}
	p.Delimiter, p.Null = '\t', `\N`
	if csv {
		p.Delimiter, p.Null = ',', ""
	}
	if o.hasDelimiter {
		p.Delimiter = o.oneByte(o.delimiter, "COPY delimiter must be a single one-byte character")
	}
	if o.hasNull {
		p.Null = o.null
	}
	p.Quote, p.Escape = '"', '"'
	if o.quote != "" {
		o.needCSV("quote")
		p.Quote = o.oneByte(o.quote, "COPY quote must be a single one-byte character")
		p.Escape = p.Quote
	}
	if o.escape != "" {
		o.needCSV("escape")
		p.Escape = o.oneByte(o.escape, "COPY escape must be a single one-byte character")
	}
	if p.Delimiter == '\n' || p.Delimiter == '\r' {
		o.failf(-1, pgerr.InvalidParameterValue, "COPY delimiter cannot be newline or carriage return")
	}
	if csv && p.Delimiter == p.Quote {
		o.failf(-1, pgerr.InvalidParameterValue, "COPY delimiter and quote must be different")
	}
	p.ForceQuote, p.ForceNot, p.ForceNull = o.columns(o.forceQuote, false), o.columns(o.forceNot, true), o.columns(o.nul, true)
}

func (o *copyOptions) oneByte(s, message string) byte {
	if len(s) != 1 {
		o.failf(-1, pgerr.FeatureNotSupported, "%s", message)
	}
	return s[0]
}

// needCSV refuses an option in another format.
func (o *copyOptions) needCSV(name string) {
	switch {
	case o.plan.Format == CopyCSV:
	case o.names.Catalog.Level.Has(level.Refusals):
		o.failf(-1, pgerr.FeatureNotSupported, "COPY %s requires CSV mode", strings.ToUpper(name))
	default:
		o.failf(-1, pgerr.FeatureNotSupported, "COPY %s available only in CSV mode", strings.ReplaceAll(name, "_", " "))
	}
}

// columns resolves the list of a FORCE option, which is one of COPY FROM or one of COPY TO.
func (o *copyOptions) columns(d *ast.DefElem, from bool) []bool {
	if d == nil {
		return nil
	}
	switch o.needCSV(d.Name); {
	case from == o.plan.From:
	case !o.names.Catalog.Level.Has(level.Refusals):
		o.failf(-1, pgerr.FeatureNotSupported, "COPY %s only available using COPY %s", strings.ReplaceAll(d.Name, "_", " "), either(from, "FROM", "TO"))
	default:
		code := either(from, pgerr.InvalidParameterValue, pgerr.FeatureNotSupported)
		o.failf(-1, code, "COPY %s cannot be used with COPY %s", strings.ToUpper(d.Name), either(from, "TO", "FROM"))
	}
	out := make([]bool, len(o.plan.Columns))
	list, ok := d.Arg.(ast.DefList)
	if !ok {
		for i := range out {
			out[i] = true
		}
		return out
	}
	for _, item := range list {
		name := ""
		switch v := item.(type) {
		case ast.DefString:
			name = string(v)
		case ast.DefNames:
			name = v[0]
		case ast.DefStar:
			for i := range out {
				out[i] = true
			}
			continue
		}
		found := false
		for i := range o.plan.Columns {
			if o.plan.Columns[i].Name == name {
				out[i], found = true, true
			}
		}
		if !found && o.plan.Relation != nil && o.plan.Relation.Column(name) != nil {
			o.failf(-1, pgerr.InvalidColumnReference, "%s column \"%s\" not referenced by COPY", strings.ToUpper(d.Name), name)
		} else if !found {
			o.failf(-1, pgerr.UndefinedColumn, "column \"%s\" does not exist", name)
		}
	}
	return out
}

// defText is the text of an option's value.
func defText(d *ast.DefElem) string {
	switch v := d.Arg.(type) {
	case ast.DefString:
		return string(v)
	case ast.DefNames:
		return v[len(v)-1]
	case ast.DefBool:
		if v {
			return "true"
		}
		return "false"
	case ast.DefInt:
		return strconv.Itoa(int(v))
	}
	return ""
}

// defOn is the truth of a boolean option, on where no value is written.
func defOn(d *ast.DefElem) bool {
	switch strings.ToLower(defText(d)) {
	case "false", "off", "0":
		return false
	}
	return true
}
