package cli

import "github.com/taudaemon/taudaemon/daemon/story/period"

// PeriodFlags are the flags --since and --until, which kubectl tau shares.
type PeriodFlags = period.Flags
