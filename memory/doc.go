// Package memory keeps a node within one limit, so that a greedy statement fails and the node does not.
//
// A node has one Budget, and each client has an Account of it. There are three guards, and each catches what the one before has missed.
//
//  1. What grows with a client's input and has an owner is in a Hold: the rows of a sort, the states of an aggregate, a write buffer. All holds
//     together may take half of the limit. Those that can spill to a file stop growing at a quarter.
//  2. A long value has no owner, since the collector frees it. So it is only announced, by Account.Admit. When the last measurement of the process
//     and the announcements since come near the limit, the budget collects the garbage and measures again. It refuses the value if that makes no room.
//  3. Budget.Watch measures the process by the clock, and cancels the statement of the largest client when the process is still too large.
//
// Nobody is refused the first allowanceBytes of a hold or of a statement, so short statements go on beside greedy ones. COMMIT is exempt.
// Apply and Raft have no account, and the guards leave them a quarter of the limit.
//
// A nil Budget and a nil Account refuse nothing.
package memory
