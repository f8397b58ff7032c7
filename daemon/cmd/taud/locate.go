package main

// ledgerDir returns the ledger that a command names: the folder in args if there is one, and
// otherwise the agent's own. The command must have the flags of addTo.
func (a *agentFlags) ledgerDir(args []string) (string, error) {
	if len(args) > 0 {
		return args[0], nil
	}
	m, err := a.locate()
	return m.LedgerDir, err
}
