package types

// momentKind is what is known of the items of a path before it runs.
type momentKind uint8

const (
	noMoment momentKind = iota
	someMoment
	zonedMoment
	localMoment
)

// pathSurvey finds out whether the result of a path depends on the time zone.
type pathSurvey struct {
	strict    bool
	variables map[string]OID
	current   momentKind // of @
	mutable   bool
}

// Mutable tells whether the result of the path may depend on the time zone: it converts a date or a time, or compares one that has a
// zone with one that may have none. variables has the types of those that the path is given. (jspIsMutable)
func (p *Path) Mutable(variables map[string]OID) bool {
	s := pathSurvey{strict: p.Strict, variables: variables}
	s.chain(p.First)
	return s.mutable
}

// chain returns what an item and those after it give. It takes nil.
func (s *pathSurvey) chain(x *PathItem) (kind momentKind) {
	for ; x != nil; x = x.Next {
		kind = s.item(x, kind)
	}
	return kind
}

// item returns what an item makes of what the one before has given.
func (s *pathSurvey) item(x *PathItem, given momentKind) momentKind {
	switch op := x.Op; {
	case op == PathCurrent:
		return s.current
	case op == PathVariable:
		return kindOfType(s.variables[string(x.Text)])
	case op == PathFilter:
		outer := s.current
		s.current = given
		s.chain(x.Left)
		s.current = outer
		return given
	case op == PathIndex || op == PathAnyIndex:
		for _, r := range x.Ranges {
			s.chain(r.From)
			s.chain(r.To)
		}
		if !s.strict {
			return given
		}
	case op == PathAny && x.From == 0:
		return given
	case op == PathDatetime:
		return kindOfTemplate(x.Text)
	case op.MakesMoment():
		s.mutable = true
	default:
		left, right := s.chain(x.Left), s.chain(x.Right)
		if op >= PathEqual && op <= PathGreaterEqual && left != noMoment && right != noMoment && (left != right || left == someMoment) {
			s.mutable = true
		}
	}
	return noMoment
}

func kindOfType(oid OID) momentKind {
	switch oid {
	case DateOID, TimeOID, TimestampOID:
		return localMoment
	case TimetzOID, TimestamptzOID:
		return zonedMoment
	}
	return noMoment
}

// kindOfTemplate is for the argument of .datetime(), which may be nil.
func kindOfTemplate(template []byte) momentKind {
	f, err := ParseStandardFormat(string(template))
	if template == nil || err != nil {
		return someMoment
	} else if _, _, zoned := f.parts(); zoned {
		return zonedMoment
	}
	return localMoment
}
