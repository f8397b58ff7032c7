package backtest

import (
	"context"

	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// progressOf returns a function to call at each tick, which shows on a terminal how much of the recording
// the feed has played.
func progressOf(ctx context.Context, f feed, data *Data) func() {
	if !terminal.ShowsProgress(ctx) {
		return func() {}
	}
	clock := f.clock()
	first := data.Rows[0].MS
	length := data.Rows[len(data.Rows)-1].MS - first
	return func() { terminal.Progress(ctx, clock.Wall().UnixMilli()-first, length, "") }
}
