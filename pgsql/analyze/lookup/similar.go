package lookup

// similarMax is the largest distance of names that are taken to be alike
// (MAX_FUZZY_DISTANCE).
const similarMax = 3

// Similar looks for columns whose names are like one that is not there.
type Similar struct {
	Relation, Name string // the first may be ""
	best           int
	found          []string
}

// Look compares a column that is there.
func (s *Similar) Look(relation, name string) {
	if s.found == nil {
		s.best = similarMax + 1
	}
	d := distance(s.Name, name)
	if s.Relation != "" {
		d += distance(s.Relation, relation)
	}
	switch {
	case d < s.best:
		s.best, s.found = d, []string{relation + "." + name}
	case d == s.best:
		s.found = append(s.found, relation+"."+name)
	}
}

// Hint names the columns; it is "" where no name, or more than two, are near enough.
func (s *Similar) Hint() string {
	if s.best > similarMax || s.best > len(s.Name)/2 {
		return ""
	}
	switch len(s.found) {
	case 1:
		return "Perhaps you meant to reference the column \"" + s.found[0] + "\"."
	case 2:
		return "Perhaps you meant to reference the column \"" + s.found[0] + "\" or the column \"" + s.found[1] + "\"."
	}
	return ""
}

// distance is the Levenshtein distance of two names.
func distance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := 1; i <= len(a); i++ {
		diagonal := row[0]
		row[0] = i
		for j := 1; j <= len(b); j++ {
			cost := diagonal
			if a[i-1] != b[j-1] {
				cost++
			}
			diagonal = row[j]
			row[j] = min(cost, row[j]+1, row[j-1]+1)
		}
	}
	return row[len(b)]
}
