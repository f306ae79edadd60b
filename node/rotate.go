package node

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"polyreme/cluster/trust"
)

// postRotate takes a step of a rotation. Each reaches all nodes before the next, so that each always trusts
// what the others sign with; one that fails can be taken again.
//
//	begin    a new root is trusted
//	finish   it signs; then the old one is not trusted any more
func (n *Node) postRotate(w http.ResponseWriter, r *http.Request) {
	steps, err := n.rotation(r.URL.Query().Has("finish"))
	ctx, done := context.WithTimeout(r.Context(), adminLimit)
	defer done()
	ids := []string{n.identity.ID}
	for _, s := range n.cluster.Servers() {
		ids = append(ids, string(s.ID))
	}
	for _, a := range steps {
		_, secret := a.Encode()
		for _, id := range ids {
			if _, err := n.cluster.Call(ctx, id, authorityMethod, secret); err != nil {
				fail(w, http.StatusConflict, fmt.Errorf("node %s: %w: start or remove it, and run the command again", id, err))
				return
			}
		}
	}
	if err != nil {
		fail(w, http.StatusConflict, err)
		return
	}
	writeJSON(w, http.StatusOK, map[string]string{"result": "done"})
}

func (n *Node) rotation(finish bool) ([]trust.Authority, error) {
	if n.keeper == nil {
		return nil, errors.New("this cluster has no TLS")
	}
	a := n.keeper.Authority()
	switch {
	case finish && len(a) > 1: // the newest root is the last, also while it signs
		newest := a[len(a)-1:]
		return []trust.Authority{a, slices.Concat(newest, a), newest}, nil
	case finish || len(a) > 1:
		return []trust.Authority{a}, nil
	}
	newest, err := trust.NewAuthority()
	if err != nil {
		return nil, err
	}
	return []trust.Authority{slices.Concat(a, newest)}, nil
}

func (n *Node) takeAuthority(_ context.Context, secret []byte) ([]byte, error) {
	a, err := trust.Decode(secret)
	if err != nil {
		return nil, err
	}
	return nil, errors.Join(a.Save(n.config.DataDir, n.config.key), n.keeper.Adopt(a))
}
