// Command localchain runs a private chain for the rehearsal in docs/trading/uniswap.md. make chain
// calls it.
//
// The node is Foundry's anvil, and the contracts are Uniswap's own. Both come from npm, pinned by
// package-lock.json. Only the other traders are simulated: they lower the price until the agent has
// bought, and then raise it. The command writes a manifest and a wallet, and runs until Ctrl-C.
//
// Begin reading at run.
package main
