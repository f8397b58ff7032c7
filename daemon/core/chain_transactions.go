package core

import (
	"slices"
	"strings"
)

// This file holds what the ledger keeps of the transactions on a chain. The venue compares it with the
// chain, also after a restart: see package uniswapv2. Core only stores it.

// ChainState is what the venue must remember of the orders that have ended.
type ChainState struct {
	// Receipt is that of the last booked transaction. It is forgotten once a tick has raised
	// ChainReorganized, so that the user can release the quarantine.
	Receipt Receipt `json:"receipt,omitzero"`
	// Abandoned holds the hashes of the transactions that have expired since then without being mined,
	// the newest first. One of them may still be mined, revert, and cost gas.
	Abandoned Hashes `json:"abandoned,omitzero"`
}

// Receipt describes a transaction in a block.
type Receipt struct {
	// Tx is the transaction's hash, and BlockHash that of the block with the number Block.
	Tx        string `json:"tx"`
	Block     uint64 `json:"block"`
	BlockHash string `json:"block_hash"`
	// Base and Quote are the changes of the wallet's balances, as decimal numbers of the tokens'
	// smallest units.
	Base  string `json:"base"`
	Quote string `json:"quote"`
}

// FromBlock begins Command.OrderID if the orders that the ledger lacks are on a chain. The number of the first
// block that may have one follows it.
const FromBlock = "block "

// maxAbandoned is the number of offers of three sales.
const maxAbandoned = 12

// Hashes is a list of transaction hashes, separated by spaces. Unlike a slice, it keeps the books
// comparable.
type Hashes string

// HashesOf returns the list of the first maxAbandoned hashes.
func HashesOf(all []string) Hashes {
	first := all[:min(len(all), maxAbandoned)]
	return Hashes(clipJSON(strings.Join(first, " "), maxAbandoned*maxChainText))
}

// All returns the hashes.
func (h Hashes) All() []string { return strings.Fields(string(h)) }

// note adds an outcome. A receipt ends all abandoned transactions, because their nonce is used.
func (c *ChainState) note(out *Outcome) {
	if out.Chain.Receipt.Tx != "" {
		*c = out.Chain
	} else if out.Chain.Abandoned != "" {
		c.Abandoned = HashesOf(slices.Concat(out.Chain.Abandoned.All(), c.Abandoned.All()))
	}
}

// noteReorganization forgets the receipt if one of a tick's anomalies reports that it has changed.
func (c *ChainState) noteReorganization(anomalies []Anomaly) {
	if slices.ContainsFunc(anomalies, func(a Anomaly) bool { return a.Code == ChainReorganized }) {
		c.Receipt = Receipt{}
	}
}

// TransactionState is how far the transaction of an open order has come.
type TransactionState string

// The states of a transaction that is not final yet.
const (
	// TransactionWaiting means that the transaction waits for a block.
	TransactionWaiting TransactionState = "Waiting"
	// TransactionMined means that the transaction has succeeded in a block.
	TransactionMined TransactionState = "Mined"
	// TransactionReverted means that the transaction has failed in a block.
	TransactionReverted TransactionState = "Reverted"
	// TransactionExpired means that a block has passed the transaction's deadline.
	TransactionExpired TransactionState = "Expired"
)

// Transaction describes the transaction of an open order.
type Transaction struct {
	Hash  string           `json:"hash"`
	State TransactionState `json:"state"`
	// Block is the number of the block that has the transaction. That block has Confirmations, counting
	// itself, and the order is booked at Required. All are 0 unless the transaction is in a block.
	Block         uint64 `json:"block,omitzero"`
	Confirmations uint64 `json:"confirmations,omitzero"`
	Required      uint64 `json:"required,omitzero"`
}

// UnderWay reports whether the transaction has succeeded, or still may.
func (t *Transaction) UnderWay() bool {
	return t.State == TransactionWaiting || t.State == TransactionMined
}
