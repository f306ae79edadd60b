package sqlfsm

import "polyreme/pgwire/pgerr"

// Counter is how a sequence counts. Its methods ask for the name of the sequence only when they fail.
type Counter struct {
	Increment, Min, Max int64
	Cycle               bool
}

// sequenceLimitExceeded is sequence_generator_limit_exceeded.
const sequenceLimitExceeded = "2200H"

// After returns the value that follows another.
func (c Counter) After(value int64, name func() string) (int64, error) {
	next := value + c.Increment
	if c.Increment > 0 && (next > c.Max || next < value) {
		if !c.Cycle {
			return 0, pgerr.New(sequenceLimitExceeded, `nextval: reached maximum value of sequence "%s" (%d)`, name(), c.Max)
		}
		return c.Min, nil
	}
	if c.Increment < 0 && (next < c.Min || next > value) {
		if !c.Cycle {
			return 0, pgerr.New(sequenceLimitExceeded, `nextval: reached minimum value of sequence "%s" (%d)`, name(), c.Min)
		}
		return c.Max, nil
	}
	return next, nil
}

// Check returns the error of setval for a value that the sequence cannot have.
func (c Counter) Check(value int64, name func() string) error {
	if value < c.Min || value > c.Max {
		return pgerr.New(pgerr.NumericValueOutOfRange, `setval: value %d is out of bounds for sequence "%s" (%d..%d)`, value, name(), c.Min, c.Max)
	}
	return nil
}
