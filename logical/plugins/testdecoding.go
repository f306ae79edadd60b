package plugins

import (
	"bytes"
	"fmt"

	"polyreme/logical/changes"
	"polyreme/pgsql/parse/quote"
	"polyreme/pgsql/types"
)

// testDecoding writes a line for each record.
// https://www.postgresql.org/docs/15/test-decoding.html
type testDecoding struct {
	host                     Host
	path                     []string
	xids, timestamps, binary bool
	onlyLocal                bool
	writers                  versions[*columnWriter]
	line, value              []byte
}

func newTestDecoding(host Host, options []Option) (Plugin, error) {
	p := &testDecoding{host: host, path: host.SearchPath(), xids: true, writers: versions[*columnWriter]{}}
	// The stream has no empty transactions, no rows of rewrites, and none of transactions in progress, so three options change nothing.
	flags := map[string]*bool{
		"include-xids": &p.xids, "include-timestamp": &p.timestamps, "force-binary": &p.binary,
		"skip-empty-xacts": new(bool), "include-rewrites": new(bool), "stream-changes": new(bool), "only-local": &p.onlyLocal,
	}
	for _, o := range options {
		flag := flags[o.Name]
		if flag == nil {
			return nil, o.unknown()
		}
		var err error
		if *flag, err = o.Boolean(); err != nil {
			return nil, err
		}
	}
	return p, nil
}

func (p *testDecoding) Binary() bool { return p.binary }

func (p *testDecoding) Decode(r *changes.Record, emit Emit) error {
	if p.onlyLocal && r.Transaction.Origin.ID != 0 {
		return nil
	}
	b, lsn := p.line[:0], r.LSN
	switch r.Kind {
	case changes.Begin:
		b = p.appendXid(append(b, "BEGIN"...), r)
	case changes.Commit:
		if b, lsn = p.appendXid(append(b, "COMMIT"...), r), r.Transaction.End(); p.timestamps {
			b = append(appendTime(append(b, " (at "...), p.host, &r.Transaction), ')')
		}
	case changes.Message:
		b = fmt.Appendf(b, "message: transactional: %d prefix: %s, sz: %d content:%s", types.BoolValue(r.Transactional).Int64(), r.Prefix, len(r.Content), r.Content)
	case changes.Truncate:
		b = appendTruncate(b, r)
	default:
		b = p.appendChange(b, r)
	}
	p.line = b
	emit(lsn, b)
	return nil
}

func (p *testDecoding) appendXid(b []byte, r *changes.Record) []byte {
	if !p.xids {
		return b
	}
	return fmt.Appendf(b, " %d", r.Transaction.Xid)
}

func appendName(b []byte, r *changes.Relation) []byte {
	return fmt.Appendf(b, "%s.%s", quote.Ident(r.Schema), quote.Ident(r.Name))
}

func appendTruncate(b []byte, r *changes.Record) []byte {
	b = append(b, "table "...)
	for i, table := range r.Relations {
		if i > 0 {
			b = append(b, ", "...)
		}
		b = appendName(b, table)
	}
	if r.Restarts {
		return append(b, ": TRUNCATE: restart_seqs"...)
	}
	return append(b, ": TRUNCATE: (no-flags)"...)
}

func (p *testDecoding) appendChange(b []byte, r *changes.Record) []byte {
	b = appendName(append(b, "table "...), r.Relation)
	switch {
	case r.Kind == changes.Insert:
		b = append(b, ": INSERT:"...)
	case r.Kind == changes.Delete && r.Old == nil:
		return append(b, ": DELETE: (no-tuple-data)"...)
	case r.Kind == changes.Delete:
		return p.appendRow(append(b, ": DELETE:"...), r, false)
	case r.Old == nil:
		b = append(b, ": UPDATE:"...)
	default:
		b = append(p.appendRow(append(b, ": UPDATE: old-key:"...), r, false), " new-tuple:"...)
	}
	return p.appendRow(b, r, true)
}

func (p *testDecoding) appendRow(b []byte, r *changes.Record, isNew bool) []byte {
	table, row := r.Relation, r.Old
	if isNew {
		row = r.New
	}
	w := p.writers.of(table, func() *columnWriter { return newColumnWriter(p.host, table, types.TextEncoder) })
	for i, c := range table.Columns {
		if row[i].IsNull() && !isNew {
			continue
		}
		switch b = fmt.Appendf(b, " %s[%s]:", quote.Ident(c.Name), qualified(p.path, &c, c.TypeName)); {
		case isNew && r.LeavesOut(i):
			b = append(b, "unchanged-toast-datum"...)
		case row[i].IsNull():
			b = append(b, "null"...)
		case isNumber(c.Declared):
			b = w.append(b, row, i)
		case c.Declared == types.BoolOID:
			b = fmt.Append(b, row[i].Bool())
		case c.Declared == types.BitOID || c.Declared == types.VarbitOID:
			b = append(w.append(append(b, "B'"...), row, i), '\'')
		default:
			p.value = w.append(p.value[:0], row, i)
			b = append(append(append(b, '\''), bytes.ReplaceAll(p.value, []byte("'"), []byte("''"))...), '\'')
		}
	}
	return b
}
