package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"polyreme/archive"
	"polyreme/archive/restore"
)

// Promotion says under which conditions a standby becomes a cluster.
type Promotion struct {
	AcceptLoss bool // although the old cluster may have more
	Trial      bool // the old cluster is not told, and goes on
	// Interrupt, if set, is asked before the standby becomes a cluster, and ends the work with its error: simulations crash there.
	Interrupt func() error
}

func (p Promotion) interrupt() error {
	if p.Interrupt == nil {
		return nil
	}
	return p.Interrupt()
}

// promotePatience is for how long a promotion waits for a store that may have gone with its region.
const promotePatience = 10 * time.Second

// Promote makes a cluster of one of a stopped standby, with all that its archive has. Of config it uses the data directory with its
// key, and the role for S3. Unless it is told to accept a loss, it goes on only if the old cluster has been demoted.
func Promote(ctx context.Context, config Config, how Promotion, out io.Writer) (err error) {
	if err := config.check(); err != nil {
		return err
	}
	dir := config.DataDir
	id, lock, err := config.lockStopped()
	if err != nil {
		return err
	}
	defer lock.Close()
	switch {
	case id.Founding: // An earlier run was cut short.
		return tellPromoted(out, dir, id.finishFounding(dir, config.key))
	case id.Standby == nil:
		return fmt.Errorf("%s does not belong to a standby: if it was promoted, start its node without --standby-of", dir)
	case id.Standby.Reached.Index == 0:
		return fmt.Errorf("this standby has not finished the restore of a base backup: run polyreme restore --from %s with an empty directory", shellWord(id.Standby.Archive))
	}
	s := &standby{Node: &Node{config: config, log: config.Logger, identity: id}}
	err = s.Node.run(s.planFiles, s.openDatabases)
	if err == nil {
		err = s.takeOver(ctx, how, out)
	}
	if err := errors.Join(err, s.close()); err != nil {
		return err
	}
	if err := how.interrupt(); err != nil {
		return err
	}
	return tellPromoted(out, dir, foundCluster(dir, config.key))
}

func tellPromoted(out io.Writer, dir string, err error) error {
	if err == nil {
		fmt.Fprintf(out, "%s is a new cluster of one node. Start it without --standby-of, give it a new archive, and let others join.\n", dir)
	}
	return err
}

// takeOver catches up, tells the old cluster, and says what is lost.
func (s *standby) takeOver(ctx context.Context, how Promotion, out io.Writer) error {
	whole, trouble, err := s.catchUp(ctx)
	tells := err == nil && !how.Trial && (whole || how.AcceptLoss)
	told := errors.New("the archive cannot be opened")
	if tells && s.job.Archive != nil {
		if told = s.job.Archive.SetPromoted(ctx, true); told == nil { // The old cluster may have taken its handover back meanwhile.
			whole, trouble, err = s.catchUp(ctx)
		}
	}
	if err != nil {
		return err
	}
	reached := s.status.Load().Reached
	fmt.Fprintf(out, "The standby has all that was committed up to %s (log position %d).\n", archive.FormatTime(reached.Time), reached.Index)
	switch {
	case whole:
		fmt.Fprintln(out, "The old cluster was demoted there, so nothing is lost.")
	case trouble != nil:
		fmt.Fprintf(out, "All later writes are lost, and the archive may have some of them: %v.\n", trouble)
	default:
		fmt.Fprintln(out, "The old cluster was not demoted there. What it has committed later is lost: as a rule the last second, or more if its archive was behind.")
	}
	switch {
	case how.Trial:
	case !how.AcceptLoss && !whole:
		if told == nil {
			return errors.Join(errors.New("nothing is promoted: the old cluster has taken its demotion back"), s.job.Archive.SetPromoted(ctx, false))
		}
		return errors.New("nothing is promoted: run polyreme cluster demote on the old cluster first, or give --accept-loss")
	case !how.AcceptLoss && told != nil:
		return fmt.Errorf("nothing is promoted, since the old cluster cannot be told: %w: mend that, or give --accept-loss", told)
	case told != nil:
		fmt.Fprintf(out, "The old cluster could not be told (%v). Make sure yourself that it takes no more writes.\n", told)
	}
	return nil
}

// catchUp applies the rest of the archive. It tells whether that is all that the old cluster has written, and what has kept it from
// the end of the archive. An error is one after which the standby must not be promoted.
func (s *standby) catchUp(ctx context.Context) (whole bool, trouble, err error) {
	var last archive.Position
	if trouble = s.openArchive(ctx, promotePatience); trouble == nil {
		last, trouble = s.job.Archive.Handover(ctx)
		trouble = cmp.Or(s.step(ctx), trouble)
	}
	if errors.Is(trouble, restore.ErrDiffers) {
		return false, nil, errors.Join(trouble, s.record(archive.Position{}))
	}
	reached := s.status.Load().Reached
	if trouble == nil && reached.Index < last.Index {
		trouble = fmt.Errorf("it has yet to get the log up to position %d, so try again", last.Index)
	}
	return trouble == nil && last.Index != 0, trouble, cmp.Or(ctx.Err(), s.store.Fault(), s.harden())
}
