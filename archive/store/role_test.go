package store

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"polyreme/archive/location"
)

// cloud is STS, the agent of a container, the metadata service and S3 in one server on loopback. Each test names it as the
// endpoint of all of them before it opens a store.
type cloud struct {
	*httptest.Server
	env    map[string]string
	issued atomic.Int64 // counts the credentials, and is a part of the last
	asked  atomic.Int64 // counts the requests that are not for S3
	life   atomic.Int64 // is that of the next credentials, in nanoseconds
	down   atomic.Bool
}

func newCloud(t *testing.T) *cloud {
	c, mux, token := new(cloud), http.NewServeMux(), filepath.Join(t.TempDir(), "token")
	c.life.Store(int64(time.Hour))
	const asJSON = `{"AccessKeyId": "key%d", "SecretAccessKey": "hush", "Token": "session", "Expiration": "%s"}`
	serve := func(pattern string, allows func(*http.Request) bool, answer string) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			switch c.asked.Add(1); {
			case c.down.Load() || !allows(r):
				http.Error(w, "<ErrorResponse><Error><Code>ExpiredTokenException</Code></Error></ErrorResponse>", http.StatusForbidden)
			case strings.Contains(answer, "%d"):
				fmt.Fprintf(w, answer, c.issued.Add(1), time.Now().Add(time.Duration(c.life.Load())).Format(time.RFC3339))
			default:
				fmt.Fprint(w, answer)
			}
		})
	}
	has := func(header, value string) func(*http.Request) bool {
		return func(r *http.Request) bool { return r.Header.Get(header) == value }
	}
	serve("POST /{$}", func(r *http.Request) bool { return r.FormValue("WebIdentityToken")+r.FormValue("RoleArn") == "j+wtarn" },
		`<AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>key%d</AccessKeyId>
		<SecretAccessKey>hush</SecretAccessKey><SessionToken>session</SessionToken><Expiration>%s</Expiration></Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`)
	serve("GET /v2/credentials", has("Authorization", "j+wt"), asJSON)
	serve("PUT /latest/api/token", has("X-aws-ec2-metadata-token-ttl-seconds", "60"), "pass")
	serve("GET /latest/meta-data/iam/security-credentials/{$}", has("X-aws-ec2-metadata-token", "pass"), "backups\n")
	serve("GET /latest/meta-data/iam/security-credentials/backups", has("X-aws-ec2-metadata-token", "pass"), asJSON)
	mux.HandleFunc("GET /bucket/signer", func(w http.ResponseWriter, r *http.Request) {
		_, credential, _ := strings.Cut(r.Header.Get("Authorization"), "Credential=")
		key, _, _ := strings.Cut(credential, "/")
		w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
		fmt.Fprint(w, key, " ", r.Header.Get("X-Amz-Security-Token"))
	})
	c.Server = httptest.NewServer(mux)
	t.Cleanup(c.Close)
	must(0, os.WriteFile(token, []byte("j+wt\n"), 0o600))
	c.env = map[string]string{
		"AWS_ENDPOINT_URL_S3": c.URL, "AWS_ENDPOINT_URL_STS": c.URL, "AWS_EC2_METADATA_SERVICE_ENDPOINT": c.URL, "AWS_CONTAINER_CREDENTIALS_FULL_URI": c.URL + "/v2/credentials",
		"AWS_WEB_IDENTITY_TOKEN_FILE": token, "AWS_ROLE_ARN": "arn", "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": token,
	}
	return c
}

// signer opens a store, and returns who signs its request, or the error.
func (c *cloud) signer(t *testing.T, role *Role) string {
	s, err := Open(location.Location{Bucket: "bucket"}, Options{Getenv: func(name string) string { return c.env[name] }, Role: role})
	if err != nil {
		return err.Error()
	}
	defer s.Close()
	data, err := s.Get(t.Context(), "signer")
	if err != nil {
		return err.Error()
	}
	return string(data)
}

func TestRoles(t *testing.T) {
	for _, source := range []string{FromWebIdentity, FromContainer, FromInstance} {
		c, role := newCloud(t), &Role{Source: source}
		expect := func(when, want string) {
			t.Helper()
			if got := c.signer(t, role); !strings.Contains(got, want) || strings.Contains(got, "hush") {
				t.Errorf("%s, %s: %s; want %s", source, when, got, want)
			}
		}
		endsIn := func(left time.Duration) {
			held := role.held.Load()
			held.Expiration, held.asked = time.Now().Add(left), time.Time{}
		}
		expect("at first", "key1 session")
		expect("with another store", "key1 session")
		endsIn(4 * time.Minute)
		expect("near the end", "key2 session")
		c.down.Store(true)
		endsIn(4 * time.Minute)
		expect("while the source fails", "key2 session")
		endsIn(-time.Second)
		expect("after the end", "the store is unavailable: no credentials for S3 by --s3-credentials "+source)
		expect("after the end", "answers 403 ExpiredTokenException")
		c.down.Store(false)
		c.life.Store(int64(-time.Hour))
		expect("with expired ones", "have expired")
		c.life.Store(int64(time.Hour))
		expect("when the source is back", "key4 session")
	}
}

// TestOnlyTheChosenSourceIsAsked: an environment that names all sources chooses none.
func TestOnlyTheChosenSourceIsAsked(t *testing.T) {
	c := newCloud(t)
	for role, want := range map[*Role]string{nil: "set AWS_ACCESS_KEY_ID", {}: "set AWS_ACCESS_KEY_ID", {Source: "auto"}: "--s3-credentials is"} {
		if got := c.signer(t, role); !strings.Contains(got, want) || c.asked.Load() > 0 {
			t.Errorf("%s, after %d requests; want %s", got, c.asked.Load(), want)
		}
	}
	c.env["AWS_EC2_METADATA_DISABLED"] = "true"
	if got := c.signer(t, &Role{Source: FromInstance}); !strings.Contains(got, "forbids") || c.asked.Load() > 0 {
		t.Error(got)
	}
	c.env["AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"], c.env["AWS_CONTAINER_CREDENTIALS_FULL_URI"] = "/v2/credentials", c.URL+"/other"
	if got := c.signer(t, &Role{Source: FromContainer, Metadata: c.URL}); got != "key1 session" {
		t.Error(got)
	}
}
