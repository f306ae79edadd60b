package node

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"polyreme/archive"
	"polyreme/cluster"
	"polyreme/pgsql/settings"
	"polyreme/service/archiver"
)

// The health of the continuous archive, as doctor, the metrics and the console show it. All take it from archiver.Status.

// stateAgeMax is how much log a restore may have to apply before doctor warns.
const stateAgeMax = 25 * time.Hour

// examineArchive has a finding for each problem of the archive, and one for what it can restore.
func examineArchive(s *Status) (all []Finding) {
	a := s.Archive
	switch {
	case slices.ContainsFunc(s.Nodes, func(n cluster.NodeStatus) bool { return n.ID == s.Node && n.Witness }):
		return []Finding{{Topic: "backup", Level: Fine, Text: "a witness does not know of it"}}
	case a.Location == "":
		return []Finding{{"backup", Warning, "there is no continuous archive", "ALTER SYSTEM SET polyreme.archive = 's3://BUCKET/PATH', or a directory that all nodes share."}}
	}
	for _, p := range a.Problems {
		all = append(all, Finding{"backup", levelOf(p), p.Text, p.Remedy})
	}
	if a.Failing() || a.State.Index == 0 {
		return all
	}
	text := fmt.Sprintf("the archive can restore up to %s, and its newest base backup is of %s", archive.FormatTime(a.Newest.Time), archive.FormatTime(a.State.Time))
	return append(all, finding("backup", a.Newest.Time.Sub(a.State.Time) > stateAgeMax, Warning, text,
		"A restore has much of the log to apply. See the log of "+a.Node+" for why no base backup is written."))
}

func levelOf(p archiver.Problem) Level {
	if p.Failure {
		return Failure
	}
	return Warning
}

// isArchiveProblem reports whether a node's warning is one that examineArchive has, too. All nodes have the same of these.
func (s *Status) isArchiveProblem(warning string) bool {
	return slices.ContainsFunc(s.Archive.Problems, func(p archiver.Problem) bool { return p.Text == warning })
}

// archiveGauges are the same on all nodes.
var archiveGauges = []struct {
	name, help string
	of         func(archiver.Status) float64
}{
	{"configured", "1 if the cluster has a continuous archive.", func(s archiver.Status) float64 { return number(s.Location != "") }},
	{"failing", "1 while the archive is not sound, and polyreme backup status fails.", func(s archiver.Status) float64 { return number(s.Failing()) }},
	{"damaged", "1 while an object within the retention is missing or altered.", func(s archiver.Status) float64 { return number(s.Damage != "") }},
	{"expiry_failing", "1 while nothing expires, because the store refuses or a clock is wrong.", func(s archiver.Status) float64 { return number(s.ExpiryError != "") }},
	{"copy_failing", "1 while the copy in a second place does not follow the archive.", func(s archiver.Status) float64 { return number(s.Copy.Error != "") }},
	{"lag_seconds", "For how long a write has been waiting for the archive, or the archive has been failing.", func(s archiver.Status) float64 { return s.Lag.Seconds() }},
	{"restorable_timestamp_seconds", "The newest moment that the archive can restore; 0 for none.", func(s archiver.Status) float64 { return timestamp(s.Newest.Time) }},
	{"state_timestamp_seconds", "The time of the newest base backup in the archive; 0 for none.", func(s archiver.Status) float64 { return timestamp(s.State.Time) }},
	{"verified_timestamp_seconds", "When the archive was last verified; 0 if it never was, or that has failed.", func(s archiver.Status) float64 {
		return timestamp(s.Proof.Time) * number(s.Proof.Failure == "")
	}},
}

// Archive lists the store for the page Backups, which takes the problems from the overview of the cluster.
func (n consoleNode) Archive(ctx context.Context) ([]byte, error) {
	if n.archiver == nil {
		return nil, errWitness
	}
	s := n.archiver.Status()
	if s.Location == "" {
		return []byte("null"), nil
	}
	ctx, done := context.WithTimeout(ctx, adminLimit)
	defer done()
	a, err := archive.OpenOwn(ctx, n.cluster.ClusterID(), s.ID, s.Location, n.archiveOptions())
	if err != nil {
		return nil, err
	}
	defer a.Close()
	o, err := a.Overview(ctx, s.Suspects...)
	if err != nil {
		return nil, err
	}
	cat, err := n.sessions.First.Catalogs.Newest(ctx)
	if err != nil {
		return nil, err
	}
	return json.Marshal(struct {
		archive.Overview
		Retention float64 `json:"retention_seconds"`
	}{o, settings.Seconds(settings.ArchiveRetention, cat.Setting).Seconds()})
}
