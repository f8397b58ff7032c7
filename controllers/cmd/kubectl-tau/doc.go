// Command kubectl-tau is the plugin `kubectl tau`. It shows what agents do and why, and sends them
// commands.
//
//	kubectl tau status                # every agent of the namespace, a line each
//	kubectl tau why eth-usd           # the signal at the last tick, and its outcome
//	kubectl tau flatten eth-usd       # sell now, and stay stopped until `kubectl tau resume eth-usd`
//	kubectl tau kill-switch Flatten   # every Live agent sells, and buys nothing until it is lifted
//
// Commands to an agent are annotations on its resource. The plugin writes them as the field manager
// taudaemon-cli, so that GitOps tools do not revert them.
//
// Begin reading at newRoot, which builds the tree of commands.
package main
