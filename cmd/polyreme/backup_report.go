package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"math"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"polyreme/archive"
	"polyreme/archive/restore"
	"polyreme/archive/store"
)

// reporter shows progress on a terminal, and a result for people or for scripts.
type reporter struct {
	out      io.Writer
	json     bool
	terminal io.Writer   // nil for none
	notices  io.Writer   // standard error
	role     *store.Role // of the store that the command uses

	mu           sync.Mutex       // guards what follows: several requests to a store may fail at once
	troubled     time.Time        // when the last of these failures was shown
	phase        restore.Progress // as it was last told
	began, shown time.Time        // when the phase began; when its line was written, or zero
}

func reporterFlags(flags *flag.FlagSet, out io.Writer) *reporter {
	r := &reporter{out: out, notices: os.Stderr, began: time.Now()}
	flags.BoolVar(&r.json, "json", false, "print JSON")
	if info, err := os.Stderr.Stat(); err == nil && info.Mode()&os.ModeCharDevice != 0 {
		r.terminal = os.Stderr
	}
	return r
}

const (
	progressPeriod = 200 * time.Millisecond
	troublePeriod  = 30 * time.Second // between two notices of a store that is unavailable
	clearLine      = "\r\x1b[K"
)

// options have the store of an archive waited for, aloud.
func (r *reporter) options(patience time.Duration) archive.Options {
	return archive.Options{Options: store.Options{Role: r.role}, Patience: patience, Retrying: func(err error) { r.progress(restore.Progress{Trouble: err.Error()}) }}
}

// notice writes a line that is no part of the result.
func (r *reporter) notice(text string) {
	r.fail(nil)
	fmt.Fprintln(r.notices, "notice: "+printable(text))
}

func (r *reporter) progress(p restore.Progress) {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := time.Now()
	if p.Trouble != "" {
		if now.Sub(r.troubled) >= troublePeriod {
			r.troubled = now
			r.notice(p.Trouble + "; trying again")
		}
		return
	}
	if r.phase.Phase != "" && (p.Phase != r.phase.Phase || p.Done < r.phase.Done) {
		r.began, r.shown = now, now.Add(-progressPeriod)
	}
	if r.phase = p; r.terminal != nil && now.Sub(r.shown) >= progressPeriod {
		r.shown = now
		fmt.Fprint(r.terminal, clearLine+progressText(p, now.Sub(r.began)))
	}
}

func progressText(p restore.Progress, took time.Duration) string {
	if p.Total == 0 {
		return p.Phase + " …"
	}
	text := fmt.Sprintf("%s: %s of %s (%d %%)", p.Phase, sizeText(p.Done), sizeText(p.Total), 100*p.Done/p.Total)
	if p.Done == 0 || took < progressPeriod {
		return text
	}
	rate := float64(p.Done) / took.Seconds()
	return fmt.Sprintf("%s, %s/s, %v left", text, sizeText(int64(rate)), time.Duration(float64(p.Total-p.Done)/rate+0.5)*time.Second)
}

// fail takes the progress off the terminal, and returns the error.
func (r *reporter) fail(err error) error {
	if r.terminal != nil && !r.shown.IsZero() {
		fmt.Fprint(r.terminal, clearLine)
	}
	return err
}

// result prints a value as JSON, or else a text.
func (r *reporter) result(value any, format string, args ...any) error {
	if r.fail(nil); r.json {
		encoder := json.NewEncoder(r.out)
		encoder.SetIndent("", "  ")
		encoder.SetEscapeHTML(false)
		return encoder.Encode(value)
	}
	_, err := fmt.Fprintf(r.out, format, args...)
	return err
}

func sizeText(bytes int64) string {
	size, units := float64(bytes)/1024, []string{"kB", "MB", "GB", "TB"}
	for ; size >= 1000 && len(units) > 1; units = units[1:] {
		size /= 1024
	}
	return fmt.Sprintf("%.1f %s", size, units[0])
}

func timeFlag(flags *flag.FlagSet, t *time.Time, name, usage string) {
	flags.Func(name, usage+"; as '2026-03-01 14:05:30+01' or '2 hours ago'", func(text string) (err error) {
		*t, err = parseTime(text, time.Now())
		return err
	})
}

// parseTime reads what PostgreSQL and RFC 3339 write. It wants the zone: a guess could be hours off.
func parseTime(text string, now time.Time) (time.Time, error) {
	if ago, ok := strings.CutSuffix(text, " ago"); ok {
		d, err := parseSpan(ago)
		return now.Add(-d), err
	}
	text = strings.Replace(strings.Replace(text, " UTC", "Z", 1), "T", " ", 1)
	for _, clock := range []string{"15:04:05.999999999", "15:04"} {
		for _, zone := range []string{"Z07", "Z07:00", "Z0700", " Z07", " Z07:00", " Z0700"} {
			if t, err := time.Parse("2006-01-02 "+clock+zone, text); err == nil {
				return t, nil
			}
		}
	}
	return time.Time{}, errors.New("give a date, a time and its zone, as '2026-03-01 14:05:30+01', or a time back, as '10m ago'")
}

var (
	spanPart  = regexp.MustCompile(`^[ ,]*(\d+\.?\d*|\.\d+) *([a-zµ]+)`)
	spanUnits = map[time.Duration]string{
		time.Nanosecond: "ns", time.Microsecond: "us µs", time.Millisecond: "ms", time.Second: "s sec secs second seconds",
		time.Minute: "m min mins minute minutes", time.Hour: "h hr hrs hour hours", 24 * time.Hour: "d day days", 7 * 24 * time.Hour: "w week weeks",
	}
)

// parseSpan reads a length of time as Go or PostgreSQL write it: 1h30m, or 1 day 2 hours. A day has 24 hours.
func parseSpan(text string) (time.Duration, error) {
	refusal := errors.New("give a time back as numbers with seconds, minutes, hours, days or weeks, as '90m ago' or '1 day 2 hours ago'")
	var total float64
	for rest := strings.ToLower(strings.TrimSpace(text)); ; {
		part := spanPart.FindStringSubmatch(rest)
		if part == nil {
			return 0, refusal
		}
		count, _ := strconv.ParseFloat(part[1], 64) // digits
		var unit time.Duration
		for length, names := range spanUnits {
			if slices.Contains(strings.Fields(names), part[2]) {
				unit = length
			}
		}
		if total += count * float64(unit); unit == 0 || total >= math.MaxInt64 {
			return 0, refusal
		}
		if rest = rest[len(part[0]):]; rest == "" {
			return time.Duration(total), nil
		}
	}
}
