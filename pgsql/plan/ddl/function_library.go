package ddl

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

const (
	undefinedFile = "58P01"
	libraryHint   = "Polyreme loads no libraries. Write the function in SQL or PL/pgSQL."
)

// refuseLibrary answers CREATE FUNCTION … LANGUAGE C. A library that is not there gets PostgreSQL's error, by which scripts
// know that they have to do without it. A node has no directory of libraries, so only an absolute path can name a file.
func (d *Planner) refuseLibrary(s *ast.CreateFunctionStmt) {
	if !d.names.Role().Superuser {
		d.failf(-1, pgerr.InsufficientPrivilege, "permission denied for language c")
	}
	for _, p := range s.Params {
		if !d.names.TypeExists(p.Type) {
			d.failf(-1, pgerr.UndefinedObject, "type %s does not exist", strings.Join(p.Type.Names, "."))
		}
	}
	for _, o := range s.Options {
		if list, ok := o.Arg.(ast.DefList); ok && o.Name == "as" {
			if file := string(list[0].(ast.DefString)); !filepath.IsAbs(file) || isAbsent(file) && isAbsent(file+".so") {
				d.fail(-1, pgerr.New(undefinedFile, "could not access file \"%s\": No such file or directory", file).WithHint(libraryHint))
			}
		}
	}
	d.fail(-1, pgerr.Unsupported("functions in language c are not supported").WithHint(libraryHint))
}

func isAbsent(file string) bool {
	_, err := os.Stat(file)
	return errors.Is(err, fs.ErrNotExist)
}
