package session

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sort"
	"unicode/utf8"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/pgsql/types/charset"
	"polyreme/pgwire"
	"polyreme/pgwire/copyfmt"
	"polyreme/pgwire/pgerr"
	"polyreme/txn"
	"polyreme/txn/plans"
)

const (
	// copyBatchBytes is how much data is handed over at once.
	copyBatchBytes = 512 << 10
	// copyTextsMax is of how many rows the text is kept for errors, and copyLinesMax of how many the line.
	copyTextsMax = 1000
	copyLinesMax = 1 << 20
)

// copy runs COPY FROM STDIN or COPY TO STDOUT.
func (s *Session) copy(ctx context.Context, p *portal, last bool, r *pgwire.Reply) error {
	if err := s.client.FlushBefore(ctx, &p.Portal); err != nil {
		return err
	}
	if err := s.client.Admit(ctx, &p.Portal); err != nil {
		return err
	}
	defer s.copying.Store(nil)
	if !p.Plan.Copy.From {
		return s.copyOut(ctx, p, r)
	}
	if !p.Plan.Temporary {
		if err := s.client.CheckWritable("COPY FROM"); err != nil {
			return err
		}
	}
	if s.client.Tx() == nil && !last {
		s.client.Begin(txn.Implicit)
	}
	return s.copyIn(ctx, p, r)
}

// checkFreeze refuses the option FREEZE where PostgreSQL does. It has no other effect.
func (s *Session) checkFreeze(p *plans.Plan) error {
	switch table, tx := p.Copy.Relation, s.client.Tx(); {
	case !p.Copy.Freeze:
	case table.Key != nil:
		return pgerr.New(pgerr.FeatureNotSupported, "cannot perform COPY FREEZE on a partitioned table")
	case tx == nil || !tx.Renewed(table):
		return pgerr.New(pgerr.ObjectNotInPrerequisiteState, "cannot perform COPY FREEZE because the table was not created or truncated in the current subtransaction")
	}
	return nil
}

// wireFormat gives the overall format of a COPY.
func wireFormat(c *plan.CopyPlan) int16 {
	if c.Format == plan.CopyBinary {
		return pgwire.FormatBinary
	}
	return pgwire.FormatText
}

func copyOptions(c *plan.CopyPlan) copyfmt.Options {
	o := copyfmt.Options{
		Delimiter: c.Delimiter, Null: c.Null, Default: c.Default, Quote: c.Quote, Escape: c.Escape,
		ForceQuote: c.ForceQuote, ForceNotNull: c.ForceNot, ForceNull: c.ForceNull,
	}
	switch c.Format {
	case plan.CopyCSV:
		o.Format = copyfmt.CSV
	case plan.CopyBinary:
		o.Format = copyfmt.Binary
	}
	switch {
	case c.HeaderOnly:
		o.Header = copyfmt.MatchHeader
	case c.Header:
		o.Header = copyfmt.SkipHeader
	}
	return o
}

// copyIn takes the client's rows. They all take effect or none.
func (s *Session) copyIn(ctx context.Context, p *portal, r *pgwire.Reply) error {
	c := p.Plan.Copy
	names := make([]string, len(c.Columns))
	for i := range names {
		names[i] = c.Columns[i].Name
	}
	options := copyOptions(c)
	options.LoneMarker = p.Plan.Catalog.Level.Has(level.Refusals)
	l := &copyLoader{
		load: s.client.Load(&p.Portal), plan: c, from: cmp.Or(c.Encoding, r.Encoding), binary: c.Format == plan.CopyBinary,
		decoder: copyfmt.NewDecoder(options, names), env: new(txn.Input).Begin(ctx, s.client).Metered(s.client.ValueEnv(p.Plan.Catalog)),
		notice: func(e *pgerr.Error) { s.notice(e, r) },
	}
	var received int64
	s.reportCopy(c, 0, 0)
	in := r.CopyIn(wireFormat(c), len(c.Columns))
	defer l.load.Close()
	if err := s.checkFreeze(p.Plan); err != nil {
		return err
	}
	for last := false; !last; {
		piece, err := in.Next()
		if last = errors.Is(err, io.EOF); last || err == nil {
			err = l.feed(piece, last)
		}
		if err != nil {
			return err
		}
		if err := l.take(); err != nil {
			return err
		}
		received += int64(len(piece))
		s.reportCopy(c, received, l.rows)
		if err := context.Cause(ctx); err != nil {
			return err
		}
	}
	if err := l.finish(ctx); err != nil {
		return err
	}
	r.CommandCompleteCount("COPY", l.rows)
	return nil
}

// copyLoader turns rows of text into values.
type copyLoader struct {
	load    *txn.Load
	plan    *plan.CopyPlan
	binary  bool
	from    *charset.Encoding
	begun   []byte // of a line that is not converted yet
	decoder copyfmt.Decoder
	env     *types.Env
	notice  func(*pgerr.Error)

	rejected int64 // rows that ON_ERROR has skipped
	rows     int64
	params   []types.Value // of the rows that are handed over next
	sets     int           // how many these are
	memory   []byte        // that the params refer to

	// For the errors of constraints, which come when all rows have arrived:
	lines []rowLine // of the first row, and of each that is not in the line after the one before
	texts []string  // the beginnings of the first rows
}

// rowLine is the line that a row ends in. Both count from 1.
type rowLine struct{ row, line int }

// feed gives the decoder a piece of data. Lines are converted as a whole: a character may be in two pieces.
func (l *copyLoader) feed(piece []byte, last bool) error {
	if l.from.Converts() && !l.binary {
		end := bytes.LastIndexAny(piece, "\r\n") + 1
		if end == 0 && !last && len(l.begun) < types.ValueBytesMax {
			l.begun = append(l.begun, piece...)
			return nil
		}
		lines, err := l.from.Decode(append(l.begun, piece[:end]...))
		if err != nil {
			return err
		}
		l.begun, piece = append(l.begun[:0], piece[end:]...), lines
	}
	if l.decoder.Feed(piece); last {
		l.decoder.End()
	}
	return nil
}

// take parses the rows that have arrived.
func (l *copyLoader) take() error {
	for {
		fields, err := l.decoder.Next()
		if err != nil {
			if err := l.refuseLine(err, fields); err != nil {
				return err
			}
			continue
		}
		if fields == nil {
			return nil
		}
		if len(l.memory)+8*len(l.params) >= copyBatchBytes {
			if err := l.flush(); err != nil {
				return err
			}
		}
		if err := l.add(fields); err != nil {
			return err
		}
	}
}

// refuseLine is for a line that the decoder refuses. As in PostgreSQL, a bad value counts before the columns that are missing after
// it, and so ON_ERROR may skip the line.
func (l *copyLoader) refuseLine(err error, fields []copyfmt.Field) error {
	for i := 0; i < len(fields) && len(fields) < len(l.plan.Columns); i++ {
		if _, bad := l.value(i, fields[i]); bad != nil && !fields[i].IsDefault() {
			return l.reject(bad, i, fields[i])
		}
	}
	return l.where(err, -1, nil)
}

// add converts the fields of a row to parameters.
func (l *copyLoader) add(fields []copyfmt.Field) error {
	begin := len(l.params)
	for i, field := range fields {
		if field.IsDefault() {
			if field = nil; !slices.Contains(l.plan.Defaulted, i) {
				return l.where(pgerr.New(pgerr.BadCopyFileFormat, "unexpected default marker in COPY data").
					WithDetail("Column \"%s\" has no default value.", l.plan.Columns[i].Name), -1, nil)
			}
		}
		v, err := l.value(i, field)
		if err != nil {
			l.params = l.params[:begin]
			return l.reject(err, i, field)
		}
		l.params = append(l.params, v)
	}
	for _, i := range l.plan.Defaulted {
		l.params = append(l.params, types.BoolValue(fields[i].IsDefault()))
	}
	l.sets++
	l.rows++
	l.noteRow()
	return nil
}

// reject is for a field that is no value of its column. It returns nil where ON_ERROR skips the row.
func (l *copyLoader) reject(err error, column int, field copyfmt.Field) error {
	if !l.plan.SkipsErrors || !types.IsBadInput(err) || types.CheckUTF8(field) != nil {
		return l.where(err, column, field)
	}
	if l.rejected++; l.plan.Verbosity == "verbose" {
		e := copyNotice("skipping row due to data type incompatibility at line %d for column \"%s\": \"%s\"",
			l.decoder.Line(), l.plan.Columns[column].Name, clip(field))
		e.Where = "COPY " + l.plan.Relation.Name
		l.notice(e)
	}
	if limit := l.plan.RejectLimit; limit > 0 && l.rejected > limit {
		return l.where(pgerr.New(pgerr.InvalidTextRepresentation, "skipped more than REJECT_LIMIT (%d) rows due to data type incompatibility", limit), column, field)
	}
	return nil
}

func copyNotice(format string, args ...any) *pgerr.Error {
	e := pgerr.New(pgerr.SuccessfulCompletion, format, args...)
	e.Severity = "NOTICE"
	return e
}

// noteRow keeps the place of the last row.
func (l *copyLoader) noteRow() {
	if row := int(l.rows); len(l.lines) < copyLinesMax && (row == 1 || l.lineOf(row) != l.decoder.Line()) {
		l.lines = append(l.lines, rowLine{row, l.decoder.Line()})
	}
	if !l.binary && len(l.texts) < copyTextsMax {
		l.texts = append(l.texts, clip(l.decoder.Record()))
	}
}

func (l *copyLoader) lineOf(row int) int {
	at := l.lines[sort.Search(len(l.lines), func(i int) bool { return l.lines[i].row > row })-1]
	return at.line + row - at.row
}

// atRow adds the place in the data to the error of a constraint or a trigger. As in PostgreSQL, foreign keys have none.
func (l *copyLoader) atRow(err error) error {
	e := *pgerr.From(err)
	if e.Row == 0 || e.Row > int(l.rows) || e.Code == pgerr.ForeignKeyViolation || len(l.lines) == copyLinesMax && e.Row > l.lines[copyLinesMax-1].row {
		return err
	}
	if e.Where != "" {
		e.Where += "\n"
	}
	e.Where += fmt.Sprintf("COPY %s, line %d", l.plan.Relation.Name, l.lineOf(e.Row))
	// PostgreSQL has forgotten the text when it stores keys, unless a trigger has made it store one row at a time.
	single := slices.ContainsFunc(l.plan.Relation.Triggers, func(t *catalog.Trigger) bool {
		return t.Type.Has(catalog.OnInsert) && t.Type.Has(catalog.ForEachRow) && t.Type.Has(catalog.Before|catalog.InsteadOf)
	})
	if e.Row <= len(l.texts) && (e.Code != pgerr.UniqueViolation || single) {
		e.Where += ": \"" + l.texts[e.Row-1] + "\""
	}
	return &e
}

// value converts a field to storage form, in memory of its own.
func (l *copyLoader) value(i int, field copyfmt.Field) (types.Value, error) {
	if field == nil {
		return types.Value{}, nil
	}
	column := &l.plan.Columns[i]
	if cap(l.memory)-len(l.memory) < len(field) {
		l.memory = make([]byte, 0, max(copyBatchBytes+copyBatchBytes/4, len(field)))
	}
	at := len(l.memory)
	l.memory = append(l.memory, field...)
	own := l.memory[at:len(l.memory):len(l.memory)]
	if l.binary && l.from.Converts() {
		var err error
		if own, err = convert(l.from.Decode, column.Type, pgwire.FormatBinary, own); err != nil {
			return types.Value{}, err
		}
	}
	if l.binary {
		return types.ParseBinary(column.Type, column.Typmod, own, l.env)
	}
	if err := types.CheckUTF8(own); err != nil {
		return types.Value{}, err
	}
	return types.ParseText(column.Type, column.Typmod, own, l.env)
}

// where adds the place in the data to an error.
func (l *copyLoader) where(err error, column int, field copyfmt.Field) error {
	e := *pgerr.From(err)
	e.Where = fmt.Sprintf("COPY %s, line %d", l.plan.Relation.Name, l.decoder.Line())
	shown := []byte(field)
	if column >= 0 {
		e.Where += ", column " + l.plan.Columns[column].Name
	} else {
		shown = l.decoder.Record()
	}
	if shown != nil && !l.binary && utf8.Valid(shown) {
		e.Where += ": \"" + clip(shown) + "\""
	}
	return &e
}

// clip cuts data shown in a message to PostgreSQL's length, between characters.
func clip(data []byte) string {
	const shownMax = 100 // bytes
	if len(data) <= shownMax {
		return string(data)
	}
	n := shownMax
	for n > 0 && !utf8.RuneStart(data[n]) {
		n--
	}
	return string(data[:n]) + "..."
}

// flush hands over the rows so far.
func (l *copyLoader) flush() error {
	if l.sets == 0 {
		return nil
	}
	if err := l.load.Add(l.params, l.sets); err != nil {
		return err
	}
	l.params, l.memory, l.sets = l.params[:0], l.memory[:0], 0
	return nil
}

// finish lets the rows take effect.
func (l *copyLoader) finish(ctx context.Context) error {
	if err := l.flush(); err != nil {
		return err
	}
	skipped, err := l.load.Finish(ctx)
	if err != nil {
		return l.atRow(err)
	}
	switch l.rows -= skipped; {
	case l.rejected == 0 || l.plan.Verbosity == "silent":
	case l.rejected == 1:
		l.notice(copyNotice("1 row was skipped due to data type incompatibility"))
	default:
		l.notice(copyNotice("%d rows were skipped due to data type incompatibility", l.rejected))
	}
	return nil
}
