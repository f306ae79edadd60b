package console

import (
	"crypto/rand"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	loginsMax = 64
	loginIdle = 30 * time.Minute
)

// login is somebody at the console. It keeps the password, since each of its sessions has to be let in.
type login struct {
	user, password string
	idle           *time.Timer
	// own is the session of the query page, and pages that of all others.
	own, pages slot
}

type logins struct {
	mu      sync.Mutex // guards byToken, which is nil after endAll
	byToken map[string]*login
}

func tokenOf(r *http.Request) string {
	return strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")
}

// of returns the login of a request.
func (all *logins) of(r *http.Request) (*login, error) {
	all.mu.Lock()
	defer all.mu.Unlock()
	l := all.byToken[tokenOf(r)]
	if l == nil {
		return nil, refusal{http.StatusUnauthorized, "log in first"}
	}
	l.idle.Reset(loginIdle)
	return l, nil
}

func (all *logins) add(l *login) (token string, err error) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.byToken == nil || len(all.byToken) >= loginsMax {
		return "", refusal{http.StatusServiceUnavailable, "too many are logged in to the console of this node: use that of another"}
	}
	token = rand.Text()
	all.byToken[token], l.idle = l, time.AfterFunc(loginIdle, func() { all.end(token) })
	return token, nil
}

func (all *logins) end(token string) {
	all.mu.Lock()
	l := all.byToken[token]
	delete(all.byToken, token)
	all.mu.Unlock()
	if l != nil {
		l.end()
	}
}

func (all *logins) endAll() {
	all.mu.Lock()
	ended := slices.Collect(maps.Values(all.byToken))
	all.byToken = nil
	all.mu.Unlock()
	for _, l := range ended {
		l.end()
	}
}

func (l *login) end() {
	l.idle.Stop()
	l.own.end()
	l.pages.end()
}

func (c *Console) logIn(w http.ResponseWriter, r *http.Request, asked *request) error {
	l := &login{user: asked.User, password: asked.Password, own: newSlot(), pages: newSlot()}
	s, err := c.connect(r, l, asked)
	if err != nil {
		return err
	}
	s.close()
	token, err := c.logins.add(l)
	if err != nil {
		return err
	}
	body, err := json.Marshal(token)
	return sendResult(w, body, err)
}

func (c *Console) logOut(w http.ResponseWriter, r *http.Request, _ *request) error {
	c.logins.end(tokenOf(r))
	return sendResult(w, []byte("null"), nil)
}
