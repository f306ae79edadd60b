package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"polyreme/archive/restore"
)

// reporter shows progress on a terminal, and a result for people or for scripts.
type reporter struct {
	out      io.Writer
	json     bool
	terminal io.Writer // nil for none

	phase        restore.Progress // as it was last told
	began, shown time.Time        // when the phase began; when its line was written, or zero
}

func reporterFlags(flags *flag.FlagSet, out io.Writer) *reporter {
	r := &reporter{out: out, began: time.Now()}
	flags.BoolVar(&r.json, "json", false, "print JSON")
	if info, err := os.Stderr.Stat(); err == nil && info.Mode()&os.ModeCharDevice != 0 {
		r.terminal = os.Stderr
	}
	return r
}

const (
	progressPeriod = 200 * time.Millisecond
	clearLine      = "\r\x1b[K"
)

func (r *reporter) progress(p restore.Progress) {
	now := time.Now()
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
	flags.Func(name, usage+"; as '2026-03-01 14:05:30+01' or '10m ago'", func(text string) (err error) {
		*t, err = parseTime(text, time.Now())
		return err
	})
}

// parseTime reads what PostgreSQL and RFC 3339 write. It wants the zone: a guess could be hours off.
func parseTime(text string, now time.Time) (time.Time, error) {
	if ago, ok := strings.CutSuffix(text, " ago"); ok {
		d, err := time.ParseDuration(ago)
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
