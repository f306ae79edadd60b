// Package uuidossp is the extension uuid-ossp: functions that make UUIDs.
package uuidossp

import (
	"crypto/md5"
	"crypto/sha1"
	_ "embed"

	// the rows

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/extension"
	"polyreme/pgsql/types"
)

//go:embed 0-uuid-ossp.txt
var rows string

// Extension is uuid-ossp.
var Extension = &extension.Extension{
	Name: "uuid-ossp", Rows: rows, Functions: register,
}

func register(r builtin.Registry) {
	for key, text := range map[string]string{
		"uuid_nil()": "00000000-0000-0000-0000-000000000000", "uuid_ns_dns()": "6ba7b810-9dad-11d1-80b4-00c04fd430c8",
		"uuid_ns_url()": "6ba7b811-9dad-11d1-80b4-00c04fd430c8", "uuid_ns_oid()": "6ba7b812-9dad-11d1-80b4-00c04fd430c8",
		"uuid_ns_x500()": "6ba7b814-9dad-11d1-80b4-00c04fd430c8",
	} {
		id, err := types.ParseText(types.UUIDOID, -1, []byte(text), nil)
		if err != nil {
			panic(err)
		}
		r.Scalar(key, func(*builtin.Env, []types.Value) (types.Value, error) { return id, nil })
	}
	r.Scalar("uuid_generate_v1()", builtin.TimeUUID)
	r.Scalar("uuid_generate_v1mc()", builtin.TimeUUID)
	r.Scalar("uuid_generate_v4()", builtin.RandomUUID)
	r.Scalar("uuid_generate_v3(uuid,text)", builtin.NameUUID(md5.New, 3))
	r.Scalar("uuid_generate_v5(uuid,text)", builtin.NameUUID(sha1.New, 5))
}
