package controls

// gap is a list of settings, inputs and reason codes that no cause covers.
type gap struct {
	// Kind explains why they have no cause, or where they are checked instead.
	Kind string
	// Names are fields of core.Params, core.Observation and core.Policy, or reason codes.
	Names []string
}

// gaps returns the settings, inputs and reason codes that check does not cover.
func gaps() []gap {
	return []gap{
		{"not proven: amounts and prices of orders", []string{
			"Params.Capital", "Params.MinProfit", "Params.BurnShareBps",
			"Params.MostGainBps", "Params.Signal.TargetBps", "Observation.LastMark", "Observation.Account.BaseUnit",
			"Policy.Limits.SlippageBps", "Policy.Limits.EmergencySlippageBps", "Policy.Untrusted",
			"Observation.TieMS", "Params.VenueIsSource", "Observation.RecentHigh", "Observation.Fall",
		}},
		{"not proven: other values than the baseline tick's", []string{
			"Params.Freshness.ToleranceBps", "Params.Freshness.MaxAgeMS",
		}},
		{"not proven: the time of an owner's rules", []string{
			"Observation.ClockStepMS", "Observation.ZoneOffsets",
		}},
		{"not proven: extra and skipped ticks, and a policy's bound on an outage", []string{
			"Observation.Extra", "Observation.CooldownSkipped", "Observation.HoldSkipped",
			"Policy.Limits.MaxPriceAgeMS", "Policy.Limits.RequireExchangeStop",
		}},
		{"not proven: late responses, and edited sources or strategies", []string{
			"Observation.Response", "Observation.SourcesUnconfirmed", "Params.Strategy.Digest",
		}},
		{"not proven: manual sales, and coins on hold", []string{
			"Observation.Account.Held", "Observation.Account.Assumed",
		}},
		{"not proven: a long's amount, its wait, and the denial of a partial exit", []string{
			"LongExpired", "LongWithdrawn", "NewerLong", "FellThroughStop", "SoldSinceLong", "ApprovalLapsed",
			"ApprovalDenied", "AgentStopped", "LedgerRestored", "StrategyChanged", "NotFilled", "PriceRoseTooFar",
			"Observation.TransientFault", "Params.SingleTry",
			"PartTooSmall", "RestTooSmall", "StopNotReplaceable", "PartNeedsGas", "TooManyParts",
		}},
		{"only for the strategy: the range of the position's prices", []string{"Observation.Range"}},
		{"not proven: a gap in the prices on paper", []string{"Observation.Account.Gap"}},
		{"not proven: an optional exchange stop", []string{"Params.StopOptional"}},
		{"not proven: the command for a partial exit", []string{"Reduce"}},
		{"not proven: a buy that was given up, and fills after all", []string{"LateBuy"}},
		{"not proven: recovery", []string{
			"Observation.Reconciled", "Observation.Verified", "Observation.Reported", "Observation.BalanceUnsettled",
			"LedgerFailed", "Recovered", "LedgerLost",
		}},
		{"not proven: enforced outside core", []string{
			"Observation.Expires", "Policy.Limits.Exchanges", "Policy.Allocation.Market", "Policy.Allocation.Secret",
		}},
		{"left to the graph", []string{
			"Params.FailHoldTicks", "Params.ClearTicks", "Params.ManualRelease",
			"Params.CooldownTicks", "Params.HoldIsProgress", "Params.Outage.Hold",
			"Observation.MS", "Observation.Account.Base", "Observation.Account.SellsRejected",
			"Observation.Account.Lot.Step", "Observation.Account.Lot.MinQty",
			"PriceTarget", "KernelTimeout", "NoExchangeStop", "RealizedProfit", "ScaleOut",
		}},
		{"only recorded", []string{
			"Observation.Unresolved", "Observation.Unlock",
			"Observation.Account.ResendToken", "Policy.UID", "Policy.Generation",
			"Policy.Allocation.Capital",
		}},
	}
}
