package restore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"polyreme/archive"
	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl/admin"
	"polyreme/pgsql/level"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/raftlog/atrest"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/databases"
	"polyreme/sqlfsm/replay"
	"polyreme/sqlfsm/sqlite"
)

// Database is one that was restored by itself, to be loaded into a cluster.
type Database struct {
	archive.Position
	Path    string      // of its file, which belongs to no log (sqlfsm.Uproot)
	Key     *atrest.Key // of that file
	Format  raftlog.Version
	Cluster string   // that it was in
	Notices []string // what the operator should know of the restore

	// What the databases of that cluster shared about it.
	Row      catalog.Database
	Settings []catalog.Settings
	Comment  string
	Roles    []catalog.Role // that own something in it, or have privileges
}

// Database restores the one that has a name at a target. It takes only that one and the first, unless the log after the state
// changes what databases share. A database of an older format is upgraded to the given one.
func (j *Job) Database(ctx context.Context, target archive.Target, name string, format raftlog.Version) (*Database, error) {
	plan, err := j.Archive.Plan(ctx, target)
	if err != nil {
		return nil, err
	}
	var d *Database
	notices, err := j.WithDetours(ctx, plan, func(state *archive.State, plan archive.Plan) (err error) {
		d, err = j.databaseBy(ctx, state, plan, name, format)
		return err
	})
	if err != nil {
		return nil, err
	}
	d.Notices = notices
	return d, nil
}

func (j *Job) databaseBy(ctx context.Context, state *archive.State, plan archive.Plan, name string, format raftlog.Version) (*Database, error) {
	chosen, err := j.layDownNamed(ctx, state, name)
	if err != nil {
		return nil, err
	}
	d, err := j.extract(ctx, plan, chosen, name, format)
	if errors.Is(err, errNeedsAll) {
		if err := errors.Join(j.clear(), j.layDown(ctx, state, all)); err != nil {
			return nil, err
		}
		d, err = j.extract(ctx, plan, all, name, format)
	}
	if err != nil {
		return nil, err
	}
	return d, sqlfsm.Uproot(d.Path, d.Key)
}

// layDownNamed lays down the first database, which has the names, and then the one of a name if the state has it.
func (j *Job) layDownNamed(ctx context.Context, state *archive.State, name string) (chosen choice, err error) {
	chosen = choice{0}
	if err := errors.Join(j.clear(), j.layDown(ctx, state, chosen)); err != nil {
		return nil, err
	}
	err = j.withMachine(func(m *databases.Machine) error {
		return withCatalog(ctx, m.First(), func(_ *sqlite.Conn, cat *catalog.Catalog) error {
			if row := cat.Database(name); row != nil && row.File() != 0 {
				chosen = append(chosen, row.File())
			}
			return nil
		})
	})
	if err != nil {
		return nil, err
	}
	return chosen, j.layDown(ctx, state, chosen[1:])
}

func withCatalog(ctx context.Context, f *databases.File, look func(*sqlite.Conn, *catalog.Catalog) error) error {
	return f.Read(ctx, func(conn *sqlite.Conn) error {
		cat, err := replay.LoadCatalog(conn, nil)
		if err != nil {
			return err
		}
		return look(conn, cat)
	})
}

// extract applies the log, and then checks and describes the database of a name.
func (j *Job) extract(ctx context.Context, plan archive.Plan, chosen choice, name string, format raftlog.Version) (*Database, error) {
	d := &Database{Cluster: j.Archive.Cluster(), Key: j.Key}
	return d, j.withMachine(func(m *databases.Machine) (err error) {
		if d.Position, err = j.replay(ctx, m, plan, chosen); err != nil {
			return err
		}
		err = withCatalog(ctx, m.First(), func(_ *sqlite.Conn, cat *catalog.Catalog) error {
			row := cat.Database(name)
			if row == nil || !cat.HasFile(row.OID) {
				return fmt.Errorf("there was no database %q at %s", name, archive.FormatTime(d.Time))
			}
			d.Row, d.Path = *row, databases.PathOf(j.Dir, row.File())
			return nil
		})
		if err != nil {
			return err
		}
		f, err := m.Use(d.Row.File())
		if err != nil {
			return err
		}
		defer f.Release()
		j.tell("check", 0, 0)
		if err := checkIntegrity(ctx, m, f); err != nil { // a damaged file would stop every node
			return err
		}
		if err := upgrade(ctx, m, f, format, d.Time); err != nil {
			return err
		}
		d.Format = m.Version()
		return withCatalog(ctx, f, d.describe)
	})
}

// describe fills in what databases share about this one.
func (d *Database) describe(conn *sqlite.Conn, cat *catalog.Catalog) error {
	d.Settings = slices.DeleteFunc(slices.Clone(cat.Settings), func(s catalog.Settings) bool { return s.Database != d.Row.OID })
	for _, c := range cat.Comments {
		if c.Class == catalog.PgDatabaseOID && c.OID == d.Row.OID {
			d.Comment = c.Text
		}
	}
	inside := func(line string) bool {
		return !strings.HasPrefix(line, "owner of database ") && !strings.HasPrefix(line, "privileges for database ")
	}
	lists, err := largeObjectRights(conn)
	lists = append(lists, d.Row.ACL, acl.Database.Default(level.V15, d.Row.Owner))
	for _, role := range cat.Roles {
		named := slices.ContainsFunc(lists, func(l acl.List) bool { return l.Names(role.OID) })
		if role.OID >= catalog.FirstUserOID && (named || slices.ContainsFunc(admin.Dependents(cat, nil, role.OID), inside)) {
			d.Roles = append(d.Roles, role)
		}
	}
	return err
}

// largeObjectRights returns lists that name all owners and grantees of large objects, which are rows and not in the catalog.
func largeObjectRights(conn *sqlite.Conn) (lists []acl.List, err error) {
	stmt, err := conn.Prepare("SELECT DISTINCT lomowner, lomacl FROM " + catalog.TablePhysical(catalog.PgLargeObjectMetadataOID))
	if err != nil {
		return nil, err
	}
	defer stmt.Release()
	for {
		if row, err := stmt.Step(); err != nil || !row {
			return lists, err
		}
		lists = append(lists, acl.LargeObject.Default(level.V15, uint32(stmt.ColumnInt64(0))), types.ACLOf(stmt.Column(1)))
	}
}
