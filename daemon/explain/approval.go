package explain

// The help of approve, in taud and in kubectl tau.
const (
	ApproveShort = "Approve the buy that waits under an ID"
	ApproveLong  = "Approve the buy that the status or a notification names, of an agent with risk.approval. " +
		"The agent ticks at once, and\n" +
		"buys if the ask is within risk.approval.bandBps of the request's. " +
		"The worst price is that band plus the slippage limit.\n" +
		"An approval counts once, and only for its ID. The ledger records it with your user name, " +
		"which nothing verifies."
)
