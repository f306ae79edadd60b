package settings

import (
	"fmt"
	"maps"
	"slices"

	"polyreme/pgsql/auth/hba"
	"polyreme/pgwire/pgerr"
)

// Identity is who a session is. Privileges go by the OIDs: a name may be given to another role.
type Identity struct {
	Session, Current uint32
	SessionName      string
	Role             string // as SET ROLE has it
	Superuser        bool   // the current one, when it was asked last
}

// The parameters that have the OIDs.
const (
	SessionOID = "polyreme.session_user_oid"
	CurrentOID = "polyreme.current_user_oid"
)

// Identity returns who the session is.
func (s *State) Identity() Identity {
	get := func(name string) string { v, _ := s.Get(name); return v }
	return Identity{uint32(integer(get(SessionOID))), uint32(integer(get(CurrentOID))), get("session_authorization"), get("role"), get("is_superuser") == "on"}
}

// As returns the state of somebody else.
func (s *State) As(who Identity) *State {
	if who == s.Identity() {
		return s
	}
	set := maps.Clone(s.set)
	set[SessionOID], set[CurrentOID] = fmt.Sprint(who.Session), fmt.Sprint(who.Current)
	set["session_authorization"], set["role"], set["is_superuser"] = who.SessionName, who.Role, "off"
	if who.Superuser {
		set["is_superuser"] = "on"
	}
	return derive(set)
}

// ForAll refuses a parameter that only superusers may set.
func ForAll(name string) error {
	if p := Lookup(name); p != nil && p.Context == Superuser {
		return pgerr.New(pgerr.InsufficientPrivilege, "permission denied to set parameter \"%s\"", p.Name)
	}
	return nil
}

// settable tells why With and ResetTo cannot change a parameter.
func (p *Parameter) settable() error {
	if p.Name == "role" || p.Name == "session_authorization" {
		return pgerr.Unsupported("setting \"%s\" in this place is not supported", p.Name).WithHint("Use SET ROLE, or SECURITY DEFINER.")
	}

	return p.changeable()
}

// ForRole checks a value of ALTER ROLE and ALTER DATABASE, and returns it as it is kept.
func ForRole(name, value string) (_ string, err error) {
	if name != "role" {
		_, err = knowing(name).With(name, value)
	}
	return value, err
}

// ScriptOf is the parameter that has the name of the extension whose script the session runs, and is empty otherwise.
const ScriptOf = "polyreme.script_of_extension"

// Parameters that only ALTER SYSTEM sets.
const (
	HBA     = "polyreme.hba"
	Ident   = "polyreme.ident"
	Audit   = "polyreme.audit"
	Revoked = "polyreme.revoked_certificates"

	Autovacuum = "autovacuum" // Here it only lets tables be analyzed without being asked for.
)

var ofCluster = []string{
	LeaderFollowsWriters, LeaderZones, slotBytes, BackgroundWork, Autovacuum,
	HBA, Ident, Audit, Revoked, "log_connections", "log_disconnections", "ssl_min_protocol_version",
	Archive, ArchiveRetention, ArchiveStateInterval, ArchiveVerifyInterval, ArchiveKeepMonthly, ArchiveKeepYearly, ArchiveCopy,
}

// ForCluster is ForRole for ALTER SYSTEM.
func ForCluster(name, value string) (string, error) {
	p := Lookup(name)
	if p != nil && slices.Contains(ofCluster, p.Name) {
		kept, err := p.canonical(value)
		if err == nil && p.Name == ArchiveRetention {
			err = checkRetention(value, kept)
		}
		return kept, err
	}
	if p != nil && p.Context != Internal && p.changeable() != nil {
		return "", pgerr.Unsupported("changing parameter \"%s\" is not supported", p.Name).WithHint("It has no meaning here. A node is configured by its flags.")
	}
	s, err := knowing(name).With(name, value)
	if err == nil {
		value, _ = s.Get(name)
	}
	return value, err
}

func ofAuthority(hidden []string) []*Parameter {
	return []*Parameter{
		{Name: SessionOID, Default: "10", Kind: String, Context: Internal, Flags: hidden},
		{Name: CurrentOID, Default: "10", Kind: String, Context: Internal, Flags: hidden, Replayed: true},
		{Name: ScriptOf, Kind: String, Context: Internal, Flags: hidden},
		{Name: HBA, Kind: String, Context: Reload, Flags: hidden, check: func(v string) (string, error) { _, err := hba.Parse(v); return v, err }},
		{Name: Ident, Kind: String, Context: Reload, Flags: hidden, check: func(v string) (string, error) { _, err := hba.ParseMaps(v); return v, err }},
		{
			Name: Revoked, Kind: String, Context: Reload, Category: "Polyreme", Description: "Sets the serial numbers of the client certificates that are refused.",
			check: func(v string) (string, error) { _, err := hba.ParseSerials(v); return v, err },
		},
		{Name: Audit, Default: "on", Kind: Bool, Context: Reload, Category: "Polyreme", Description: "Logs who changes schemas, roles and privileges."},
	}
}
