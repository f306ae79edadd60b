package cron

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"polyreme/pgwire/pgerr"
)

// Schedule says when a job is due: after an interval of seconds, or in the minutes that five fields of cron describe.
type Schedule struct {
	interval                            time.Duration
	minute, hour, day, month, dayOfWeek field
}

// field is the values that a part of a time may have.
type field struct {
	values  uint64 // has a bit for each
	starred bool   // it begins with *
}

func (f field) has(value int) bool { return f.values&(1<<value) != 0 }

// lastDay is the value of $ among the days of a month.
const lastDay = 0

var (
	months     = strings.Fields("jan feb mar apr may jun jul aug sep oct nov dec")
	daysOfWeek = strings.Fields("sun mon tue wed thu fri sat")
	nicknames  = map[string]string{
		"@yearly": "0 0 1 1 *", "@annually": "0 0 1 1 *", "@monthly": "0 0 1 * *", "@weekly": "0 0 * * 0", "@daily": "0 0 * * *", "@midnight": "0 0 * * *",
		"@hourly": "0 * * * *",
	}
)

// Parse reads a schedule.
func Parse(text string) (Schedule, error) {
	words := strings.Fields(strings.ToLower(text))
	if len(words) == 1 && (words[0] == "@reboot" || words[0] == "@restart") {
		return Schedule{}, pgerr.Unsupported("the schedule %s is not supported", words[0]).WithHint("A cluster outlives the starts of its nodes. Give a time.")
	} else if len(words) == 1 {
		words = strings.Fields(nicknames[words[0]])
	}
	var s Schedule
	valid := false
	switch {
	case len(words) == 2 && (words[1] == "second" || words[1] == "seconds"):
		seconds, ok := number(words[0], 1, 59, nil)
		s.interval, valid = time.Duration(seconds)*time.Second, ok
	case len(words) == 5:
		valid = s.minute.read(words[0], 0, 59, nil) && s.hour.read(words[1], 0, 23, nil) && s.month.read(words[3], 1, 12, months) &&
			s.dayOfWeek.read(words[4], 0, 7, daysOfWeek)
		if words[2] == "$" {
			s.day.values = 1 << lastDay
		} else {
			valid = valid && s.day.read(words[2], 1, 31, nil)
		}
		s.dayOfWeek.values |= s.dayOfWeek.values >> 7 // Both 0 and 7 are Sunday.
	}
	if !valid {
		return Schedule{}, pgerr.New(pgerr.InvalidParameterValue, "invalid schedule: %s", text).
			WithHint("Use cron format (e.g. 5 4 * * *), or interval format '[1-59] seconds'")
	}
	return s, nil
}

// read takes a list of values, ranges and stars. A range or a star may have a step.
func (f *field) read(text string, least, most int, names []string) bool {
	f.starred = strings.HasPrefix(text, "*")
	for item := range strings.SplitSeq(text, ",") {
		span, stepText, stepped := strings.Cut(item, "/")
		fromText, toText, ranged := strings.Cut(span, "-")
		from, to, step, ok := least, most, 1, true
		if span != "*" {
			from, ok = number(fromText, least, most, names)
			if to = from; ranged && ok {
				to, ok = number(toText, least, most, names)
			}
		}
		if stepped && ok {
			step, ok = number(stepText, 1, 1000, nil)
		}
		if !ok || from > to || stepped && !ranged && span != "*" {
			return false
		}
		for value := from; value <= to; value += step {
			f.values |= 1 << value
		}
	}
	return true
}

// number reads digits, or one of some names that stand for the values from the least on.
func number(text string, least, most int, names []string) (_ int, ok bool) {
	if at := slices.Index(names, text); at >= 0 {
		return least + at, true
	}
	n, err := strconv.ParseUint(text, 10, 16)
	return int(n), err == nil && int(n) >= least && int(n) <= most
}

// Lateness is how long after its due time a run may still start, as after an election or a long run of the same job.
const Lateness = 5 * time.Minute

// Due returns the latest time after last and up to now at which the job is due. It does not look back further than Lateness.
func (s Schedule) Due(last, now time.Time, zone *time.Location) (due time.Time, found bool) {
	if s.interval != 0 {
		due = last.Add(now.Sub(last).Truncate(s.interval))
		return due, due.After(last)
	}
	for due = now.Truncate(time.Minute); due.After(last) && now.Sub(due) <= Lateness; due = due.Add(-time.Minute) {
		if s.dueAt(due.In(zone)) {
			return due, true
		}
	}
	return time.Time{}, false
}

// dueAt tells whether the job is due at a minute. When the clocks of the zone change, a job for fixed times still runs once: right
// after the change if its time is skipped, and only the first time if that is repeated. A job with a starred minute or hour goes by the new clock.
func (s Schedule) dueAt(t time.Time) bool {
	changed, _ := t.ZoneBounds()
	if s.minute.starred || s.hour.starred || changed.IsZero() {
		return s.matches(t)
	}
	_, offset := t.Zone()
	_, before := changed.Add(-time.Second).Zone()
	shift, since := time.Duration(offset-before)*time.Second, t.Sub(changed)
	if since < -shift {
		return false
	}
	for skipped := time.Duration(0); since < time.Minute && skipped < shift; skipped += time.Minute {
		if s.matches(t.Add(skipped).In(time.FixedZone("", before))) {
			return true
		}
	}
	return s.matches(t)
}

// matches goes by the clock of a time's zone. If both the day of the month and that of the week are restricted, one of them is enough.
func (s Schedule) matches(t time.Time) bool {
	ends := time.Date(t.Year(), t.Month(), t.Day()+1, 0, 0, 0, 0, time.UTC).Day() == 1
	ofMonth, ofWeek := s.day.has(t.Day()) || ends && s.day.has(lastDay), s.dayOfWeek.has(int(t.Weekday()))
	day := ofMonth || ofWeek
	if s.day.starred || s.dayOfWeek.starred {
		day = ofMonth && ofWeek
	}
	return day && s.minute.has(t.Minute()) && s.hour.has(t.Hour()) && s.month.has(int(t.Month()))
}
