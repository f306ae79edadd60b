// Package console tests the console of real nodes: in a browser, and by its requests.
package console

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"polyreme/integration/harness"
)

var pictures = flag.String("pictures", "", "directory for a picture of each page")

func TestInBrowser(t *testing.T) {
	chromium, err := exec.LookPath("chromium")
	cache, _ := os.UserCacheDir()
	if err != nil {
		t.Fatalf("run make setup-long: %v", err)
	}
	const hostile = `<img src=x onerror=alert(1)>`
	c := harness.Start(t, 3)
	n := c.Nodes[0]
	archive := t.TempDir()
	n.MustQuery(`ALTER SYSTEM SET polyreme.archive = '` + archive + `'`)
	n.MustQuery(`CREATE TABLE boat(id int PRIMARY KEY, name text, oars int); CREATE INDEX ON boat(name); CREATE TABLE "` + hostile + `"();
		INSERT INTO boat SELECT g, 'boat ' || g, g % 170 FROM generate_series(1, 5000) g`)
	n.MustQuery("SELECT pg_create_logical_replication_slot('search', 'pgoutput')")
	var tables strings.Builder
	for i := range 1000 {
		fmt.Fprintf(&tables, "CREATE TABLE harbour_%d(name text PRIMARY KEY);", i)
	}
	n.MustQuery(tables.String())
	archived := func() {
		if out, err := harness.Run(t, nil, harness.Binary(t), "backup", "status", "--wait", "--http-addr", n.HTTP); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	archived()
	n.MustQuery("SELECT pg_create_restore_point('before the voyage')")
	archived()
	out, err := harness.Run(t, []string{
		"NODE_PATH=" + filepath.Join(cache, "polyreme", "node", "node_modules"), "CHROMIUM=" + chromium, "PICTURES=" + *pictures, "HOSTILE=" + hostile, "ARCHIVE=" + archive,
		"URL=http://" + n.HTTP + "/", "DSN=" + c.Nodes[1].DSN(), fmt.Sprint("PIDS=", n.PID(), " ", c.Nodes[1].PID(), " ", c.Nodes[2].PID()),
	}, "node", "testdata/browser.js")
	if err != nil || out != "ok\n" {
		t.Fatalf("%v\n%s", err, out)
	}
}

// visitor makes the requests of a page.
type visitor struct {
	t      *testing.T
	client *http.Client
	url    string
	token  string
}

// send returns the status and the body. headers are names and values.
func (v *visitor) send(method, path string, body map[string]string, headers ...string) string {
	v.t.Helper()
	data, _ := json.Marshal(body)
	r, _ := http.NewRequestWithContext(v.t.Context(), method, v.url+path, bytes.NewReader(data))
	headers = append([]string{"Content-Type", "application/json", "Authorization", "Bearer " + v.token, "Host", r.Host}, headers...)
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	r.Host = r.Header.Get("Host")
	response, err := v.client.Do(r)
	if err != nil {
		v.t.Fatal(err)
	}
	defer response.Body.Close()
	answer, _ := io.ReadAll(response.Body)
	return fmt.Sprint(response.StatusCode, " ", string(answer))
}

func (v *visitor) logIn(user, password string) string {
	answer := v.send("POST", "/console/login", map[string]string{"user": user, "password": password, "database": "postgres"})
	v.token = strings.Trim(strings.TrimPrefix(answer, "200 "), `"`)
	return answer
}

func (v *visitor) run(path, sql string) string {
	return v.send("POST", "/console/"+path, map[string]string{"database": "postgres", "sql": sql})
}

func has(t *testing.T, answer, want string) {
	t.Helper()
	if !strings.Contains(answer, want) {
		t.Errorf("got %.300s, want %s", answer, want)
	}
}

// TestRights: the console can do what the role can, from the address that it is used from.
func TestRights(t *testing.T) {
	n := harness.StartSecure(t, 1).Nodes[0]
	n.MustQuery("CREATE TABLE secret(n int); INSERT INTO secret VALUES (1); CREATE USER clerk PASSWORD 'c'; CREATE USER watch PASSWORD 'w' IN ROLE pg_monitor")
	v := &visitor{t: t, client: &http.Client{Transport: &http.Transport{TLSClientConfig: n.TLS(), DisableKeepAlives: true}}, url: "https://" + n.HTTP}
	has(t, v.send("GET", "/", nil), "<title>Polyreme")
	has(t, v.send("GET", "/ca.crt", nil), "200 -----BEGIN CERTIFICATE")
	for _, path := range []string{"cluster", "archive", "query", "csv", "plan"} {
		has(t, v.run(path, "SELECT 1"), `401 {"message":"log in first"`)
	}
	has(t, v.logIn("clerk", "wrong"), "28P01")
	has(t, v.logIn("clerk", "c"), "200 ")
	has(t, v.run("cluster", ""), "403 ")
	has(t, v.send("GET", "/status", nil), "401 ")
	has(t, v.run("query", "SELECT current_user, ssl, host(inet_client_addr()) FROM pg_stat_ssl WHERE pid = pg_backend_pid()"), `[["clerk","t","127.0.0.1"]]`)
	for _, path := range []string{"query", "csv", "plan"} {
		has(t, v.run(path, "SELECT * FROM public.secret"), "42501")
	}
	v.send("POST", "/console/logout", nil)
	has(t, v.run("query", "SELECT 1"), "401 ")

	has(t, v.logIn("watch", "w"), "200 ")
	has(t, v.run("cluster", ""), `"findings"`)
	has(t, v.logIn("postgres", harness.Password), "200 ")
	has(t, v.run("plan", "SELECT 1; DELETE FROM public.secret"), "42601")
	has(t, v.run("plan", "DELETE FROM public.secret WHERE n = $1"), `"Relation Name"`)
	has(t, v.run("query", "COPY public.secret FROM STDIN"), "in psql")
	has(t, v.run("query", "COPY public.secret TO STDOUT"), `[["1\n"]]`)
	has(t, v.run("query", "SELECT pg_terminate_backend(pg_backend_pid()), pg_sleep(10)"), "57P01")
	has(t, v.run("query", "SELECT 1"), `[["1"]]`)

	n.MustQuery(`ALTER SYSTEM SET polyreme.hba = E'hostssl all clerk 127.0.0.1/32 reject\nhostssl all all all scram-sha-256'`)
	has(t, v.logIn("clerk", "c"), "pg_hba.conf rejects")
}

// TestOtherSites: a node without passwords takes nothing that another site has a browser send.
func TestOtherSites(t *testing.T) {
	n := harness.Start(t, 1).Nodes[0]
	v := &visitor{t: t, client: http.DefaultClient, url: "http://" + n.HTTP}
	login := map[string]string{"user": "postgres"}
	has(t, v.send("POST", "/console/login", login, "Origin", v.url), "200 ")
	has(t, v.send("POST", "/console/login", login, "Origin", "http://other.example"), "403 ")
	has(t, v.send("POST", "/console/login", login, "Content-Type", "text/plain"), "415 ")
	has(t, v.send("POST", "/console/login", login, "Host", "other.example"), "403 ")
	has(t, v.send("POST", "/cluster/leave", nil, "Host", "other.example", "Origin", "http://other.example"), "403 ")
	has(t, v.send("GET", "/status", nil, "Host", "other.example", "User-Agent", "Mozilla/5.0"), "403 ")
	has(t, v.send("GET", "/debug/pprof/", nil, "Sec-Fetch-Site", "cross-site"), "403 ")
	has(t, v.send("GET", "/", nil, "Sec-Fetch-Site", "cross-site"), "200 ")
	has(t, v.send("GET", "/metrics", nil, "Host", "n1.example"), "200 ") // as Prometheus asks
}
