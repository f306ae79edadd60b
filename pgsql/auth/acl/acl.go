// Package acl is PostgreSQL's access control lists: who has which privileges on an object, and from whom.
// https://www.postgresql.org/docs/15/ddl-priv.html
package acl

import (
	"cmp"
	"math/bits"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/level"
	"polyreme/pgwire/pgerr"
)

// Rights is a set of privileges, and in its upper half of grant options.
type Rights uint32

// The privileges.
const (
	Insert Rights = 1 << iota
	Select
	Update
	Delete
	Truncate
	References
	Trigger
	Execute
	Usage
	Create
	Temporary
	Connect
	Set
	AlterSystem
	Maintain
	All = 1<<iota - 1
)

const letters = "arwdDxtXUCTcsAm"

var names = []string{"INSERT", "SELECT", "UPDATE", "DELETE", "TRUNCATE", "REFERENCES", "TRIGGER", "EXECUTE", "USAGE", "CREATE", "TEMPORARY", "CONNECT", "SET", "ALTER SYSTEM", "MAINTAIN"}

// Named returns the privilege of a name, 0 for none.
func Named(name string) Rights {
	if name = strings.ToUpper(name); name == "TEMP" {
		return Temporary
	}
	if i := slices.Index(names, name); i >= 0 {
		return 1 << i
	}
	return 0
}

// String names the first privilege.
func (r Rights) String() string { return names[bits.TrailingZeros32(uint32(r|Maintain))] }

// Options returns the grant options for the privileges.
func (r Rights) Options() Rights { return r << 16 }

// Grantable is the inverse of Options.
func (r Rights) Grantable() Rights { return r >> 16 }

// Public is the grantee that stands for everybody.
const Public = 0

// Item is an aclitem. It is stored as its text, with OIDs in the place of names.
type Item struct {
	Grantee, Grantor uint32
	Rights           Rights
}

// Stored returns that text.
func (i Item) Stored() string {
	return i.Text(func(role uint32) string { return strconv.FormatUint(uint64(role), 10) })
}

// Text is grantee=letters/grantor.
func (i Item) Text(name func(role uint32) string) string {
	var b []byte
	if i.Grantee != Public {
		b = []byte(name(i.Grantee))
	}
	b = append(b, '=')
	for n := range len(letters) {
		if i.Rights>>n&1 != 0 {
			b = append(b, letters[n])
		}
		if i.Rights.Grantable()>>n&1 != 0 {
			b = append(b, '*')
		}
	}
	return string(b) + "/" + name(i.Grantor)
}

var itemText = regexp.MustCompile(`^\s*((?:"[^"]*")+|[^="]*)=((?:[` + letters + `]\*?)*)/(.*)$`)

// otherLetter matches an item with a letter that stands for no right.
var otherLetter = regexp.MustCompile(`^[^="]*=[` + letters + `*]*[^` + letters + `[:^alpha:]]`)

// Parse is the inverse of Text and of Stored; role is asked for what is no number.
func Parse(text string, role func(name string) (uint32, error)) (i Item, err error) {
	m := itemText.FindStringSubmatch(text)
	if m == nil && otherLetter.MatchString(text) {
		return i, pgerr.New(pgerr.InvalidTextRepresentation, "invalid mode character: must be one of \"%s\"", letters)
	} else if m == nil {
		return i, pgerr.New(pgerr.InvalidTextRepresentation, "invalid input syntax for type aclitem: \"%s\"", text)
	}
	if m[3] == `""` || m[3] == "" {
		return i, pgerr.New(pgerr.InvalidTextRepresentation, "a name must follow the \"/\" sign")
	}
	number := func(name string) uint32 {
		n, bad := strconv.ParseUint(cmp.Or(name, "0"), 10, 32)
		oid := uint32(n)
		if bad != nil && role != nil {
			oid, bad = role(name)
		}
		err = cmp.Or(err, bad)
		return oid
	}
	var last Rights
	for _, c := range m[2] {
		if last = last.Options(); c != '*' {
			last = 1 << strings.IndexRune(letters, c)
		}
		i.Rights |= last
	}
	i.Grantee, i.Grantor = number(m[1]), number(m[3])
	return i, err
}

// List is an access control list. It is never changed.
type List []Item

// Kind is a kind of object, by the letter that acldefault() takes.
type Kind byte

// The kinds that have objects here.
const (
	Column      Kind = 'c'
	Table       Kind = 'r'
	Sequence    Kind = 's'
	Database    Kind = 'd'
	Wrapper     Kind = 'F'
	Server      Kind = 'S'
	Function    Kind = 'f'
	Language    Kind = 'l'
	LargeObject Kind = 'L'
	Schema      Kind = 'n'
	Tablespace  Kind = 't'
	Type        Kind = 'T'
)

// kinds has what can be granted on each, and what everybody has at first.
var kinds = map[Kind][2]Rights{
	Column: {Insert | Select | Update | References}, Table: {Execute - 1}, Sequence: {Select | Update | Usage},
	Database: {Create | Temporary | Connect, Temporary | Connect}, Function: {Execute, Execute}, Language: {Usage, Usage},
	LargeObject: {Select | Update}, Schema: {Usage | Create}, Type: {Usage, Usage}, 'p': {Set | AlterSystem}, Tablespace: {Create}, Wrapper: {Usage}, Server: {Usage},
}

// All returns the privileges that there are on such an object at a level.
func (k Kind) All(at level.Level) Rights {
	if k == Table && at.Has(level.Maintain) {
		return kinds[k][0] | Maintain
	}
	return kinds[k][0]
}

// Default is the list of a new object.
func (k Kind) Default(at level.Level, owner uint32) List {
	if k == Column {
		return List{}
	}
	return List{}.With(Item{Public, owner, kinds[k][1]}, Item{owner, owner, k.All(at)})
}

// With adds privileges.
func (l List) With(items ...Item) List {
	l = append(List{}, l...)
	for _, i := range items {
		if at := slices.IndexFunc(l, i.between); at >= 0 {
			l[at].Rights |= i.Rights
		} else if i.Rights != 0 {
			l = append(l, i)
		}
	}
	return l
}

func (i Item) between(o Item) bool { return i.Grantee == o.Grantee && i.Grantor == o.Grantor }

// Without takes privileges away, and what was granted by grant options that are lost so: dependent tells
// that there was any. rolesOf returns the roles whose privileges one has.
func (l List) Without(i Item, owner uint32, rolesOf func(uint32) []uint32) (_ List, dependent bool) {
	at := slices.IndexFunc(l, i.between)
	if at < 0 {
		return l, false
	}
	l, gone := slices.Clone(l), l[at].Rights&(i.Rights|i.Rights.Options())
	if l[at].Rights &^= gone; l[at].Rights == 0 {
		l = slices.Delete(l, at, at+1)
	}
	lost := (gone &^ l.Of(rolesOf(i.Grantee), owner)).Grantable()
	for _, given := range l {
		if given.Grantor == i.Grantee && given.Rights&lost != 0 {
			l, _ = l.Without(Item{given.Grantee, given.Grantor, lost}, owner, rolesOf)
			dependent = true
		}
	}
	return l, dependent
}

// Of returns what some roles have together. An owner has all grant options.
func (l List) Of(roles []uint32, owner uint32) (has Rights) {
	if slices.Contains(roles, owner) {
		has = Rights(All).Options()
	}
	for _, i := range l {
		if i.Grantee == Public || slices.Contains(roles, i.Grantee) {
			has |= i.Rights
		}
	}
	return has
}

// Names tells whether a role gives or gets anything.
func (l List) Names(role uint32) bool {
	return slices.ContainsFunc(l, func(i Item) bool { return i.Grantee == role || i.Grantor == role })
}

// Handed is the list of an object that has another owner now.
func (l List) Handed(from, to uint32) List {
	next := List{}
	for _, i := range l {
		if i.Grantee == from {
			i.Grantee = to
		}
		if i.Grantor == from {
			i.Grantor = to
		}
		next = next.With(i)
	}
	return next
}

// Sorted orders the items, so that lists can be compared.
func (l List) Sorted() List {
	l = l.With()
	slices.SortFunc(l, func(a, b Item) int {
		return cmp.Or(cmp.Compare(a.Grantee, b.Grantee), cmp.Compare(a.Grantor, b.Grantor))
	})
	return l
}

// WithMaintain is the list of a table once MAINTAIN is a privilege. Whoever had all privileges, or all grant options, still has.
func (l List) WithMaintain() List {
	l, all := l.With(), Table.All(level.V15)
	for n, i := range l {
		if i.Rights&all == all {
			l[n].Rights |= Maintain
		}
		if i.Rights.Grantable()&all == all {
			l[n].Rights |= Maintain.Options()
		}
	}
	return l
}
