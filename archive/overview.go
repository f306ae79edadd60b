package archive

import (
	"context"
	"errors"
	"slices"
)

// Overview is what an operator wants to know of an archive.
type Overview struct {
	Cluster   string     `json:"cluster"`
	Encrypted bool       `json:"encrypted"`
	Windows   []Window   `json:"windows"`
	Lost      []Window   `json:"lost,omitempty"`   // what could be restored without the damage
	Damage    []string   `json:"damage,omitempty"` // a sentence for each object
	States    []Position `json:"states"`
	Kept      []Kept     `json:"kept,omitempty"` // that outlast the retention
	Points    []Point    `json:"points"`
	PageBytes int64      `json:"page_bytes"` // that the states take in the store
	LogBytes  int64      `json:"log_bytes"`
	Proof     Proof      `json:"proof,omitzero"`
}

// Overview surveys the whole archive. It also reads the objects that are suspected of damage.
func (a *Archive) Overview(ctx context.Context, suspects ...string) (o Overview, err error) {
	s, err := a.NewSurveyor().Survey(ctx, Scope{Suspects: suspects})
	if err != nil {
		return o, err
	}
	o = Overview{Cluster: a.label.Cluster, Encrypted: a.label.Key != "", Windows: s.Windows, Lost: Without(s.Intended, s.Windows)}
	for _, d := range s.Damage {
		o.Damage = append(o.Damage, d.Object+" "+d.How)
	}
	for _, l := range s.states {
		o.States, o.PageBytes = append(o.States, l.Position), o.PageBytes+l.Bytes()
	}
	kept, err := a.kept(ctx)
	if err != nil {
		return o, err
	}
	for _, l := range kept {
		o.Kept = append(o.Kept, Kept{l.Position, l.isIn(manualFolder)})
	}
	o.LogBytes = s.logBytes
	for _, folder := range []string{pagesFolder, sumsFolder} {
		for object, err := range a.objects(ctx, folder, "") {
			if o.PageBytes += object.Bytes; err != nil {
				return o, err
			}
		}
	}
	if o.Points, err = a.Points(ctx); errors.Is(err, ErrDamaged) {
		o.Damage = append(o.Damage, "a restore point cannot be read")
	} else if err != nil {
		return o, err
	}
	o.Points = slices.DeleteFunc(o.Points, func(p Point) bool {
		return !slices.ContainsFunc(o.Windows, func(w Window) bool { return w.From.Index < p.Index && p.Index <= w.To.Index })
	})
	o.Proof, err = a.LastProof(ctx)
	return o, err
}
