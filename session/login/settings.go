package login

import (
	"maps"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/settings"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
)

// Settings returns those with which a session begins: of the cluster, the database, the role, and the client.
func Settings(cat *catalog.Catalog, start pgwire.Startup) (*settings.State, error) {
	s := cat.Shared
	state, role, database := settings.New().AtLevel(cat.Level), s.Attributes(start.Role), s.Current().OID
	for _, set := range s.System {
		if name, value, _ := strings.Cut(set, "="); !settings.IsRecord(name) && (role.Superuser || name != settings.HBA && name != settings.Ident) {
			state = state.Override(name, value)
		}
	}
	state = state.Override("lc_collate", s.Current().Collate).Override("lc_ctype", s.Current().CType)
	becomes := "none"
	for _, set := range slices.Concat(s.Config(0, 0), s.Config(database, 0), s.Config(0, role.OID), s.Config(database, role.OID)) {
		if name, value, _ := strings.Cut(set, "="); name == "role" {
			becomes = value
		} else if next, err := state.With(name, value); err == nil {
			state = next
		}
	}
	state = state.As(identityOf(role))
	if next, err := SetRole(s, state, becomes); err == nil {
		state = next
	}
	pairs, err := asked(start)
	for _, p := range pairs {
		switch {
		case err != nil, p[0] == "options", p[0] == "replication" && slices.Contains([]string{"false", "off", "0", "no"}, p[1]):
		case p[0] == "replication" && !Replicates(start):
			err = pgerr.Unsupported("physical replication is not supported").WithHint("Connect with replication=database for logical replication.")
		case p[0] == "replication" && !role.Superuser && !role.Replication:
			err = pgerr.New(pgerr.InsufficientPrivilege, "must be superuser or replication role to start walsender")
		case p[0] == "replication":
		case !role.Superuser && settings.ForAll(p[0]) != nil:
			err = settings.ForAll(p[0])
		case p[0] == "role":
			state, err = SetRole(s, state, p[1])
		default:
			state, err = state.With(p[0], p[1])
		}
	}
	return state, err
}

// Replicates tells whether a client has asked for a connection of logical replication.
func Replicates(start pgwire.Startup) bool { return start.Parameters["replication"] == "database" }

// asked returns the names and values of the settings that a client has sent with its first message.
func asked(start pgwire.Startup) ([][2]string, error) {
	pairs, err := splitOptions(start.Parameters["options"])
	for _, name := range slices.Sorted(maps.Keys(start.Parameters)) {
		pairs = append(pairs, [2]string{name, start.Parameters[name]})
	}
	return pairs, err
}

// AsksFor tells whether a client has sent a value for a setting with its first message.
func AsksFor(start pgwire.Startup, name string) bool {
	pairs, _ := asked(start) // Settings reports options that cannot be read
	return slices.ContainsFunc(pairs, func(p [2]string) bool { return strings.EqualFold(p[0], name) })
}

func identityOf(r *catalog.Role) settings.Identity {
	return settings.Identity{Session: r.OID, Current: r.OID, SessionName: r.Name, Role: "none", Superuser: r.Superuser}
}

// Acting is a state in which another role is the current one.
func Acting(state *settings.State, name string, r *catalog.Role) *settings.State {
	who := state.Identity()
	who.Role, who.Current, who.Superuser = name, r.OID, r.Superuser
	return state.As(who)
}

// SetRole is SET ROLE.
func SetRole(s *catalog.Shared, state *settings.State, name string) (*settings.State, error) {
	switch r, user := s.Role(name), state.Identity().Session; {
	case name == "none":
		return Acting(state, name, s.Attributes(user)), nil
	case r == nil:
		return nil, errNoRole(name)
	case s.MayBecome(user, r.OID):
		return Acting(state, name, r), nil
	}
	return nil, pgerr.New(pgerr.InsufficientPrivilege, "permission denied to set role \"%s\"", name)
}

// SetSession is SET SESSION AUTHORIZATION of a client that has proved to be a role.
func SetSession(s *catalog.Shared, state *settings.State, proved uint32, name string) (*settings.State, error) {
	r := s.Role(name)
	if r == nil {
		return nil, errNoRole(name)
	}
	if r.OID != proved && !s.Attributes(proved).Superuser {
		return nil, pgerr.New(pgerr.InsufficientPrivilege, "permission denied to set session authorization \"%s\"", name)
	}
	return state.As(identityOf(r)), nil
}

func errNoRole(name string) error {
	return pgerr.New(pgerr.InvalidParameterValue, "role \"%s\" does not exist", name)
}

// splitOptions reads the command-line options of the startup parameter
// "options": -c name=value and --name=value; a backslash quotes a character.
func splitOptions(options string) ([][2]string, error) {
	var words []string
	var word []byte
	in := false
	for i := 0; i < len(options); i++ {
		switch c := options[i]; {
		case c == '\\' && i+1 < len(options):
			i++
			word = append(word, options[i])
			in = true
		case c == ' ' || c == '\t' || c == '\n':
			if in {
				words = append(words, string(word))
			}
			word, in = word[:0], false
		default:
			word = append(word, c)
			in = true
		}
	}
	if in {
		words = append(words, string(word))
	}
	var pairs [][2]string
	for i := 0; i < len(words); i++ {
		w := words[i]
		switch {
		case w == "-c" && i+1 < len(words):
			i++
			w = words[i]
		case len(w) > 2 && w[:2] == "-c" || len(w) > 2 && w[:2] == "--":
			w = w[2:]
		default:
			return nil, &pgerr.Error{Severity: "FATAL", Code: pgerr.SyntaxError, Message: "invalid command-line argument for server process: " + w}
		}
		name, value, ok := strings.Cut(w, "=")
		if !ok {
			return nil, &pgerr.Error{Severity: "FATAL", Code: pgerr.SyntaxError, Message: "-c " + w + " requires a value"}
		}
		for j := range name {
			if name[j] == '-' {
				name = name[:j] + "_" + name[j+1:]
			}
		}
		pairs = append(pairs, [2]string{name, value})
	}
	return pairs, nil
}
