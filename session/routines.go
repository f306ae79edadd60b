package session

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/extension"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
)

var _ extension.Session = (*functionHost)(nil)

// routine returns the code of a function that the script of a built-in extension has declared, and that function or else nil.
func (h *functionHost) routine(callee builtin.Callee) (extension.Routine, *catalog.Function) {
	cat, _ := h.authority()
	if f := cat.Function(callee.OID); f != nil && f.Language == "c" {
		if r, found := extension.RoutineNamed(f.Body); found && slices.Equal(r.Args, f.ArgTypes) && r.Result == f.ResultType {
			return r, f
		}
	}
	return extension.Routine{}, nil
}

func (h *functionHost) callRoutine(r extension.Routine, f *catalog.Function, args []types.Value) (got *plpgsql.Returned, err error) {
	if got = (&plpgsql.Returned{}); f.Strict && slices.ContainsFunc(args, types.Value.IsNull) {
		return got, nil
	}
	err = h.configured(&compiled{declared: f}, func() (err error) {
		got.Value, err = r.Call(h, args)
		return err
	})
	return got, err
}

// ClusterSetting implements extension.Session.
func (h *functionHost) ClusterSetting(name string) string {
	cat, _ := h.authority()
	return settings.OfCluster(cat.System, name)
}
