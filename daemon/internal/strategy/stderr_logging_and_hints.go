package strategy

import (
	"fmt"
	"io"
	"strings"
	"sync/atomic"

	"github.com/go-logr/logr"
)

// A program's standard error is rate-limited by a token bucket. Requests refill it, not the clock,
// so a backtest logs as much for each bar as a daemon does for each tick.
const (
	logBurst      = 1000 // in lines
	logPerRequest = 20
	maxLogLine    = 1000 // in bytes
)

// logBudget is that bucket. Its zero value is full.
type logBudget struct{ spent atomic.Int64 }

// refill is called for each request.
func (b *logBudget) refill() {
	b.spent.Add(-min(b.spent.Load(), logPerRequest))
}

// take reports whether one more line may be logged.
func (b *logBudget) take() bool {
	if b.spent.Load() >= logBurst {
		return false
	}
	b.spent.Add(1)
	return true
}

// sandboxHint follows a denial. The kernel does not tell the daemon whether the sandbox caused it.
const sandboxHint = "the strategy runs in a sandbox: it can write only to $TMPDIR, and can't use port 80; " +
	"to let it read a file or a folder, name that in spec.strategy.program.env, as in {name: MODEL, value: model.csv}"

// networkHint follows what may be a denied socket.
const networkHint = "the strategy has no network in this command; if you trust it, pass --allow-network"

// shellPathHint is for a program that may rely on the daemon's PYTHONPATH.
const shellPathHint = "the shell's PYTHONPATH is ignored; if the strategy needs it, set it in spec.strategy.program.env"

// runHint is for a Python script that ends without an error.
const runHint = "a Python strategy must end with a call such as taud.run(wants), which keeps it running"

func isPythonScript(arg string) bool { return strings.HasSuffix(arg, ".py") }

// logged copies a program's standard error to the log, line by line.
type logged struct {
	log      logr.Logger
	budget   *logBudget
	plain    io.Writer // replaces log if it is set
	confined bool      // the program runs in a sandbox
	offline  bool      // that sandbox has no network
	hinted   string    // the last hint that was logged
	dropping atomic.Bool
	line     []byte
	last     string // complete line, such as the exception that ended a Python program

	lacksShellPath bool // see Program.lacksShellPath
}

// Write logs each complete line within the budget. It truncates long lines.
func (l *logged) Write(b []byte) (int, error) {
	for _, c := range b {
		switch {
		case c == '\n':
			l.last = string(l.line)
			l.line = l.line[:0]
			l.print(l.last)
			if hint := l.hint(l.last); hint != "" && hint != l.hinted {
				l.hinted = hint
				l.print("taud: " + hint)
			}
		case len(l.line) < maxLogLine:
			l.line = append(l.line, c)
		}
	}
	return len(b), nil
}

// hint returns advice if a line may be about something that the program was denied, or else "".
func (l *logged) hint(line string) string {
	switch {
	case l.lacksShellPath && (strings.Contains(line, "No module named") || strings.Contains(line, "ImportError")):
		return shellPathHint
	case !l.confined:
		return ""
	case strings.Contains(strings.ToLower(line), "permission denied"):
		return sandboxHint
	case l.offline && mayBeDeniedSocket(line):
		return networkHint
	}
	return ""
}

// mayBeDeniedSocket reports whether a line has an error that a sandbox without network causes.
func mayBeDeniedSocket(line string) bool {
	line = strings.ToLower(line)
	return strings.Contains(line, "operation not permitted") || strings.Contains(line, "name resolution")
}

// print logs a line within the budget. It is safe for concurrent use.
func (l *logged) print(line string) {
	allowed := l.budget.take()
	switch dropping := l.dropping.Swap(!allowed); {
	case allowed && l.plain != nil:
		fmt.Fprintln(l.plain, line)
	case allowed:
		l.log.Info("strategy stderr", "text", line)
	case !dropping && l.plain != nil:
		fmt.Fprintln(l.plain, "taud: the strategy prints too much; some lines are dropped")
	case !dropping:
		l.log.Info("the strategy writes too much to stderr; dropping lines until its next request",
			"linesPerRequest", logPerRequest)
	}
}
