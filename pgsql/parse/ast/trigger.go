package ast

// TriggerTiming is when a trigger fires, as a bit of pg_trigger.tgtype.
type TriggerTiming uint8

// Timings.
const (
	After     TriggerTiming = 0
	Before    TriggerTiming = 1 << 1
	InsteadOf TriggerTiming = 1 << 6
)

// TriggerEvents is what fires a trigger, as bits of pg_trigger.tgtype.
type TriggerEvents uint8

// Events.
const (
	OnInsert TriggerEvents = 1 << (2 + iota)
	OnDelete
	OnUpdate
	OnTruncate
)

// CreateTrigStmt is CREATE [CONSTRAINT] TRIGGER.
type CreateTrigStmt struct {
	Name        string
	Replace     bool
	Timing      TriggerTiming
	Events      TriggerEvents
	Columns     []string // UPDATE OF
	Rel         *RangeVar
	Transitions []TriggerTransition
	Row         bool
	When        Expr
	Function    []string
	Args        []string

	Constraint        bool
	From              *RangeVar
	Deferrable        bool
	InitiallyDeferred bool
}

// TriggerTransition is an item of REFERENCING.
type TriggerTransition struct {
	Name       string
	New, Table bool
}

func (*CreateTrigStmt) stmt() {}
