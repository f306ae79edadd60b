package console

import (
	"cmp"
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"polyreme/pgsql/types"
)

// column is one of a result.
type column struct {
	Name   string `json:"name"`
	Number bool   `json:"number"`
}

// sink takes what statements give.
type sink interface {
	begin(columns []column)
	row(values [][]byte) // nil is NULL
	complete(tag string)
	notice(text string)
}

// run has the session run a text, as psql would. The error is that of the statement that has failed.
func (s *session) run(ctx context.Context, sql string, to sink) (failure error) {
	s.Frontend().Send(&pgproto3.Query{String: sql})
	for err := s.Frontend().Flush(); ; {
		var message pgproto3.BackendMessage
		if err == nil {
			message, err = s.ReceiveMessage(ctx)
		}
		if err != nil {
			s.close()
			return cmp.Or(failure, err)
		}
		switch m := message.(type) {
		case *pgproto3.RowDescription:
			to.begin(columnsOf(m))
		case *pgproto3.DataRow:
			to.row(m.Values)
		case *pgproto3.CopyOutResponse:
			to.begin([]column{{Name: "line"}})
		case *pgproto3.CopyData:
			to.row([][]byte{m.Data})
		case *pgproto3.CopyInResponse:
			s.Frontend().Send(&pgproto3.CopyFail{Message: `the console has no data for it: use \copy in psql`})
			err = s.Frontend().Flush()
		case *pgproto3.CommandComplete:
			to.complete(string(m.CommandTag))
		case *pgproto3.NoticeResponse:
			to.notice(m.Severity + ": " + m.Message)
		case *pgproto3.ErrorResponse:
			failure = pgconn.ErrorResponseToPgError(m)
		case *pgproto3.ReadyForQuery:
			return failure
		}
	}
}

func columnsOf(m *pgproto3.RowDescription) []column {
	numbers := []types.OID{types.Int2OID, types.Int4OID, types.Int8OID, types.Float4OID, types.Float8OID, types.NumericOID, types.OidOID}
	columns := make([]column, len(m.Fields))
	for i, f := range m.Fields {
		columns[i] = column{string(f.Name), slices.Contains(numbers, types.OID(f.DataTypeOID))}
	}
	return columns
}

// What a page gets at most. The other rows are counted.
const (
	ownRowsMax    = 1000
	pageRowsMax   = 20_000
	valueBytesMax = 10_000
	gridBytesMax  = 4 << 20
	resultsMax    = 100
)

// grid is the answer to a query.
type grid struct {
	Results      []*result `json:"results"`
	Notices      []string  `json:"notices"`
	Error        *failure  `json:"error,omitempty"`
	Transaction  string    `json:"transaction"` // as ReadyForQuery has it: I, T or E
	Milliseconds float64   `json:"milliseconds"`

	current        *result
	rowsMax, bytes int
}

type result struct {
	Columns []column    `json:"columns"`
	Rows    [][]*string `json:"rows"`
	Count   int64       `json:"count"`
	Tag     string      `json:"tag"`
}

func (g *grid) begin(columns []column) { g.current = &result{Columns: columns, Rows: [][]*string{}} }

func (g *grid) row(values [][]byte) {
	r := g.current
	if r.Count++; len(r.Rows) == g.rowsMax || g.bytes > gridBytesMax {
		return
	}
	row := make([]*string, len(values))
	for i, v := range values {
		if g.bytes += 16 + min(len(v), valueBytesMax); v != nil {
			row[i] = new(shortened(v))
		}
	}
	r.Rows = append(r.Rows, row)
}

func shortened(text []byte) string {
	if len(text) <= valueBytesMax {
		return string(text)
	}
	return strings.ToValidUTF8(string(text[:valueBytesMax]), "") + "…"
}

func (g *grid) complete(tag string) {
	r := cmp.Or(g.current, &result{})
	if r.Tag, g.current = tag, nil; len(g.Results) == resultsMax {
		g.Results = g.Results[1:]
	}
	g.Results = append(g.Results, r)
}

func (g *grid) notice(text string) {
	if len(g.Notices) < resultsMax {
		g.Notices = append(g.Notices, shortened([]byte(text)))
	}
}

func (c *Console) query(w http.ResponseWriter, r *http.Request, asked *request) error {
	g := &grid{Results: []*result{}, Notices: []string{}, rowsMax: pageRowsMax}
	if asked.Own {
		g.rowsMax = ownRowsMax
	}
	if err := c.inSession(r, asked, func(ctx context.Context, s *session) error {
		began := time.Now()
		if err := s.run(ctx, asked.SQL, g); err != nil {
			g.Error = failureOf(err)
		}
		g.Milliseconds, g.Transaction = 1000*time.Since(began).Seconds(), string(s.TxStatus())
		return nil
	}); err != nil {
		return err
	}
	body, err := json.Marshal(g)
	return sendResult(w, body, err)
}

// sheet writes results as CSV while they come. What goes wrong with that ends the request, which cancels the statement.
type sheet struct {
	to      http.ResponseWriter
	csv     *csv.Writer // nil before the first row
	columns []column
	headed  bool
	record  []string
}

func (s *sheet) begin(columns []column) { s.columns, s.headed = columns, false }
func (s *sheet) notice(string)          {}

func (s *sheet) complete(string) {
	s.head()
	s.columns = nil
}

func (s *sheet) head() {
	if s.headed || s.columns == nil {
		return
	}
	if s.headed, s.record = true, s.record[:0]; s.csv == nil {
		s.to.Header().Set("Content-Type", "text/csv; charset=utf-8")
		s.to.Write([]byte("\uFEFF")) // by which spreadsheets know the encoding
		s.csv = csv.NewWriter(s.to)
	}
	for _, c := range s.columns {
		s.record = append(s.record, inert(c.Name))
	}
	s.csv.Write(s.record)
}

func (s *sheet) row(values [][]byte) {
	s.head()
	for i, v := range values {
		if s.record[i] = string(v); !s.columns[i].Number {
			s.record[i] = inert(s.record[i])
		}
	}
	s.csv.Write(s.record)
}

// inert keeps a spreadsheet from taking a text for a formula.
func inert(text string) string {
	if trimmed := strings.TrimLeft(text, " \t\r\n"); trimmed != "" && strings.ContainsRune("=+-@", rune(trimmed[0])) {
		return "'" + text
	}
	return text
}

func (c *Console) csv(w http.ResponseWriter, r *http.Request, asked *request) error {
	to := &sheet{to: w}
	err := c.inSession(r, asked, func(ctx context.Context, s *session) error { return s.run(ctx, asked.SQL, to) })
	switch {
	case to.csv == nil:
		return cmp.Or(err, errors.New("the statement has run, but gives no rows to save"))
	case err != nil:
		panic(http.ErrAbortHandler) // so that a part of the rows is not taken for all
	}
	to.csv.Flush()
	return nil
}

// plan explains a statement without running it. Its parameters are NULL.
func (c *Console) plan(w http.ResponseWriter, r *http.Request, asked *request) error {
	var plan []byte
	err := c.inSession(r, asked, func(ctx context.Context, s *session) error {
		statement, err := s.Prepare(ctx, "", "EXPLAIN (FORMAT JSON) "+asked.SQL, nil) // which takes no second statement
		if err != nil {
			return err
		}
		result := s.ExecPrepared(ctx, "", make([][]byte, len(statement.ParamOIDs)), nil, nil).Read()
		for _, row := range result.Rows {
			plan = append(plan, row[0]...)
		}
		return result.Err
	})
	return sendResult(w, plan, err)
}
