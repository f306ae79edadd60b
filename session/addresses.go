package session

import (
	"context"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// identifyObject is pg_identify_object and pg_identify_object_as_address.
func (f *functions) identifyObject(function string, args []types.Value) (types.Value, error) {
	cat, _ := (*Session)(f).authority()
	id := cat.Identify(catalog.Address{Class: uint32(args[0].Int64()), OID: uint32(args[1].Int64()), Sub: int32(args[2].Int64())})
	if id.Type == "" {
		return types.Value{}, pgerr.New(pgerr.InvalidParameterValue, "unrecognized object class: %d", args[0].Int64())
	}
	row := record{}.with("type", types.TextOID, types.TextValue(id.Type))
	if function == "pg_identify_object" {
		quoted := func(name string) types.Value {
			if name == "" {
				return types.Value{}
			}
			return types.TextValue(catalog.QuoteIdent(name))
		}
		return types.TextBytes(row.with("schema", types.TextOID, quoted(id.Schema)).with("name", types.TextOID, quoted(id.Name)).
			with("identity", types.TextOID, textOrNull(id.Text))), nil
	}
	var names, arguments types.Value
	if id.Text != "" {
		names, arguments = textArray(id.Names), textArray(id.Args)
	}
	return types.TextBytes(row.with("object_names", types.TextArrayOID, names).with("object_args", types.TextArrayOID, arguments)), nil
}

// objectAddress is pg_get_object_address.
func (f *functions) objectAddress(args []types.Value) (none types.Value, err error) {
	var lists [2][]string
	for i := range lists {
		for r := types.ReadArray(args[i+1].Bytes); r.Next(); {
			if r.Elem.IsNull() {
				return none, pgerr.New(pgerr.InvalidParameterValue, "name or argument lists may not contain nulls")
			}
			lists[i] = append(lists[i], string(r.Elem.Bytes))
		}
	}
	cat, _ := (*Session)(f).authority()
	a, err := cat.Locate(string(args[0].Bytes), lists[0], lists[1], f.client.SearchPath())
	if err == nil && a.Class == catalog.PgLargeObjectOID {
		err = f.checkLargeObject(a.OID)
	}
	return types.TextBytes(record{}.with("classid", types.OidOID, types.IntValue(int64(a.Class))).
		with("objid", types.OidOID, types.IntValue(int64(a.OID))).with("objsubid", types.Int4OID, types.IntValue(int64(a.Sub)))), err
}

func (f *functions) checkLargeObject(oid uint32) error {
	return f.client.Amid(func(ctx context.Context) error {
		rows, err := (&functionHost{Session: (*Session)(f), ctx: ctx}).System("SELECT 1 FROM pg_largeobject_metadata WHERE oid = $1", types.IntValue(int64(oid)))
		if err == nil && len(rows) == 0 {
			return pgerr.New(pgerr.UndefinedObject, "large object %d does not exist", oid)
		}
		return err
	})
}
