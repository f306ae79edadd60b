package ddl

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/collate"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// CreateCollation plans CREATE COLLATION.
func (d *Planner) CreateCollation(s *ast.CreateCollationStmt) *Change {
	o := d.beginEntity(catalog.PgCollationOID, s.Name)
	o.Definition = d.readCollation(s.Options)
	if other := d.names.Catalog.NamedIn(o.Class, o.Schema, o.Name); other != nil {
		exists := fmt.Sprintf("collation \"%s\" already exists", o.Name)
		if o.Collation().Encoding >= 0 && other.Collation().Encoding >= 0 {
			exists = fmt.Sprintf("collation \"%s\" for encoding \"UTF8\" already exists", o.Name)
		}
		if !s.IfNotExists {
			d.failf(-1, pgerr.DuplicateObject, "%s", exists)
		}
		d.names.Notice(pgerr.DuplicateObject, "%s, skipping", exists)
		return d.Nothing()
	}
	d.Edit.NewEntity(*o)
	return d.Finish()
}

// RefreshCollation plans ALTER COLLATION … REFRESH VERSION. The order of a collation never changes, and neither does its version.
func (d *Planner) RefreshCollation(s *ast.RefreshCollationStmt) *Change {
	d.FindEntity(ast.ObjectCollation, s.Name, nil, false)
	d.names.Notice(pgerr.SuccessfulCompletion, "version has not changed")
	return d.Nothing()
}

// readCollation reads the options of CREATE COLLATION.
func (d *Planner) readCollation(options []ast.DefElem) *catalog.Collation {
	given := d.collationOptions(options)
	value := func(name string) string { return d.optionText(given[name]) }
	if from := given["from"]; from != nil {
		of := d.names.Collation(d.optionNames(from), -1)
		if of.OID == catalog.DefaultCollationOID {
			d.failf(-1, pgerr.InvalidObjectDefinition, "collation \"default\" cannot be copied")
		}
		k := of.Collation()
		return d.newCollation(k.LocaleNames, k.Deterministic, k.Encoding)
	}
	names, deterministic := catalog.LocaleNames{Provider: catalog.ProviderLibc}, true
	if o := given["deterministic"]; o != nil && o.Arg != nil {
		v, err := types.ParseText(types.BoolOID, -1, []byte(value("deterministic")), nil)
		if deterministic = v.Bool(); err != nil {
			d.failf(-1, pgerr.SyntaxError, "deterministic requires a Boolean value")
		}
	}
	if given["provider"] != nil {
		if names.Provider = Provider(value("provider"), d.names.Catalog.Level); names.Provider == 0 {
			d.failf(-1, pgerr.InvalidObjectDefinition, "unrecognized collation provider: %s", value("provider"))
		}
	}
	required := func(name string) string {
		if cmp.Or(given["locale"], given[name]) == nil {
			d.failf(-1, pgerr.InvalidObjectDefinition, "parameter \"%s\" must be specified", name)
		}
		return d.optionText(cmp.Or(given["locale"], given[name]))
	}
	encoding := int64(-1)
	switch names.Provider {
	case catalog.ProviderICU:
		names.ICULocale = d.standardLocale(required("locale"))
	case catalog.ProviderBuiltin:
		if names.ICULocale = BuiltinLocale(required("locale")); names.ICULocale != "C" {
			encoding = utf8Encoding
		}
	default:
		names.Collate, names.CType, encoding = required("lc_collate"), required("lc_ctype"), utf8Encoding
	}
	if !deterministic && names.Provider != catalog.ProviderICU {
		d.failf(-1, pgerr.FeatureNotSupported, "nondeterministic collations not supported with this provider")
	}
	if _, err := names.Locale(deterministic); err != nil {
		d.fail(-1, LocaleError(names, err))
	}
	return d.newCollation(names, deterministic, encoding)
}

// newCollation makes the definition of one. A nondeterministic one has to normalize, or equal texts would differ for it.
func (d *Planner) newCollation(names catalog.LocaleNames, deterministic bool, encoding int64) *catalog.Collation {
	return catalog.NewCollation(names, deterministic, !deterministic, encoding)
}

// utf8Encoding is its number in the catalogs.
const utf8Encoding = 6

// Provider returns the provider of locales that has a name at a level, 0 for none.
func Provider(name string, at level.Level) byte {
	if strings.EqualFold(name, "builtin") && at.Has(level.Collations) {
		return catalog.ProviderBuiltin
	}
	return map[string]byte{"libc": catalog.ProviderLibc, "icu": catalog.ProviderICU}[strings.ToLower(name)]
}

// BuiltinLocale returns the name by which the catalog has a locale of the provider builtin.
func BuiltinLocale(name string) string {
	if name == "C.UTF8" {
		return "C.UTF-8"
	}
	return name
}

// standardLocale returns the name by which the catalog has a locale of ICU, and reports what is doubtful about it.
func (d *Planner) standardLocale(name string) string {
	if !d.names.Catalog.Level.Has(level.Collations) {
		return name
	}
	tag, ok := collate.Tag(name)
	if !ok {
		d.doubtLocale("could not convert locale name \"%s\" to language tag: U_ILLEGAL_ARGUMENT_ERROR", name)
		return name
	} else if tag != name {
		d.names.Notice(pgerr.SuccessfulCompletion, "using standard form \"%s\" for ICU locale \"%s\"", tag, name)
	}
	if language, _, _ := strings.Cut(tag, "-"); !collate.IsLanguage(language) {
		d.doubtLocale("ICU locale \"%s\" has unknown language \"%s\"", tag, language)
	}
	return tag
}

// doubtLocale reports a fault in the name of a locale as icu_validation_level says.
func (d *Planner) doubtLocale(format string, args ...any) {
	severity := "warning"
	if d.names.Options.Setting != nil {
		var err error
		severity, err = d.names.Options.Setting("icu_validation_level")
		d.names.Check(-1, err)
	}
	switch severity {
	case "error":
		d.failf(-1, pgerr.InvalidParameterValue, format, args...)
	case "warning":
		d.names.Warning(pgerr.InvalidParameterValue, format, args...)
	case "notice":
		d.names.Notice(pgerr.InvalidParameterValue, format, args...)
	}
}

// collationOptions returns those of CREATE COLLATION by name. A version is that of the server which has made a dump, and says nothing here.
func (d *Planner) collationOptions(options []ast.DefElem) map[string]*ast.DefElem {
	given := map[string]*ast.DefElem{}
	for i, o := range options {
		switch {
		case o.Name == "rules":
			d.fail(o.Pos(), pgerr.Unsupported("collations with rules of their own are not supported").WithHint("%s", localesHint))
		case !slices.Contains([]string{"from", "locale", "lc_collate", "lc_ctype", "provider", "deterministic", "version"}, o.Name):
			d.failf(o.Pos(), pgerr.SyntaxError, "collation attribute \"%s\" not recognized", o.Name)
		case given[o.Name] != nil:
			d.failf(o.Pos(), pgerr.SyntaxError, "conflicting or redundant options")
		}
		given[o.Name] = &options[i]
	}
	conflict := pgerr.New(pgerr.SyntaxError, "conflicting or redundant options")
	if given["locale"] != nil && cmp.Or(given["lc_collate"], given["lc_ctype"]) != nil {
		d.fail(-1, conflict.WithDetail("LOCALE cannot be specified together with LC_COLLATE or LC_CTYPE."))
	} else if given["from"] != nil && len(options) > 1 {
		d.fail(-1, conflict.WithDetail("FROM cannot be specified together with any other options."))
	}
	return given
}

const localesHint = "The manual's page on collations lists the locales and their options."

// LocaleError is what a client is told of an error of catalog.LocaleNames.Locale.
func LocaleError(names catalog.LocaleNames, err error) *pgerr.Error {
	if _, invalid := errors.AsType[*collate.InvalidError](err); invalid {
		return pgerr.New(pgerr.InvalidParameterValue, "could not open collator for locale \"%s\": U_ILLEGAL_ARGUMENT_ERROR", names.ICULocale).
			WithDetail("The locale has an %v.", err)
	}
	if names.Provider == catalog.ProviderBuiltin {
		return pgerr.New(pgerr.WrongObjectType, "invalid locale name \"%s\" for builtin provider", names.ICULocale)
	}
	if !errors.Is(err, collate.ErrUnknown) {
		return pgerr.Unsupported("%v", err).WithHint("%s", localesHint)
	}
	name := names.Collate
	if _, err := collate.Libc(name, name); err == nil {
		name = names.CType
	}
	return pgerr.New(pgerr.InvalidParameterValue, "could not create locale \"%s\": No such file or directory", name).
		WithDetail("The operating system could not find any locale data for the locale name \"%s\".", name)
}

// setCollation gives a column the collation that COLLATE names, or without one that of its domain or its type.
func (d *Planner) setCollation(c *catalog.Column, domain types.OID, name []string) {
	switch {
	case len(name) > 0:
		c.Collation = d.names.CollationFor(c.Type, name, -1)
	case domain != 0:
		c.Collation = d.names.Catalog.Declared(domain).Collation
	default:
		c.Collation = catalog.TypeCollation(c.Type)
	}
}

// collationName is the name by which the grammar would give a collation, nil for 0.
func (d *Planner) collationName(oid uint32) []string {
	if o := d.names.Catalog.Named(catalog.PgCollationOID, oid); o != nil {
		return []string{d.names.Catalog.SchemaByOID(o.Schema).Name, o.Name}
	}
	return nil
}

// keyCollation is that of a key of an index or of a partitioned table: the one that COLLATE names, or that of x.
func (d *Planner) keyCollation(x tree.Expr, name []string, what string) uint32 {
	if len(name) > 0 {
		return d.names.CollationFor(x.Type(), name, -1)
	}
	c := d.analyzer.Collations().Of(x)
	if c.AsColumn().OID == 0 && tree.Collatable(x.Type()) {
		d.analyzer.Indeterminate(what)
	}
	return c.OID
}

// checkKeyCollation refuses a key of an index for which texts are equal that its operator class, or SQLite, takes to differ.
func (d *Planner) checkKeyCollation(key catalog.IndexColumn) {
	switch order := d.names.Catalog.Order(key.Type, key.Collation); {
	case order.Deterministic():
	case catalog.ByPattern(key.OpClass):
		d.failf(-1, pgerr.FeatureNotSupported, "nondeterministic collations are not supported for operator class \"%s\"", catalog.OpClassByOID(key.OpClass).Name)
	}
}

// inColumnOrders tells whether the keys of an index, which are columns, have the orders of these. SQLite takes no other for a foreign key.
func (d *Planner) inColumnOrders(r *catalog.Relation, i *catalog.Index) bool {
	return !slices.ContainsFunc(i.Columns, func(key catalog.IndexColumn) bool {
		return d.names.Catalog.KeyOrder(key).Collation(key.Type) != d.order(r.ColumnByNum(key.Num)).Collation(key.Type)
	})
}

// order is that of the values of a column.
func (d *Planner) order(c *catalog.Column) types.Order {
	return d.names.Catalog.Order(c.Type, c.Collation)
}

// recollate has the keys of indexes follow a column that has got a new type or collation, unless they name their own.
func (t *alteration) recollate(c *catalog.Column, was catalog.Column) {
	derived := func(r *catalog.Relation, key catalog.IndexColumn) uint32 {
		return t.analyzer.Collations().Of(t.analyzer.CatalogExpr(t.analyzer.RelationScope(r), key.Expr)).AsColumn().OID
	}
	for _, i := range t.r.Indexes {
		for n, key := range i.Columns {
			if key.Num == c.Num && (key.Collation == was.Collation || c.Collation == 0) {
				i.Columns[n].Collation = c.Collation
			} else if key.Num == 0 && was.Collation != c.Collation && t.old.IndexByOID(i.OID) != nil && t.textUses(key.Expr, c.Num) && key.Collation == derived(t.old, key) {
				i.Columns[n].Collation = derived(t.r, key)
			}
		}
	}
	if cat := t.names.Catalog; cat.Locale(was.Collation) != cat.Locale(c.Collation) {
		if t.again = true; !t.order(&was).Deterministic() || !t.order(c).Deterministic() {
			t.checkNoKey(c)
		}
	}
}

// collationUsers notes the columns, indexes and domains that have a collation.
func (d *dropper) collationUsers(oid uint32, name string) {
	var list []dependent
	for _, r := range d.names.Catalog.Relations() {
		if !r.System && r.Kind != catalog.KindIndex && !d.gone[r.OID] && !d.going[r.OID] {
			list = append(list, d.collationInRelation(oid, name, r)...)
		}
	}
	for _, t := range d.names.Catalog.Types() {
		if t.Collation == oid && !d.types[t.OID] {
			list = append(list, dependent{types.Made(t.OID), func() { d.dropDependentType(t, name) }})
		}
	}
	d.inOrder(list)
	d.users(name, func(text string) bool { return slices.Contains(catalog.UsedCollations(text), oid) })
}

func (d *dropper) collationInRelation(oid uint32, name string, r *catalog.Relation) (list []dependent) {
	has := func(c *catalog.Column) bool { return c != nil && c.Collation == oid }
	if r.View != nil && slices.ContainsFunc(r.Columns, has) || r.Key != nil && slices.ContainsFunc(r.Key.Columns, func(k catalog.KeyColumn) bool { return k.Collation == oid }) {
		return []dependent{{r.OID, func() { d.depend(r, d.describe(r)+" depends on "+name) }}}
	}
	for _, c := range r.Columns {
		if has(c) {
			list = append(list, dependent{r.OID, func() {
				text := "column " + catalog.QuoteIdent(c.Name) + " of " + d.describe(r)
				d.useOfType(text, name, typeUser{table: r.OID, column: c.Num})
				for _, view := range d.names.Catalog.ViewsOver(r.OID) {
					if slices.Contains(view.View.Depends, catalog.ViewDependency{Relation: r.OID, Column: c.Num}) {
						d.depend(view, d.describe(view)+" depends on "+text)
					}
				}
			}})
		}
	}
	for _, i := range r.Indexes {
		if slices.ContainsFunc(i.Columns, func(k catalog.IndexColumn) bool { return k.Collation == oid }) &&
			!slices.ContainsFunc(i.Columns, func(k catalog.IndexColumn) bool { return has(r.ColumnByNum(k.Num)) }) {
			list = append(list, dependent{i.OID, func() { d.useOfType("index "+catalog.QuoteIdent(i.Name), name, typeUser{table: r.OID, object: i.OID}) }})
		}
	}
	return list
}

// checkForeignCollations refuses, from level 18 on, a foreign key between columns for which different texts are equal.
func (d *Planner) checkForeignCollations(k *catalog.Constraint, c, to *catalog.Column) {
	cat := d.names.Catalog
	if c.Collation == to.Collation || c.Collation == 0 || to.Collation == 0 || !cat.Level.Has(level.Collations) {
		return
	}
	if !d.order(c).Deterministic() || !d.order(to).Deterministic() {
		d.fail(-1, pgerr.New(pgerr.CollationMismatch, "foreign key constraint \"%s\" cannot be implemented", k.Name).
			WithDetail("Key columns \"%s\" of the referencing table and \"%s\" of the referenced table have incompatible collations: \"%s\" and \"%s\". "+
				"If either collation is nondeterministic, then both collations have to be the same.",
				c.Name, to.Name, cat.CollationName(c.Collation), cat.CollationName(to.Collation)))
	}
}
