package fault

// These codes repeat reasons of the operator's conditions, for which the user has a step to take.

// unguarded says why the operator has no daemon that watches a position.
var unguarded = []Entry{
	{"PodFailed", "The pod keeps failing. Fix the cause that the status names. If an edit caused it, revert the " +
		"edit, because the operator rolls nothing back."},
	{"PodRejected", "[A quota or policy](../kubernetes/restricted.md) forbids the pod. Fix the cause that the " +
		"status names. If an edit caused it, revert the edit, because the operator rolls nothing back."},
	{"PositionUnguarded", "The agent was [stopped with a " +
		"position](../kubernetes/agents.md#stop-an-agent-that-holds-a-position). Remove `spec.suspend`, and run " +
		"`resume` if the agent is halted. A deletion does not start the agent."},
	{"NodeDeleted", "The ledger's volume is lost. [Recover the agent](../kubernetes/recovery.md) with `kubectl tau " +
		"recover NAME`. Don't delete the TauDaemon, because the recovery needs the position and the losses that " +
		"its status records. The same applies after a volume claim was deleted."},
	{"FailingOver", "The daemon has stopped reporting, and a standby pod is trying to [take " +
		"over](../kubernetes/recovery.md#failover). Check why that pod has not started. If it waits for a node, " +
		"and no autoscaler is adding one, add a node."},
	{"FailoverLimit", "The daemon has stopped reporting, and the operator starts no replacement, because it has " +
		"done so [too often in a day](../kubernetes/recovery.md#limits-of-a-failover). Delete the volumes that " +
		"those failovers left behind."},
}

// stalls says why the operator can't apply a manifest.
var stalls = []Entry{
	{"InvalidConfig", "A value is invalid, so correct the field that the message names. Kubernetes can also store " +
		"a value that TauDaemon can't decode, such as `weight: 9999999999` in an affinity, or a field that [is too " +
		"large](../trust/security.md#tenants-that-share-an-operator). The agent then buys nothing, but its stops, " +
		"`flatten` and the kill switch still work."},
	{"AccountInUse", "Another agent has this exchange account or API key, so this agent does not trade. After [a " +
		"rename](../kubernetes/agents.md#rename-an-agent), wait until the old agent has gone. Otherwise give each " +
		"agent its own Secret and key. If the other agent is in another namespace, only the operator's log names " +
		"it."},
	{"EarlierLosses", "An agent with another name or market has lost money on this account, so the new agent buys " +
		"nothing. Go back to that name and market, or [start a new " +
		"budget](../kubernetes/agents.md#start-a-new-budget). `resume` does not help."},
	{"OutdatedCRD", "The CRD in the cluster is older than the operator, and lacks the field of the status that the " +
		"message names. The agent keeps trading, but is not upgraded. In a checkout of the operator's version, run " +
		"`kubectl apply --server-side -k config/crd`."},
	{"ApplyRejected", "[A quota or policy](../kubernetes/restricted.md) forbids an object that the agent needs, " +
		"such as its volume claim."},
	{"BudgetRejected", "This reason of `UpToDate` stalls nothing. [A " +
		"policy](../kubernetes/restricted.md#quotas-and-admission-policies) forbids the agent's " +
		"PodDisruptionBudget, so a drain can leave its position unguarded. Ask for an exception, or give the agent " +
		"an exchange stop."},
}

// stopDelays says why a deletion or a suspension waits.
var stopDelays = []Entry{
	{"HoldsPosition", "The agent guards its position until it is sold. Wait, or [end the " +
		"wait](../kubernetes/agents.md#end-the-wait) with `flatten` or `flatten --keep-coins`."},
	{"Flattening", "The agent is selling, because it has `onStop: Flatten`. If that lasts, see [The agent does not " +
		"sell](troubleshooting.md#the-agent-does-not-sell)."},
	{"ConfirmingFlat", "The daemon has yet to confirm that it holds nothing. That takes a few seconds."},
	{"WaitingForDaemon", "The daemon is starting, halted or silent, so it may not be guarding the " +
		"position. Look up the cause that `kubectl tau status NAME` shows."},
}
