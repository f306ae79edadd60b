package node

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"sync"
	"time"
)

// The history that the console shows
//
// Each node keeps the figures of all nodes, and what it has seen happen in the cluster. So the past of a node outlives that node.
// A file has all of it for the next start.

const (
	historyFile = "history.json"

	samplePeriod = 10 * time.Second
	savePeriod   = time.Minute
	// Points that are older than fineTime are merged into one for each coarsePeriod, and those older than historyTime are dropped.
	fineTime     = time.Hour
	coarsePeriod = 5 * time.Minute
	historyTime  = 24 * time.Hour
	eventsMax    = 200
)

// history may be used from any goroutine.
type history struct {
	mu   sync.Mutex // guards kept
	kept past
}

// past is the content of historyFile, and a part of the console's first page.
type past struct {
	Lines  []line  `json:"lines"`  // by their names
	Events []event `json:"events"` // the oldest first
}

// line is the points of one node, the oldest first.
type line struct {
	ID     string  `json:"id"`
	Name   string  `json:"name"`
	Points []Point `json:"points"`
}

// add appends those points of a node that are new, and lets the old ones of all nodes age.
func (h *history) add(id, name string, points []Point) {
	h.mu.Lock()
	defer h.mu.Unlock()
	lines, now := h.kept.Lines, time.Now()
	if !slices.ContainsFunc(lines, func(l line) bool { return l.ID == id }) {
		lines = append(lines, line{ID: id})
	}
	for i := range lines {
		l := &lines[i]
		if l.ID == id {
			l.Name = name
			for _, p := range points {
				if len(l.Points) == 0 || p.At > l.Points[len(l.Points)-1].At {
					l.Points = append(l.Points, p)
				}
			}
		}
		l.Points = aged(l.Points, now)
	}
	h.kept.Lines = slices.DeleteFunc(lines, func(l line) bool { return len(l.Points) == 0 })
	slices.SortStableFunc(h.kept.Lines, func(a, b line) int { return cmp.Compare(a.Name, b.Name) })
}

// aged merges and drops points in place. It also drops those that a wrong clock has dated far ahead, which would keep all later ones out.
func aged(points []Point, now time.Time) []Point {
	kept, coarse, fineFrom := points[:0], int64(coarsePeriod.Seconds()), now.Add(-fineTime).Truncate(coarsePeriod).Unix()
	for len(points) > 0 {
		p, count := points[0], 1
		if p.At < fineFrom {
			for count < len(points) && points[count].At/coarse == p.At/coarse {
				count++
			}
			p = merged(points[:count], p.At/coarse*coarse)
		}
		if points = points[count:]; p.At > now.Add(-historyTime).Unix() && p.At < now.Add(coarsePeriod).Unix() {
			kept = append(kept, p)
		}
	}
	return kept
}

func (h *history) note(events ...event) {
	h.mu.Lock()
	defer h.mu.Unlock()
	all := append(h.kept.Events, events...)
	h.kept.Events = all[max(0, len(all)-eventsMax):]
}

// last returns a copy of all events, and of the points of the last seconds.
func (h *history) last(seconds int64) past {
	h.mu.Lock()
	defer h.mu.Unlock()
	p, since := past{Lines: []line{}, Events: append([]event{}, h.kept.Events...)}, time.Now().Unix()-seconds
	for _, l := range h.kept.Lines {
		if from := slices.IndexFunc(l.Points, func(p Point) bool { return p.At > since }); from >= 0 {
			p.Lines = append(p.Lines, line{l.ID, l.Name, slices.Clone(l.Points[from:])})
		}
	}
	return p
}

// pointsOf returns the points of one node in the last seconds.
func (h *history) pointsOf(id string, seconds int64) []Point {
	for _, l := range h.last(seconds).Lines {
		if l.ID == id {
			return l.Points
		}
	}
	return nil
}

// lacks returns for how many seconds it has no point of a node.
func (h *history) lacks(id string) int64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, l := range h.kept.Lines {
		if l.ID == id {
			return max(time.Now().Unix()-l.Points[len(l.Points)-1].At, 0)
		}
	}
	return int64(historyTime.Seconds())
}

// keepHistory takes samples until ctx ends.
func (n *Node) keepHistory(ctx context.Context) {
	n.loadHistory()
	defer n.saveHistory()
	n.history.note(event{time.Now(), Fine, n.name() + " has started, with release " + Version})
	var seen *Status
	ticker := time.NewTicker(samplePeriod)
	defer ticker.Stop()
	for before, saved := n.sample(), time.Now(); ; {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
		now := n.sample()
		n.history.add(n.identity.ID, n.name(), []Point{now.since(&before)})
		before = now
		status := n.statusNow(ctx)
		reports := n.reportsOfOthers(ctx, status, n.history.lacks)
		if ctx.Err() != nil { // No other node seems to answer then.
			return
		}
		for _, other := range status.Nodes {
			if r, answers := reports[other.ID]; answers {
				n.history.add(other.ID, other.Name, r.Points)
			}
		}
		if seen != nil {
			n.history.note(eventsBetween(seen, &status)...)
		}
		if seen = &status; time.Since(saved) >= savePeriod {
			saved = time.Now()
			n.saveHistory()
		}
	}
}

func (n *Node) loadHistory() {
	var saved past
	data, err := n.config.key.ReadFile(filepath.Join(n.config.DataDir, historyFile))
	if err == nil {
		err = json.Unmarshal(data, &saved)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		n.log.Warn("the history of the console cannot be read, and begins anew", "err", err)
		return
	}
	for _, l := range saved.Lines {
		n.history.add(l.ID, l.Name, l.Points)
	}
	n.history.note(saved.Events...)
}

// saveHistory leaves a disk alone that is short of space.
func (n *Node) saveHistory() {
	data, err := json.Marshal(n.history.last(int64(historyTime.Seconds())))
	path := filepath.Join(n.config.DataDir, historyFile)
	if err == nil && !n.diskIsShort() {
		err = errors.Join(removeTemporaries(path), n.config.key.WriteFile(path, data))
	}
	if err != nil {
		n.log.Debug("the history of the console is not saved", "err", err)
	}
}
