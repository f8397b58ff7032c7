package explain

// KeptCoins returns a sentence about the coins that flatten --keep-coins has left to their owner.
// leftOrder is the ID of an order that stays open on another account, or "". The sentence is short,
// because it ends a response that must fit into a report.
func KeptCoins(leftOrder string) string {
	if leftOrder != "" {
		return "Cancel order " + leftOrder + " on the previous account, where it can still sell."
	}
	return "The coins are yours, and have no stop."
}
