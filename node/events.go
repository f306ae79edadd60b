package node

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"polyreme/cluster"
	"polyreme/service/archiver"
)

// event is something that has happened in the cluster.
type event struct {
	At    time.Time `json:"at"` // is when this node has noticed it
	Level Level     `json:"level"`
	Text  string    `json:"text"`
}

func nameOf(n cluster.NodeStatus) string { return cmp.Or(n.Name, n.PeerAddr) }

func memberOf(s *Status, id string) (n cluster.NodeStatus, isMember bool) {
	at := slices.IndexFunc(s.Nodes, func(n cluster.NodeStatus) bool { return n.ID == id })
	if at < 0 {
		return n, false
	}
	return s.Nodes[at], true
}

// eventsBetween returns what has changed from one look at the cluster to the next.
func eventsBetween(before, now *Status) (all []event) {
	add := func(level Level, format string, args ...any) {
		all = append(all, event{time.Now(), level, fmt.Sprintf(format, args...)})
	}
	for _, was := range before.Nodes {
		if _, stays := memberOf(now, was.ID); !stays {
			add(Fine, "%s has left the cluster", nameOf(was))
		}
	}
	for _, is := range now.Nodes {
		was, known := memberOf(before, is.ID)
		switch name := nameOf(is); {
		case !known:
			add(Fine, "%s has joined the cluster", name)
		case is.Error != "" && was.Error == "":
			add(Warning, "%s has stopped answering", name)
		case is.Error == "" && !is.Started.Equal(was.Started):
			add(Fine, "%s has started, with release %s", name, is.Version)
		case is.Error == "" && was.Error != "":
			add(Fine, "%s answers again", name)
		}
		if is.Note != "" && is.Note != was.Note {
			add(Warning, "%s was %s", nameOf(is), is.Note)
		}
	}
	switch leader, leads := memberOf(now, now.Leader); {
	case leads && (now.Leader != before.Leader || now.Term != before.Term):
		add(Fine, "%s was elected the leader", nameOf(leader))
	case !leads && before.Leader != "":
		add(Failure, "the cluster has lost its leader")
	}
	for _, p := range now.Archive.Problems {
		if !slices.ContainsFunc(before.Archive.Problems, func(known archiver.Problem) bool { return known.Text == p.Text }) {
			add(levelOf(p), "%s", p.Text)
		}
	}
	switch was, is := before.Archive, now.Archive; {
	case is.Location != was.Location:
		add(Fine, "the archive is %s now", cmp.Or(is.Location, "switched off"))
	case was.Failing() && !is.Failing():
		add(Fine, "the archive is sound")
	case is.Node != was.Node && is.Node != "":
		add(Fine, "%s writes the archive now", is.Node)
	}
	return all
}

// bannersOf is examineCluster with one finding for all nodes that do not answer, and for what follows from that.
func bannersOf(s Status, via access) []Finding {
	var down []string
	var remedy string
	answering := s
	answering.Nodes = nil
	for _, n := range s.Nodes {
		if n.Error == "" {
			answering.Nodes = append(answering.Nodes, n)
			continue
		}
		down = append(down, fmt.Sprintf("%s at %s does not answer", nameOf(n), n.PeerAddr))
		remedy = "Start " + nameOf(n) + ", or mend the network. If it is gone for good, run on this machine: " + via.command("cluster leave") + " --node " + shellWord(cmp.Or(n.Name, n.ID))
	}
	if down == nil {
		return examineCluster(&s, via)
	}
	for i := range answering.Nodes {
		n := &answering.Nodes[i]
		n.Warnings = slices.DeleteFunc(slices.Clone(n.Warnings), cluster.IsOutage)
	}
	banner := examineLeader(s.Status, via)
	if banner.Level != Failure {
		banner.Level, banner.Remedy = Warning, strings.TrimSpace(banner.Remedy+" "+remedy)
	}
	banner.Text = strings.Join(append(down, banner.Text), "; ")
	return append([]Finding{banner}, examineCluster(&answering, via)[1:]...)
}
