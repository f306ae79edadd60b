package types

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"sync"
	"time"
)

// changingAbbrev is an abbreviation whose offset changed over the years, as MSK
// did in 2011 and 2014: it means what it meant in its zone at that time.
type changingAbbrev struct {
	loc  *time.Location
	uses []abbrevUse // in the order of time; none where the zone never shows it
}

// abbrevUse is a period that the zone's clocks showed the abbreviation in.
type abbrevUse struct {
	from   int64 // seconds since 1970
	offset int   // seconds east of Greenwich
}

// offsetAt returns the offset of the latest use that began by then, or of the first.
func (a *changingAbbrev) offsetAt(unix int64) int {
	if len(a.uses) == 0 {
		return zoneOffset(a.loc, unix)
	}
	i := sort.Search(len(a.uses), func(i int) bool { return a.uses[i].from > unix })
	return a.uses[max(i-1, 0)].offset
}

// changingAbbrevs are read when they are first asked for. The key is in capitals.
var changingAbbrevs = sync.OnceValue(func() map[string]func() *changingAbbrev {
	all := make(map[string]func() *changingAbbrev, len(zoneOfAbbrev))
	for abbrev, name := range zoneOfAbbrev { // in any order: it makes a map
		all[abbrev] = sync.OnceValue(func() *changingAbbrev { return readChangingAbbrev(abbrev, name) })
	}
	return all
})

func readChangingAbbrev(abbrev, name string) *changingAbbrev {
	loc, err := LoadZone(name)
	if err != nil {
		panic("types: embedded time zones: " + err.Error())
	}
	return cmp.Or(readAbbrevs(loc)[abbrev], &changingAbbrev{loc: loc})
}

// readAbbrevs returns all abbreviations that the clocks of a zone have shown.
func readAbbrevs(loc *time.Location) map[string]*changingAbbrev {
	all := map[string]*changingAbbrev{}
	// Rules that go on for ever repeat their offsets: the years up to here show them all.
	end := time.Date(2037, 12, 31, 0, 0, 0, 0, time.UTC)
	for t := time.Date(1800, 1, 1, 0, 0, 0, 0, time.UTC); t.Before(end); {
		shown, offset := t.In(loc).Zone()
		a := cmp.Or(all[shown], &changingAbbrev{loc: loc})
		all[shown], a.uses = a, append(a.uses, abbrevUse{t.Unix(), offset})
		_, next := t.In(loc).ZoneBounds()
		switch {
		case next.IsZero():
			return all
		case !next.After(t): // package time ends a leap year on its 365th day
			next = t.AddDate(0, 0, 1)
		}
		t = next
	}
	return all
}

// abbrevZone is the function of that name, except that at level 18 the abbreviations of the session's zone come first.
func (env *Env) abbrevZone(name string) (z zoneSpec, dst, ok bool) {
	z, dst, ok = abbrevZone(name)
	if loc := env.location(); loc != time.UTC {
		if known := zoneIndex()[strings.ToLower(loc.String())]; known != nil {
			if own := known.abbrevs()[strings.ToUpper(name)]; own != nil && env.edges18() {
				return own.spec(), dst, true
			}
		}
	}
	return z, dst, ok
}

// spec is a fixed offset where the abbreviation has always had one.
func (a *changingAbbrev) spec() zoneSpec {
	if slices.ContainsFunc(a.uses, func(u abbrevUse) bool { return u.offset != a.uses[0].offset }) {
		return zoneSpec{abbrev: a}
	}
	return zoneSpec{offset: a.uses[0].offset}
}

// zoneOfAbbrev are the abbreviations of PostgreSQL's default set that name a
// zone instead of an offset.
var zoneOfAbbrev = map[string]string{
	"AMST":  "Asia/Yerevan",
	"ANAST": "Asia/Anadyr",
	"ANAT":  "Asia/Anadyr",
	"ARST":  "America/Argentina/Buenos_Aires",
	"ART":   "America/Argentina/Buenos_Aires",
	"AZST":  "Asia/Baku",
	"AZT":   "Asia/Baku",
	"CKT":   "Pacific/Rarotonga",
	"CLT":   "America/Santiago",
	"DAVT":  "Antarctica/Davis",
	"EASST": "Pacific/Easter",
	"EAST":  "Pacific/Easter",
	"FKST":  "Atlantic/Stanley",
	"FKT":   "Atlantic/Stanley",
	"GEST":  "Asia/Tbilisi",
	"GET":   "Asia/Tbilisi",
	"GYT":   "America/Guyana",
	"IOT":   "Indian/Chagos",
	"IRKST": "Asia/Irkutsk",
	"IRKT":  "Asia/Irkutsk",
	"KGT":   "Asia/Bishkek",
	"KOST":  "Pacific/Kosrae",
	"KRAST": "Asia/Krasnoyarsk",
	"KRAT":  "Asia/Krasnoyarsk",
	"LHDT":  "Australia/Lord_Howe",
	"LINT":  "Pacific/Kiritimati",
	"LKT":   "Asia/Colombo",
	"MAGST": "Asia/Magadan",
	"MAGT":  "Asia/Magadan",
	"MAWT":  "Antarctica/Mawson",
	"MSK":   "Europe/Moscow",
	"NOVST": "Asia/Novosibirsk",
	"NOVT":  "Asia/Novosibirsk",
	"NUT":   "Pacific/Niue",
	"OMSST": "Asia/Omsk",
	"OMST":  "Asia/Omsk",
	"PETST": "Asia/Kamchatka",
	"PETT":  "Asia/Kamchatka",
	"PYT":   "America/Asuncion",
	"SGT":   "Asia/Singapore",
	"TKT":   "Pacific/Fakaofo",
	"TMT":   "Asia/Ashgabat",
	"ULAT":  "Asia/Ulaanbaatar",
	"VET":   "America/Caracas",
	"VLAST": "Asia/Vladivostok",
	"VLAT":  "Asia/Vladivostok",
	"VOLT":  "Europe/Volgograd",
	"YAKST": "Asia/Yakutsk",
	"YAKT":  "Asia/Yakutsk",
	"YEKT":  "Asia/Yekaterinburg",
}
