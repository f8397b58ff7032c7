// Package uniswaptest is a simulated Ethereum node with one Uniswap V2 pool and one wallet. It has
// blocks, a mempool with tips, and reorganisations. It has no goroutine and no clock, so it runs in
// virtual time. TestFakeNodeAgreesWithTheRealOne, in daemon/test/integration/evm, compares it with
// go-ethereum and Uniswap's contracts.
//
// Begin reading at [Node], which is not safe for concurrent use.
package uniswaptest
