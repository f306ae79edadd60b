// Package bundled has the list of the extensions that CREATE EXTENSION can install. To import it makes them a part of the program.
package bundled

import (
	"polyreme/pgsql/extension"
	"polyreme/pgsql/extension/bloom"
	"polyreme/pgsql/extension/btreegin"
	"polyreme/pgsql/extension/btreegist"
	"polyreme/pgsql/extension/citext"
	"polyreme/pgsql/extension/cron"
	"polyreme/pgsql/extension/cube"
	"polyreme/pgsql/extension/earthdistance"
	"polyreme/pgsql/extension/fuzzystrmatch"
	"polyreme/pgsql/extension/hstore"
	"polyreme/pgsql/extension/intarray"
	"polyreme/pgsql/extension/isn"
	"polyreme/pgsql/extension/ltree"
	"polyreme/pgsql/extension/moddatetime"
	"polyreme/pgsql/extension/pgcrypto"
	"polyreme/pgsql/extension/statstatements"
	"polyreme/pgsql/extension/systemrows"
	"polyreme/pgsql/extension/tablefunc"
	"polyreme/pgsql/extension/trigram"
	"polyreme/pgsql/extension/unaccent"
	"polyreme/pgsql/extension/uuidossp"
	"polyreme/pgsql/extension/vector"
)

// all has each extension after those that it requires.
var all = []*extension.Extension{
	bloom.Extension,
	btreegin.Extension,
	btreegist.Extension,
	citext.Extension,
	cron.Extension,
	cube.Extension,
	earthdistance.Extension,
	fuzzystrmatch.Extension,
	hstore.Extension,
	intarray.Extension,
	isn.Extension,
	ltree.Extension,
	moddatetime.Extension,
	pgcrypto.Extension,
	statstatements.Extension,
	systemrows.Extension,
	tablefunc.Extension,
	trigram.Extension,
	unaccent.Extension,
	uuidossp.Extension,
	vector.Extension,
}

func init() {
	for _, x := range all {
		extension.Add(x)
	}
}
