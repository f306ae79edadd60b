package hba

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"strconv"
	"strings"
)

// optionsOf has the options that only some methods take.
var optionsOf = map[string][]string{
	Cert:  {"map"},
	OAuth: {"map", "issuer", "audience", "scope", "claim", "token"},
	LDAP: {
		"ldapserver", "ldapport", "ldapscheme", "ldaptls", "ldapurl", "ldapprefix", "ldapsuffix",
		"ldapbasedn", "ldapbinddn", "ldapbindpasswd", "ldapsearchattribute", "ldapsearchfilter",
	},
}

// Directory is what the options of the method ldap say. https://www.postgresql.org/docs/15/auth-ldap.html
type Directory struct {
	Servers       []string // HOST:PORT, to be tried in this order
	TLS, StartTLS bool
	// Prefix and Suffix make the client's DN of the user's name, if BaseDN is "".
	Prefix, Suffix string
	// Otherwise Filter finds that DN below BaseDN. $username in it stands for the user's name.
	BaseDN, Filter       string
	Scope                string // base, one or sub
	BindDN, BindPassword string // for that search; "" is anonymous
}

// Directory reads the options of a rule with the method ldap. Parse has refused a rule for which wrong is not "".
func (r *Rule) Directory() (d Directory, wrong string) {
	servers, port, scheme, attribute := strings.Fields(r.Option("ldapserver")), r.Option("ldapport"), r.Option("ldapscheme"), r.Option("ldapsearchattribute")
	d = Directory{
		StartTLS: r.Option("ldaptls") == "1", Prefix: r.Option("ldapprefix"), Suffix: r.Option("ldapsuffix"), BaseDN: r.Option("ldapbasedn"),
		Filter: r.Option("ldapsearchfilter"), Scope: "sub", BindDN: r.Option("ldapbinddn"), BindPassword: r.Option("ldapbindpasswd"),
	}
	if text := r.Option("ldapurl"); text != "" {
		address, query, _ := strings.Cut(text, "?")
		u, err := url.Parse(address)
		parts := strings.Split(query+"??", "?") // RFC 4516: attributes, scope, filter
		filter, err2 := url.PathUnescape(parts[2])
		if d.Scope = cmp.Or(parts[1], "base"); err != nil || err2 != nil || u.Host == "" || !isOneOf(d.Scope, "base", "one", "sub") {
			return d, "could not parse LDAP URL: write ldap[s]://host[:port]/basedn[?[attribute][?[scope][?[filter]]]]"
		}
		first, _, _ := strings.Cut(parts[0], ",")
		servers, port, scheme, attribute = []string{u.Hostname()}, cmp.Or(u.Port(), port), u.Scheme, cmp.Or(first, attribute)
		d.BaseDN, d.Filter = cmp.Or(strings.TrimPrefix(u.Path, "/"), d.BaseDN), cmp.Or(filter, d.Filter)
	}
	d.TLS = scheme == "ldaps"
	port = cmp.Or(port, map[bool]string{false: "389", true: "636"}[d.TLS])
	for _, server := range servers {
		if _, _, err := net.SplitHostPort(server); err != nil {
			server = net.JoinHostPort(strings.Trim(server, "[]"), port)
		}
		d.Servers = append(d.Servers, server)
	}
	binds := r.has("ldapprefix") || r.has("ldapsuffix")
	switch number, err := strconv.ParseUint(port, 10, 16); {
	case len(servers) == 0:
		return d, `authentication method "ldap" requires argument "ldapserver" to be set`
	case err != nil || number == 0:
		return d, fmt.Sprintf("invalid LDAP port number: %q", port)
	case !isOneOf(scheme, "", "ldap", "ldaps"):
		return d, fmt.Sprintf("invalid ldapscheme value: %q", scheme)
	case !isOneOf(r.Option("ldaptls"), "", "0", "1") || d.TLS && d.StartTLS:
		return d, "ldaptls is 0 or 1, and cannot be 1 with the scheme ldaps"
	case binds && d.BaseDN+d.BindDN+d.BindPassword+attribute+d.Filter != "":
		return d, "cannot use ldapbasedn, ldapbinddn, ldapbindpasswd, ldapsearchattribute, ldapsearchfilter, or ldapurl together with ldapprefix"
	case !binds && d.BaseDN == "":
		return d, `authentication method "ldap" requires argument "ldapbasedn", "ldapprefix", or "ldapsuffix" to be set`
	case attribute != "" && d.Filter != "":
		return d, "cannot use ldapsearchattribute together with ldapsearchfilter"
	}
	if d.Filter = cmp.Or(d.Filter, cmp.Or(attribute, "uid")+"=$username"); d.Filter[0] != '(' {
		d.Filter = "(" + d.Filter + ")"
	}
	return d, ""
}

// Issuer is what the options of the method oauth say. PostgreSQL 18 has issuer and scope, and leaves the rest to a validator.
type Issuer struct {
	URL, Audience string
	Scope         string // that a token must have, and that a client is told to ask for
	Claim         string // that names the client
	AsPassword    bool   // the client is asked for a password, and gives its token
}

// Issuer reads the options of a rule with the method oauth. Parse has refused a rule for which wrong is not "".
func (r *Rule) Issuer() (i Issuer, wrong string) {
	i = Issuer{r.Option("issuer"), r.Option("audience"), r.Option("scope"), cmp.Or(r.Option("claim"), "sub"), r.Option("token") == "password"}
	switch {
	case r.Type != "hostssl":
		return i, "tokens are only supported on hostssl connections"
	case i.URL == "" || i.Audience == "":
		return i, `authentication method "oauth" requires arguments "issuer" and "audience" to be set`
	case !IsSafeURL(i.URL):
		return i, "the issuer must be a URL that begins with https://"
	case !isOneOf(r.Option("token"), "", "sasl", "password"):
		return i, "token is sasl or password"
	}
	return i, ""
}

// IsSafeURL tells whether nobody on the network can answer in the place of a URL's server.
func IsSafeURL(text string) bool {
	u, err := url.Parse(text)
	if err != nil || u.Host == "" {
		return false
	}
	address, _ := netip.ParseAddr(u.Hostname())
	return u.Scheme == "https" || u.Scheme == "http" && (address.IsLoopback() || u.Hostname() == "localhost")
}
