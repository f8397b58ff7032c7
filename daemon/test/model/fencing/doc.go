// Package fencing explores the rules by which only one daemon acts: for one resource, and for one
// exchange account.
//
// The model is a small world. Its processes are cut off, stopped, killed and started again. Its
// Lease is edited, deleted and recreated. Its operator goes away and comes back, and its resources
// are deleted in every way. The explorer visits every state that this world can reach, nearest
// states first. In each state it checks that at most one daemon may act. It also checks that no
// position is left alone for longer than the documented bound.
//
// The tests show three things. With all rules, no reachable state is wrong. Without any single
// rule, some state is wrong, and the test prints a shortest trace to it. A few events are beyond
// what the rules promise, and the tests name them. To read the traces:
//
//	go test -v -run TestEveryRuleIsNeededLong ./daemon/test/model/fencing
//
// Time passes in steps, and a lease lasts two or three steps. Wrong clocks are modelled as one more
// step in which the exchange may still accept an order. Once all is well again, everything that can
// be done is done before time passes. So the longest time that a position is alone is exact.
//
// A second model, in failover_model.go, gives the agent an archive and a standby on another volume.
// It checks that no position is bought or sold twice, that no volume with the only copy of a record
// is deleted, and that the agent can run again from every state. Its Lease is never edited or
// deleted, and its venue lists every sale. TestFailoverNeedsItsRulesLong prints its traces.
//
// Change a rule here first, and then in daemon/internal/lease or in controllers.
//
// Begin reading at TestRulesHoldInEveryStateLong.
package fencing
