package archive

import (
	"context"
	"slices"
)

// Window is a time of which each moment can be restored. That of a backup without a log is one moment.
type Window struct {
	From Position `json:"from"`
	To   Position `json:"to"`
}

// String gives its times.
func (w Window) String() string {
	if w.From.Time.Equal(w.To.Time) {
		return FormatTime(w.From.Time)
	}
	return FormatTime(w.From.Time) + " to " + FormatTime(w.To.Time)
}

// Windows returns all, the oldest first. It lists the whole log.
func (a *Archive) Windows(ctx context.Context) ([]Window, error) {
	states, err := a.States(ctx)
	if err != nil {
		return nil, err
	}
	segments, err := a.list(ctx, logFolder)
	return windowsOf(states, runsOf(segments)), err
}

// run is segments without a gap between them.
type run struct {
	first Listed
	end   Position
}

// runsOf joins segments, which are in the order of their ends.
func runsOf(segments []Listed) (runs []run) {
	for _, l := range segments {
		r := run{l, l.Position}
		for len(runs) > 0 && r.first.after() <= runs[len(runs)-1].end.Index {
			before := runs[len(runs)-1]
			if r.end, runs = r.end.Later(before.end), runs[:len(runs)-1]; before.first.after() <= r.first.after() {
				r.first = before.first
			}
		}
		runs = append(runs, r)
	}
	return runs
}

func windowsOf(states []Listed, runs []run) (windows []Window) {
	for _, s := range states {
		if len(windows) == 0 || s.Index > windows[len(windows)-1].To.Index {
			windows = append(windows, Window{From: s.Position})
		}
		w := &windows[len(windows)-1]
		w.To = w.To.Later(s.Position)
		if at := slices.IndexFunc(runs, func(r run) bool { return r.first.after() <= s.Index && s.Index < r.end.Index }); at >= 0 {
			w.To = w.To.Later(runs[at].end)
		}
	}
	return windows
}

// Overview is what an operator wants to know of an archive.
type Overview struct {
	Cluster   string     `json:"cluster"`
	Encrypted bool       `json:"encrypted"`
	Windows   []Window   `json:"windows"`
	States    []Position `json:"states"`
	Points    []Point    `json:"points"`
	PageBytes int64      `json:"page_bytes"` // that the states take in the store
	LogBytes  int64      `json:"log_bytes"`
	Proof     Proof      `json:"proof,omitzero"`
}

// Overview lists the whole archive.
func (a *Archive) Overview(ctx context.Context) (o Overview, err error) {
	o.Cluster, o.Encrypted = a.label.Cluster, a.label.Key != ""
	states, err := a.States(ctx)
	if err != nil {
		return o, err
	}
	for _, s := range states {
		o.States, o.PageBytes = append(o.States, s.Position), o.PageBytes+s.object.Bytes
	}
	for _, folder := range []string{pagesFolder, sumsFolder} {
		for object, err := range a.objects(ctx, folder, "") {
			if o.PageBytes += object.Bytes; err != nil {
				return o, err
			}
		}
	}
	segments, err := a.list(ctx, logFolder)
	if err != nil {
		return o, err
	}
	for _, l := range segments {
		o.LogBytes += l.object.Bytes
	}
	o.Windows = windowsOf(states, runsOf(segments))
	if o.Points, err = a.Points(ctx); err != nil {
		return o, err
	}
	o.Points = slices.DeleteFunc(o.Points, func(p Point) bool {
		return !slices.ContainsFunc(o.Windows, func(w Window) bool { return w.From.Index < p.Index && p.Index <= w.To.Index })
	})
	o.Proof, err = a.LastProof(ctx)
	return o, err
}
