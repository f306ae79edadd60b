package parse

import (
	"iter"

	"polyreme/pgsql/parse/ast"
)

// keptBytesMax is how far into a text statements may begin whose trees are all kept.
const keptBytesMax = 1 << 20

// Script is a text of any number of statements that has no syntax error. Trees take many times
// the memory of their text, so those of a long script are made again when they are needed.
type Script struct {
	Count int           // of the statements
	Kept  []ast.RawStmt // the first of them, and at least one if there is one

	options Options
	sql     string
}

// ParseScript is Parse for a text that may be very long.
func (o Options) ParseScript(sql string) (Script, error) {
	s := Script{options: Options{BackslashEscapes: o.BackslashEscapes}, sql: sql}
	err := o.run(sql, func(p *parser) {
		for raw := range p.statements {
			if s.Count++; s.Count == 1 || raw.Start < keptBytesMax {
				s.Kept = append(s.Kept, raw)
			}
		}
	})
	return s, err
}

// All gives the statements in their order, with their numbers from 0.
func (s Script) All() iter.Seq2[int, ast.RawStmt] {
	return func(yield func(int, ast.RawStmt) bool) {
		for i, raw := range s.Kept {
			if !yield(i, raw) {
				return
			}
		}
		if len(s.Kept) == s.Count {
			return
		}
		i := 0
		err := s.options.run(s.sql, func(p *parser) {
			p.statements(func(raw ast.RawStmt) bool {
				i++
				return i <= len(s.Kept) || yield(i-1, raw)
			})
		})
		if err != nil {
			panic("a text that was parsed cannot be parsed again: " + err.Error())
		}
	}
}
