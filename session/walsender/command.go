// Package walsender is the part of PostgreSQL's streaming replication protocol that logical replication uses: its commands, and the stream
// between a slot and its consumer. Package session runs both.
// https://www.postgresql.org/docs/15/protocol-replication.html
package walsender

import (
	"regexp"
	"slices"
	"strings"

	"polyreme/logical/changes"
	"polyreme/logical/plugins"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// The commands, by their first words.
const (
	IdentifySystem = "IDENTIFY_SYSTEM"
	CreateSlot     = "CREATE_REPLICATION_SLOT"
	DropSlot       = "DROP_REPLICATION_SLOT"
	Start          = "START_REPLICATION"
)

// What CREATE_REPLICATION_SLOT does with the snapshot at which the slot begins.
const (
	ExportSnapshot = "export"
	UseSnapshot    = "use"
	NoSnapshot     = "nothing"
)

// Command is one of a replication connection.
type Command struct {
	Name string
	Slot string

	Plugin    string // of CreateSlot
	Temporary bool
	Snapshot  string

	Wait bool // of DropSlot

	From    changes.LSN // of Start
	Options []plugins.Option
}

var (
	firstWord = regexp.MustCompile(`^\s*([A-Za-z_]+)\b`)
	// token is a quoted identifier, a string, an LSN, a word or a number, or any other character.
	token    = regexp.MustCompile(`"(?:[^"]|"")*"|'(?:[^']|'')*'|[0-9A-Fa-f]+/[0-9A-Fa-f]+|[\pL\pN_$]+|\S`)
	physical = []string{"BASE_BACKUP", "TIMELINE_HISTORY", "READ_REPLICATION_SLOT", "UPLOAD_MANIFEST"}

	errSyntax = pgerr.New(pgerr.SyntaxError, "syntax error")
	// ErrPhysical refuses what only physical replication needs.
	ErrPhysical = pgerr.Unsupported("physical replication is not supported").
			WithHint("Use logical replication, with replication=database. Another node joins by polyreme start --join, and polyreme backup makes backups.")
)

// commandBytesMax bounds a command, whose options may list many tables.
const commandBytesMax = 1 << 20

// Parse reads a command. It returns nil for a text that is SQL.
func Parse(text string) (*Command, error) {
	first := firstWord.FindStringSubmatch(text[:min(len(text), 256)])
	if first == nil {
		return nil, nil
	}
	c := &Command{Name: strings.ToUpper(first[1])}
	rest := map[string]func(*parser, *Command){
		IdentifySystem: func(*parser, *Command) {}, CreateSlot: (*parser).create, DropSlot: (*parser).drop, Start: (*parser).start,
	}[c.Name]
	switch {
	case slices.Contains(physical, c.Name):
		return nil, ErrPhysical
	case rest == nil:
		return nil, nil
	case len(text) > commandBytesMax:
		return nil, pgerr.New(pgerr.ProgramLimitExceeded, "replication command is longer than %d bytes", commandBytesMax)
	}
	p := &parser{tokens: token.FindAllString(text, -1)[1:]}
	rest(p, c)
	if p.accept(";"); len(p.tokens) > 0 {
		p.fail(errSyntax)
	}
	return c, p.err
}

// parser reads the tokens of a command. After an error it has none left.
type parser struct {
	tokens []string
	err    error
}

func (p *parser) fail(err error) {
	if p.tokens = nil; p.err == nil {
		p.err = err
	}
}

func (p *parser) next() (token string) {
	if len(p.tokens) == 0 {
		p.fail(errSyntax)
		return ""
	}
	token, p.tokens = p.tokens[0], p.tokens[1:]
	return token
}

// accept takes the next token if it is a key word or a sign.
func (p *parser) accept(word string) bool {
	found := len(p.tokens) > 0 && strings.EqualFold(p.tokens[0], word)
	if found {
		p.next()
	}
	return found
}

// value reads an identifier, a string or a number.
func (p *parser) value() string {
	t := p.next()
	switch {
	case len(t) > 1 && (t[0] == '"' || t[0] == '\''):
		return strings.ReplaceAll(t[1:len(t)-1], t[:1]+t[:1], t[:1])
	case t == "" || strings.ContainsAny(t, `(),;"'`):
		p.fail(errSyntax)
	}
	return strings.ToLower(t)
}

// options reads a list in parentheses, if there is one.
func (p *parser) options() (options []plugins.Option) {
	for more := p.accept("("); more && p.err == nil; {
		o := plugins.Option{Name: p.value(), Bare: len(p.tokens) > 0 && (p.tokens[0] == "," || p.tokens[0] == ")")}
		if !o.Bare {
			o.Value = p.value()
		}
		if options, more = append(options, o), p.accept(","); !more && !p.accept(")") {
			p.fail(errSyntax)
		}
	}
	return options
}

func (p *parser) create(c *Command) {
	if c.Slot, c.Temporary, c.Snapshot = p.value(), p.accept("TEMPORARY"), ExportSnapshot; p.accept("PHYSICAL") {
		p.fail(ErrPhysical)
	} else if !p.accept("LOGICAL") {
		p.fail(errSyntax)
	}
	c.Plugin = p.value()
	options := p.options()
	for word, snapshot := range map[string]string{"EXPORT_SNAPSHOT": ExportSnapshot, "NOEXPORT_SNAPSHOT": NoSnapshot, "USE_SNAPSHOT": UseSnapshot} {
		if c.Snapshot == ExportSnapshot && p.accept(word) {
			c.Snapshot = snapshot
		}
	}
	if p.accept("TWO_PHASE") {
		p.fail(plugins.ErrTwoPhase)
	}
	for _, o := range options {
		switch on, err := o.Boolean(); {
		case o.Name == "snapshot" && slices.Contains([]string{ExportSnapshot, UseSnapshot, NoSnapshot}, o.Value):
			c.Snapshot = o.Value
		case o.Name == "snapshot":
			p.fail(pgerr.New(pgerr.InvalidParameterValue, "unrecognized value for CREATE_REPLICATION_SLOT option \"snapshot\": \"%s\"", o.Value))
		case o.Name != "two_phase" && o.Name != "failover": // each slot survives a failover
			p.fail(pgerr.New(pgerr.SyntaxError, "unrecognized option: %s", o.Name))
		case err != nil:
			p.fail(err)
		case on && o.Name == "two_phase":
			p.fail(plugins.ErrTwoPhase)
		}
	}
}

func (p *parser) drop(c *Command) { c.Slot, c.Wait = p.value(), p.accept("WAIT") }

func (p *parser) start(c *Command) {
	if p.accept("SLOT") {
		c.Slot = p.value()
	}
	if !p.accept("LOGICAL") || c.Slot == "" {
		p.fail(ErrPhysical)
	}
	if from, err := types.ParseText(types.PgLSNOID, -1, []byte(p.next()), nil); err != nil {
		p.fail(errSyntax)
	} else {
		c.From, c.Options = changes.LSN(types.LSNOf(from)), p.options()
	}
}
