package ast

// SubscriptionAction is what a SubscriptionStmt does.
type SubscriptionAction uint8

// The actions.
const (
	SubscriptionCreate SubscriptionAction = iota
	SubscriptionDrop
	SubscriptionConnection
	SubscriptionEnable
	SubscriptionDisable
	SubscriptionRefresh
	SubscriptionSet
	SubscriptionSkip
	SubscriptionSetPublications
	SubscriptionAddPublications
	SubscriptionDropPublications
)

// SubscriptionStmt is CREATE or DROP SUBSCRIPTION, or ALTER SUBSCRIPTION of anything but its name and its owner.
type SubscriptionStmt struct {
	Action       SubscriptionAction
	Name         string
	MissingOk    bool
	Connection   string
	Publications []string
	Options      []DefElem

	// The session completes the statement with what the publisher says. Tables are those of the publications; they are nil if the publisher
	// was not asked.
	Completed bool
	Tables    []*RangeVar
}

func (*SubscriptionStmt) stmt() {}
