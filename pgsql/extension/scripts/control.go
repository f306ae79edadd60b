// Package scripts reads an extension as PostgreSQL packages it: a control file, and scripts that install or update its versions.
// https://www.postgresql.org/docs/15/extend-extensions.html
package scripts

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"regexp"
	"strings"
	"unicode/utf8"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// fileBytesMax bounds a control file or a script.
const fileBytesMax = 64 << 20

// Control is what the control files say of one version.
type Control struct {
	DefaultVersion string
	Comment        string
	Schema         string // is the only one that it may be in, or empty
	DefaultSchema  string // is where it goes unless the statement names a schema. PostgreSQL has no such parameter
	Requires       []string
	Relocatable    bool

	directory string
	library   bool // it has module_pathname
}

// read returns the text of a file.
func read(dir fs.FS, name string) (string, error) {
	file, err := dir.Open(name)
	if err != nil {
		return "", err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, fileBytesMax+1))
	switch {
	case err != nil:
		return "", err
	case len(text) > fileBytesMax:
		return "", pgerr.New(pgerr.ProgramLimitExceeded, "file \"%s\" is larger than %d MB", name, fileBytesMax>>20)
	case !utf8.Valid(text) || strings.ContainsRune(string(text), 0):
		return "", pgerr.New(pgerr.CharacterNotInRepertoire, "file \"%s\" is not text in UTF-8", name).WithHint("Convert it with iconv.")
	}
	return string(text), nil
}

// fileError makes an error of the file system one for a client.
func fileError(err error) error {
	if failure, ok := errors.AsType[*fs.PathError](err); ok {
		return pgerr.New(pgerr.IOError, "could not read \"%s\" in the directory of extensions: %v", failure.Path, failure.Err)
	}
	return err
}

// assignment is a line of a control file: nothing, or a name with a quoted or a plain value, and then perhaps a comment.
var assignment = regexp.MustCompile(`^\s*(?:(\w+)\s*=?\s*(?:'((?:[^'\\]|\\.|'')*)'|([^\s'#=]+)))?\s*(?:#.*)?$`)

var unquote = strings.NewReplacer("''", "'", `\'`, "'", `\\`, `\`, `\n`, "\n", `\t`, "\t")

// readFrom changes the parameters that a file names.
func (c *Control) readFrom(dir fs.FS, file string) error {
	text, err := read(dir, file)
	if err != nil {
		return err
	}
	for i, line := range strings.Split(text, "\n") {
		parts := assignment.FindStringSubmatch(strings.TrimSuffix(line, "\r"))
		if parts == nil {
			return pgerr.New(pgerr.SyntaxError, "syntax error in file \"%s\" line %d", file, i+1)
		}
		if err := c.set(file, parts[1], cmp.Or(parts[3], unquote.Replace(parts[2]))); err != nil {
			return err
		}
	}
	if c.Relocatable && c.Schema != "" {
		return pgerr.New(pgerr.SyntaxError, "parameter \"schema\" cannot be specified when \"relocatable\" is true")
	}
	return nil
}

func (c *Control) set(file, name, value string) error {
	switch name {
	case "default_version":
		c.DefaultVersion = value
	case "comment":
		c.Comment = value
	case "schema":
		c.Schema = value
	case "default_schema":
		c.DefaultSchema = value
	case "directory": // PostgreSQL goes from the parent of its directory "extension".
		c.directory = strings.TrimPrefix(strings.TrimPrefix(value+"/", "extension/"), "/")
	case "module_pathname":
		c.library = true
	case "requires":
		c.Requires = strings.FieldsFunc(value, func(r rune) bool { return strings.ContainsRune(", \t\"", r) })
	case "relocatable":
		on, err := types.ParseText(types.BoolOID, -1, []byte(value), nil)
		if err != nil {
			return pgerr.New(pgerr.InvalidParameterValue, "parameter \"%s\" requires a Boolean value", name)
		}
		c.Relocatable = on.Bool()
	case "", "superuser", "trusted", "encoding", "no_relocate": // Only superusers install and move it, and read checks the encoding.
	default:
		return pgerr.New(pgerr.SyntaxError, "unrecognized parameter \"%s\" in file \"%s\"", name, file)
	}
	return nil
}
