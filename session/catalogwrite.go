package session

import (
	"context"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgsql/types"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/service/statistics"
)

// writeCatalog runs one of the few writes to system catalogs that have an effect (plan.CatalogQuery).
func (s *Session) writeCatalog(ctx context.Context, p *portal, r *pgwire.Reply) error {
	table, set, rows := plan.CatalogQuery(p.Plan.Raw.Stmt)
	if err := s.client.CheckWritable(p.Plan.Tag); err != nil {
		return err
	} else if cat, me := s.authority(); !cat.Attributes(me).Superuser { // A prepared statement may have been planned for another role.
		return pgerr.New(pgerr.InsufficientPrivilege, "permission denied for table %s", table.Name)
	}
	h, leave, err := s.enterFunction(ctx, true)
	if err != nil {
		return err
	}
	defer leave()
	needTransaction(s.client)
	query := &plpgsql.Statement{Text: p.Plan.Text, Raw: p.Plan.Raw, Params: p.Plan.Params}
	query.Raw.Stmt = rows
	found, err := h.Run(ctx, query, p.Params, 0)
	if err != nil {
		return err
	}
	for _, values := range found.Rows {
		row := catalogRow{host: h, table: table.Name, name: values[len(set):]}
		for i, c := range set {
			if values[i].IsNull() {
				return pgerr.New(pgerr.NotNullViolation, "null value in column \"%s\" of relation \"%s\" violates not-null constraint", c.Name, table.Name)
			}
			row.set = append(row.set, ast.CatalogValue{Column: c.Name, Value: values[i]})
		}
		if err := row.write(); err != nil {
			return err
		}
	}
	p.catalogRows = int64(len(found.Rows))
	r.CommandCompleteCount(p.Plan.Tag, p.catalogRows)
	return nil
}

// catalogRow is a row that such a write has found.
type catalogRow struct {
	host  *functionHost
	table string
	name  []types.Value
	set   []ast.CatalogValue // nil for DELETE
}

func (c catalogRow) write() error {
	cat, _ := c.host.authority()
	switch c.table {
	case "pg_class":
		return c.setSizes()
	case "pg_constraint":
		return c.setValidated(cat)
	case "pg_database":
		return c.alterDatabase()
	case "pg_enum":
		return c.changeLabel(cat)
	}
	return c.setIndexFlags(cat)
}

func (c catalogRow) oid() uint32 { return uint32(c.name[0].Int64()) }

func (c catalogRow) run(stmt ast.Stmt) error {
	return (&installer{functionHost: c.host}).own(stmt, "… "+c.table+" …")
}

func (c catalogRow) setSizes() error {
	for _, v := range c.set {
		if err := statistics.CheckRows(v.Value); err != nil && v.Column == "reltuples" {
			return err
		}
	}
	if _, _, err := c.host.lockStatisticsOf(c.oid()); err != nil {
		return err
	}
	return c.run(&ast.RestoreStatsStmt{Relation: c.oid(), Values: c.set})
}

// setValidated tests the rows before it calls a constraint valid, since plans rely on that.
func (c catalogRow) setValidated(cat *catalog.Catalog) error {
	switch r, k := cat.ConstraintByOID(c.oid()); {
	case k != nil && k.Validated == c.set[0].Value.Bool():
		return nil
	case k == nil || k.Kind != catalog.Check && k.Kind != catalog.ForeignKey:
		return pgerr.Unsupported("setting convalidated is supported only for the checks and foreign keys of tables").WithHint("Use VALIDATE CONSTRAINT.")
	case k.Validated:
		return c.run(&ast.SetValidStmt{OID: k.OID})
	default:
		table := &ast.RangeVar{At: ast.NoPos, Schema: r.SchemaName, Name: r.Name}
		return c.run(&ast.AlterTableStmt{Object: ast.ObjectTable, Rel: table, Cmds: []ast.AlterTableCmd{{Kind: ast.ATValidateConstraint, Name: k.Name}}})
	}
}

func (c catalogRow) alterDatabase() error {
	options := map[string]string{"datallowconn": "allow_connections", "datistemplate": "is_template", "datconnlimit": "connection_limit"}
	stmt := &ast.AlterDatabaseStmt{Name: string(c.name[0].Bytes)}
	for _, v := range c.set {
		stmt.Options = append(stmt.Options, ast.DefElem{At: ast.NoPos, Name: options[v.Column], Arg: ast.DefInt(v.Value.Int64())})
	}
	return c.run(stmt)
}

func (c catalogRow) changeLabel(cat *catalog.Catalog) error {
	t := cat.TypeByOID(types.OID(c.oid()))
	if t == nil { // Another session has dropped it.
		return nil
	}
	name, label := []string{cat.SchemaByOID(t.Schema).Name, t.Name}, string(c.name[1].Bytes)
	if c.set == nil {
		return c.run(&ast.DropLabelStmt{Name: name, Label: label})
	} else if other := string(c.set[0].Value.Bytes); other != label {
		return c.run(&ast.AlterEnumStmt{Name: name, Rename: true, OldLabel: label, NewLabel: other})
	}
	return nil
}

// setIndexFlags keeps an index up to date whose indisready is cleared. Loads do that to save time, and run REINDEX afterwards.
func (c catalogRow) setIndexFlags(cat *catalog.Catalog) (err error) {
	for _, v := range c.set {
		switch i := cat.Index(c.oid()); {
		case i == nil || err != nil:
		case v.Column == "indisvalid":
			err = c.run(&ast.SetValidStmt{OID: i.OID, Valid: v.Value.Bool()})
		case i.Unbuilt && v.Value.Bool():
			err = pgerr.Unsupported("setting indisready of index \"%s\" is not supported, since it has no entries", i.Name).WithHint("Use REINDEX.")
		case !i.Unbuilt && !v.Value.Bool():
			warning := pgerr.New(pgerr.Warning, "index \"%s\" stays ready", i.Name).WithHint("To load rows without it, drop it and create it again.")
			warning.Severity = "WARNING"
			c.host.notice(warning, c.host.calls.reply)
		}
	}
	return err
}
