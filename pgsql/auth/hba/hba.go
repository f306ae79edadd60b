// Package hba reads the rules of pg_hba.conf and the maps of pg_ident.conf: who has to prove what.
// https://www.postgresql.org/docs/15/auth-pg-hba-conf.html
package hba

import (
	"fmt"
	"net"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"polyreme/pgwire/pgerr"
)

// The methods.
const (
	Trust    = "trust"
	Reject   = "reject"
	SCRAM    = "scram-sha-256"
	MD5      = "md5"
	Password = "password"
	Cert     = "cert"
	LDAP     = "ldap"
	OAuth    = "oauth"
)

// Rule is a line. Names in quotes keep them: they are no keywords.
type Rule struct {
	Line             int
	Type             string
	Databases, Users []string
	Network          netip.Prefix // not valid for all
	Method           string
	Options          []string
}

var (
	fieldText = regexp.MustCompile(`#.*|(?:"[^"]*"|,\s*|[^\s#])+`)
	nameText  = regexp.MustCompile(`"[^"]*"|[^\s,]+`)
)

// eachLine gives the fields of the lines that have any to read, which returns what is wrong with them.
func eachLine(text string, read func(line int, fields []string) string) error {
	for i, line := range strings.Split(text, "\n") {
		fields := slices.DeleteFunc(fieldText.FindAllString(line, -1), func(f string) bool { return f[0] == '#' })
		if len(fields) == 0 {
			continue
		}
		if wrong := read(i+1, fields); wrong != "" {
			return pgerr.New(pgerr.InvalidParameterValue, "line %d: %s", i+1, wrong)
		}
	}
	return nil
}

// Parse reads rules. The error is a 22023.
func Parse(text string) (rules []Rule, err error) {
	err = eachLine(text, func(line int, f []string) string {
		rules = append(rules, Rule{Line: line, Type: f[0]})
		return rules[len(rules)-1].read(f)
	})
	return rules, err
}

func (r *Rule) read(f []string) (wrong string) {
	if !slices.Contains([]string{"host", "hostssl", "hostnossl"}, r.Type) {
		return fmt.Sprintf("connection type %q is not host, hostssl or hostnossl", r.Type)
	}
	if len(f) < 5 {
		return "end-of-line before authentication method"
	}
	if mask, err := netip.ParseAddr(f[4]); err == nil && len(f) > 5 {
		if ones, size := net.IPMask(mask.AsSlice()).Size(); size > 0 {
			f = slices.Replace(f, 3, 5, fmt.Sprint(f[3], "/", ones))
		}
	}
	r.Databases, r.Users, r.Method, r.Options = nameText.FindAllString(f[1], -1), nameText.FindAllString(f[2], -1), f[4], f[5:]
	for i, o := range r.Options {
		r.Options[i] = strings.ReplaceAll(o, `"`, "")
	}
	r.Network, _ = netip.ParsePrefix(f[3])
	switch {
	case !r.Network.IsValid() && f[3] != "all":
		return fmt.Sprintf("address %q is neither all nor a network such as 10.0.0.0/8", f[3])
	case slices.ContainsFunc(slices.Concat(r.Databases, r.Users), func(name string) bool { return name[0] == '@' }):
		return "names cannot come from files"
	case !slices.Contains([]string{Trust, Reject, SCRAM, MD5, Password, Cert, LDAP, OAuth}, r.Method):
		return fmt.Sprintf("invalid authentication method %q", r.Method)
	case r.Type != "hostssl" && (r.Method == Cert || r.has("clientcert") || r.has("clientname")):
		return "certificates of clients are only supported on hostssl connections"
	}
	for _, o := range r.Options {
		known := []string{"clientcert=verify-ca", "clientcert=verify-full", "clientname=CN", "clientname=DN"}
		if name, _, hasValue := strings.Cut(o, "="); !slices.Contains(known, o) && (!hasValue || !slices.Contains(optionsOf[r.Method], name)) {
			return fmt.Sprintf("invalid authentication option %q", o)
		}
	}
	switch r.Method {
	case LDAP:
		_, wrong = r.Directory()
	case OAuth:
		_, wrong = r.Issuer()
	}
	return wrong
}

func isOneOf(word string, words ...string) bool { return slices.Contains(words, word) }

func (r *Rule) has(option string) bool {
	return slices.ContainsFunc(r.Options, func(o string) bool { return strings.HasPrefix(o, option+"=") })
}

// Option returns the value of one, "" if it is not given.
func (r *Rule) Option(name string) string {
	for _, o := range r.Options {
		if value, ok := strings.CutPrefix(o, name+"="); ok {
			return value
		}
	}
	return ""
}

func bare(name string) string { return strings.Trim(name, `"`) }

// Client is who connects.
type Client struct {
	User, Database string
	Addr           netip.Addr
	TLS            bool
	MemberOf       func(role string) bool
}

// Meets tells whether a rule is for the client.
func (c *Client) Meets(r Rule) bool {
	return (r.Type == "host" || c.TLS == (r.Type == "hostssl")) && (!r.Network.IsValid() || r.Network.Contains(c.Addr)) &&
		slices.ContainsFunc(r.Databases, c.wants) && slices.ContainsFunc(r.Users, c.is)
}

func (c *Client) wants(database string) bool {
	switch database {
	case "all", "replication":
		return database == "all"
	case "sameuser":
		return c.Database == c.User
	case "samerole", "samegroup":
		return c.MemberOf(c.Database)
	}
	return bare(database) == c.Database
}

func (c *Client) is(user string) bool {
	if role, group := strings.CutPrefix(user, "+"); group {
		return c.MemberOf(bare(role))
	}
	return user == "all" || bare(user) == c.User
}

// Mapping is a line of pg_ident.conf.
type Mapping struct {
	Line            int
	Map, Name, User string
	pattern         *regexp.Regexp
}

// ParseMaps reads such lines. The error is a 22023.
func ParseMaps(text string) (all []Mapping, err error) {
	err = eachLine(text, func(line int, f []string) string {
		if len(f) != 3 {
			return "a line has a map, a name in a certificate or a token, and a role"
		}
		m := Mapping{Line: line, Map: bare(f[0]), Name: bare(f[1]), User: bare(f[2])}
		source, is := strings.CutPrefix(m.Name, "/")
		if !is {
			source = "^" + regexp.QuoteMeta(source) + "$"
		}
		var err error
		if m.pattern, err = regexp.Compile(source); err != nil {
			return err.Error()
		}
		all = append(all, m)
		return ""
	})
	return all, err
}

// Allows tells whether who has a name may be a user.
func (m *Mapping) Allows(name, user string) bool {
	found := m.pattern.FindStringSubmatch(name)
	if len(found) > 1 {
		return strings.Replace(m.User, `\1`, found[1], 1) == user
	}
	return found != nil && m.User == user
}
