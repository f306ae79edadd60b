package cron

import (
	"strings"
	"testing"
	"time"

	"polyreme/pgsql/types"
)

// TestDue follows schedules minute by minute, as the scheduler does.
func TestDue(t *testing.T) {
	for _, c := range []struct{ schedule, zone, from, to, want string }{
		{"*/20 9 * * *", "GMT", "2026-03-02 08:00", "2026-03-02 11:00", "03-02 09:00, 03-02 09:20, 03-02 09:40"},
		{"0 12 $ * *", "GMT", "2028-01-01 00:00", "2028-04-01 00:00", "01-31 12:00, 02-29 12:00, 03-31 12:00"},
		{"0 0 13 * fri", "GMT", "2026-04-01 00:00", "2026-04-18 00:00", "04-03 00:00, 04-10 00:00, 04-13 00:00, 04-17 00:00"},
		{"0 0 */2 * 7", "GMT", "2026-04-01 00:00", "2026-05-01 00:00", "04-05 00:00, 04-19 00:00"},
		{"@monthly", "Asia/Kolkata", "2026-01-15 00:00", "2026-02-15 00:00", "01-31 18:30"},
		{"30 2 * * *", "Europe/Berlin", "2026-03-28 00:00", "2026-03-30 12:00", "03-28 01:30, 03-29 01:00, 03-30 00:30"},
		{"30 2 * * *", "Europe/Berlin", "2026-10-24 00:00", "2026-10-26 12:00", "10-24 00:30, 10-25 00:30, 10-26 01:30"},
		{"30 * * * *", "Europe/Berlin", "2026-10-25 00:00", "2026-10-25 03:00", "10-25 00:30, 10-25 01:30, 10-25 02:30"},
	} {
		s, err := Parse(c.schedule)
		zone, _ := types.LoadZone(c.zone)
		if err != nil || zone == nil {
			t.Fatal(c.schedule, c.zone, err)
		}
		var got []string
		for last, now := utc(t, c.from), utc(t, c.from); now.Before(utc(t, c.to)); now = now.Add(time.Minute) {
			if due, found := s.Due(last, now.Add(time.Second), zone); found {
				last, got = due, append(got, due.Format("01-02 15:04"))
			}
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s in %s: due at %q, want %s", c.schedule, c.zone, got, c.want)
		}
	}
}

func utc(t *testing.T, text string) time.Time {
	at, err := time.Parse("2006-01-02 15:04", text)
	if err != nil {
		t.Fatal(err)
	}
	return at
}

func TestLateRuns(t *testing.T) {
	last := utc(t, "2026-03-02 09:00")
	for _, c := range []struct {
		schedule   string
		since, due time.Duration // due is 0 for never
	}{
		{"7 seconds", 6 * time.Second, 0},
		{"7 seconds", 30 * time.Second, 28 * time.Second},
		{"1 SECOND", 1500 * time.Millisecond, time.Second},
		{"* * * * *", 200 * time.Second, 3 * time.Minute},
		{"0 10 * * *", time.Hour + Lateness, time.Hour},
		{"0 10 * * *", time.Hour + Lateness + time.Second, 0},
		{"0 9 * * *", -time.Second, 0},
	} {
		s, _ := Parse(c.schedule)
		if due, found := s.Due(last, last.Add(c.since), time.UTC); found != (c.due != 0) || found && due.Sub(last) != c.due {
			t.Errorf("%s after %v: due at %v, %v", c.schedule, c.since, due, found)
		}
	}
}

func TestInvalidSchedules(t *testing.T) {
	for _, text := range []string{"0 seconds", "60 seconds", "-1 seconds", "5 minutes", "$ * * * *", "* * 1,$ * *", "5-1 * * * *", "5/2 * * * *", "1, * * * *", "* * * * * *", "@reboot"} {
		if _, err := Parse(text); err == nil {
			t.Errorf("%q is taken", text)
		}
	}
}
