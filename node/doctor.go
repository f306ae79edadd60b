package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"polyreme/cluster"
	"polyreme/service/diskspace"
)

// Level is how urgent a Finding is.
type Level string

// The levels.
const (
	Fine    Level = "ok"
	Warning Level = "warning" // something will fail, or is slow
	Failure Level = "failure" // something fails now
)

// Finding is one of polyreme doctor and of the console.
type Finding struct {
	Topic  string `json:"topic"`
	Level  Level  `json:"level"`
	Text   string `json:"text"`
	Remedy string `json:"remedy,omitempty"` // unless all is fine, or the text says it
}

// What is still fine.
const (
	syncTimeMax    = 20 * time.Millisecond
	skewMax        = 500 * time.Millisecond
	lagMax         = 10_000
	certificateMin = 30 * 24 * time.Hour
)

// finding is fine unless trouble is true.
func finding(topic string, trouble bool, level Level, text, remedy string) Finding {
	if !trouble {
		return Finding{Topic: topic, Level: Fine, Text: text}
	}
	return Finding{topic, level, text, remedy}
}

// examine looks at the node and at its cluster.
func (n *Node) examine(ctx context.Context) []Finding {
	status := n.statusNow(ctx)
	all := ExamineDisk(n.config.DataDir, n.config.DiskReserve)
	open, _ := countOpenFiles() // 0 where the system does not tell
	all = append(all, finding("open files", n.clients < clientsMax, Warning,
		fmt.Sprintf("%d of %d are open; the limit allows %d clients", open, n.files, n.clients), "Raise the limit: ulimit -n, or LimitNOFILE of the service."))
	if n.keeper == nil {
		all = append(all, finding("certificates", n.config.Insecure, Warning, "none: the node has no TLS and no passwords",
			"Whoever reaches the node may do anything. Keep others from its ports, or give the cluster TLS as docs/security.md says."))
	} else {
		for _, e := range n.keeper.Expiries() {
			all = append(all, finding("certificates", time.Until(e.End) < certificateMin, Warning,
				fmt.Sprintf("%s is valid until %s", e.Name, e.End.UTC().Format(time.DateOnly)), "Replace its file. For the cluster's CA, run on this machine: "+n.access().command("cluster rotate-ca")))
		}
	}
	return append(all, examineCluster(&status, n.access())...)
}

// ExamineDisk measures that of a data directory.
func ExamineDisk(dir string, reserve int64) []Finding {
	disk, err := diskspace.Measure(dir, reserve)
	if err != nil {
		return []Finding{{"disk", Failure, err.Error(), "Give the data directory with --data DIR."}}
	}
	space := finding("disk", disk.Warning() != "", Warning, fmt.Sprintf("%d of %d MB are free", disk.Free>>20, disk.Total>>20), "Free some space, enlarge the disk, or drop data.")
	took, err := syncTime(dir)
	if err != nil {
		return []Finding{space, {"sync time", Failure, err.Error(), "The node's user must be able to write its data directory."}}
	}
	return []Finding{space, finding("sync time", took > syncTimeMax, Warning, fmt.Sprintf("the disk takes %v to sync a page", took.Round(10*time.Microsecond)),
		"Each write waits for that. Move the data directory to a local SSD, and other busy programs away from it.")}
}

// syncTime returns the median of some tries.
func syncTime(dir string) (time.Duration, error) {
	f, err := os.CreateTemp(dir, "doctor-")
	if err != nil {
		return 0, err
	}
	defer f.Close()
	err = os.Remove(f.Name())
	var took [9]time.Duration
	for i := 0; i < len(took) && err == nil; i++ {
		began := time.Now()
		_, err = f.Write(make([]byte, 4096))
		err, took[i] = errors.Join(err, f.Sync()), time.Since(began)
	}
	slices.Sort(took[:])
	return took[len(took)/2], err
}

// examineCluster finds what a status shows. Its advice has commands for the node that can be reached by via.
func examineCluster(s *Status, via access) []Finding {
	leader := examineLeader(s.Status, via)
	all := append([]Finding{leader}, examineZones(s.Status)...)
	var releases []string
	var skew, behind time.Duration
	for _, n := range s.Nodes {
		name := cmp.Or(n.Name, n.ID)
		if n.Error != "" {
			remedy := "Start it, or mend the network."
			if leader.Level != Failure { // Only a leader can remove a member.
				remedy += " If it is gone for good, run on this machine: " + via.command("cluster leave") + " --node " + n.ID
			}
			all = append(all, Finding{"peers", Warning, fmt.Sprintf("%s at %s does not answer", name, n.PeerAddr), remedy})
			continue
		}
		if n.State != "" || n.Lag > lagMax {
			all = append(all, Finding{"peers", Warning, fmt.Sprintf("%s is %d entries behind %s", name, n.Lag, n.State), "Wait for it. If the lag grows, its disk or its processors are too slow."})
		}
		for _, warning := range n.Warnings {
			if !s.isArchiveProblem(warning) {
				all = append(all, Finding{Topic: "warnings", Level: Warning, Text: name + ": " + warning})
			}
		}
		releases, skew, behind = append(releases, cluster.DescribeRelease(n.Version, n.Revision, n.Knows)), max(skew, n.Skew), min(behind, n.Skew)
	}
	slices.Sort(releases)
	releases, skew = slices.Compact(releases), skew-behind
	all = append(all,
		finding("versions", len(releases) > 1, Warning, strings.Join(releases, "; "), "Go on with the upgrade until all nodes run the same release."),
		finding("clock", skew > skewMax, Warning, fmt.Sprintf("the clocks of the nodes are %v apart", skew.Round(time.Millisecond)),
			"now() and the moments of a restore go by them. Run chrony or another NTP client on each machine."))
	return append(all, examineArchive(s)...)
}

// examineLeader says why there is none, if so.
func examineLeader(s cluster.Status, via access) Finding {
	voters, answering, leader := 0, 0, ""
	recovery := "stop this node and run: polyreme recover --data " + shellWord(via.dir) + " --new-cluster"
	for _, n := range s.Nodes {
		if n.ID == s.Node && n.Witness {
			recovery = "restore a backup, or run polyreme recover --new-cluster on a node that has data."
		}
		if n.ID == s.Leader {
			leader = n.Name
		}
		if n.Voter {
			if voters++; n.Error == "" {
				answering++
			}
		}
	}
	answer, majority := fmt.Sprintf("%d of %d voters answer", answering, voters), voters/2+1
	switch {
	case voters == 0:
		return Finding{"leader", Failure, "there is no leader: this node has not joined a cluster yet", "Its log says what it waits for."}
	case answering < majority:
		return Finding{
			"leader", Failure, fmt.Sprintf("there is no leader: %s, and %d are needed", answer, majority),
			"Start the others, or mend the network. If they are lost for good, " + recovery,
		}
	case s.Leader == "":
		return Finding{"leader", Failure, "there is no leader: " + answer + ", and they are electing one", "If that takes more than some seconds, they cannot reach each other: see their logs."}
	}
	return finding("leader", answering == majority, Warning, leader+" leads; "+answer, "The loss of one more stops all writes. A cluster needs three voters to survive one.")
}
