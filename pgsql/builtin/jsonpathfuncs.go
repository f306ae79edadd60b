package builtin

import (
	"errors"
	"strconv"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// registerJSONPaths implements the functions and operators that ask a jsonb by a jsonpath. Those
// with _tz differ only for dates and times.
func registerJSONPaths(r *registry) {
	for zone, ask := range map[string]pathAsker{"": {}, "_tz": {zoned: true}} { // in any order: each has its own keys
		r.scalar("jsonb_path_exists"+zone, ask.exists)
		r.scalar("jsonb_path_match"+zone, ask.match)
		r.set("jsonb_path_query"+zone, "$1,$2,$3,$4", []string{"value"}, func(e *Env, a []types.Value) (Rows, error) {
			to, err := ask.values(e, a)
			if err != nil {
				return nil, err
			}
			rows := make([]types.Value, len(to.values))
			for i, v := range to.values {
				rows[i] = types.TextBytes(v)
			}
			return &valueRows{values: rows}, nil
		})
		r.scalar("jsonb_path_query_array"+zone, func(e *Env, a []types.Value) (types.Value, error) {
			to, err := ask.values(e, a)
			if err != nil {
				return types.Value{}, err
			}
			l := newList('[')
			for _, v := range to.values {
				if err := e.meter.Extend(len(l.out), len(v)); err != nil {
					return types.Value{}, err
				}
				l.add(nil, v)
			}
			return types.TextBytes(l.shut()), nil
		})
		r.scalar("jsonb_path_query_first"+zone, func(e *Env, a []types.Value) (types.Value, error) {
			to, err := ask.values(e, a)
			if err != nil || len(to.values) == 0 {
				return types.Value{}, err
			}
			return types.TextBytes(to.values[0]), nil
		})
	}
	r.scalar("jsonb_path_exists_opr", pathAsker{}.exists)
	r.scalar("jsonb_path_match_opr", pathAsker{}.match)
}

// pathWork is what reading a byte of a path is charged.
const pathWork = 64

// pathAsker is one of the functions.
type pathAsker struct{ zoned bool }

// begin begins the evaluation of a[1] over a[0], with the variables a[2]. silent is a[3]: the
// operators, which have no such arguments, are.
func (ask pathAsker) begin(e *Env, a []types.Value) (r *pathRun, p *types.Path, silent bool, err error) {
	if err := e.meter.Charge(pathWork * len(a[1].Bytes)); err != nil {
		return nil, nil, false, err
	}
	p, err = template(&e.paths, a[1].Bytes, func(text string) (*types.Path, error) { return types.ParsePath([]byte(text), &e.Types) })
	if err != nil {
		return nil, nil, false, err
	}
	r = &pathRun{env: e, zoned: ask.zoned, root: a[0].Bytes, current: a[0].Bytes, size: -1, lax: !p.Strict, lenient: !p.Strict}
	r.base, r.objects, silent = pathBase{of: a[0].Bytes}, 1, true
	if len(a) > 2 {
		if types.JSONKind(a[2].Bytes) != '{' {
			return nil, nil, false, pgerr.New(pgerr.InvalidParameterValue, "\"vars\" argument is not an object").
				WithDetail("Jsonpath parameters should be encoded as key-value pairs of \"vars\" object.")
		}
		r.vars, r.objects, silent = a[2].Bytes, 2, a[3].Bool()
	}
	return r, p, silent, nil
}

// plainly is the error that a client gets: none of a pathFault where it is silent.
func plainly(err error, silent bool) error {
	var fault pathFault
	switch {
	case !errors.As(err, &fault):
		return err
	case silent:
		return nil
	}
	return fault.client
}

func (ask pathAsker) exists(e *Env, a []types.Value) (types.Value, error) {
	r, p, silent, err := ask.begin(e, a)
	if err != nil {
		return types.Value{}, err
	}
	var to *found
	if p.Strict { // there all values must be right
		to = &found{}
	}
	any, err := r.item(p.First, r.root, to, r.lax)
	if err != nil {
		return types.Value{}, plainly(err, silent)
	}
	return types.BoolValue(any), nil
}

// values gives all values, those before an error where the caller is silent.
func (ask pathAsker) values(e *Env, a []types.Value) (to found, err error) {
	r, p, silent, err := ask.begin(e, a)
	if err != nil {
		return to, err
	}
	_, err = r.item(p.First, r.root, &to, r.lax)
	for i := range to.values {
		to.values[i] = asJSON(to.values[i])
	}
	return to, plainly(err, silent)
}

func (ask pathAsker) match(e *Env, a []types.Value) (types.Value, error) {
	to, err := ask.values(e, a)
	if err != nil {
		return types.Value{}, err
	}
	if len(to.values) == 1 {
		switch types.JSONKind(to.values[0]) {
		case 't', 'f':
			return types.BoolValue(to.values[0][0] == 't'), nil
		case 'z':
			return types.Value{}, nil
		}
	}
	if len(a) > 2 && !a[3].Bool() {
		return types.Value{}, pgerr.New("22038", "single boolean result is expected")
	}
	return types.Value{}, nil
}

// pathBase is an object that ids of keyvalue() count from.
type pathBase struct {
	of []byte
	id int64
}

// over evaluates f with another base.
func (r *pathRun) over(base pathBase, f func() (bool, error)) (bool, error) {
	defer func(base pathBase) { r.base = base }(r.base)
	r.base = base
	return f()
}

// keyValue gives an object for each member of an object. Their id tells which object that is: it
// is the place that it has in PostgreSQL's binary form of jsonb.
func (r *pathRun) keyValue(x *types.PathItem, v []byte, kind byte, to *found) (any bool, err error) {
	if kind != '{' {
		return false, pathFails("2203C", "jsonpath item method .keyvalue() can only be applied to an object")
	}
	if err := r.env.meter.Charge(len(r.base.of)); err != nil {
		return false, err
	}
	place, _ := binaryPlace(r.base.of, v)
	id := strconv.AppendInt(nil, int64(max(place, 0))+r.base.id*10_000_000_000, 10)
	for it := types.IterJSON(v); it.Next(); {
		l := newList('{')
		l.add([]byte(`"id"`), id)
		l.add([]byte(`"key"`), it.Key)
		l.add([]byte(`"value"`), it.Value)
		pair := l.shut()
		r.objects++
		is, err := r.over(pathBase{pair, r.objects - 1}, func() (bool, error) { return r.next(x, pair, to) })
		if any = any || is; err != nil || any && to == nil {
			return any, err
		}
	}
	return any, nil
}

// binaryPlace returns where a value that is part of the text v begins in PostgreSQL's binary form
// of v, which is a container, and the size of that form.
func binaryPlace(v, of []byte) (place, size int) {
	const word = 4
	if len(v) > 0 && len(of) > 0 && &v[0] == &of[0] {
		return 0, 0
	}
	place = -1
	object := types.JSONKind(v) == '{'
	n := types.JSONLen(v)
	size = word + word*n
	if object {
		size += word * n
		for it := types.IterJSON(v); it.Next(); {
			size += len(types.JSONUnquote(nil, it.Key))
		}
	}
	for it := types.IterJSON(v); it.Next(); {
		aligned := (size + word - 1) / word * word
		switch types.JSONKind(it.Value) {
		case 's':
			size += len(types.JSONUnquote(nil, it.Value))
		case 'n':
			size = aligned + numericBytes(it.Value)
		case '{', '[':
			within, length := binaryPlace(it.Value, of)
			if within >= 0 {
				return aligned + within, 0
			}
			size = aligned + length
		}
	}
	return place, size
}

// numericBytes is the size of PostgreSQL's binary form of a number.
func numericBytes(text []byte) int {
	const sentHeader, header = 8, 6
	return header + len(types.BinaryEncoder(types.NumericOID, -1)(nil, types.TextBytes(text), nil)) - sentHeader
}
