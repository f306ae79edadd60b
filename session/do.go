package session

import (
	"context"
	"strings"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
)

// do runs DO: a function without a name, whose statements are the client's.
// https://www.postgresql.org/docs/15/sql-do.html
func (s *Session) do(ctx context.Context, p *portal, t *ast.DoStmt, r *pgwire.Reply) error {
	switch language := strings.ToLower(t.Language); {
	case !t.HasLanguage, language == "plpgsql":
	case language == "sql", language == "c", language == "internal":
		return pgerr.New(pgerr.FeatureNotSupported, "language \"%s\" does not support inline code execution", t.Language)
	default:
		return pgerr.New(pgerr.UndefinedObject, "language \"%s\" does not exist", t.Language)
	}
	cat, me := s.authority()
	if o := cat.Object(catalog.PgLanguageOID, catalog.LanguageOID("plpgsql")); cat.Rights(me, o)&acl.Usage == 0 {
		return o.Denied()
	}
	host, leave, err := s.enterFunction(ctx, false)
	if err != nil {
		return err
	}
	defer leave()
	function, err := plpgsql.Compile(&plpgsql.Signature{Name: "inline_code_block"}, t.Body, host)
	if err != nil {
		return inText(err, p.Plan.Text, t.Body)
	}
	needTransaction(s.client)
	if _, err := plpgsql.Call(ctx, function, host, nil); err != nil {
		return err
	}
	r.CommandComplete("DO")
	return nil
}

// inText has the position of an error in the body of a function point into the client's text,
// where that has the body as it is. (function_parse_error_transpose)
func inText(err error, text, body string) error {
	e := *pgerr.From(err)
	at := strings.Index(text, body)
	switch {
	case e.Position == 0:
	case at >= 0:
		e.Position += ast.Character(text, at) - 1
	default:
		e.InternalPosition, e.InternalQuery, e.Position = e.Position, body, 0
	}
	return &e
}
