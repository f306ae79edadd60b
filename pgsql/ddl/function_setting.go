package ddl

import (
	"strconv"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// SettingValue gives the value of a SET statement or clause as one string.
func SettingValue(t *ast.VariableSetStmt) (value string, isDefault bool, err error) {
	if t.Kind == ast.VarSetDefault || t.Kind == ast.VarReset {
		return "", true, nil
	}
	quoteEach := listsNames(t.Name)
	parts := make([]string, 0, len(t.Args))
	for _, arg := range t.Args {
		part, err := settingText(t.Name, arg)
		if err != nil {
			return "", false, err
		}
		if quoteEach {
			part = catalog.QuoteIdent(part)
		}
		parts = append(parts, part)
	}
	if len(parts) > 1 && !isListSetting(t.Name) {
		return "", false, pgerr.New(pgerr.InvalidParameterValue, "SET %s takes only one argument", t.Name)
	}
	return strings.Join(parts, ", "), false, nil
}

func isListSetting(name string) bool {
	return listsNames(name) || strings.EqualFold(name, "datestyle") || strings.Contains(name, ".")
}

// listsNames tells whether the value of a setting is a list of names, which are quoted as identifiers are.
func listsNames(name string) bool {
	switch strings.ToLower(name) {
	case "search_path", "temp_tablespaces", "local_preload_libraries", "session_preload_libraries":
		return true
	}
	return false
}

func settingText(name string, arg ast.Expr) (string, error) {
	switch c := arg.(type) {
	case *ast.Const:
		switch c.Kind {
		case ast.ConstString, ast.ConstNumeric, ast.ConstBitString:
			return c.Text, nil
		case ast.ConstInt4, ast.ConstInt8:
			return strconv.FormatInt(c.Int, 10), nil
		case ast.ConstBool:
			return strconv.FormatBool(c.Bool()), nil
		}
	case *ast.TypeCast: // SET TIME ZONE INTERVAL '…'
		if inner, ok := c.X.(*ast.Const); ok {
			return "INTERVAL '" + inner.Text + "'", nil
		}
	}
	return "", pgerr.New(pgerr.InvalidParameterValue, "invalid value for parameter %q", name)
}
