package settings

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"polyreme/pgsql/types"
	"polyreme/pgsql/types/charset"
	"polyreme/pgwire/pgerr"
)

func lower(s string) string { return strings.ToLower(s) }

// changeable tells why SET cannot change the parameter, if so.
func (p *Parameter) changeable() error {
	when := ""
	switch p.Context {
	case User, Superuser:
		return nil
	case Backend, SuperuserBackend:
		return pgerr.New("55P02", "parameter %q cannot be set after connection start", p.Name)
	case Reload:
		when = " now"
	case Server:
		when = " without restarting the server"
	}
	return pgerr.New("55P02", "parameter %q cannot be changed%s", p.Name, when)
}

// canonical validates a value and returns the form in which it is kept:
// numbers in the parameter's unit, on/off, lower-case enum values.
func (p *Parameter) canonical(value string) (string, error) {
	kept, err := p.parse(value)
	if err == nil && p.supported != nil && !slices.Contains(p.supported, kept) {
		e := pgerr.Unsupported("parameter %q cannot be %q", p.Name, kept)
		if p.Name == "default_with_oids" {
			e.Message = "tables declared WITH OIDS are not supported"
		}
		if len(p.supported) > 0 {
			e.Hint = "Supported: " + strings.Join(p.supported, ", ") + "."
		}
		return "", e
	}
	return kept, err
}

func (p *Parameter) parse(value string) (string, error) {
	switch p.Kind {
	case Bool:
		b, ok := parseBool(value)
		if !ok {
			return "", pgerr.New(pgerr.InvalidParameterValue, "parameter %q requires a Boolean value", p.Name)
		}
		if b {
			return "on", nil
		}
		return "off", nil
	case Integer, Real:
		return p.canonicalNumber(value)
	case Enum:
		word := lower(value)
		if other, ok := enumSynonyms[word]; ok && !slices.Contains(p.Values, word) {
			word = other
		}
		if at := slices.IndexFunc(p.Values, func(v string) bool { return lower(v) == word }); at >= 0 {
			return p.Values[at], nil
		}
		if word == "info" && p.Name == "client_min_messages" {
			return word, nil
		}
		return "", p.invalid(value).WithHint("Available values: %s.", strings.Join(p.Values, ", "))
	}
	if p.check == nil {
		return value, nil
	}
	canonical, err := p.check(value)
	if err != nil {
		if e, ok := err.(*pgerr.Error); ok && e.Message == "" {
			e.Message = p.invalid(value).Message
		}
		return "", err
	}
	return canonical, nil
}

func (p *Parameter) invalid(value string) *pgerr.Error {
	return pgerr.New(pgerr.InvalidParameterValue, "invalid value for parameter %q: %q", p.Name, value)
}

// enumSynonyms are the values of enums that PostgreSQL takes and does not list.
var enumSynonyms = map[string]string{
	"debug": "debug2", "true": "on", "yes": "on", "1": "on", "false": "off", "no": "off", "0": "off",
}

// unitFactors gives the size of each unit in the base unit of its family.
var unitFactors = map[string]float64{
	"us": 0.001, "ms": 1, "s": 1000, "min": 60000, "h": 3600000, "d": 86400000,
	"B": 1.0 / 1024, "kB": 1, "8kB": 8, "MB": 1024, "GB": 1024 * 1024, "TB": 1024 * 1024 * 1024,
}

func (p *Parameter) isTime() bool { return p.Unit == "ms" || p.Unit == "s" || p.Unit == "min" }

// Kilobytes reads an amount of memory as a parameter does.
func Kilobytes(text string) (kB int64, ok bool) {
	value, err := (&Parameter{Kind: Integer, Unit: "kB", Max: maxInt}).canonicalNumber(text)
	return integer(value), err == nil
}

func (p *Parameter) canonicalNumber(value string) (string, error) {
	trimmed := strings.TrimSpace(value)
	end := len(trimmed)
	for end > 0 && (trimmed[end-1] >= 'a' && trimmed[end-1] <= 'z' || trimmed[end-1] >= 'A' && trimmed[end-1] <= 'Z') {
		end--
	}
	digits, unit := strings.TrimSpace(trimmed[:end]), trimmed[end:]
	n, err := strconv.ParseFloat(digits, 64)
	if err != nil || math.IsNaN(n) {
		return "", p.invalid(value)
	}
	if unit != "" {
		factor, ok := unitFactors[unit]
		timeUnit := unit == "us" || unit == "ms" || unit == "s" || unit == "min" || unit == "h" || unit == "d"
		if p.Unit == "" || !ok || timeUnit != p.isTime() {
			e := p.invalid(value)
			switch {
			case p.Unit == "":
			case p.isTime():
				e.Hint = `Valid units for this parameter are "us", "ms", "s", "min", "h", and "d".`
			default:
				e.Hint = `Valid units for this parameter are "B", "kB", "MB", "GB", and "TB".`
			}
			return "", e
		}
		n = n * factor / unitFactors[p.Unit]
	}
	if p.Kind == Integer {
		n = math.RoundToEven(n)
	}
	if p.Kind == Integer && math.Abs(n) > maxInt {
		return "", p.invalid(value).WithHint("Value exceeds integer range.")
	}
	if n < p.Min || n > p.Max {
		suffix := ""
		if p.Unit != "" {
			suffix = " " + p.Unit
		}
		least, most := p.number(p.Min), p.number(p.Max)
		if p.rangeHasUnit {
			least, most = least+suffix, most+suffix
		}
		return "", pgerr.New(pgerr.InvalidParameterValue, "%s%s is outside the valid range for parameter %q (%s .. %s)", p.number(n), suffix, p.Name, least, most)
	}
	if p.Kind == Integer {
		return strconv.FormatInt(int64(n), 10), nil
	}
	return strconv.FormatFloat(n, 'g', -1, 64), nil
}

// number writes a limit or a value of the parameter without its unit.
func (p *Parameter) number(n float64) string {
	if p.Kind == Integer {
		return strconv.FormatFloat(n, 'f', -1, 64)
	}
	return strconv.FormatFloat(n, 'g', 6, 64) // as printf's %g
}

// Range gives the limits of a number as pg_settings shows them.
func (p *Parameter) Range() (least, most string) { return p.number(p.Min), p.number(p.Max) }

// units are the units of time and of memory, the largest first.
var (
	timeUnits   = []string{"d", "h", "min", "s", "ms", "us"}
	memoryUnits = []string{"TB", "GB", "MB", "kB", "B"}
)

// display gives a kept value as SHOW prints it: numbers with the largest unit
// in which they are whole.
func (p *Parameter) display(value string) string {
	if p.octal {
		return fmt.Sprintf("%04o", integer(value))
	}
	n, err := strconv.ParseFloat(value, 64)
	if p.Unit == "" || p.Kind != Integer && p.Kind != Real || err != nil || n <= 0 {
		return value
	}
	units := memoryUnits
	if p.isTime() {
		units = timeUnits
	}
	for _, u := range units {
		in := n * unitFactors[p.Unit] / unitFactors[u]
		if math.Abs(math.RoundToEven(in)/in-1) <= 1e-8 {
			return strconv.FormatFloat(math.RoundToEven(in), 'f', -1, 64) + u
		}
	}
	return value + p.Unit
}

// parseBool reads a boolean as SET does: any unique prefix of true, false,
// yes, no, on, off, and 1, 0.
func parseBool(s string) (value, ok bool) {
	s = lower(s)
	prefix := func(word string, least int) bool {
		return len(s) >= least && strings.HasPrefix(word, s)
	}
	switch {
	case s == "1", prefix("true", 1), prefix("yes", 1), prefix("on", 2):
		return true, true
	case s == "0", prefix("false", 1), prefix("no", 1), prefix("off", 2):
		return false, true
	}
	return false, false
}

func integer(s string) int64 {
	n, _ := strconv.ParseInt(s, 10, 64)
	return n
}

func duration(s string) time.Duration {
	d, _ := time.ParseDuration(s)
	return d
}

// checkDuration takes PostgreSQL's spelling ("500", "10s", "1 min") and keeps
// Go's.
func checkDuration(value string) (string, error) {
	p := Parameter{Name: "", Kind: Integer, Unit: "ms", Max: maxInt}
	n, err := p.canonicalNumber(value)
	if err != nil {
		return "", &pgerr.Error{Code: pgerr.InvalidParameterValue, Hint: pgerr.From(err).Hint}
	}
	return (time.Duration(integer(n)) * time.Millisecond).String(), nil
}

// checkAccessMethod leaves it to the session to look up the name.
func checkAccessMethod(value string) (string, error) {
	if value == "" {
		e := &pgerr.Error{Code: pgerr.InvalidParameterValue}
		return "", e.WithDetail("default_table_access_method cannot be empty.")
	}
	return value, nil
}

// checkTextSearchConfig returns a built-in configuration with its schema. Any other is looked up where it is used.
func checkTextSearchConfig(value string) (string, error) {
	oid, err := types.TextSearchOID(types.RegconfigOID, value)
	if err != nil {
		if value != "" && !strings.HasPrefix(value, "pg_catalog.") {
			return value, nil
		}
		return "", &pgerr.Error{Code: pgerr.InvalidParameterValue}
	}
	return "pg_catalog." + types.TextSearchName(types.RegconfigOID, oid), nil
}

func checkLocale(value string) (string, error) {
	switch value {
	case "", "C", "POSIX", "C.UTF-8", "en_US.UTF-8", "en_US.utf8":
		return value, nil
	}
	return "", &pgerr.Error{Code: pgerr.InvalidParameterValue}
}

// checkApplicationName replaces what is not printable ASCII and cuts at
// PostgreSQL's identifier length.
func checkApplicationName(value string) (string, error) {
	b := []byte(value)
	for i, c := range b {
		if c < 32 || c > 126 {
			b[i] = '?'
		}
	}
	if len(b) > 63 {
		b = b[:63]
	}
	return string(b), nil
}

var dateOutputs = map[string]types.DateOutput{"iso": types.DateISO, "sql": types.DateSQL, "postgres": types.DatePostgres, "german": types.DateGerman}

var dateOutputNames = map[types.DateOutput]string{types.DateISO: "ISO", types.DateSQL: "SQL", types.DatePostgres: "Postgres", types.DateGerman: "German"}

var dateOrders = map[string]types.DateOrder{
	"mdy": types.OrderMDY, "us": types.OrderMDY, "noneuro": types.OrderMDY, "noneuropean": types.OrderMDY,
	"dmy": types.OrderDMY, "euro": types.OrderDMY, "european": types.OrderDMY, "ymd": types.OrderYMD,
}

var dateOrderNames = map[types.DateOrder]string{types.OrderMDY: "MDY", types.OrderDMY: "DMY", types.OrderYMD: "YMD"}

// checkDateStyle keeps "<output>, <order>".
func checkDateStyle(value string) (string, error) {
	refused := &pgerr.Error{Code: pgerr.InvalidParameterValue}
	output, order := "", ""
	conflict := false
	set := func(what *string, name string) {
		conflict = conflict || *what != "" && *what != name
		*what = name
	}
	for _, word := range splitIdentifiers(lower(value)) {
		if o, ok := dateOutputs[word]; ok {
			set(&output, dateOutputNames[o])
		} else if o, ok := dateOrders[word]; ok {
			set(&order, dateOrderNames[o])
		} else if word != "default" {
			return "", refused.WithDetail("Unrecognized key word: %q.", word)
		}
	}
	if conflict {
		return "", refused.WithDetail("Conflicting \"datestyle\" specifications.")
	}
	return cmp.Or(output, "ISO") + ", " + cmp.Or(order, "MDY"), nil
}

// completeDateStyle adds to a value the part that it does not name: the order that
// belongs to the output, or what is in force.
func completeDateStyle(value string, output types.DateOutput, order types.DateOrder) string {
	hasOutput, hasOrder := false, false
	for _, word := range splitIdentifiers(lower(value)) {
		if word == "default" {
			return value
		}
		if o, ok := dateOutputs[word]; ok {
			hasOutput = true
			if o == types.DateGerman {
				order = types.OrderDMY
			}
		} else if _, ok := dateOrders[word]; ok {
			hasOrder = true
		}
	}
	if !hasOutput {
		value += ", " + dateOutputNames[output]
	}
	if !hasOrder {
		value += ", " + dateOrderNames[order]
	}
	return value
}

func dateStyle(value string) (types.DateOutput, types.DateOrder) {
	output, order, _ := strings.Cut(lower(value), ", ")
	return dateOutputs[output], dateOrders[order]
}

var intervalStyles = map[string]types.IntervalStyle{
	"postgres": types.IntervalPostgres, "postgres_verbose": types.IntervalPostgresVerbose,
	"sql_standard": types.IntervalSQLStandard, "iso_8601": types.IntervalISO8601,
}

func checkSearchPath(value string) (string, error) {
	if !utf8.ValidString(value) {
		return "", &pgerr.Error{Code: pgerr.InvalidParameterValue}
	}
	return value, nil
}

func checkRelationKinds(value string) (string, error) {
	for _, kind := range splitIdentifiers(value) {
		if kind != "view" && kind != "foreign-table" {
			return "", &pgerr.Error{Code: pgerr.InvalidParameterValue, Detail: "Unrecognized key word: \"" + kind + "\"."}
		}
	}
	return value, nil
}

// checkTimeZone takes a zone's name, hours east of Greenwich as a number, or
// INTERVAL 'offset', as SET TIME ZONE has them all.
func checkTimeZone(value string) (string, error) {
	if text, ok := intervalLiteral(value); ok {
		return zoneOfInterval(text)
	}
	if hours, err := strconv.ParseFloat(value, 64); err == nil {
		return zoneOfSeconds(hours * 3600)
	}
	zone, err := types.LoadZone(value)
	if err != nil {
		return "", &pgerr.Error{Code: pgerr.InvalidParameterValue}
	}
	return zone.String(), nil
}

// intervalLiteral returns the text between the quotes of INTERVAL '…'.
func intervalLiteral(value string) (string, bool) {
	const word = "interval"
	value = strings.TrimSpace(value)
	if len(value) < len(word) || !strings.EqualFold(value[:len(word)], word) {
		return "", false
	}
	text := strings.TrimSpace(value[len(word):])
	if len(text) < 2 || text[0] != '\'' || text[len(text)-1] != '\'' {
		return "", false
	}
	return text[1 : len(text)-1], true
}

func zoneOfInterval(text string) (string, error) {
	v, err := types.ParseText(types.IntervalOID, -1, []byte(text), types.DefaultEnv())
	if err != nil {
		return "", err
	}
	i := types.IntervalOf(v)
	refused := &pgerr.Error{Code: pgerr.InvalidParameterValue}
	switch {
	case i.Months != 0:
		return "", refused.WithDetail("Cannot specify months in time zone interval.")
	case i.Days != 0:
		return "", refused.WithDetail("Cannot specify days in time zone interval.")
	}
	return zoneOfSeconds(float64(i.Micros) / 1e6)
}

func zoneOfSeconds(seconds float64) (string, error) {
	const most = 168 * 3600 // as the time zone library has it
	if math.IsNaN(seconds) || math.Abs(seconds) > most {
		e := &pgerr.Error{Code: pgerr.InvalidParameterValue}
		return "", e.WithDetail("UTC timezone offset is out of range.")
	}
	return types.FixedZone(int(seconds)).String(), nil
}

func zoneOrUTC(name string) *time.Location {
	zone, err := types.LoadZone(name)
	if err != nil {
		return time.UTC
	}
	return zone
}

// splitIdentifiers splits a list such as search_path's: names folded to lower
// case unless quoted, separated by commas.
func splitIdentifiers(list string) []string {
	var names []string
	for i := 0; i < len(list); {
		switch c := list[i]; {
		case c == ' ' || c == ',' || c == '\t' || c == '\n':
			i++
		case c == '"':
			var name strings.Builder
			for i++; i < len(list); i++ {
				if list[i] == '"' {
					if i+1 >= len(list) || list[i+1] != '"' {
						break
					}
					i++
				}
				name.WriteByte(list[i])
			}
			i++
			names = append(names, name.String())
		default:
			start := i
			for i < len(list) && list[i] != ',' {
				i++
			}
			names = append(names, lower(strings.TrimSpace(list[start:i])))
		}
	}
	return names
}

func checkClientEncoding(value string) (string, error) {
	e := charset.Named(value)
	if e == nil {
		return "", pgerr.New(pgerr.InvalidParameterValue, "invalid value for parameter \"client_encoding\": \"%s\"", value)
	}
	return e.Name, e.Check()
}
