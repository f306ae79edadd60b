package catalog

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/types"
)

// A policy is a relation in no schema and not in pg_class. Its View selects the two expressions from its
// table: so it depends on what they use, and follows their new names, as views do.

// PgPolicyOID is the class of policies.
const PgPolicyOID uint32 = 3256

// KindPolicy is the kind of such a relation.
const KindPolicy byte = 'P'

// Policy is the rest of its row of pg_policy.
type Policy struct {
	Table      uint32
	Command    byte // 'r' SELECT, 'a' INSERT, 'w' UPDATE, 'd' DELETE, '*' all
	Permissive bool
	Roles      []uint32
	Has        [2]bool // USING, WITH CHECK
}

// PolicyMarks are what polqual and polwithcheck have before the query.
var PolicyMarks = [2]string{"USING", "CHECK"}

// NoExpressions is the query of a policy that has neither.
const NoExpressions = " SELECT"

// Policies returns those of a table, by name.
func (c *Catalog) Policies(table uint32) []*Relation {
	all := slices.DeleteFunc(c.ViewsOver(table), func(r *Relation) bool { return r.Policy == nil || r.Policy.Table != table })
	slices.SortFunc(all, func(a, b *Relation) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// Binds tells whether the policies of a table hold for a role.
func (c *Catalog) Binds(r *Relation, role uint32) bool {
	if !r.RowSecurity.Enabled {
		return false
	}
	is := c.Attributes(role)
	return !is.Superuser && !is.BypassRLS && (r.RowSecurity.Forced || !c.ActsAs(role, r.Owner))
}

// NewPolicy creates one, without its View.
func (e *Edit) NewPolicy(name string, p Policy) *Relation {
	r := e.newRelation(&Schema{}, name, 0, KindPolicy)
	r.Policy = &p
	return r
}

var pgPolicy = newTable("pg_policy", `oid* polname polrelid polcmd polpermissive polroles polqual polwithcheck`)

func (w *rowWriter) policy(r *Relation) {
	p, texts := r.Policy, [2]types.Value{}
	for i, has := range p.Has {
		if has {
			texts[i] = text(PolicyMarks[i] + r.View.SQL)
		}
	}
	w.add(pgPolicy, cells{
		"oid": number(r.OID), "polname": text(r.Name), "polrelid": number(p.Table), "polcmd": char(p.Command), "polpermissive": flag(p.Permissive),
		"polroles": array(p.Roles), "polqual": texts[0], "polwithcheck": texts[1],
	})
	for _, d := range r.View.Depends {
		w.depend(PgPolicyOID, r.OID, 0, PgClassOID, d.Relation, d.Column, 'n')
	}
	w.functions(PgPolicyOID, r.OID, r.View.SQL)
}

func (l *loader) readPolicies() error {
	if l.versions[AuthorityRelation] == 0 {
		return nil
	}
	err := l.changed(strings.Join(pgPolicy.columns, ", "), "pg_policy ON oid = relation", func(v []types.Value) error {
		p := &Policy{Table: oidOf(v[2]), Command: charOf(v[3]), Permissive: v[4].Bool()}
		r := &Relation{OID: oidOf(v[0]), Name: stringOf(v[1]), Kind: KindPolicy, Persistence: 'p', Policy: p, View: &View{SQL: NoExpressions}}
		for _, role := range numbersOf(v[5]) {
			p.Roles = append(p.Roles, uint32(role))
		}
		for i, mark := range PolicyMarks {
			if query, has := strings.CutPrefix(stringOf(v[6+i]), mark); has {
				p.Has[i], r.View.SQL = true, query
			}
		}
		r.Version, l.relations[r.OID] = l.versions[r.OID], r
		return nil
	})
	return cmp.Or(err, l.changed("objid, refobjid, refobjsubid", "pg_depend ON classid = 3256 AND objid = relation AND refclassid = 1259", func(v []types.Value) error {
		view := l.relations[oidOf(v[0])].View
		view.Depends = append(view.Depends, ViewDependency{oidOf(v[1]), shortOf(v[2])})
		return nil
	}))
}
