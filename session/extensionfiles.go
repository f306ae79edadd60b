package session

import (
	"io/fs"
	"os"
	"slices"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/extension"
	"polyreme/pgsql/extension/scripts"
	"polyreme/pgsql/types"
)

// extensionFiles returns where the scripts of an extension would be, or nil. The program's own come before those of the node's directory.
func (m *Manager) extensionFiles(name string) fs.FS {
	if own := extension.Named(name); own.Rows != "" || own.Scripts != nil || m.config.ExtensionDir == "" {
		return own.Scripts
	}
	return os.DirFS(m.config.ExtensionDir)
}

// extensionPackage opens the files of an extension that can be installed.
func (m *Manager) extensionPackage(name string) (p *scripts.Package, err error) {
	if err := scripts.CheckName("extension", name); err != nil {
		return nil, err
	}
	if dir := m.extensionFiles(name); dir != nil {
		p, err = scripts.Open(dir, name)
	}
	switch {
	case err != nil:
		return nil, err
	case p == nil:
		return nil, extension.Unavailable(name, m.config.ExtensionDir)
	case p.LoadsCode:
		return nil, extension.LoadsCode(name)
	}
	return p, nil
}

// extensionPackages returns all that can be installed. It leaves out those with broken files, of which CREATE EXTENSION tells.
func (m *Manager) extensionPackages() (all []*scripts.Package, err error) {
	var names []string
	if m.config.ExtensionDir != "" {
		names, err = scripts.Names(os.DirFS(m.config.ExtensionDir))
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(append(names, extension.Names()...)))) {
		if p, err := m.extensionPackage(name); err == nil {
			all = append(all, p)
		}
	}
	return all, err
}

func (f *functions) listAvailable([]types.Value) (rows []builtin.Row, err error) {
	all, err := f.manager.extensionPackages()
	for _, p := range all {
		rows = append(rows, builtin.Row{"name": types.TextValue(p.Name), "default_version": textOrNull(p.DefaultVersion), "comment": textOrNull(p.Comment)})
	}
	return rows, err
}

func (f *functions) listAvailableVersions([]types.Value) (rows []builtin.Row, err error) {
	all, err := f.manager.extensionPackages()
	for _, p := range all {
		for _, version := range p.Versions() {
			steps, err := p.Install(version)
			if err != nil { // Only updates lead from this version.
				continue
			}
			c := steps[len(steps)-1].Control
			row := builtin.Row{
				"name": types.TextValue(p.Name), "version": types.TextValue(version), "superuser": types.BoolValue(true), "trusted": types.BoolValue(false),
				"relocatable": types.BoolValue(c.Relocatable), "schema": textOrNull(steps[0].Schema), "comment": textOrNull(steps[0].Comment),
			}
			if rows = append(rows, row); len(c.Requires) > 0 {
				row["requires"] = textArray(c.Requires)
			}
		}
	}
	return rows, err
}

func (f *functions) listUpdatePaths(args []types.Value) (rows []builtin.Row, err error) {
	name := string(args[0].Bytes)
	if args[0].IsNull() || name == languageExtension || extension.Named(name).Rows != "" { // These have one version.
		return nil, nil
	}
	p, err := f.manager.extensionPackage(name)
	if err != nil {
		return nil, err
	}
	versions := p.Versions()
	for _, from := range versions {
		for _, to := range versions {
			if from != to {
				rows = append(rows, builtin.Row{"source": types.TextValue(from), "target": types.TextValue(to), "path": textOrNull(strings.Join(p.Path(from, to), "--"))})
			}
		}
	}
	return rows, nil
}
