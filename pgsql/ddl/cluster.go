package ddl

import (
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// markClustered is CLUSTER ON and SET WITHOUT CLUSTER. The mark is kept for dumps and for a later CLUSTER.
func (d *Planner) markClustered(r *catalog.Relation, c *ast.AlterTableCmd) {
	var marked uint32
	if c.Kind == ast.ATClusterOn {
		i, err := ClusterIndex(d.names.Catalog, r, c.Name)
		d.names.Check(-1, err)
		marked = i.OID
	}
	if r.Key != nil {
		d.failf(-1, pgerr.FeatureNotSupported, "cannot mark index clustered in partitioned table")
	}
	for _, i := range r.Indexes {
		i.Clustered = i.OID == marked
	}
}

// ClusterIndex returns the index of a table with a name, if it is one that PostgreSQL can order the rows by.
func ClusterIndex(cat *catalog.Catalog, r *catalog.Relation, name string) (*catalog.Index, error) {
	for _, i := range r.Indexes {
		switch {
		case i.Name != name:
		case !builtin.AccessMethodNamed(i.Method).Clusterable:
			return nil, pgerr.New(pgerr.FeatureNotSupported, "cannot cluster on index \"%s\" because access method does not support clustering", name)
		case i.Where != "":
			return nil, pgerr.New(pgerr.FeatureNotSupported, "cannot cluster on partial index \"%s\"", name)
		case i.Invalid:
			return nil, pgerr.New(pgerr.FeatureNotSupported, "cannot cluster on invalid index \"%s\"", name)
		default:
			return i, nil
		}
	}
	switch other := cat.Relation(r.Schema, name); {
	case other == nil:
		return nil, pgerr.New(pgerr.UndefinedObject, "index \"%s\" for table \"%s\" does not exist", name, r.Name)
	case other.Index == nil:
		return nil, pgerr.New(pgerr.WrongObjectType, "\"%s\" is not an index", name)
	}
	return nil, pgerr.New(pgerr.WrongObjectType, "\"%s\" is not an index for table \"%s\"", name, r.Name)
}
