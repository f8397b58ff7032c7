package agentspec

// EnvTrialChecks is the variable in which the operator lists, with commas, the parts that a trial
// pod must try. It is not a flag, because an agent may be pinned to an older daemon, which would
// fail every trial over a flag that it does not know. For the same reason, a daemon skips a part
// that it does not know.
const EnvTrialChecks = "TAUD_TRIAL_CHECKS"

// These are the parts in EnvTrialChecks. With TrySources, the price sources are compared with the
// venue. With TryProgram, EnvStrategyAddress is that of the strategy's trial pod.
const (
	TrySources       = "sources"
	TryProgram       = "program"
	TryURL           = "url"
	TryArchive       = "archive"
	TryNotifications = "notifications"
)
