package scripts

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"polyreme/pgsql/parse/quote"
	"polyreme/pgwire/pgerr"
)

// Package is the files of one extension.
type Package struct {
	Name string
	Control
	// LoadsCode tells that it cannot be installed without a library.
	LoadsCode bool

	dir         fs.FS
	installable map[string]bool     // has all versions, and tells which have a script of their own
	updates     map[string][]string // has the versions to which a script leads from each
}

// Step is one script, with the control of the version that it leads to.
type Step struct {
	Control
	File, Version string
}

// Names returns those of the extensions that have a control file in a directory, in order.
func Names(dir fs.FS) (names []string, err error) {
	entries, err := fs.ReadDir(dir, ".")
	for _, e := range entries {
		if name, ok := strings.CutSuffix(e.Name(), ".control"); ok && CheckName("extension", name) == nil {
			names = append(names, name)
		}
	}
	return names, fileError(err)
}

// CheckName refuses the name of an extension or a version that cannot be a part of a file's name.
func CheckName(of, name string) error {
	var rule string
	switch {
	case name == "":
		rule = "be empty"
	case strings.Contains(name, "--"):
		rule = `contain "--"`
	case name[0] == '-' || name[len(name)-1] == '-':
		rule = `begin or end with "-"`
	case strings.ContainsAny(name, `/\`):
		rule = "contain directory separator characters"
	default:
		return nil
	}
	what := map[string]string{"extension": "extension", "version": "extension version"}[of]
	return pgerr.New(pgerr.InvalidParameterValue, "invalid %s name: \"%s\"", what, name).WithDetail("%s names must not %s.", strings.ToUpper(of[:1])+of[1:], rule)
}

// Open reads the control file of an extension, and finds its scripts. It returns nil if the directory has no such control file.
// The name has passed CheckName.
func Open(dir fs.FS, name string) (*Package, error) {
	p := &Package{Name: name, dir: dir, installable: map[string]bool{}, updates: map[string][]string{}}
	if err := p.readFrom(dir, name+".control"); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, fileError(err)
	}
	entries, err := fs.ReadDir(dir, path.Clean(p.directory))
	for _, e := range entries {
		stem, script := strings.CutSuffix(e.Name(), ".sql")
		switch parts := strings.Split(stem, "--"); {
		case !script || parts[0] != name:
		case len(parts) == 2:
			p.installable[parts[1]] = true
		case len(parts) == 3:
			p.updates[parts[1]] = append(p.updates[parts[1]], parts[2])
			for _, version := range parts[1:] {
				if !p.installable[version] {
					p.installable[version] = false
				}
			}
		}
	}
	if p.LoadsCode = p.library && p.namesLibrary(); p.LoadsCode {
		return p, nil
	}
	return p, fileError(err)
}

var ofLibrary = regexp.MustCompile(`MODULE_PATHNAME|\$libdir`)

// namesLibrary tells whether each script that installs the extension does. A control file often keeps module_pathname after the last function in C has gone.
func (p *Package) namesLibrary() bool {
	for version, installs := range p.installable {
		if !installs {
			continue
		}
		if text, err := read(p.dir, path.Join(p.directory, p.Name+"--"+version+".sql")); err == nil && !ofLibrary.MatchString(text) {
			return false
		}
	}
	return true
}

// Versions returns all that some script names, in the order of their texts.
func (p *Package) Versions() []string { return slices.Sorted(maps.Keys(p.installable)) }

// Path returns the versions on the shortest way from one to another, with these two, or nil.
func (p *Package) Path(from, to string) []string {
	paths := map[string][]string{from: {from}}
	for level := []string{from}; len(level) > 0 && paths[to] == nil; {
		var next []string
		for _, version := range level {
			for _, later := range p.updates[version] {
				if paths[later] == nil {
					paths[later], next = append(slices.Clone(paths[version]), later), append(next, later)
				}
			}
		}
		level = slices.Sorted(slices.Values(next))
	}
	return paths[to]
}

// target returns the version that a statement means, which may have named none.
func (p *Package) target(version string) (string, error) {
	if version = cmp.Or(version, p.DefaultVersion); version == "" {
		return "", pgerr.New(pgerr.InvalidParameterValue, "version to install must be specified")
	}
	return version, CheckName("version", version)
}

// Install returns the fewest steps that install a version, "" for the default one.
func (p *Package) Install(version string) ([]Step, error) {
	version, err := p.target(version)
	if err != nil {
		return nil, err
	}
	var best []string
	for _, start := range p.Versions() {
		if way := p.Path(start, version); p.installable[start] && way != nil && (best == nil || len(way) <= len(best)) {
			best = way
		}
	}
	if best == nil {
		return nil, pgerr.New(pgerr.InvalidParameterValue, "extension \"%s\" has no installation script nor update path for version \"%s\"", p.Name, version)
	}
	return p.steps("", best)
}

// Update returns the steps from the installed version to another, "" for the default one. There are none if the two are the same.
func (p *Package) Update(installed, version string) ([]Step, error) {
	version, err := p.target(version)
	if err != nil {
		return nil, err
	}
	way := p.Path(installed, version)
	if way == nil {
		return nil, pgerr.New(pgerr.InvalidParameterValue, "extension \"%s\" has no update path from version \"%s\" to version \"%s\"", p.Name, installed, version)
	}
	return p.steps(installed+"--", way[1:])
}

// steps returns those that lead through some versions. from is what the name of the first script has before its version.
func (p *Package) steps(from string, versions []string) (steps []Step, err error) {
	for _, version := range versions {
		stem := p.directory + p.Name + "--"
		step := Step{Control: p.Control, File: stem + from + version + ".sql", Version: version}
		if err := step.readFrom(p.dir, stem+version+".control"); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fileError(err)
		}
		steps, from = append(steps, step), version+"--"
	}
	return steps, nil
}

// Places are what a script's placeholders stand for.
type Places struct {
	Owner, Schema string
	Required      []string // has the schema of each extension that the step requires
}

// echo is a line that keeps psql from running the script.
var echo = regexp.MustCompile(`(?m)^\\echo.*$`)

// Text returns the statements of a step.
func (p *Package) Text(step Step, places Places) (string, error) {
	text, err := read(p.dir, step.File)
	if err != nil {
		return "", fileError(err)
	}
	names := []string{"@extowner@", places.Owner}
	if !step.Relocatable {
		names = append(names, "@extschema@", places.Schema)
	}
	for i, other := range step.Requires {
		names = append(names, "@extschema:"+other+"@", places.Required[i])
	}
	const unsafe = `"$'\` // A placeholder may stand within any kind of quotes.
	for i := 0; i < len(names); i += 2 {
		if strings.Contains(text, names[i]) && strings.ContainsAny(names[i+1], unsafe) {
			of := map[bool]string{true: "extension owner", false: "extension \"" + p.Name + "\" schema"}[i == 0]
			return "", pgerr.New(pgerr.InvalidTextRepresentation, "invalid character in %s: must not contain any of \"%s\"", of, unsafe)
		}
		names[i+1] = quote.Ident(names[i+1])
	}
	return strings.NewReplacer(names...).Replace(echo.ReplaceAllString(text, "")), nil
}
