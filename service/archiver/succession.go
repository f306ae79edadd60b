package archiver

import (
	"context"
	"errors"
	"fmt"

	"polyreme/archive"
)

// ErrNoArchive is for a cluster that no standby can follow.
var ErrNoArchive = errors.New("this cluster has no continuous archive, and so no standby")

// heed has the cluster stop its writes if a standby of an archive has been promoted.
func (w *worker) heed(ctx context.Context, a *archive.Archive) {
	if !a.Promoted() {
		return
	}
	if err := w.node.config.Yield(ctx, a.StillPromoted); err != nil && ctx.Err() == nil {
		w.node.config.Logger.Error("a standby was promoted, and this cluster has not stopped its writes yet", "err", err)
	}
}

// eachPlace opens the archive, and then its copy if there is one.
func (a *Archiver) eachPlace(ctx context.Context, do func(*archive.Archive) error) error {
	p, o := a.policy(ctx), a.config.Options
	if o.Patience = patience; p.location == "" {
		return ErrNoArchive
	}
	for _, location := range []string{p.location, p.copy} {
		if location == "" {
			continue
		}
		opened, err := archive.OpenOwn(ctx, a.config.Cluster.ClusterID(), "", location, o)
		if err != nil {
			return err
		}
		err = do(opened)
		if opened.Close(); err != nil {
			return fmt.Errorf("%s: %w", location, err)
		}
	}
	return nil
}

// HandOver tells the standbys where the log ends. No client may write any more.
func (a *Archiver) HandOver(ctx context.Context) (archive.Position, error) {
	last, err := a.AwaitWritten(ctx)
	if err != nil {
		return last, err
	}
	return last, a.eachPlace(ctx, func(place *archive.Archive) error { return place.HandOver(ctx, last) })
}

// TakeBack withdraws that, so that clients may write again. It refuses if a standby was promoted, unless it is forced.
func (a *Archiver) TakeBack(ctx context.Context, force bool) error {
	return a.eachPlace(ctx, func(place *archive.Archive) error {
		err := place.TakeBack(ctx)
		promoted := false
		if err == nil {
			promoted, err = place.StillPromoted(ctx)
		}
		switch {
		case err != nil || !promoted:
			return err
		case !force:
			return errors.New("a standby of this archive was promoted, and two clusters would take writes: give --force if that one is given up")
		}
		return place.SetPromoted(ctx, false)
	})
}
