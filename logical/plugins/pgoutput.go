package plugins

import (
	"cmp"
	"encoding/binary"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"polyreme/logical/changes"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// pgoutput speaks the protocol of PostgreSQL's subscribers.
// https://www.postgresql.org/docs/15/protocol-logicalrep-message-formats.html
type pgoutput struct {
	host             Host
	publications     []string
	binary, messages bool
	onlyLocal        bool // origin is none

	tables    versions[*published]
	begin     *changes.Record // of the transaction, until the consumer is sent something of it
	began     bool
	buffer    []byte
	described map[uint32]*published // by the OID that the consumer was told: how it knows the table now
}

const (
	protocolMax = 4
	// firstUserType is the first OID of a type that a subscriber cannot know by its number.
	firstUserType = 10000
)

func newPgoutput(host Host, options []Option) (Plugin, error) {
	p := &pgoutput{host: host, tables: versions[*published]{}, described: map[uint32]*published{}}
	version, given := 0, map[string]bool{}
	for _, o := range options {
		if given[o.Name] {
			return nil, pgerr.New(pgerr.SyntaxError, "conflicting or redundant options")
		}
		given[o.Name] = true
		if err := p.take(o, &version); err != nil {
			return nil, err
		}
	}
	switch {
	case version > protocolMax:
		return nil, pgerr.New(pgerr.FeatureNotSupported, "client sent proto_version=%d but we only support protocol %d or lower", version, protocolMax)
	case version < 1:
		return nil, pgerr.New(pgerr.FeatureNotSupported, "client sent proto_version=%d but we only support protocol 1 or higher", version)
	case p.publications == nil:
		return nil, pgerr.New(pgerr.InvalidParameterValue, "publication_names parameter missing")
	}
	for _, name := range p.publications {
		if !host.HasPublication(name) {
			return nil, pgerr.New(pgerr.UndefinedObject, "publication \"%s\" does not exist", name)
		}
	}
	return p, nil
}

// take reads an option. A consumer that can take transactions in progress gets none: each is sent when it is committed, which the protocol allows.
func (p *pgoutput) take(o Option, version *int) (err error) {
	switch o.Name {
	case "proto_version":
		if *version, err = strconv.Atoi(o.Value); err != nil {
			return pgerr.New(pgerr.InvalidParameterValue, "invalid proto_version")
		}
	case "publication_names":
		p.publications, err = splitNames(o.Value)
	case "binary":
		p.binary, err = o.Boolean()
	case "messages":
		p.messages, err = o.Boolean()
	case "streaming":
		if !strings.EqualFold(o.Value, "parallel") {
			_, err = o.Boolean()
		}
	case "origin":
		if p.onlyLocal = strings.EqualFold(o.Value, "none"); !p.onlyLocal && !strings.EqualFold(o.Value, "any") {
			err = pgerr.New(pgerr.InvalidParameterValue, "unrecognized origin value: \"%s\"", o.Value)
		}
	case "two_phase":
		if wanted, err := o.Boolean(); err != nil || wanted {
			return cmp.Or(err, ErrTwoPhase)
		}
	default:
		err = pgerr.New(pgerr.InternalError, "unrecognized pgoutput option: %s", o.Name)
	}
	return err
}

// ErrTwoPhase refuses a consumer that wants prepared transactions before they are committed.
var ErrTwoPhase error = pgerr.Unsupported("decoding of prepared transactions is not supported").
	WithHint("Leave two_phase off. A prepared transaction is sent when it is committed.")

// listedName is the first identifier of a list, quoted or not, with what ends it.
var listedName = regexp.MustCompile(`^\s*(?:"((?:[^"]|"")+)"|([^\s,"]+))\s*(,|$)`)

// splitNames reads a list of identifiers.
func splitNames(list string) (names []string, err error) {
	for {
		m := listedName.FindStringSubmatch(list)
		if m == nil {
			return nil, pgerr.New(pgerr.InvalidName, "invalid publication_names syntax")
		}
		if names, list = append(names, strings.ReplaceAll(m[1], `""`, `"`)+strings.ToLower(m[2])), list[len(m[0]):]; m[3] == "" {
			return names, nil
		}
	}
}

func (p *pgoutput) Binary() bool { return true }

// published is a version of a table as the consumer's publications have it.
type published struct {
	own, as *changes.Relation // as is the table itself, or the partitioned one under whose name it is published
	places  []int             // in own, of the columns that are sent
	columns []changes.Column  // these, in as
	writer  *columnWriter
	// actions has the kinds of changes that are sent, each with its row filters: any of them is to hold. With none all rows are sent.
	actions map[changes.Kind][]string
	err     error
}

// publish works out what the publications say of a table.
func (p *pgoutput) publish(r *changes.Relation) *published {
	t := &published{own: r, as: r, actions: map[changes.Kind][]string{}}
	wanted := slices.DeleteFunc(slices.Clone(r.Publications), func(pub changes.Publication) bool { return !slices.Contains(p.publications, pub.Name) })
	for _, pub := range wanted {
		t.as = cmp.Or(pub.Root, t.as)
	}
	var names []string
	counted := false
	for _, pub := range wanted {
		counts := cmp.Or(pub.Root, r).OID == t.as.OID // the filters and lists of other publications are about another table
		if counts && counted && !slices.Equal(names, pub.Columns) {
			t.err = pgerr.New(pgerr.FeatureNotSupported, "cannot use different column lists for table \"%s.%s\" in different publications", t.as.Schema, t.as.Name)
		} else if counts {
			names, counted = pub.Columns, true
		}
		t.allow(changes.Insert, pub.Insert, pub.Where, counts)
		t.allow(changes.Update, pub.Update, pub.Where, counts)
		t.allow(changes.Delete, pub.Delete, pub.Where, counts)
		t.allow(changes.Truncate, pub.Truncate && t.as == r, "", counts)
	}
	for _, c := range t.as.Columns {
		if names == nil && !c.Generated || slices.Contains(names, c.Name) {
			t.columns = append(t.columns, c)
			t.places = append(t.places, slices.IndexFunc(r.Columns, func(own changes.Column) bool { return own.Name == c.Name }))
		}
	}
	encoder := types.TextEncoder
	if p.binary {
		encoder = types.BinaryEncoder
	}
	t.writer = newColumnWriter(p.host, r, encoder)
	return t
}

// allow adds what one publication says of a kind of changes. The empty filter stands for all rows.
func (t *published) allow(kind changes.Kind, publishes bool, where string, counts bool) {
	if filters := t.actions[kind]; publishes && counts {
		t.actions[kind] = append(filters, where)
	} else if publishes {
		t.actions[kind] = filters
	}
}

func (p *pgoutput) table(r *changes.Relation) *published {
	return p.tables.of(r, func() *published { return p.publish(r) })
}

func (p *pgoutput) Decode(r *changes.Record, emit Emit) error {
	if p.onlyLocal && r.Transaction.Origin.ID != 0 {
		return nil
	}
	switch r.Kind {
	case changes.Begin:
		p.begin, p.began = new(*r), false
	case changes.Commit:
		if p.began {
			b := append(p.buffer[:0], 'C', 0)
			p.send(emit, r.Transaction.End(), appendInt64s(b, int64(r.Transaction.Commit), int64(r.Transaction.End()), r.Transaction.Time))
		}
	case changes.Message:
		p.message(r, emit)
	case changes.Truncate:
		return p.truncate(r, emit)
	default:
		return p.change(r, emit)
	}
	return nil
}

func (p *pgoutput) send(emit Emit, lsn changes.LSN, b []byte) {
	p.buffer = b
	emit(lsn, b)
}

// beginOnce sends the beginning of the transaction. The consumer learns nothing of one in which it has no part.
func (p *pgoutput) beginOnce(emit Emit) {
	if t := p.begin.Transaction; !p.began {
		p.began = true
		p.send(emit, p.begin.LSN, binary.BigEndian.AppendUint32(appendInt64s(append(p.buffer[:0], 'B'), int64(t.Commit), t.Time), t.Xid))
		if t.Origin.ID != 0 {
			p.send(emit, p.begin.LSN, appendString(appendInt64s(append(p.buffer[:0], 'O'), int64(t.Origin.LSN)), t.Origin.Name))
		}
	}
}

func (p *pgoutput) message(r *changes.Record, emit Emit) {
	if !p.messages {
		return
	}
	if r.Transactional {
		p.beginOnce(emit)
	}
	b := appendInt64s(append(p.buffer[:0], 'M', byte(types.BoolValue(r.Transactional).Int64())), int64(r.LSN))
	b = binary.BigEndian.AppendUint32(appendString(b, r.Prefix), uint32(len(r.Content)))
	p.send(emit, r.LSN, append(b, r.Content...))
}

func (p *pgoutput) truncate(r *changes.Record, emit Emit) error {
	var oids []byte
	for _, relation := range r.Relations {
		t := p.table(relation)
		if _, wanted := t.actions[changes.Truncate]; t.err != nil {
			return t.err
		} else if wanted {
			p.describe(t, r.LSN, emit)
			oids = binary.BigEndian.AppendUint32(oids, relation.OID)
		}
	}
	if oids != nil {
		const restartIdentity = 2
		b := binary.BigEndian.AppendUint32(append(p.buffer[:0], 'T'), uint32(len(oids)/4))
		p.send(emit, r.LSN, append(append(b, restartIdentity*byte(types.BoolValue(r.Restarts).Int64())), oids...))
	}
	return nil
}

func (p *pgoutput) change(r *changes.Record, emit Emit) error {
	t := p.table(r.Relation)
	kind, err := p.filter(t, r)
	if err != nil || kind == 0 {
		return err
	}
	p.describe(t, r.LSN, emit)
	b := binary.BigEndian.AppendUint32(append(p.buffer[:0], byte(kind)), t.as.OID)
	if r.Old != nil && kind != changes.Insert {
		old := byte('K')
		if t.as.Identity == 'f' {
			old = 'O'
		}
		b = p.appendRow(append(b, old), t, r.Old, noColumn)
	}
	if kind == changes.Insert {
		b = p.appendRow(append(b, 'N'), t, r.New, noColumn)
	} else if kind == changes.Update {
		b = p.appendRow(append(b, 'N'), t, r.New, r.LeavesOut)
	}
	p.send(emit, r.LSN, b)
	return nil
}

// filter returns the kind as which a change is sent, 0 if it is not. An UPDATE that takes a row into a filter is an INSERT, and one that takes
// it out of the filter a DELETE.
func (p *pgoutput) filter(t *published, r *changes.Record) (changes.Kind, error) {
	filters, wanted := t.actions[r.Kind]
	if t.err != nil || !wanted || r.Kind == changes.Delete && r.Old == nil {
		return 0, t.err
	} else if len(filters) == 0 || slices.Contains(filters, "") {
		return r.Kind, nil
	}
	where := "(" + strings.Join(filters, ") OR (") + ")"
	var passes [2]bool
	for i, row := range [][]types.Value{r.Old, r.New} {
		if row == nil {
			continue
		}
		var err error
		if passes[i], err = p.host.Matches(where, t.own, row); err != nil {
			return 0, err
		}
	}
	switch was, is := passes[0], passes[1]; {
	case !was && !is:
		return 0, nil
	case r.Old == nil || r.New == nil || was == is:
		return r.Kind, nil
	case is:
		return changes.Insert, nil
	}
	return changes.Delete, nil
}

// describe sends what the consumer needs before a change of a table.
func (p *pgoutput) describe(t *published, lsn changes.LSN, emit Emit) {
	p.beginOnce(emit)
	if known := p.described[t.as.OID]; known == t || known != nil && known.sameAs(t) {
		return
	}
	p.described[t.as.OID] = t
	for _, c := range t.columns {
		if c.Declared >= firstUserType {
			b := binary.BigEndian.AppendUint32(append(p.buffer[:0], 'Y'), uint32(c.Declared))
			p.send(emit, lsn, appendString(appendSchema(b, c.BaseSchema), c.BaseName))
		}
	}
	b := binary.BigEndian.AppendUint32(append(p.buffer[:0], 'R'), t.as.OID)
	b = append(appendString(appendSchema(b, t.as.Schema), t.as.Name), t.as.Identity)
	b = binary.BigEndian.AppendUint16(b, uint16(len(t.columns)))
	for _, c := range t.columns {
		typmod := c.Typmod
		if c.Declared != c.Type {
			typmod = -1
		}
		b = appendString(append(b, byte(types.BoolValue(c.Key).Int64())), c.Name)
		b = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(b, uint32(c.Declared)), uint32(typmod))
	}
	p.send(emit, lsn, b)
}

// sameAs tells whether the consumer would be told the same of two tables, as of two partitions of one.
func (t *published) sameAs(other *published) bool {
	return t.as.Schema == other.as.Schema && t.as.Name == other.as.Name && t.as.Identity == other.as.Identity &&
		slices.EqualFunc(t.columns, other.columns, func(a, b changes.Column) bool {
			return a.Name == b.Name && a.Key == b.Key && a.Declared == b.Declared && a.Typmod == b.Typmod && a.BaseName == b.BaseName
		})
}

func noColumn(int) bool { return false }

func (p *pgoutput) appendRow(b []byte, t *published, row []types.Value, unchanged func(column int) bool) []byte {
	form := byte('t')
	if p.binary {
		form = 'b'
	}
	b = binary.BigEndian.AppendUint16(b, uint16(len(t.places)))
	for _, place := range t.places {
		if unchanged(place) {
			b = append(b, 'u')
			continue
		} else if row[place].IsNull() {
			b = append(b, 'n')
			continue
		}
		b = append(b, form, 0, 0, 0, 0)
		start := len(b)
		b = t.writer.append(b, row, place)
		binary.BigEndian.PutUint32(b[start-4:], uint32(len(b)-start))
	}
	return b
}

func appendString(b []byte, s string) []byte { return append(append(b, s...), 0) }

// appendSchema leaves out that of the system.
func appendSchema(b []byte, name string) []byte {
	if name == "pg_catalog" {
		name = ""
	}
	return appendString(b, name)
}

func appendInt64s(b []byte, numbers ...int64) []byte {
	for _, n := range numbers {
		b = binary.BigEndian.AppendUint64(b, uint64(n))
	}
	return b
}
