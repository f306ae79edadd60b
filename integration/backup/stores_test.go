package backup

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"polyreme/archive"
	"polyreme/integration/harness"
)

// examplesOf returns the commands of a section of docs/stores.md.
func examplesOf(heading string) (commands string) {
	_, section, _ := strings.Cut(readPage("docs/stores.md"), "\n## "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	for _, block := range fenced.FindAllStringSubmatch(section, -1) {
		if block[1] == "sh" {
			commands += block[2]
		}
	}
	if commands == "" {
		panic("docs/stores.md has no commands under " + heading)
	}
	return commands
}

// testRole has a node and a command get their credentials from a mock of STS. They have no keys of their own.
func testRole(t *testing.T, g *gateway) {
	var refuses atomic.Bool
	sts := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if refuses.Load() {
			http.Error(w, "<ErrorResponse><Error><Code>ExpiredTokenException</Code></Error></ErrorResponse>", http.StatusBadRequest)
			return
		}
		fmt.Fprintf(w, "<R><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>%s</AccessKeyId><SecretAccessKey>%s</SecretAccessKey><Expiration>%s</Expiration></Credentials></AssumeRoleWithWebIdentityResult></R>",
			harness.S3AccessKey, harness.S3SecretKey, time.Now().Add(time.Hour).Format(time.RFC3339))
	}))
	defer sts.Close()
	dir := t.TempDir()
	write(t, filepath.Join(dir, "token"), []byte("token"))
	n := harness.NewNode(t, "n1")
	n.Env = []string{"AWS_ENDPOINT_URL_STS=" + sts.URL, "AWS_ROLE_ARN=arn", "AWS_WEB_IDENTITY_TOKEN_FILE=" + dir + "/token", "AWS_ACCESS_KEY_ID=", "AWS_SECRET_ACCESS_KEY="}
	n.Args = []string{"--s3-credentials", "web-identity"}
	n.Start()
	n.WaitReady()
	p := program{t, n.Env}
	p.archiveTo(n, g.location)
	if out := operatorOf(t, n, dir, g.location, n.Env...)(examplesOf("Roles of the cloud")); !strings.Contains(out, "restorable") {
		t.Errorf("the example has printed %s", out)
	}
	p.refuses("no credentials for S3", "backup", "list", "--from", g.location)
	refuses.Store(true)
	expired := regexp.MustCompile(`no credentials for S3 by --s3-credentials web-identity: .* ExpiredTokenException`)
	if out := operatorOf(t, n, dir, g.location, n.Env...)(examplesOf("An expired credential")); !expired.MatchString(out) {
		t.Errorf("the example has printed %s", out)
	}
}

// TestStoresManual runs the other examples of that page on one cluster, while that archives.
func TestStoresManual(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	location, second, keys := filepath.Join(dir, "archive"), filepath.Join(dir, "second"), filepath.Join(dir, "archive.key")
	p, n := program{t, []string{"POLYREME_ARCHIVE_KEY_FILE=" + keys}}, harness.NewNode(t, "n1")
	write(t, keys, []byte(must(archive.NewKey())+"\n"))
	n.Env = p.env
	n.Start()
	n.WaitReady()
	n.MustQuery("CREATE TABLE t AS SELECT 1 AS n")
	p.archiveTo(n, location)
	run := operatorOf(t, n, dir, location, append(p.env, "SECOND="+second)...)
	overview := func(of string) (o archive.Overview) {
		p.decode(&o, "backup", "list", "--from", of)
		return o
	}
	run(examplesOf("A second archive"))
	run(examplesOf("Monthly and yearly backups"))
	n.MustQuery("INSERT INTO t VALUES (2)")
	p.run("backup", "create", "--http-addr", n.HTTP, "--to", location)
	n.MustQuery("ALTER SYSTEM SET polyreme.archive_state_interval = '1s'")
	n.MustQuery("ALTER SYSTEM SET polyreme.archive_retention = '2s'")
	for _, of := range []string{location, second} {
		eventually(t, "all but the kept backups expire in "+of, func() bool {
			n.MustQuery("INSERT INTO t VALUES (0)")
			o := overview(of)
			return len(o.Kept) >= 2 && len(o.States) > 0 && o.States[0].Index > o.Kept[1].Index
		})
	}
	n.MustQuery("ALTER SYSTEM SET polyreme.archive_retention = '1h'")
	former := must(os.ReadFile(keys))
	run(examplesOf("Change the key"))
	if now := must(os.ReadFile(keys)); len(now) != len(former) || string(now) == string(former) {
		t.Fatal("the file does not have the new key alone")
	}
	n.MustQuery("INSERT INTO t VALUES (4)")
	p.await(n)
	eventually(t, "the copy has caught up", func() bool { s := statusOf(n); return s.Copy.Newest.Index >= s.Newest.Index })
	for _, of := range []string{location, second} {
		p.run("backup", "verify", "--from", of)
	}
	expect(t, p.restored(second), "postgres", "SELECT sum(n) FROM t", "7")
	for _, k := range overview(second).Kept {
		if k.Manual {
			expect(t, p.restored(second, "--at", archive.FormatTime(k.Time)), "postgres", "SELECT sum(n) FROM t", "3")
		}
	}
	if out := run(examplesOf("Manual backups")); !strings.Contains(out, "may expire now") {
		t.Errorf("the example has printed %s", out)
	}

	must(0, os.Rename(second, second+".away")) // as if its share were not mounted
	n.MustQuery("INSERT INTO t VALUES (0)")
	eventually(t, "the copy fails", func() bool { return statusOf(n).Copy.Error != "" })
	if p.await(n); !strings.Contains(p.run("backup", "status", "--http-addr", n.HTTP), "the copy of the archive at") {
		t.Error("the status does not warn")
	}
	must(0, os.Rename(second+".away", second))
	eventually(t, "the copy goes on", func() bool { return statusOf(n).Copy.Error == "" })
}
