package regress

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"regexp"
	"strings"
	"time"
)

// answerLimit is the longest wait for an answer of Polyreme.
const answerLimit = 20 * time.Second

// A player sends recorded requests to a server.
type player struct {
	addr    string
	conn    *stream // nil when the server has ended the connection
	startup []byte
	status  byte
	oids    map[string]string // PostgreSQL's OIDs of objects that the server has, too
}

// play sends one request. An error means that no answer came: the server hangs, or the
// connection is lost.
func (p *player) play(e Exchange) (Answer, error) {
	if e.Connect {
		p.startup = e.Request
		return p.connect()
	}
	if strings.HasPrefix(e.SQL, "SELECT wait_for_hot_stats()") { // It counts as unanswered, without the wait.
		return Answer{}, errors.New("the statement waits 30 seconds for a heap-only tuple, and Polyreme has none")
	}
	if p.conn == nil {
		if _, err := p.connect(); err != nil {
			return Answer{}, err
		}
	}
	return p.ask(p.request(e), e.Copies)
}

func (p *player) connect() (Answer, error) {
	p.close()
	conn, err := net.DialTimeout("tcp", p.addr, answerLimit)
	if err != nil {
		return Answer{}, err
	}
	p.conn = newStream(conn)
	return p.ask(p.startup, nil)
}

func (p *player) close() {
	if p.conn != nil {
		p.conn.Close()
		p.conn = nil
	}
	p.status = 0
}

func (p *player) ask(request []byte, copies [][]byte) (Answer, error) {
	if _, err := p.conn.Write(request); err != nil {
		p.close()
		return Answer{}, err
	}
	a, err := p.conn.answer(answerLimit, nil, func() error {
		data := []byte("f\x00\x00\x00\x05\x00") // CopyFail
		if len(copies) > 0 {
			data, copies = copies[0], copies[1:]
		}
		_, err := p.conn.Write(data)
		return err
	})
	if err != nil {
		p.close()
		if a.Code != "" && errors.Is(err, io.EOF) {
			err = nil // FATAL is an answer
		}
		return a, err
	}
	p.status = a.Status
	return a, nil
}

var writtenOID = regexp.MustCompile(`\b\d{4,10}\b`)

// oidIn tells whether a number in a statement is an OID that psql has asked for: in \d's
// own queries, or one that PostgreSQL has given to a user's object.
func oidIn(sql, number string) bool {
	return len(number) >= 5 && number >= "16384" || strings.Contains(sql, "pg_catalog.")
}

// request returns the messages with the server's OIDs: \d asks for the OID of a table
// and then for what belongs to it.
func (p *player) request(e Exchange) []byte {
	if e.Request[0] != 'Q' {
		return e.Request
	}
	return query(writtenOID.ReplaceAllStringFunc(e.SQL, func(number string) string {
		if ours := p.oids[number]; ours != "" && oidIn(e.SQL, number) {
			return ours
		}
		return number
	}))
}

func query(sql string) []byte {
	message := binary.BigEndian.AppendUint32([]byte{'Q'}, uint32(len(sql)+5))
	return append(append(message, sql...), 0)
}

var quotedOID = regexp.MustCompile(`'(\d{5,10})'`)

// unknownOID tells whether psql asks for an object by the OID that it has in PostgreSQL,
// and that the server has not shown.
func (p *player) unknownOID(sql string) bool {
	if !strings.Contains(sql, "pg_catalog.") {
		return false
	}
	for _, m := range quotedOID.FindAllStringSubmatch(sql, -1) {
		if p.oids[m[1]] == "" {
			return true
		}
	}
	return false
}

const oidType = 26

// learn notes which OIDs stand for the same object.
func (p *player) learn(want, got Answer) {
	for i, w := range want.Results {
		if i >= len(got.Results) || len(w.Rows) != len(got.Results[i].Rows) {
			return
		}
		for r, row := range w.Rows {
			other := got.Results[i].Rows[r]
			if len(row) != len(other) || len(row) != len(w.Types) {
				return
			}
			found := map[string]string{}
			for c, v := range row {
				if w.Types[c] == oidType {
					found[strings.TrimPrefix(v, "=")] = strings.TrimPrefix(other[c], "=")
				} else if v != other[c] {
					clear(found) // another object
					break
				}
			}
			maps.Copy(p.oids, found)
		}
	}
}

// follow brings the server's transaction into the state of PostgreSQL's, so that the
// next statement says something. It tells whether the server has lost a transaction
// that PostgreSQL has not.
func (p *player) follow(status byte) (lost bool, err error) {
	if p.status == status || p.status == 0 || status == 0 {
		return false, nil
	}
	var statements []string
	if p.status != 'I' {
		statements = append(statements, "ROLLBACK")
		lost = status == 'T'
	}
	if status != 'I' {
		statements = append(statements, "BEGIN")
	}
	if status == 'E' {
		statements = append(statements, "SELECT 1/0")
	}
	for _, sql := range statements {
		if _, err := p.ask(query(sql), nil); err != nil {
			return lost, fmt.Errorf("%s: %w", sql, err)
		}
	}
	return lost, nil
}
