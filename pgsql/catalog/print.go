package catalog

import (
	"regexp"
	"slices"
	"strings"

	"polyreme/pgsql/parse/quote"
	"polyreme/pgsql/types"
)

// Printer writes definitions as PostgreSQL's pg_get_*def functions do. Its zero
// value prints every name as if nothing were visible.
type Printer struct {
	Catalog *Catalog
	Path    []string // the session's search path

	// Expr and Query reprint a canonical expression or query for a session:
	// names bare where visible, and with pretty fewer parentheses. Nil
	// leaves the text as it is. (The language's printer is above this package.)
	Expr  func(text string, pretty bool) string
	Query func(view *Relation, pretty bool) string
	// Body reprints one that was written without quotes, or returns "".
	Body func(f *Function) string
	// Collation returns that of a canonical expression over a table. Nil takes it for the default.
	Collation func(r *Relation, text string) uint32
	// Values returns the settings by which the session shows dates and times. Nil leaves them as the catalog has them.
	Values func() *types.Env
}

// ExprText returns an expression of the catalog (a default, a check, ...) as
// pg_get_expr shows it.
func (p *Printer) ExprText(text string, pretty bool) string {
	if b := parseBound(text); b != nil {
		return p.bound(b)
	}
	if p.Expr != nil && slices.ContainsFunc(PolicyMarks[:], func(mark string) bool { return strings.HasPrefix(text, mark+NoExpressions) }) {
		return p.Expr(text, pretty)
	}
	text = p.showOperators(p.showNames(ReplaceWholeRows(text, func(columns string) string { return "ROW(" + columns + ")" })))
	if exprs := splitExprs(text); len(exprs) > 1 {
		for i, e := range exprs {
			exprs[i] = p.ExprText(e, pretty)
		}
		return strings.Join(exprs, ", ")
	}
	if p.Expr != nil {
		return p.Expr(text, pretty)
	}
	return text
}

// View returns pg_get_viewdef.
func (p *Printer) View(r *Relation, pretty bool) string {
	sql := r.View.SQL
	if p.Query != nil {
		sql = p.Query(r, pretty)
	}
	return p.showOperators(p.showNames(sql)) + ";"
}

// showNames puts the names of types, functions and relations in the place of their numbers.
func (p *Printer) showNames(text string) string {
	return ReplaceRelations(p.showFunctions(p.showTypes(p.showCollations(p.showTextSearch(p.showTimes(text))))), func(oid uint32) string {
		if r := p.Catalog.RelationByOID(oid); r != nil {
			return p.Catalog.RelationName(r, p.Path)
		}
		return oidText(oid)
	})
}

// Constraint returns pg_get_constraintdef.
func (p *Printer) Constraint(r *Relation, k *Constraint, pretty bool) string {
	var b strings.Builder
	switch kind := r.DeclaredKind(k); kind {
	case NotNull:
		if b.WriteString("NOT NULL"); r != nil {
			b.WriteString(" " + columnNames(r, k.Columns))
		}
		if k.NoInherit {
			b.WriteString(" NO INHERIT")
		}
	case PrimaryKey, Unique:
		b.WriteString("PRIMARY KEY")
		if kind == Unique {
			b.Reset()
			b.WriteString("UNIQUE")
		}
		i := r.IndexByOID(k.Index)
		if i != nil && i.NullsNotDistinct {
			b.WriteString(" NULLS NOT DISTINCT")
		}
		if b.WriteString(" (" + columnNames(r, k.Columns)); k.Period {
			b.WriteString(" WITHOUT OVERLAPS")
		}
		b.WriteString(")")
		if i != nil && len(i.Include) > 0 {
			b.WriteString(" INCLUDE (" + columnNames(r, i.Include) + ")")
		}
	case Check:
		text := ReplaceWholeRows(k.Expr, func(string) string { return QuoteIdent(r.Name) + ".*" })
		b.WriteString("CHECK (" + p.ExprText(text, pretty) + ")")
		if k.NoInherit {
			b.WriteString(" NO INHERIT")
		}
	case Exclusion:
		p.exclusion(&b, r, r.IndexByOID(k.Index), pretty)
	case ByTrigger:
		b.WriteString("TRIGGER")
	case ForeignKey:
		p.foreignKey(&b, r, k)
	}
	if k.Deferrable {
		b.WriteString(" DEFERRABLE")
	}
	if k.Deferred {
		b.WriteString(" INITIALLY DEFERRED")
	}
	if k.NotEnforced {
		b.WriteString(" NOT ENFORCED")
	} else if !k.Validated {
		b.WriteString(" NOT VALID")
	}
	return b.String()
}

func (p *Printer) foreignKey(b *strings.Builder, r *Relation, k *Constraint) {
	names := func(of *Relation, nums []int16) string {
		if last := len(nums) - 1; k.Period {
			return columnNames(of, nums[:last]) + ", PERIOD " + columnNames(of, nums[last:])
		}
		return columnNames(of, nums)
	}
	b.WriteString("FOREIGN KEY (" + names(r, k.Columns) + ") REFERENCES ")
	if ref := p.Catalog.RelationByOID(k.RefRelation); ref != nil {
		b.WriteString(p.Catalog.RelationName(ref, p.Path) + "(" + names(ref, k.RefColumns) + ")")
	}
	if k.Match == 'f' {
		b.WriteString(" MATCH FULL")
	}
	for _, on := range [...]struct {
		event  string
		action byte
	}{{" ON UPDATE ", k.OnUpdate}, {" ON DELETE ", k.OnDelete}} {
		switch on.action {
		case 'r':
			b.WriteString(on.event + "RESTRICT")
		case 'c':
			b.WriteString(on.event + "CASCADE")
		case 'n':
			b.WriteString(on.event + "SET NULL")
		case 'd':
			b.WriteString(on.event + "SET DEFAULT")
		}
	}
	if k.SetColumns != nil {
		b.WriteString(" (" + columnNames(r, k.SetColumns) + ")")
	}
}

// columnNames returns the names of the columns, quoted and separated by commas.
func columnNames(r *Relation, nums []int16) string {
	names := make([]string, 0, len(nums))
	for _, num := range nums {
		if column := r.ColumnByNum(num); column != nil {
			names = append(names, QuoteIdent(column.Name))
		}
	}
	return strings.Join(names, ", ")
}

// Index returns pg_get_indexdef.
func (p *Printer) Index(r *Relation, i *Index, pretty bool) string {
	var b strings.Builder
	b.WriteString("CREATE ")
	if i.IsUnique() {
		b.WriteString("UNIQUE ")
	}
	name := QualifiedName(temporaryName(r, p.Path), r.Name)
	if pretty {
		name = p.Catalog.RelationName(r, p.Path)
	}
	if r.Key != nil {
		name = "ONLY " + name
	}
	b.WriteString("INDEX " + QuoteIdent(i.Name) + " ON " + name)
	p.indexKeys(&b, r, i, pretty, func(int) string { return "" })
	if i.Where != "" {
		b.WriteString(" WHERE " + p.ExprText(i.Where, pretty))
	}
	return b.String()
}

// indexKeys writes the definition of an index from USING up to its predicate. after follows each key.
func (p *Printer) indexKeys(b *strings.Builder, r *Relation, i *Index, pretty bool, after func(n int) string) {
	b.WriteString(" USING " + QuoteIdent(i.Method) + " (")
	for n := range i.Columns {
		if n > 0 {
			b.WriteString(", ")
		}
		b.WriteString(p.IndexColumn(r, i, n, pretty))
		p.indexColumnOptions(b, r, i, n)
		b.WriteString(after(n))
	}
	b.WriteString(")")
	if len(i.Include) > 0 {
		b.WriteString(" INCLUDE (" + columnNames(r, i.Include) + ")")
	}
	if i.NullsNotDistinct {
		b.WriteString(" NULLS NOT DISTINCT")
	}
	if len(i.Options) > 0 {
		b.WriteString(" WITH (" + optionsText(i.Options) + ")")
	}
}

// IndexColumn returns the key column n (from 0) of an index, without its options.
func (p *Printer) IndexColumn(r *Relation, i *Index, n int, pretty bool) string {
	if n >= len(i.Columns) {
		if n -= len(i.Columns); n < len(i.Include) {
			return columnNames(r, i.Include[n:n+1])
		}
		return ""
	}
	key := i.Columns[n]
	if key.Num != 0 {
		return columnNames(r, []int16{key.Num})
	}
	text := p.ExprText(key.Expr, pretty)
	if looksLikeCall(text) {
		return text
	}
	return "(" + text + ")"
}

func (p *Printer) indexColumnOptions(b *strings.Builder, r *Relation, i *Index, n int) {
	key := i.Columns[n]
	if key.Collation != 0 && key.Collation != p.collationIn(r, key.Num, key.Expr) {
		b.WriteString(p.collateClause(key.Collation))
	}
	if c := OpClassByOID(key.OpClass); c != nil && (c.OID != DefaultOpClass(i.Method, key.Type) || key.Options != "") {
		b.WriteString(" " + p.memberName(c.Extension, c.Name))
	}
	if key.Options != "" {
		b.WriteString(" (" + optionsText(strings.Split(key.Options, ",")) + ")")
	}
	switch {
	case key.Desc && key.NullsFirst:
		b.WriteString(" DESC")
	case key.Desc:
		b.WriteString(" DESC NULLS LAST")
	case key.NullsFirst:
		b.WriteString(" NULLS FIRST")
	}
}

// looksLikeCall tells whether the expression is one function call, which an
// index definition shows without parentheses of its own.
func looksLikeCall(text string) bool {
	open := strings.IndexByte(text, '(')
	if open <= 0 || !strings.HasSuffix(text, ")") {
		return false
	}
	if !functionName.MatchString(text[:open]) {
		return false
	}
	depth, quoted := 0, byte(0)
	for i := open; i < len(text); i++ {
		c := text[i]
		switch {
		case quoted != 0:
			if c == quoted {
				quoted = 0
			}
		case c == '\'' || c == '"':
			quoted = c
		case c == '(':
			depth++
		case c == ')':
			if depth--; depth == 0 {
				return i == len(text)-1
			}
		}
	}
	return false
}

// optionsText prints reloptions as pg_get_indexdef does.
func optionsText(options []string) string {
	parts := make([]string, len(options))
	for i, option := range options {
		name, value, _ := strings.Cut(option, "=")
		if QuoteIdent(value) != value {
			value = quote.Literal(value)
		}
		parts[i] = QuoteIdent(name) + "=" + value
	}
	return strings.Join(parts, ", ")
}

// TypeName returns format_type for any type, user-defined ones included.
func (p *Printer) TypeName(oid types.OID, typmod int32) string {
	t := p.Catalog.anyType(oid)
	if t == nil {
		return types.FormatType(oid, typmod)
	}
	if t.Kind == 'b' && t.Elem != 0 {
		return p.TypeName(t.Elem, typmod) + "[]"
	}
	name := QuoteIdent(t.Name)
	if schema := p.Catalog.SchemaByOID(t.Schema); schema != nil && !p.Catalog.typeVisible(t, p.Path) {
		name = QualifiedName(schema.Name, t.Name)
	}
	return string(types.AppendTypmod([]byte(name), oid, typmod))
}

// functionName is a name as SQL has it, perhaps with its schema.
var functionName = regexp.MustCompile(`^(("([^"]|"")+"|[A-Za-z_[:^ascii:]][\w$[:^ascii:]]*)(\.|\s*$))+$`)
