package regress

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"time"
)

// answerLimit is the longest wait for an answer of Polyreme. One statement of stats sleeps for 30 seconds.
const answerLimit = 2 * time.Minute

// A player sends recorded requests to a server.
type player struct {
	addr    string
	conn    *stream // nil when the server has ended the connection
	startup []byte
	status  byte
	numbers *translation
}

// play sends one request. An error means that no answer came: the server hangs, or the
// connection is lost.
func (p *player) play(e Exchange) (Answer, error) {
	if e.Connect {
		p.startup = e.Request
		return p.connect()
	}
	if p.conn == nil {
		if _, err := p.connect(); err != nil {
			return Answer{}, err
		}
	}
	if e.Request[0] == 'Q' {
		return p.ask(query(p.numbers.translate(e.SQL)), e.Copies)
	}
	return p.ask(e.Request, e.Copies)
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

func query(sql string) []byte {
	message := binary.BigEndian.AppendUint32([]byte{'Q'}, uint32(len(sql)+5))
	return append(append(message, sql...), 0)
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
