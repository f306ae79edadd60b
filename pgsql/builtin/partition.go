package builtin

import (
	"slices"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// registerPartitions implements the functions about partitioned tables.
// https://www.postgresql.org/docs/15/functions-admin.html#FUNCTIONS-INFO-PARTITION
func registerPartitions(r *registry) {
	r.typed("satisfies_hash_partition", "@*", satisfiesHashPartition)
	r.scalar("pg_partition_root", func(e *Env, a []types.Value) (types.Value, error) {
		if all := partitionAncestors(e, a[0]); all != nil {
			return all[len(all)-1], nil
		}
		return types.Value{}, nil
	})
	r.set("pg_partition_ancestors", "$1", []string{"value"}, func(e *Env, a []types.Value) (Rows, error) {
		return &valueRows{values: partitionAncestors(e, a[0])}, nil
	})
	r.set("pg_partition_tree", "$1", []string{"relid", "parentrelid", "isleaf", "level"}, partitionTree)
}

// partitionAncestors begin with the relation itself.
func partitionAncestors(e *Env, of types.Value) (all []types.Value) {
	for oid := uint32(of.Int64()); e.Catalog != nil; {
		parent, _, _, ok := e.Catalog.PartitionLinks(oid)
		if !ok {
			break
		}
		all, oid = append(all, types.IntValue(int64(oid))), parent
	}
	return all
}

func partitionTree(e *Env, a []types.Value) (Rows, error) {
	tree := &tableRows{}
	for level, oids := int64(0), []uint32{uint32(a[0].Int64())}; oids != nil && e.Catalog != nil; level++ {
		var next []uint32
		for _, oid := range oids {
			parent, partitions, leaf, ok := e.Catalog.PartitionLinks(oid)
			if !ok {
				continue
			}
			row := []types.Value{types.IntValue(int64(oid)), {}, types.BoolValue(leaf), types.IntValue(level)}
			if parent != 0 {
				row[1] = types.IntValue(int64(parent))
			}
			tree.rows, next = append(tree.rows, row), append(next, partitions...)
		}
		oids = next
	}
	return tree, nil
}

// satisfiesHashPartition has the type of each argument before it. It does not look at the table:
// constraints know no catalog.
func satisfiesHashPartition(e *Env, a []types.Value) (types.Value, error) {
	modulus, remainder := a[3].Int64(), a[5].Int64()
	switch {
	case a[1].IsNull() || a[3].IsNull() || a[5].IsNull():
		return types.BoolValue(false), nil
	case modulus <= 0:
		return types.Value{}, pgerr.New(pgerr.InvalidParameterValue, "modulus for hash partition must be an integer value greater than zero")
	case remainder < 0:
		return types.Value{}, pgerr.New(pgerr.InvalidParameterValue, "remainder for hash partition must be an integer value greater than or equal to zero")
	case remainder >= modulus:
		return types.Value{}, pgerr.New(pgerr.InvalidParameterValue, "remainder for hash partition must be less than modulus")
	}
	var hash uint64
	for key := range slices.Chunk(a[6:], 2) {
		oid := types.OID(key[0].Int64())
		if !types.HashesPartitions(oid) || !types.HashesWhole(oid) && !e.Format.Has(raftlog.MoreHashes) {
			return types.Value{}, pgerr.Unsupported("hash partitioning by this type is not supported")
		}
		hash = types.PartitionHash(hash, oid, key[1])
	}
	return types.BoolValue(hash%uint64(modulus) == uint64(remainder)), nil
}
