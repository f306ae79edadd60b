package archive

import (
	"context"
	"errors"
	"fmt"
)

// Changing the key
//
// The label names the key with which objects are written, and each writer reads the label before each write. So a change has
// three steps, and a cluster may write meanwhile:
//
//	announce  the label names the new key, and the old one as the former. Everybody needs both from here on
//	rewrite   each object of the old key is written again. It keeps its name and its size
//	settle    the label forgets the former key
//
// A change that is interrupted leaves an archive that can be restored with both keys, and is finished by the next Rekey.

// Rekey has the first key of the environment encrypt the whole archive. It returns how many objects it has written again.
func (a *Archive) Rekey(ctx context.Context, progress func(done, total int64)) (rewritten int, _ error) {
	l, next := a.label, a.codec.keys().first()
	switch {
	case l.Key == "":
		return 0, errors.New("the archive is not encrypted, so it has no key to change: begin an encrypted one in a new place")
	case a.lacksLabel:
		return 0, damaged(labelName, "is missing")
	case l.Key == next && l.Former == "":
		return 0, fmt.Errorf("the archive has the first key of %s already: put a new one before it", keyVariables)
	case l.Key != next && l.Former != "" && l.Former != next:
		return 0, errors.New("an earlier change of the key is not finished: run this command with the keys of that change first")
	case l.Key != next:
		if err := a.changeLabel(ctx, func(now *label) { now.Key, now.Former = next, l.Key }); err != nil {
			return 0, err
		}
	}
	// A survey reads the objects that are dated later than those which name them, so this is the order of their first writing.
	folders := []string{pagesFolder, sumsFolder, logFolder, pointFolder, stateFolder, manualFolder, periodicFolder, probeFolder}
	names, sizes := []string{proofName, handoverName}, map[string]int64{}
	var done, total int64
	for _, folder := range folders {
		for o, err := range a.objects(ctx, folder, "") {
			if err != nil {
				return 0, err
			}
			names, sizes[o.Name], total = append(names, o.Name), o.Bytes, total+o.Bytes
		}
	}
	err := inOrder(ctx, names, func(ctx context.Context, name string) (bool, error) { return a.rekeyObject(ctx, name, next) }, func(name string, wrote bool) error {
		if done += sizes[name]; wrote {
			rewritten++
		}
		progress(done, total)
		return nil
	})
	if err == nil {
		err = a.changeLabel(ctx, func(now *label) { now.Former = "" })
	}
	return rewritten, err
}

// rekeyObject leaves an object alone that has the key, has gone since it was listed, or is damaged. Surveys report the last.
func (a *Archive) rekeyObject(ctx context.Context, name, key string) (wrote bool, _ error) {
	body, err := a.read(ctx, name, func(data []byte) ([]byte, error) {
		if _, err := bodyOf(data, a.codec.keys().only(key)); err == nil {
			return nil, nil
		}
		return a.codec.body(data)
	})
	if errors.Is(err, ErrDamaged) || err == nil && body == nil {
		return false, nil
	} else if err == nil {
		_, err = a.write(ctx, name, append([]byte(magic), body...))
	}
	return err == nil, err
}
