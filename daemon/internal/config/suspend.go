package config

import "errors"

// ErrSuspended is why an agent with Config.Suspended buys nothing on a host.
var ErrSuspended = errors.New("spec.suspend is true, so the agent buys nothing; to trade, remove it and restart")
