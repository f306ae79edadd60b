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
	err = s.Node.run(s.planFiles, s.openDatabases, func() error {
		o, err := s.takeOver(ctx, how)
		if err != nil {
			return err
		}
		return o.report(out)
	})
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

// progress is how far a standby has come with its archive.
type progress struct {
	reached archive.Position
	whole   bool  // The old cluster was demoted, and the standby has all that it wrote.
	trouble error // is what has kept the standby from the end of the archive, or nil
}

// verdict is how an attempt at a promotion ends.
type verdict int

const (
	promoted          verdict = iota
	promotedUntold            // The loss is accepted, and the old cluster does not know.
	refusedNotDemoted         // The old cluster may have more.
	refusedTakenBack          // The old cluster has ended its demotion just before it was told.
	refusedUntold             // Nothing would be lost, but the old cluster could end its demotion later.
)

// outcome is all that an operator is told.
type outcome struct {
	progress
	verdict verdict
	cause   error // is why the old cluster was not told, or why that could not be taken back
}

// takeOver decides whether the standby becomes a cluster, and leaves word in the archive if so. An error is one after which there is
// nothing to report.
func (s *standby) takeOver(ctx context.Context, how Promotion) (outcome, error) {
	at, err := s.catchUp(ctx)
	switch {
	case err != nil:
		return outcome{}, err
	case how.Trial:
		return outcome{at, promoted, nil}, nil
	case !at.whole && !how.AcceptLoss:
		return outcome{at, refusedNotDemoted, nil}, nil
	}
	if untold := s.tellOldCluster(ctx); untold != nil && how.AcceptLoss {
		return outcome{at, promotedUntold, untold}, nil
	} else if untold != nil {
		return outcome{at, refusedUntold, untold}, nil
	}
	// From now on the old cluster cannot end its demotion, but it may have done so since the first look.
	if at, err = s.catchUp(ctx); err != nil {
		return outcome{}, err
	} else if !at.whole && !how.AcceptLoss {
		return outcome{at, refusedTakenBack, s.job.Archive.SetPromoted(ctx, false)}, nil
	}
	return outcome{at, promoted, nil}, nil
}

func (s *standby) tellOldCluster(ctx context.Context) error {
	if s.job.Archive == nil {
		return errors.New("the archive cannot be opened")
	}
	return s.job.Archive.SetPromoted(ctx, true)
}

// report says what is lost. It returns why nothing is promoted, or nil.
func (o outcome) report(out io.Writer) error {
	fmt.Fprintf(out, "The standby has all that was committed up to %s (log position %d).\n", archive.FormatTime(o.reached.Time), o.reached.Index)
	switch {
	case o.whole:
		fmt.Fprintln(out, "The old cluster was demoted there, so nothing is lost.")
	case o.trouble != nil:
		fmt.Fprintf(out, "All later writes are lost, and the archive may have some of them: %v.\n", o.trouble)
	default:
		fmt.Fprintln(out, "The old cluster was not demoted there. What it has committed later is lost: as a rule the last second, or more if its archive was behind.")
	}
	switch o.verdict {
	case promotedUntold:
		fmt.Fprintf(out, "The old cluster could not be told (%v). Make sure yourself that it takes no more writes.\n", o.cause)
	case refusedNotDemoted:
		return errors.New("nothing is promoted: run polyreme cluster demote on the old cluster first, or give --accept-loss")
	case refusedTakenBack:
		return errors.Join(errors.New("nothing is promoted: the old cluster has taken its demotion back"), o.cause)
	case refusedUntold:
		return fmt.Errorf("nothing is promoted, since the old cluster cannot be told: %w: mend that, or give --accept-loss", o.cause)
	}
	return nil
}

// catchUp applies the rest of the archive. An error is one after which the standby must not be promoted.
func (s *standby) catchUp(ctx context.Context) (progress, error) {
	var last archive.Position
	trouble := s.openArchive(ctx, promotePatience)
	if trouble == nil {
		last, trouble = s.job.Archive.Handover(ctx)
		trouble = cmp.Or(s.step(ctx), trouble)
	}
	if errors.Is(trouble, restore.ErrDiffers) {
		return progress{}, errors.Join(trouble, s.record(archive.Position{}))
	}
	reached := s.status.Load().Reached
	if trouble == nil && reached.Index < last.Index {
		trouble = fmt.Errorf("it has yet to get the log up to position %d, so try again", last.Index)
	}
	return progress{reached, trouble == nil && last.Index != 0, trouble}, cmp.Or(ctx.Err(), s.store.Fault(), s.harden())
}
