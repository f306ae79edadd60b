package archive

import (
	"context"
	"errors"
	"time"

	"polyreme/sqlfsm/databases"
)

const proofName = "proof"

// Proof is what a verification has found. Its object is JSON.
type Proof struct {
	Time    time.Time `json:"time"`              // when it ended
	Reached Position  `json:"reached,omitzero"`  // how far it has restored
	Failure string    `json:"failure,omitempty"` // "" for none
	Damaged bool      `json:"damaged,omitempty"` // the failure is the archive's, and not that of the store or of a disk
}

// WriteProof replaces the last one.
func (a *Archive) WriteProof(ctx context.Context, p Proof) error { return a.putJSON(ctx, proofName, p) }

// LastProof returns it, or the zero value where none can be read.
func (a *Archive) LastProof(ctx context.Context) (p Proof, err error) {
	if err := a.getJSON(ctx, proofName, &p); !errors.Is(err, ErrDamaged) {
		return p, err
	}
	return Proof{}, nil
}

// CheckObjects reads each object that a restore to any moment may need, and makes sure that none is missing. It tells
// progress how many bytes it has read, of how many.
func (a *Archive) CheckObjects(ctx context.Context, progress func(done, total int64)) error {
	if a.lacksLabel {
		return damaged(labelName, "is missing")
	}
	found, err := a.NewSurveyor().Survey(ctx, Scope{})
	if err != nil || len(found.listed) == 0 {
		return err
	}
	states := found.listed
	segments, err := a.list(ctx, logFolder, states[0].Index+1)
	if err != nil {
		return err
	}
	segments = outermost(segments)
	kept, err := a.kept(ctx)
	if err != nil {
		return err
	}
	var packs []Pack
	seen := map[string]bool{}
	err = inOrder(ctx, append(kept, states...), a.ReadState, func(_ Listed, s *State) error {
		for _, p := range s.Packs {
			if !seen[p.Name] {
				packs, seen[p.Name] = append(packs, p), true
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	var done int64
	total := storedBytes(packs)
	for _, l := range segments {
		total += l.object.Bytes
	}
	err = a.ReadPacks(ctx, packs, func(databases.Pages) error {
		done, packs = done+packs[0].Bytes, packs[1:]
		progress(done, total)
		return nil
	})
	if err != nil {
		return err
	}
	err = a.ReadLog(ctx, segments, func(s *Segment) error {
		for len(segments) > 0 && segments[0].Index <= s.End.Index {
			done, segments = done+segments[0].Bytes(), segments[1:]
		}
		progress(done, total)
		return nil
	})
	if err == nil && len(found.Damage) > 0 {
		return found.Damage[0]
	}
	return err
}

// CheckGap returns a Damage if the log between two states was written, and a part of it is missing.
func (a *Archive) CheckGap(ctx context.Context, from, to Listed) error {
	v := &surveying{archive: a, now: map[string]reading{}, damaged: map[string]bool{}}
	segments, err := a.list(ctx, logFolder, from.Index+1)
	if err != nil {
		return err
	}
	v.listed, v.segments = []Listed{from, to}, segments
	if _, err := v.missingLog(ctx); err != nil || len(v.Damage) == 0 {
		return err
	}
	return v.Damage[0]
}
