package simtest

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/archive"
)

var mergedName = regexp.MustCompile(`-\d{20}$`)

// merged returns the names of the merged segments.
func (a *archived) merged() []string {
	return slices.DeleteFunc(a.objects("log"), func(name string) bool { return !mergedName.MatchString(name) })
}

// TestArchiveMergesItsLog: steady writes leave few objects, no node takes the merging for damage, and the loss of a merged
// segment shows within a minute.
func TestArchiveMergesItsLog(t *testing.T) {
	withArchive(t, 2, 0, "_retention='6min' _state_interval=50", func(a *archived) { // so 45 seconds are merged into one segment
		const rows = 150
		a.run("postgres", "ALTER SYSTEM SET polyreme.archive_verify_interval = 60")
		var moment time.Time
		for n := 1; n <= rows; n++ {
			if a.insert(n, n, time.Second); n == 60 {
				moment = time.Now().Add(-time.Second / 2)
			}
			if problems := a.statusAt(a.members[n%2]).Problems; len(problems) > 0 {
				a.t.Fatalf("after %d rows: %+v", n, problems)
			}
		}
		a.run("postgres", "ALTER SYSTEM SET polyreme.archive_verify_interval = 0")
		time.Sleep(time.Minute)
		synctest.Wait()
		merged := a.merged()
		if log := a.objects("log"); len(merged) < 3 || len(log) > len(merged)+45 {
			a.t.Fatalf("the log has %d segments, of which %d are merged", len(log), len(merged))
		}
		a.verify()
		a.check("within a merged segment", a.restored(archive.Target{Time: moment}, "postgres", "SELECT max(n) FROM t"), "60")
		for _, damage := range []func(string){a.lose, a.alter} {
			path := filepath.Join(a.location, merged[0])
			whole := must(os.ReadFile(path))
			damage(merged[0])
			a.fails("cannot be restored")
			a.do(os.WriteFile(path, whole, 0o600))
			a.recovers(rows)
		}
	})
}
