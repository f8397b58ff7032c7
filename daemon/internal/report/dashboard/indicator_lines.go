package dashboard

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/market/indicator"
	"github.com/taudaemon/taudaemon/daemon/sys/bounded"
)

const (
	// linesFile is in the state folder. Without it, a daily agent would have no lines from a
	// restart until midnight. It may be lost or torn without harm, so it is not synced.
	linesFile = "chart-lines.json"
	// linesPause is the shortest time between two writes of linesFile while the agent runs.
	linesPause = time.Minute

	restoredNote = "The strategy drew these lines before the last restart. " +
		"If you have edited it, its new lines appear with its next signal."
)

// drawnLines are the strategy's lines, with what the chart says about them.
type drawnLines struct {
	table indicator.Table
	note  string
}

// ShowLines draws the strategy's lines. Any goroutine may call it, and it does not block.
func (p *Page) ShowLines(t indicator.Table) {
	p.lines.Store(&drawnLines{table: t})
	wake(p.newLines)
}

// KeepLines shows the lines of the last run until the strategy draws its own, and saves those for
// the next run. It returns when ctx is done, or with the first error of a write.
func (p *Page) KeepLines(ctx context.Context) error {
	file := filepath.Join(p.StateDir, linesFile)
	// A file that can't be read has no lines. A disk that hangs must not hold up the daemon's end.
	text, _ := bounded.Do(file, bounded.FileTime, func() ([]byte, error) { return os.ReadFile(file) })
	if saved := indicator.Restore(text); len(saved.Lines) > 0 {
		p.lines.CompareAndSwap(nil, &drawnLines{saved, restoredNote})
	}
	for {
		select {
		case <-p.newLines:
		case <-ctx.Done():
			if len(p.newLines) == 0 {
				return nil
			}
			return p.saveLines(file)
		}
		if err := p.saveLines(file); err != nil {
			return err
		}
		select {
		case <-time.After(linesPause):
		case <-ctx.Done():
		}
	}
}

func (p *Page) saveLines(file string) error {
	table := p.lines.Load().table
	if len(table.Lines) == 0 {
		return bounded.Run(file, bounded.FileTime, func() error { return os.RemoveAll(file) })
	}
	text, err := json.Marshal(table)
	if err != nil {
		return err
	}
	return bounded.Run(file, bounded.FileTime, func() error { return os.WriteFile(file, text, 0o600) })
}

// wake signals on a buffered channel, unless a signal is already waiting there.
func wake(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
