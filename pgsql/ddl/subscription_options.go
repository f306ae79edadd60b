package ddl

import (
	"slices"
	"strings"

	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// lastingOptions are those that both CREATE SUBSCRIPTION and ALTER SUBSCRIPTION … SET take.
const lastingOptions = "slot_name synchronous_commit binary streaming two_phase disable_on_error origin password_required run_as_owner failover"

// subscriptionFlags are the options that only say how a statement runs.
type subscriptionFlags struct{ connect, createSlot, copyData, refresh bool }

// readOptions reads those of the statement, which may have the ones in a list of names.
func (p *subscribing) readOptions(allowed string) {
	p.subscriptionFlags = subscriptionFlags{true, true, true, true}
	flags := map[string]*bool{
		"connect": &p.connect, "create_slot": &p.createSlot, "copy_data": &p.copyData, "refresh": &p.refresh,
		"enabled": &p.def.Enabled, "binary": &p.def.Binary, "disable_on_error": &p.def.DisableOnError,
	}
	for i := range p.s.Options {
		switch o := &p.s.Options[i]; {
		case !slices.Contains(strings.Fields(allowed), o.Name) || o.Name == "two_phase" && p.s.Action != ast.SubscriptionCreate:
			p.failf(-1, pgerr.SyntaxError, "unrecognized subscription parameter: \"%s\"", o.Name)
		case slices.ContainsFunc(p.s.Options[:i], func(before ast.DefElem) bool { return before.Name == o.Name }):
			p.failf(o.Pos(), pgerr.SyntaxError, "conflicting or redundant options")
		case flags[o.Name] != nil:
			*flags[o.Name] = p.optionFlag(o)
		default:
			p.readOption(o)
		}
	}
}

func (p *subscribing) readOption(o *ast.DefElem) {
	refuse := func(value bool, hint string) {
		if p.optionFlag(o) == value {
			p.fail(-1, pgerr.Unsupported("a subscription with %s = %t is not supported", o.Name, value).WithHint("%s", hint))
		}
	}
	switch o.Name {
	case "two_phase":
		refuse(true, "Leave it out. A prepared transaction arrives when it is committed.")
	case "failover":
		refuse(true, "Create the slot at the publisher with failover, and give create_slot = false.")
	case "run_as_owner":
		if p.def.AsTableOwner = !p.optionFlag(o); p.def.AsTableOwner {
			p.names.NeedLevel(level.Subscribers, -1, "a subscription with run_as_owner = false is", "Leave the option out.")
		}
	case "password_required": // PostgreSQL ignores it, too, where the owner is a superuser.
		p.def.PasswordOptional = !p.optionFlag(o) && p.isLater()
	case "streaming":
		value := strings.ToLower(p.optionOrTrue(o))
		if _, ok := booleanWord(value); !ok && value != "parallel" && p.isLater() {
			p.failf(-1, pgerr.SyntaxError, "streaming requires a Boolean value or \"parallel\"")
		}
		p.def.Streaming, p.def.Parallel = value == "parallel" || p.optionFlag(o), value == "parallel" && p.isLater()
	case "slot_name":
		if p.def.Slot = p.optionText(o); p.def.Slot == "" {
			p.failf(-1, pgerr.InvalidName, "replication slot name \"\" is too short")
		} else if p.def.Slot == "none" {
			p.def.Slot = ""
		}
	case "synchronous_commit":
		p.def.SynchronousCommit = p.optionText(o)
		_, err := settings.New().With(o.Name, p.def.SynchronousCommit)
		p.names.Check(-1, err)
	case "origin":
		origin := p.optionText(o)
		if p.def.OnlyLocal = strings.EqualFold(origin, "none"); !p.def.OnlyLocal && !strings.EqualFold(origin, "any") {
			p.failf(-1, pgerr.InvalidParameterValue, "unrecognized origin value: \"%s\"", origin)
		}
	case "lsn":
		p.def.Skip = p.skippedLSN(p.optionText(o))
	}
}

// isLater tells whether subscriptions have the options and defaults of PostgreSQL 18.
func (p *subscribing) isLater() bool { return p.names.Catalog.Level.Has(level.Subscribers) }

func (p *subscribing) skippedLSN(text string) uint64 {
	if text == "none" {
		return 0
	}
	v, err := types.ParseText(types.PgLSNOID, -1, []byte(text), nil)
	if p.names.Check(-1, err); types.LSNOf(v) == 0 {
		p.failf(-1, pgerr.InvalidParameterValue, "invalid WAL location (LSN): %s", text)
	}
	return types.LSNOf(v)
}

// reconcileOptions refuses the options of CREATE SUBSCRIPTION that contradict each other, and has connect = false switch others off.
func (p *subscribing) reconcileOptions() {
	exclude := func(cause, name string, on bool) {
		if on && slices.ContainsFunc(p.s.Options, func(o ast.DefElem) bool { return o.Name == name }) {
			p.failf(-1, pgerr.SyntaxError, "%s and %s = true are mutually exclusive options", cause, name)
		}
	}
	if !p.connect {
		exclude("connect = false", "enabled", p.def.Enabled)
		exclude("connect = false", "create_slot", p.createSlot)
		exclude("connect = false", "copy_data", p.copyData)
		p.def.Enabled, p.createSlot, p.copyData = false, false, false
	}
	needsSlot := func(name string, on bool) {
		if on && p.def.Slot == "" {
			exclude("slot_name = NONE", name, true)
			p.failf(-1, pgerr.SyntaxError, "subscription with slot_name = NONE must also set %s = false", name)
		}
	}
	needsSlot("enabled", p.def.Enabled)
	needsSlot("create_slot", p.createSlot)
}
