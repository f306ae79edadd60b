package archiver

import (
	"context"
	"fmt"
	"slices"
	"time"

	"polyreme/archive"
	"polyreme/pgsql/settings"
	"polyreme/raftlog"
)

const (
	// LagMax is how long a write may wait for the archive before that counts as a failure. The alert rules have the same bound.
	LagMax = 30 * time.Second
	// damageAlarm is for how long damage counts as a failure after it was found. Then it is a warning, until it has expired.
	damageAlarm = time.Hour
	// clockSlack is the difference between two nodes' clocks that may be the time of a message.
	clockSlack = 2 * claimLimit
)

// Status is how the archive is doing, as its writer has told last. Its slices are replaced, and never changed.
type Status struct {
	Location string `json:"location"`
	ID       string `json:"id,omitempty"`  // of the archive, once a writer has opened it
	Node     string `json:"node"`          // the name of the one that writes
	Key      string `json:"key,omitempty"` // the fingerprint of that which encrypts

	Newest  archive.Position      `json:"newest,omitzero"`   // that can be restored
	State   archive.Position      `json:"state,omitzero"`    // the newest
	Windows []archive.Window      `json:"windows,omitempty"` // that can be restored: what the last survey has found, and what was written since
	Points  []archive.Transaction `json:"points,omitempty"`  // the newest restore points that were written
	Proof   archive.Proof         `json:"proof,omitzero"`

	Shipped  raftlog.Index `json:"shipped_index"`            // the end of the log in the archive
	Covered  raftlog.Index `json:"covered_index"`            // all that clients have written up to here can be restored
	Surveyed raftlog.Index `json:"surveyed_index,omitempty"` // the log up to here has been read back from the store
	Waiting  time.Time     `json:"waiting_since,omitzero"`   // since when a write may have been waiting for the archive
	// SurveyedMerged is Surveyed for the merged segments.
	SurveyedMerged raftlog.Index `json:"surveyed_merged_index,omitempty"`

	Lost        []archive.Window `json:"lost,omitempty"`        // what could be restored once, is within the retention, and cannot any more
	Damage      string           `json:"damage,omitempty"`      // what is wrong with the objects; "" for nothing
	DamageFound time.Time        `json:"damage_found,omitzero"` // when the damage last grew
	Suspects    []string         `json:"damaged,omitempty"`     // the names of damaged objects, which each survey reads again
	Rebuilding  string           `json:"rebuilding,omitempty"`  // why a new full state is needed; "" where none is
	Gap         bool             `json:"gap,omitempty"`         // the log has a gap, and no state follows it yet

	Error        string       `json:"error,omitempty"` // one of the failures to write since FailingSince
	FailingSince time.Time    `json:"failing_since,omitzero"`
	SurveyError  string       `json:"survey_error,omitempty"` // of the last survey
	ExpiryError  string       `json:"expiry_error,omitempty"` // why nothing expires
	CutOff       []NodeReport `json:"cut_off,omitempty"`      // the nodes that cannot use the archive, by name

	Copy CopyStatus `json:"copy,omitzero"`

	// The node that is asked fills these in.
	Lag      time.Duration `json:"lag_ns"` // for how long a write has been waiting for the archive, or may have been
	Problems []Problem     `json:"problems,omitempty"`
}

// NodeReport is what a node has found when it has last looked into the store.
type NodeReport struct {
	Node  string `json:"node"`            // its name
	Error string `json:"error,omitempty"` // why it could not restore the newest moment, or not write; "" for nothing
}

// Problem is something that an operator has to know of the archive. Status, doctor, metrics and console all show these.
type Problem struct {
	// Failure tells that the archive is not sound. Other problems are warnings.
	Failure bool   `json:"failure"`
	Text    string `json:"text"` // the same while the problem is the same
	Remedy  string `json:"remedy"`

	usual bool // each new archive or started node has it for a moment, so the node does not warn of it
}

// Failing reports whether any problem is a failure.
func (s Status) Failing() bool {
	return slices.ContainsFunc(s.Problems, func(p Problem) bool { return p.Failure })
}

// isAbout reports whether the status is that of the archive which some settings name.
func (s Status) isAbout(p policy) bool {
	return s.Location == p.location && (s.ID == "" || s.ID == p.id)
}

// byClock converts the times since which something lasts, from a clock that shows theirs to one that shows ours.
func (s Status) byClock(theirs, ours time.Time) Status {
	if offset := ours.Sub(theirs); !theirs.IsZero() && offset.Abs() > clockSlack {
		for _, t := range []*time.Time{&s.Waiting, &s.FailingSince, &s.DamageFound} {
			if !t.IsZero() {
				*t = t.Add(offset)
			}
		}
	}
	return s
}

// known returns the last that this node knows of the archive which some settings name.
func (a *Archiver) known(p policy) Status {
	if s := a.heard.Load().Status; s.isAbout(p) {
		return s
	}
	return Status{Location: p.location}
}

// Status returns what this node knows of the archive. It has no Location where there is none.
func (a *Archiver) Status() Status {
	ctx, done := context.WithTimeout(context.Background(), claimLimit)
	defer done()
	p := a.policy(ctx)
	if p.location == "" {
		return Status{}
	}
	s, own := a.known(p), a.inspector.last()
	if own.of != p.place() {
		own = inspection{}
	}
	unheard := time.Since(a.heard.Load().at) > silenceMax
	if unheard { // the troubles of others may be over, and this node's own look is the newest
		s.Error, s.FailingSince, s.Waiting, s.SurveyError, s.CutOff = "", time.Time{}, time.Time{}, "", nil
		if own.state.Index != 0 {
			s.State, s.Newest = own.state, own.newest
		}
	}
	s.CutOff = slices.DeleteFunc(slices.Clone(s.CutOff), func(r NodeReport) bool { return r.Node == a.config.Name })
	if own.Error != "" {
		s.CutOff = append(s.CutOff, own.NodeReport)
	}
	if p.verifyEvery == 0 && s.Proof.Failure != "" { // no later one would take its place
		s.Proof = archive.Proof{}
	}
	for _, since := range []time.Time{s.Waiting, s.FailingSince} {
		if !since.IsZero() {
			s.Lag = max(s.Lag, time.Since(since))
		}
	}
	isNew := p.id == settings.NewArchive
	s.Problems = s.problems(isNew || !unheard || own.of != place{})
	if unheard && !isNew {
		s.Problems = append(s.Problems, Problem{
			Text:   "this node does not hear from a writer of the archive, and shows what it knows by itself",
			Remedy: "The archive goes on when the cluster has a leader.", usual: true,
		})
	}
	return s
}

// problems lists them, the gravest first. informed tells that the node has heard of the archive, or has looked at it.
func (s Status) problems(informed bool) (all []Problem) {
	add := func(failure bool, text, remedy string) {
		all = append(all, Problem{Failure: failure, Text: text, Remedy: remedy})
	}
	const mendStore = "Mend its store, or the nodes' credentials for it."
	switch { // where one of these holds, the others only repeat it
	case s.Error != "":
		add(true, "the archive fails: "+s.Error, mendStore)
	case s.Rebuilding != "":
		add(true, "the newest writes may not be restorable until a new full base backup is finished: "+s.Rebuilding,
			"Wait for it, and find out what has changed the store.")
	case s.SurveyError != "":
		add(true, "the archive cannot be checked: "+s.SurveyError, mendStore)
	case s.Gap:
		add(true, "the log in the archive has a gap, and the newest writes cannot be restored until a new base backup is finished", "Wait for it.")
	case s.Lag > LagMax:
		add(true, fmt.Sprintf("the archive is more than %v behind", LagMax), "Its store, or the network to it, is too slow for the writes of the cluster.")
	case s.State.Index == 0 && !informed:
		all = append(all, Problem{Failure: true, Text: "this node has not looked at the archive yet", Remedy: "Ask again in a moment.", usual: true})
	case s.State.Index == 0 && len(s.CutOff) == 0:
		all = append(all, Problem{
			Failure: true, Text: "the archive has no base backup yet, so nothing can be restored", Remedy: "Wait for it: polyreme backup status --wait.", usual: true,
		})
	}
	if s.Error == "" {
		for _, r := range s.CutOff {
			add(true, fmt.Sprintf("node %s cannot use the archive: %s", r.Node, r.Error),
				"All nodes need the same files at the location, the right to write there, and the same key: see docs/backup.md.")
		}
	}
	if s.Damage != "" {
		add(time.Since(s.DamageFound).Abs() < damageAlarm, "the archive is damaged: "+s.Damage+lostText(s.Lost),
			"Put the objects back if the store keeps versions, and find out what has changed them.")
	}
	if s.Proof.Failure != "" {
		add(true, "the verification of the archive has failed: "+s.Proof.Failure, "It is tried again within an hour. polyreme backup verify tries at once.")
	}
	if s.Copy.Error != "" {
		add(false, "the copy of the archive at "+s.Copy.Location+" fails: "+s.Copy.Error, mendStore)
	}
	if s.ExpiryError != "" {
		add(false, "nothing expires, so the archive grows: "+s.ExpiryError, "Mend that before the store is full.")
	}
	return all
}

func lostText(lost []archive.Window) string {
	switch len(lost) {
	case 0:
		return ". All moments can still be restored"
	case 1:
		return fmt.Sprintf(". The moments from %s cannot be restored", lost[0])
	}
	return fmt.Sprintf(". %d periods from %s cannot be restored", len(lost), archive.Window{From: lost[0].From, To: lost[len(lost)-1].To})
}

// Warnings say what an operator has to act on. The same trouble has the same text.
func (a *Archiver) Warnings() (all []string) {
	for _, p := range a.Status().Problems {
		if !p.usual {
			all = append(all, p.Text)
		}
	}
	return all
}
