package admin

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/collate"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// localeOptions are those of CREATE DATABASE that setLocale reads. A version is that of the server which has made a dump.
var localeOptions = []string{"locale", "lc_collate", "lc_ctype", "locale_provider", "icu_locale", "builtin_locale", "collation_version"}

// setLocale gives a new database the locale that its options name, or that of its template.
func (p Planner) setLocale(d, template *catalog.Database, options map[string]ast.DefArg) {
	d.LocaleNames = p.localeNames(template.LocaleNames, template.Level, options)
	for _, name := range []string{d.Collate, d.CType} {
		if _, err := collate.Libc(name, name); errors.Is(err, collate.ErrUnknown) {
			p.failf(-1, pgerr.WrongObjectType, "invalid locale name: \"%s\"", name)
		}
	}
	var err error
	if d.Locale, err = d.LocaleNames.Locale(true); err != nil {
		p.fail(-1, ddl.LocaleError(d.LocaleNames, err))
	}
	// The indexes of a template are in its order.
	if d.Locale != template.Locale && template.OID != catalog.Template0OID {
		p.fail(-1, pgerr.New(pgerr.InvalidParameterValue, "new collation (%s) is incompatible with the collation of the template database (%s)",
			cmp.Or(d.ICULocale, d.Collate), cmp.Or(template.ICULocale, template.Collate)).
			WithHint("Use the same collation as in the template database, or use template0 as template."))
	}
}

// localeNames changes those of a template by the options.
func (p Planner) localeNames(names catalog.LocaleNames, at level.Level, options map[string]ast.DefArg) catalog.LocaleNames {
	take := func(to *string, keys ...string) {
		for _, key := range keys {
			if options[key] != nil {
				*to = fmt.Sprint(options[key])
			}
		}
	}
	provider := ""
	if take(&provider, "locale_provider"); strings.EqualFold(provider, "builtin") && !at.Has(level.Collations) { // code points, as C
		return catalog.LocaleNames{Provider: catalog.ProviderLibc, Collate: "C", CType: "C"}
	} else if provider != "" {
		was := names.Provider
		if names.Provider = ddl.Provider(provider, at); names.Provider == 0 {
			p.failf(-1, pgerr.InvalidObjectDefinition, "unrecognized locale provider: %s", provider)
		} else if names.Provider != was {
			names.ICULocale = ""
		}
	}
	take(&names.Collate, "locale", "lc_collate")
	take(&names.CType, "locale", "lc_ctype")
	switch icu := names.Provider == catalog.ProviderICU; {
	case !icu && options["icu_locale"] != nil:
		p.failf(-1, pgerr.InvalidObjectDefinition, "ICU locale cannot be specified unless locale provider is ICU")
	case names.Provider == catalog.ProviderBuiltin:
		if take(&names.ICULocale, "locale", "builtin_locale"); names.ICULocale == "" {
			p.failf(-1, pgerr.InvalidParameterValue, "LOCALE or BUILTIN_LOCALE must be specified")
		}
		names.ICULocale = ddl.BuiltinLocale(names.ICULocale)
	case !icu:
		names.ICULocale = ""
	case names.ICULocale == "" && options["locale"] == nil && options["icu_locale"] == nil:
		p.failf(-1, pgerr.InvalidParameterValue, "ICU locale must be specified")
	default:
		take(&names.ICULocale, "locale", "icu_locale")
	}
	return names
}
