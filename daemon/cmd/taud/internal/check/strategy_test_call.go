package check

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

const (
	// testCallTimeout is shorter than a running agent's wait, because the user is waiting too.
	testCallTimeout = 20 * time.Second
	// testCallNotice is how long a test call may take before the user is told what they wait for.
	testCallNotice = 3 * time.Second
)

// tryPrograms makes a test call to each strategy program, and returns the results. Agents with the
// same command share the first one's call, because a program may take seconds to start.
func (f *checkFlags) tryPrograms(ctx context.Context, stderr io.Writer, setups []*agent.Setup) [][2]string {
	var lines []string
	for i, s := range setups {
		command := s.Config.Strategy.Exec
		sameCommand := func(other *agent.Setup) bool { return slices.Equal(other.Config.Strategy.Exec, command) }
		runsHere := len(command) > 0 && !f.manifestOnly && !s.InCluster
		if !runsHere || slices.ContainsFunc(setups[:i], sameCommand) {
			continue
		}
		prefix := ""
		if len(setups) > 1 {
			prefix = s.Config.Resource.Name + ": "
		}
		lines = append(lines, prefix+tryProgram(ctx, stderr, s, prefix))
		if slices.ContainsFunc(setups[i+1:], sameCommand) {
			lines = append(lines, "other agents run the same command; to try one with its own settings, pass --agent")
		}
	}
	return underTopic("test call", lines)
}

// tryProgram makes one test call, and describes its result. It prints a failure as a warning whose
// text begins with prefix.
func tryProgram(ctx context.Context, stderr io.Writer, s *agent.Setup, prefix string) string {
	ctx, cancel := context.WithTimeout(ctx, testCallTimeout)
	defer cancel()
	call := task.Async(func() error { return s.TryProgram(ctx) })
	select {
	case <-call.Done():
	case <-time.After(testCallNotice):
		fmt.Fprintf(stderr, "%swaiting up to %v for the strategy to answer a test call\n", prefix, testCallTimeout)
	}
	err := call.Wait()
	switch {
	case err == nil:
		return "the strategy was called with made-up prices, and gave a valid answer"
	case errors.Is(err, agent.ErrNotTried):
		return err.Error()
	}
	fmt.Fprintln(stderr, "warning:", prefix+strings.ReplaceAll(err.Error(), "\n", "\n  "))
	return "the strategy FAILED, so fix the error in the warning above; only a strategy that needs real bars or " +
		"more time can fail this call and still work"
}
