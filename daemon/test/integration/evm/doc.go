// Package evm tests what the daemon does on EVM chains with real counterparts. They are
// go-ethereum's own node over JSON-RPC, and Uniswap V2's contracts and WETH with the bytecode of
// their npm packages. npm's solc compiles a few small contracts of ours.
//
// The tests fetch the packages into the user's cache folder. package-lock.json pins them by their
// digests, and nothing of them is committed. They need node and npm.
//
// Begin reading at TestSellFillsAtThePoolsBid.
package evm
