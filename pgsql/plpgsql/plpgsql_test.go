package plpgsql

import (
	"strings"
	"testing"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// noTypes knows int, text and the table t(a int).
type noTypes struct{}

func (noTypes) Options() parse.Options { return parse.Options{} }

func (noTypes) PLpgSQL() *settings.PLpgSQL { return &settings.PLpgSQL{} }

func (noTypes) Type(name *ast.TypeName) (Type, *catalog.Type, error) {
	switch name.Names[len(name.Names)-1] {
	case "int4":
		return Type{types.Int4OID, -1}, nil, nil
	case "text":
		return Type{types.TextOID, -1}, nil, nil
	}
	return Type{}, nil, pgerr.New(pgerr.UndefinedObject, "type \"%s\" does not exist", strings.Join(name.Names, "."))
}

func (noTypes) Column([]string) (Column, error) {
	return Column{}, pgerr.New(pgerr.UndefinedColumn, "no column")
}

func (noTypes) Row(name []string) ([]Field, types.OID, error) {
	if name[0] != "t" {
		return nil, 0, nil
	}
	return []Field{{Name: "a", Type: Type{types.Int4OID, -1}}}, 0, nil
}

// TestErrorsHaveTheirPlace looks where errors of the parser point: in characters of the body.
func TestErrorsHaveTheirPlace(t *testing.T) {
	for body, at := range map[string]string{
		"BEGIN é := 1; END":                            "é",
		"BEGIN IF 1 = THEN NULL; END IF; END":          " THEN",
		"DECLARE x nothing; BEGIN END":                 "nothing",
		"DECLARE x 1%TYPE; BEGIN END":                  "1%",
		"DECLARE x int; x text; BEGIN END":             "x text",
		"BEGIN NULL; EXCEPTION WHEN no THEN NULL; END": "no THEN",
		"BEGIN RAISE 'a%'; END":                        "'a%'",
		"BEGIN SELECT 'é', 1 1; END":                   "1;",
	} {
		_, err := Compile(&Signature{Name: "f"}, body, noTypes{})
		want := len([]rune(body[:strings.Index(body, at)])) + 1
		if e := pgerr.From(err); err == nil || e.Position != want {
			t.Errorf("%s\nfails with %v at %d, want %d", body, err, e.Position, want)
		}
	}
}

func FuzzCompile(f *testing.F) {
	for _, body := range []string{
		"BEGIN NULL; END",
		"<<a>> DECLARE x int := 1; r t%ROWTYPE; c CURSOR (n int) FOR SELECT n; BEGIN <<l>> LOOP EXIT l WHEN x > 3; END LOOP l; END a;",
		"BEGIN FOR i IN REVERSE 1..3 BY 2 LOOP RAISE NOTICE '% %%', i USING HINT = 'h'; END LOOP; EXCEPTION WHEN OTHERS THEN RAISE; END",
		"DECLARE x text; BEGIN EXECUTE 'a' INTO STRICT x USING 1, 2; GET STACKED DIAGNOSTICS x = MESSAGE_TEXT; INSERT INTO t SELECT 1 RETURNING a INTO x; END",
		"DECLARE x int[]; BEGIN x[1][2] = 3; CASE x WHEN 1, 2 THEN NULL; ELSE COMMIT AND CHAIN; END CASE; FOREACH x SLICE 1 IN ARRAY x LOOP END LOOP; END",
	} {
		f.Add(body)
	}
	f.Fuzz(func(t *testing.T, body string) {
		if _, err := Compile(&Signature{Name: "f"}, body, noTypes{}); err != nil && pgerr.Code(err) == "" {
			t.Errorf("%q: %v is no error for a client", body, err)
		}
	})
}
