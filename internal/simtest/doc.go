// Package simtest runs whole nodes (real raft, real SQLite and log files, the
// real protocol with a real driver) inside one testing/synctest bubble: time is
// simulated, the network is memnet, and a seed decides which links are cut and
// which nodes crash, and when. Clients record what they did and saw, and checkers,
// each tested with histories that are wrong, judge it afterwards. At the end all
// replicas must be equal and no lock be left. Before each group of entries the last node
// forgets all that its state machine has in memory, which must not change an outcome.
//
//	TestSimulation                registers are linearizable; a counter under an
//	                              advisory lock loses nothing
//	TestSimulationOfTransactions  list-append histories without the anomalies that
//	                              their isolation level forbids
//	TestSimulationOfLoads         a bank, blind increments, ids of sequences, races
//	                              for names, a job queue, transactions whose outcome
//	                              is asked for, DDL, and reads that must not go back
//	                              behind others, all on one cluster
//	TestSimulationOfMigrations    tables are rebuilt under their writers: without an
//	                              error, and without a lost row where locks are lost
//	TestSimulationOfMembers       two nodes with data, a witness and two spares form a cluster;
//	                              voters burn and are replaced amid the other faults
//	TestWaysAndHazards            each way of a write meets locks, DDL, a costly
//	                              function and the loss of the leader
//	TestUpgrade                   two releases in one cluster, upgraded node by node
//	TestSlowNodes                 such reads while nodes apply slowly, and nodes that
//	                              are wrong on purpose
//
// A load is one file: its tables, what a client does in a step, and a checker of
// what all of them were told and what is in the tables at the end. A client whose
// connection breaks amid COMMIT mostly asks another node for the outcome with
// pg_xact_status.
//
//	go test ./internal/simtest -run TestSimulation -sim.seeds=200
//	go test ./internal/simtest -run TestSimulation -sim.seed=17     one seed again
//	SIM_LOG=1 go test …                                             with the nodes' log
package simtest
