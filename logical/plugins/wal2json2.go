package plugins

import (
	"fmt"
	"strconv"

	"polyreme/logical/changes"
	"polyreme/pgsql/types"
)

// decodeRecord is Decode in wal2json's format 2.
func (p *wal2json) decodeRecord(r *changes.Record, emit Emit) {
	send := func(lsn changes.LSN, o *object) {
		p.out = o.end()
		emit(lsn, p.out)
	}
	switch t := &r.Transaction; r.Kind {
	case changes.Begin, changes.Commit:
		if !p.transactions {
			return
		}
		o := p.beginRecord(r, t.Commit)
		if p.lsns {
			o.text("nextlsn", t.End().String())
		}
		if r.Kind == changes.Commit {
			send(t.End(), o)
		} else {
			send(r.LSN, o)
		}
	case changes.Message:
		o := p.beginRecord(r, r.LSN)
		o.message(r)
		send(r.LSN, o)
	case changes.Truncate:
		for _, table := range r.Relations {
			if p.wants(r.Kind, table) {
				o := p.beginRecord(r, r.LSN)
				p.names(o, table)
				send(r.LSN, o)
			}
		}
	default:
		o, table := p.beginRecord(r, r.LSN), r.Relation
		if p.names(o, table); r.New != nil {
			p.columns(o, "columns", table, sentIn(r), r.New)
		}
		if r.Kind != changes.Insert {
			p.columns(o, "identity", table, isKey, identity(r))
		}
		if p.keys {
			p.columns(o, "pk", table, isPrimary, nil)
		}
		send(r.LSN, o)
	}
}

// beginRecord writes the members that all records have.
func (p *wal2json) beginRecord(r *changes.Record, lsn changes.LSN) *object {
	o, lone := p.object(p.out[:0], 0), r.Kind == changes.Message && !r.Transactional
	o.text("action", string(r.Kind))
	switch {
	case p.xids && lone:
		o.literal("xid", "null")
	case p.xids:
		o.literal("xid", fmt.Sprint(r.Transaction.Xid))
	}
	switch {
	case p.timestamps && lone:
		o.literal("timestamp", "null")
	case p.timestamps:
		o.text("timestamp", string(appendTime(nil, p.host, &r.Transaction)))
	}
	switch {
	case p.origins && lone:
		o.literal("origin", "null")
	case p.origins:
		o.literal("origin", fmt.Sprint(r.Transaction.Origin.ID))
	}
	if p.lsns {
		o.text("lsn", lsn.String())
	}
	return o
}

// columns writes an array with an object for each of some columns. The row may be nil.
func (p *wal2json) columns(o *object, name string, table *changes.Relation, wanted func(*changes.Column) bool, row []types.Value) {
	o.list(name, columnsOf(table, wanted), func(b []byte, i int) []byte {
		c, column := &table.Columns[i], p.object(b, 0)
		if column.text("name", c.Name); p.types {
			column.text("type", p.typeName(c))
		}
		if p.typeOIDs {
			column.literal("typeoid", fmt.Sprint(uint32(c.Declared)))
		}
		if row != nil {
			column.b = p.appendValue(column.name("value").b, table, row, i)
		}
		if p.notNull && name == "columns" {
			column.literal("optional", strconv.FormatBool(!c.NotNull))
		}
		if p.positions && name == "columns" {
			column.literal("position", fmt.Sprint(c.Num))
		}
		return column.end()
	})
}
