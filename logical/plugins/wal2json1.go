package plugins

import (
	"fmt"
	"slices"
	"strconv"

	"polyreme/logical/changes"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// decodeTransaction is Decode in wal2json's format 1, which has no TRUNCATE.
func (p *wal2json) decodeTransaction(r *changes.Record, emit Emit) error {
	switch {
	case r.Kind == changes.Truncate:
		return nil
	case r.Kind == changes.Begin:
		p.beginTransaction(&r.Transaction, true)
	case r.Kind == changes.Commit:
		p.endTransaction()
		p.flush(r.Transaction.End(), emit)
		return nil
	case r.Kind == changes.Message && !r.Transactional:
		p.beginTransaction(&r.Transaction, false)
		p.appendChange(r)
		p.endTransaction()
		p.flush(r.LSN, emit)
		return nil
	default:
		p.appendChange(r)
	}
	if p.chunks {
		p.flush(r.LSN, emit)
	} else if len(p.out) > transactionBytesMax {
		return pgerr.New(pgerr.ProgramLimitExceeded, "a transaction takes more than %d MB as one JSON object", transactionBytesMax>>20).
			WithHint("Use the option write-in-chunks, or format-version 2.")
	}
	return nil
}

func (p *wal2json) flush(lsn changes.LSN, emit Emit) {
	emit(lsn, p.out)
	p.out = p.out[:0]
}

func (p *wal2json) beginTransaction(t *changes.Transaction, known bool) {
	o := p.object(p.out[:0], 1)
	if known && p.xids {
		o.literal("xid", fmt.Sprint(t.Xid))
	}
	if known && p.lsns {
		o.text("nextlsn", t.End().String())
	}
	if known && p.timestamps {
		o.text("timestamp", string(appendTime(nil, p.host, t)))
	}
	if known && p.origins {
		o.literal("origin", fmt.Sprint(t.Origin.ID))
	}
	p.out, p.changes = append(o.name("change").b, '['), 0
}

func (p *wal2json) endTransaction() {
	switch {
	case !p.pretty:
		p.out = append(p.out, "]}"...)
	case p.chunks:
		p.out = append(p.out, "\t]\n}"...)
	default:
		p.out = append(p.out, "\n\t]\n}"...)
	}
}

func (p *wal2json) appendChange(r *changes.Record) {
	if p.pretty && !p.chunks {
		p.out = append(p.out, '\n')
	}
	if p.pretty {
		p.out = append(p.out, "\t\t"...)
	}
	if p.changes++; p.changes > 1 {
		p.out = append(p.out, ',')
	}
	o := p.object(p.out, 3)
	if r.Kind == changes.Message {
		o.text("kind", "message")
		o.message(r)
		p.out = o.end()
		return
	}
	table := r.Relation
	o.text("kind", actionNames[r.Kind])
	if p.names(o, table); r.New != nil {
		p.lists(o, "column", table, columnsOf(table, sentIn(r)), r.New)
	}
	if primary := columnsOf(table, isPrimary); p.keys && (table.Identity == 'd' || r.Kind != changes.Insert) && primary != nil {
		inner := p.object(o.name("pk").b, 4)
		p.lists(inner, "pk", table, primary, nil)
		o.b = inner.end()
	}
	if r.Kind != changes.Insert {
		key := identity(r)
		inner := p.object(o.name("oldkeys").b, 4)
		p.lists(inner, "key", table, slices.DeleteFunc(columnsOf(table, isKey), func(i int) bool { return key[i].IsNull() }), key)
		o.b = inner.end()
	}
	p.out = o.end()
}

// lists writes the names, types and values of some columns, each as an array whose name has a prefix. The row may be nil.
func (p *wal2json) lists(o *object, prefix string, table *changes.Relation, columns []int, row []types.Value) {
	list := func(wanted bool, name string, element func(b []byte, c *changes.Column) []byte) {
		if wanted {
			o.list(prefix+name, columns, func(b []byte, i int) []byte { return element(b, &table.Columns[i]) })
		}
	}
	list(true, "names", func(b []byte, c *changes.Column) []byte { return appendJSONString(b, c.Name) })
	list(p.types, "types", func(b []byte, c *changes.Column) []byte { return appendJSONString(b, p.typeName(c)) })
	list(p.typeOIDs && row != nil, "typeoids", func(b []byte, c *changes.Column) []byte { return fmt.Append(b, uint32(c.Declared)) })
	list(p.positions && prefix == "column", "positions", func(b []byte, c *changes.Column) []byte { return fmt.Append(b, c.Num) })
	list(p.notNull && prefix == "column", "optionals", func(b []byte, c *changes.Column) []byte { return strconv.AppendBool(b, !c.NotNull) })
	if row != nil {
		o.list(prefix+"values", columns, func(b []byte, i int) []byte { return p.appendValue(b, table, row, i) })
	}
}
