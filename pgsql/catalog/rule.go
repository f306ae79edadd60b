package catalog

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"polyreme/pgsql/types"
)

// A rule is a relation in no schema and not in pg_class, as a policy is. Its View has its condition and its actions as one
// query (decision 0071): so it depends on what they use, and follows their new names, as views do.
// https://www.postgresql.org/docs/15/rules-update.html

// KindRule is the kind of such a relation.
const KindRule byte = 'R'

// Rule is the rest of its row of pg_rewrite.
type Rule struct {
	Table   uint32
	Event   byte // '2' UPDATE, '3' INSERT, '4' DELETE
	Enabled byte // as that of a trigger
	Instead bool
}

// Verb is the statement that the rule is for.
func (r *Rule) Verb() string { return [...]string{"UPDATE", "INSERT", "DELETE"}[r.Event-'2'] }

// On returns the table of a policy or a rule, and 0 for any other relation.
func (r *Relation) On() uint32 {
	switch {
	case r.Policy != nil:
		return r.Policy.Table
	case r.Rule != nil:
		return r.Rule.Table
	}
	return 0
}

// Rules returns those of a table or view, by name.
func (c *Catalog) Rules(on *Relation) []*Relation {
	if !on.HasRules && (on.Kind != KindView || on.System) {
		return nil
	}
	all := slices.DeleteFunc(c.ViewsOver(on.OID), func(r *Relation) bool { return r.Rule == nil || r.Rule.Table != on.OID })
	slices.SortFunc(all, func(a, b *Relation) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// NewRule creates one, without its View.
func (e *Edit) NewRule(name string) *Relation { return e.newRelation(&Schema{}, name, 0, KindRule) }

func (w *rowWriter) rule(r *Relation) {
	k := r.Rule
	w.add(pgRewrite, cells{
		"oid": number(r.OID), "rulename": text(r.Name), "ev_class": number(k.Table), "ev_type": char(k.Event), "ev_enabled": char(k.Enabled),
		"is_instead": flag(k.Instead), "ev_qual": text("<>"), "ev_action": text(r.View.SQL),
	})
	w.depend(PgRewriteOID, r.OID, 0, PgClassOID, k.Table, 0, 'a')
	for _, d := range r.View.Depends {
		w.depend(PgRewriteOID, r.OID, 0, PgClassOID, d.Relation, d.Column, 'n')
	}
	w.functions(PgRewriteOID, r.OID, r.View.SQL)
}

// readRules reads the rules that have changed. Until now they are taken for relations that are gone.
func (l *loader) readRules() error {
	if !slices.Contains(slices.Collect(maps.Values(l.relations)), nil) {
		return nil
	}
	const rules = "pg_rewrite ON oid = relation AND oid >= 16384 AND rulename <> '_RETURN'"
	err := l.changed(strings.Join(pgRewrite.columns, ", "), rules, func(v []types.Value) error {
		l.relations[oidOf(v[0])] = &Relation{
			OID: oidOf(v[0]), Name: stringOf(v[1]), Kind: KindRule, Persistence: 'p', Version: l.versions[oidOf(v[0])],
			Rule: &Rule{oidOf(v[2]), charOf(v[3]), charOf(v[4]), v[5].Bool()}, View: &View{SQL: stringOf(v[7])},
		}
		return nil
	})
	return cmp.Or(err, l.changed("objid, refobjid, refobjsubid", rules+" CROSS JOIN pg_depend ON classid = 2618 AND objid = oid AND refclassid = 1259 AND deptype = 'n'", func(v []types.Value) error {
		view := l.relations[oidOf(v[0])].View
		view.Depends = append(view.Depends, ViewDependency{oidOf(v[1]), shortOf(v[2])})
		return nil
	}))
}

// rule is pg_get_ruledef.
func (p *Printer) rule(oid uint32, pretty bool) (text string, ok bool) {
	path := p.Path
	if !pretty {
		path = nil
	}
	if r := p.Catalog.RelationByOID(oid); r != nil && r.Rule != nil {
		on := p.Catalog.RelationByOID(r.Rule.Table)
		return "CREATE RULE " + QuoteIdent(r.Name) + " AS\n    ON " + r.Rule.Verb() + " TO " + p.Catalog.RelationName(on, path) + p.View(r, pretty), true
	}
	for _, r := range p.Catalog.Relations() {
		if r.View != nil && r.View.RuleOID == oid && oid != 0 {
			return "CREATE RULE \"_RETURN\" AS\n    ON SELECT TO " + p.Catalog.RelationName(r, path) + " DO INSTEAD " + p.View(r, pretty), true
		}
	}
	return "", false
}
