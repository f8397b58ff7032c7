package venue

// RehearsalPrefix begins the client order IDs of taud check --venue --trade. No ledger has those
// orders, and they trade only their own coins, so startup reconciliation ignores them.
const RehearsalPrefix = "7e577e577e57"
