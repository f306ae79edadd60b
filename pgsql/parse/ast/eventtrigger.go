package ast

// CreateEventTrigStmt is CREATE EVENT TRIGGER.
type CreateEventTrigStmt struct {
	Name, Event string
	When        []EventFilter
	Function    []string
}

// EventFilter is a condition of its WHEN: variable IN (values).
type EventFilter struct {
	Variable string
	Values   []string
}

// AlterEventTrigStmt is ALTER EVENT TRIGGER … ENABLE or DISABLE. Enabled is as pg_event_trigger has it.
type AlterEventTrigStmt struct {
	Name    string
	Enabled byte
}

func (*CreateEventTrigStmt) stmt() {}
func (*AlterEventTrigStmt) stmt()  {}
