package publisher

import (
	"maps"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"polyreme/pgwire/pgerr"
)

// Info is a connection string, by libpq's key words.
// https://www.postgresql.org/docs/15/libpq-connect.html#LIBPQ-CONNSTRING
type Info map[string]string

var (
	// takenKeys are those that a subscription may have.
	takenKeys = strings.Fields(`host hostaddr port user password dbname options application_name fallback_application_name connect_timeout client_encoding
		sslmode sslrootcert sslcert sslkey sslsni sslnegotiation channel_binding require_auth target_session_attrs replication gssencmode
		keepalives keepalives_idle keepalives_interval keepalives_count tcp_user_timeout`)
	// refusedKeys name something on the node's machine, or ask for what is not there.
	refusedKeys = strings.Fields(`passfile service sslcrl sslcrldir sslpassword sslcompression ssl_min_protocol_version ssl_max_protocol_version
		requirepeer requiressl krbsrvname gsslib load_balance_hosts`)

	// PEMKeys name files in libpq. In a subscription they have the text of these files.
	PEMKeys = []string{"sslrootcert", "sslcert", "sslkey"}
)

func errSyntax(format string, args ...any) error {
	return pgerr.New(pgerr.SyntaxError, "invalid connection string syntax: "+format, args...)
}

// Parse reads a connection string in either of its forms. It reads no environment and no file, and its errors repeat no value.
func Parse(text string) (Info, error) {
	if scheme, rest, _ := strings.Cut(text, "://"); scheme != text && (scheme == "postgres" || scheme == "postgresql") {
		return parseURL(rest)
	}
	return parsePairs(text)
}

var (
	pairKey   = regexp.MustCompile(`^([^\s=]*)\s*(=?)\s*`)
	pairValue = regexp.MustCompile(`^(?s:'((?:[^'\\]|\\.)*)'|((?:[^\s'\\]|\\.)(?:[^\s\\]|\\.)*)|$)\s*`)
	escaped   = regexp.MustCompile(`(?s)\\(.)`)
)

func parsePairs(text string) (Info, error) {
	info := Info{}
	for text = strings.TrimSpace(text); text != ""; {
		key := pairKey.FindStringSubmatch(text)
		if key[2] == "" {
			return nil, errSyntax("missing \"=\" after \"%s\" in connection info string\n", key[1])
		}
		value := pairValue.FindStringSubmatch(text[len(key[0]):])
		if value == nil {
			return nil, errSyntax("unterminated quoted string in connection info string\n")
		}
		info[key[1]], text = escaped.ReplaceAllString(value[1]+value[2], "$1"), text[len(key[0])+len(value[0]):]
	}
	return info, nil
}

// urlParts are the user, the password, the hosts with their ports, the database and the parameters.
var urlParts = regexp.MustCompile(`^(?s:(?:([^:@/]*)(?::([^@/]*))?@)?([^/?]*)(?:/([^?]*))?(?:\?(.*))?)$`)

func parseURL(text string) (Info, error) {
	m := urlParts.FindStringSubmatch(text)
	var hosts, ports []string
	for address := range strings.SplitSeq(m[3], ",") {
		host, port, err := net.SplitHostPort(address)
		if err != nil {
			host, port = strings.Trim(address, "[]"), ""
		}
		hosts, ports = append(hosts, host), append(ports, port)
	}
	info := Info{"user": m[1], "password": m[2], "host": strings.Join(hosts, ","), "port": strings.Join(ports, ","), "dbname": m[4]}
	for pair := range strings.FieldsFuncSeq(m[5], func(c rune) bool { return c == '&' }) {
		key, value, ok := strings.Cut(pair, "=")
		if info[key] = value; !ok {
			return nil, errSyntax("missing key/value separator \"=\" in URI query parameter\n")
		}
	}
	for key, value := range info {
		var err error
		if info[key], err = url.PathUnescape(value); err != nil {
			return nil, errSyntax("invalid percent-encoded token in \"%s\"\n", key)
		} else if value == "" {
			delete(info, key)
		}
	}
	return info, nil
}

// Check refuses what a subscription cannot have.
func (info Info) Check() error {
	for _, key := range slices.Sorted(maps.Keys(info)) {
		switch value := info[key]; {
		case slices.Contains(refusedKeys, key), key == "gssencmode" && value == "require":
			return pgerr.Unsupported("connection option \"%s\" is not supported in a subscription", key).
				WithHint("Every node may have to connect, so the connection string must have all that is needed.")
		case !slices.Contains(takenKeys, key):
			return errSyntax("invalid connection option \"%s\"\n", key)
		case slices.Contains(PEMKeys, key) && value != "" && !strings.Contains(value, "-----BEGIN ") && (key != "sslrootcert" || value != "system"):
			return pgerr.Unsupported("connection option \"%s\" cannot name a file in a subscription", key).WithHint("Give the text of the PEM file as its value.")
		}
	}
	return nil
}

// String is the form with key words.
func (info Info) String() string {
	var pairs []string
	for _, key := range slices.Sorted(maps.Keys(info)) {
		pairs = append(pairs, key+"='"+strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace(info[key])+"'")
	}
	return strings.Join(pairs, " ")
}
