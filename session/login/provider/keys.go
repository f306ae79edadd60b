package provider

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/go-jose/go-jose/v4"

	"polyreme/pgsql/auth/hba"
)

const (
	// keysFresh is after how long the keys of an issuer are fetched again. So a key that it has withdrawn stops working.
	keysFresh = 10 * time.Minute
	// keysUsable is for how long the keys still serve while their issuer is down.
	keysUsable = 24 * time.Hour
	// fetchPause is the least time between two fetches. Anybody can send a token that names an unknown key.
	fetchPause = 5 * time.Second

	documentBytesMax = 1 << 20
)

// keySet is what a node knows of the keys of one issuer.
type keySet struct {
	turn chan struct{} // is held by the login that fetches
	last atomic.Pointer[fetched]
}

// fetched is the state after a fetch. It is replaced, and never changed.
type fetched struct {
	keys       []jose.JSONWebKey
	got, tried time.Time // when the keys came; when the last fetch ended
	failure    error     // of that fetch
}

// usable returns the keys that may have signed a token which names one by its id, or names none.
func (f *fetched) usable(id string) []jose.JSONWebKey {
	return slices.DeleteFunc(slices.Clone(f.keys), func(k jose.JSONWebKey) bool { return time.Since(f.got) > keysUsable || id != "" && k.KeyID != id })
}

// keysOf returns the keys of an issuer for an id. A login for which the node has a key never waits for the fetch of another login.
func (p *Providers) keysOf(ctx context.Context, issuer, id string) ([]jose.JSONWebKey, error) {
	s := entry(p, &p.keySets, issuer, func() *keySet {
		s := &keySet{turn: make(chan struct{}, 1)}
		s.last.Store(new(fetched))
		return s
	})
	last := s.last.Load()
	if known := last.usable(id); len(known) == 0 {
		select {
		case s.turn <- struct{}{}:
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	} else if time.Since(last.got) < keysFresh {
		return known, nil
	} else {
		select {
		case s.turn <- struct{}{}:
		default:
			return known, nil
		}
	}
	defer func() { <-s.turn }()
	if last = s.last.Load(); time.Since(last.tried) >= fetchPause {
		keys, err := p.fetchKeys(ctx, issuer)
		if last = (&fetched{last.keys, last.got, time.Now(), err}); err == nil {
			last.keys, last.got = keys, last.tried
		}
		s.last.Store(last)
	}
	keys := last.usable(id)
	if len(keys) == 0 && last.failure != nil {
		return nil, fmt.Errorf("fetch the keys of %s: %w", issuer, last.failure)
	}
	return keys, nil
}

// DiscoveryURL returns where an issuer describes itself (OpenID Connect Discovery §4).
func DiscoveryURL(issuer string) string {
	return strings.TrimSuffix(issuer, "/") + "/.well-known/openid-configuration"
}

func (p *Providers) fetchKeys(ctx context.Context, issuer string) (keys []jose.JSONWebKey, _ error) {
	ctx, done := context.WithTimeout(ctx, answerLimit)
	defer done()
	var described struct {
		Issuer string `json:"issuer"`
		Keys   string `json:"jwks_uri"`
	}
	var set struct{ Keys []json.RawMessage }
	if err := p.fetchJSON(ctx, DiscoveryURL(issuer), &described); err != nil {
		return nil, err
	} else if described.Issuer != issuer {
		return nil, fmt.Errorf("it calls itself %q: the option issuer must be exactly that", described.Issuer)
	} else if err := p.fetchJSON(ctx, described.Keys, &set); err != nil {
		return nil, err
	}
	for _, text := range set.Keys {
		var key jose.JSONWebKey
		if json.Unmarshal(text, &key) == nil && key.IsPublic() && key.Use != "enc" { // A key of an unknown type spoils no other.
			keys = append(keys, key)
		}
	}
	return keys, nil
}

// fetchJSON follows no redirection, and uses no proxy.
func (p *Providers) fetchJSON(ctx context.Context, url string, document any) error {
	if !hba.IsSafeURL(url) {
		return fmt.Errorf("%q does not begin with https://", url)
	}
	config, err := p.Files.tlsConfig()
	request, err2 := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err := errors.Join(err, err2); err != nil {
		return err
	}
	transport := &http.Transport{
		TLSClientConfig: config, DisableKeepAlives: true, TLSHandshakeTimeout: answerLimit,
		DialContext: func(_ context.Context, _, addr string) (net.Conn, error) { return p.Dial(ctx, addr) },
	}
	answer, err := transport.RoundTrip(request)
	if err != nil {
		return fmt.Errorf("get %s: %w", url, err)
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return fmt.Errorf("%s answers with the status %d", url, answer.StatusCode)
	}
	if err := json.NewDecoder(io.LimitReader(answer.Body, documentBytesMax)).Decode(document); err != nil {
		return fmt.Errorf("read %s: %w", url, err)
	}
	return nil
}
