package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"text/tabwriter"
	"time"

	"polyreme/cluster"
	"polyreme/raftlog"
)

// NewCluster makes a cluster of one of a stopped node whose cluster has lost its majority. Without the digest of what
// the node has it only shows that, beside what the other members have, and says what to do. Of config it uses the data
// directory with its key, and what is needed to reach other nodes.
func NewCluster(ctx context.Context, config Config, digest string, out io.Writer) error {
	if err := config.check(); err != nil {
		return err
	}
	dir := config.DataDir
	id, lock, err := config.lockStopped()
	if err != nil {
		return err
	}
	defer lock.Close()
	if id.Witness {
		return fmt.Errorf("%w: run this command on another one", errWitness)
	}
	if id.Standby != nil {
		return errors.New("this node is a standby: run polyreme promote")
	}
	if id.Founding { // it was confirmed, and cut short
		return tellFounded(out, dir, id.finishFounding(dir, config.key))
	}
	s, err := takeSurvey(ctx, config, id)
	switch {
	case err != nil:
		return err
	case digest == "":
		return s.print(out, dir)
	case digest != s.digest():
		return fmt.Errorf("--confirm %s is not the digest of what this node has: run the command without it, and look again", digest)
	}
	return tellFounded(out, dir, foundCluster(dir, config.key))
}

func tellFounded(out io.Writer, dir string, err error) error {
	if err == nil {
		fmt.Fprintf(out, "%s is a new cluster of one node. Start it. Then clear the data directories of the old members,\n"+
			"and let them join with --join.\n", dir)
	}
	return err
}

// survey is what is left of a cluster, as one of its nodes finds it.
type survey struct {
	id      string
	end     cluster.LogEnd
	others  []cluster.Survivor
	archive archived
}

func takeSurvey(ctx context.Context, config Config, id *identity) (s survey, err error) {
	keeper, err := config.keeper()
	if err != nil {
		return s, err
	}
	n, err := openOffline(config.DataDir, config.key)
	if err != nil {
		return s, err
	}
	defer func() { err = errors.Join(err, n.close()) }()
	s.id, n.config.S3Role = id.ID, config.S3Role
	own := cluster.Stopped{ID: id.ID, Cluster: id.Cluster, Log: n.raftLog, Snapshots: n.snapshots}
	if s.end, s.others, err = cluster.Survey(ctx, own, over(keeper, config.Network.Dial)); err == nil && s.end.Index == 0 {
		err = errors.New("this node has not got any data from its cluster: take another one")
	}
	if n.store != nil {
		s.archive = n.lookAtArchive(ctx, id.Cluster)
	}
	return s, err
}

// digest names what the node has, so that a confirmation holds neither for another node nor after this one has got more.
func (s survey) digest() string {
	return raftlog.Digest(fmt.Appendf(nil, "%s %d %d", s.id, s.end.Term, s.end.Index))
}

func (s survey) print(out io.Writer, dir string) error {
	w := tabwriter.NewWriter(out, 0, 4, 2, ' ', 0)
	fmt.Fprintln(w, "ID\tWHERE\tTERM\tLAST ENTRY\tWRITTEN\t")
	row := func(id, where string, end cluster.LogEnd) {
		fmt.Fprintf(w, "%s\t%s\t%d\t%d\t%s\t\n", id, where, end.Term, end.Index, written(end))
	}
	row(s.id, dir, s.end)
	for _, o := range s.others {
		if o.Name != "" {
			o.PeerAddr = o.Name + " at " + o.PeerAddr
		}
		switch {
		case o.Witness:
			fmt.Fprintf(w, "%s\t%s\t\t\t\ta witness, which has no database\n", o.ID, o.PeerAddr)
		case !o.Answers:
			fmt.Fprintf(w, "%s\t%s\t\t\t\tdoes not answer\n", o.ID, o.PeerAddr)
		case o.End.Index == 0:
			fmt.Fprintf(w, "%s\t%s\t\t\t\tdoes not say: stop it, and run this command there\n", o.ID, o.PeerAddr)
		default:
			row(o.ID, o.PeerAddr, o.End)
		}
	}
	switch a := s.archive; {
	case a.err != nil:
		fmt.Fprintf(w, "archive\t%s\t\t\t\tcannot be read: %v\n", a.location, a.err)
	case a.location != "":
		row("archive", a.location, a.end)
	}
	if err := w.Flush(); err != nil {
		return err
	}
	for _, paragraph := range s.advice() {
		fmt.Fprintf(out, "\n%s\n", paragraph)
	}
	_, err := fmt.Fprintf(out, "\nNothing is changed yet. To make a new cluster of this node alone, which cannot be undone:\n\n"+
		"  polyreme recover --data %s --new-cluster --confirm %s\n", shellWord(dir), s.digest())
	return err
}

func written(end cluster.LogEnd) string {
	if end.Written.IsZero() {
		return "unknown"
	}
	return end.Written.UTC().Format(time.RFC3339)
}

// advice says what may be lost, and what would be better.
func (s survey) advice() (paragraphs []string) {
	best := cluster.Survivor{End: s.end}
	voters, running, leads := 0, 0, false
	for _, o := range s.others {
		if o.End.After(best.End) && !o.Witness {
			best = o
		}
		if o.Voter {
			voters++
		}
		if o.Voter && o.Answers {
			running++
		}
		leads = leads || o.Role == "leader"
	}
	switch {
	case leads:
		paragraphs = append(paragraphs, "The cluster has a leader, and needs no recovery: start this node as usual.")
	case voters > 0 && running >= (voters+1)/2:
		paragraphs = append(paragraphs, "With this node the voters that answer may be a majority: start it as usual, and nothing is lost.")
	case s.archive.end.After(best.End):
		paragraphs = append(paragraphs, fmt.Sprintf("The archive has more than this node: polyreme restore --from '%s' --data NEW_DIR loses less.", s.archive.location))
	case best.ID != "":
		paragraphs = append(paragraphs, fmt.Sprintf("Node %s at %s has more than this one: stop it, and run this command there.", cmp.Or(best.Name, best.ID), best.PeerAddr))
	}
	return append(paragraphs,
		fmt.Sprintf("A new cluster has all that this node has, up to entry %d. What was acknowledged after that is lost.\n"+
			"Where a node that does not answer still has its disk, this command shows what it has: take the\n"+
			"highest term, and of these the highest entry.", s.end.Index),
		"The old members cannot join the new cluster with their data. But a majority of them would go on as\n"+
			"the old cluster beside it: make sure that they stay stopped.")
}
