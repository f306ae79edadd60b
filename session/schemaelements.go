package session

import (
	"cmp"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgwire/pgerr"
	"polyreme/txn/plans"
)

// createSchema is CREATE SCHEMA with statements that make what is in it. They run one after the
// other, as the schema's owner, and with the schema before all others in the search path.
// (transformCreateSchemaStmtElements)
func (h *functionHost) createSchema(p *portal, t *ast.CreateSchemaStmt) error {
	needTransaction(h.client)
	name := t.Name
	switch {
	case name != "":
	case t.Role.Kind == ast.RoleSessionUser:
		name = (*functions)(h.Session).SessionUser()
	default:
		name = cmp.Or(t.Role.Name, h.client.User())
	}
	parts, err := h.parts(p.Plan)
	if err != nil {
		return err
	}
	for _, part := range parts[1:] {
		if rel := created(part.raw.Stmt); rel != nil && rel.Schema != "" && rel.Schema != name {
			return pgerr.New(pgerr.InvalidSchemaDefinition, "CREATE specifies a schema (%s) different from the one being created (%s)", rel.Schema, name)
		} else if rel != nil && rel.Persistence == ast.Temporary {
			return pgerr.New(pgerr.InvalidTableDefinition, "cannot create temporary relation in non-temporary schema")
		}
	}
	slices.SortStableFunc(parts[1:], func(a, b part) int { return elementOrder(a.raw.Stmt) - elementOrder(b.raw.Stmt) })
	state, base := h.client.Settings(), h.client.Base()
	defer h.client.Use(state, base)
	return h.Within(h.ctx, func() error {
		if err := h.runPart(parts[0]); err != nil {
			return err
		}
		path, _ := state.Get("search_path")
		inside, err := state.With("search_path", catalog.QuoteIdent(name)+", "+path)
		if err != nil {
			return err
		}
		cat, err := h.client.Catalog(h.ctx)
		if err != nil {
			return err
		}
		h.client.Use(inside, base)
		defer h.actAs(cat.Schema(name).Owner)()
		for _, part := range parts[1:] {
			if err := h.runPart(part); err != nil {
				return err
			}
		}
		return nil
	})
}

func (h *functionHost) runPart(p part) error {
	if _, err := h.Run(h.ctx, &plpgsql.Statement{Text: p.text, Raw: p.raw}, nil, plpgsql.NoRows); err != nil {
		return p.locate(err)
	}
	return nil
}

// part is a statement within that of the client.
type part struct {
	text   string
	raw    ast.RawStmt
	before int // characters
}

// locate has the position of an error point into the client's text.
func (p *part) locate(err error) error {
	e := *pgerr.From(err)
	if e.Position > 0 {
		e.Position += p.before
	}
	return &e
}

// parts are CREATE SCHEMA alone, and the statements behind it: each begins with CREATE or GRANT.
func (h *functionHost) parts(planned *plans.Plan) ([]part, error) {
	start := planned.Raw.Start
	text := planned.Text[start:planned.Raw.End]
	tokens, err := h.Options().Tokens(text)
	if err != nil {
		return nil, err
	}
	var parts []part
	from, open, grants := 0, 0, false
	for i, t := range tokens {
		switch t.Text {
		case "(":
			open++
		case ")":
			open--
		}
		begins := t.Kind == parse.TokenWord && open == 0 && (t.Text == "grant" || t.Text == "create" && !grants)
		if i == 0 || !begins && t.Kind != parse.TokenEnd {
			continue
		}
		grants = t.Text == "grant"
		p := part{text: text[from:t.Start], before: ast.Character(planned.Text, start+from) - 1}
		raws, err := h.Options().Parse(p.text)
		if err != nil {
			return nil, p.locate(err)
		}
		p.raw, from = raws[0], t.Start
		parts = append(parts, p)
	}
	return parts, nil
}

// created is the name of the relation that an element makes or adds to, nil for GRANT.
func created(e ast.Stmt) *ast.RangeVar {
	switch e := e.(type) {
	case *ast.CreateStmt:
		return e.Rel
	case *ast.ViewStmt:
		return e.Rel
	case *ast.CreateSeqStmt:
		return e.Rel
	case *ast.IndexStmt:
		return e.Rel
	case *ast.CreateTrigStmt:
		return e.Rel
	}
	return nil
}

// elementOrder puts first what others may need.
func elementOrder(e ast.Stmt) int {
	switch e.(type) {
	case *ast.CreateSeqStmt:
		return 0
	case *ast.CreateStmt:
		return 1
	case *ast.ViewStmt:
		return 2
	case *ast.IndexStmt:
		return 3
	}
	return 4
}
