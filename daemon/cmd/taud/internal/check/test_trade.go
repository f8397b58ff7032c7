package check

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/rehearsal"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/transcript"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/interrupt"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// checkTrade runs the preflight and the rehearsal of the one selected agent of a file.
func checkTrade(
	ctx context.Context, in io.Reader, p *terminal.Printer, setups []*agent.Setup, file []*config.Config,
) error {
	if len(setups) != 1 {
		return fmt.Errorf("--trade: expected one agent, found %d; choose one with --agent", len(setups))
	}
	// Survive Ctrl-C and a closed terminal (SIGHUP) or pipe (SIGPIPE), so that the rehearsal can still
	// sell its coins.
	defer interrupt.Postpone()()
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGHUP)
	defer stop()
	signal.Ignore(syscall.SIGPIPE)
	c := setups[0].Config
	account, ok := c.Venue.Live.(*config.ExchangeVenue)
	if !ok {
		return fmt.Errorf("--trade: expected mode Live on kraken or binance, found the %s venue", c.Venue.Kind)
	}
	if err := errors.Join(state.CheckUser(c), checkNoDaemon(c)); err != nil {
		return err
	}
	own := state.Of(c)
	release, err := own.Hold()
	if err != nil {
		return err
	}
	defer release()
	if held := own.Holding(); held != "" {
		return fmt.Errorf("--trade: %s %s; flatten it first", own.Identity, held)
	}
	siblings := agent.NewSiblings(file)
	live, err := siblings.Keep(c)
	if err != nil {
		return err
	}
	exchange, ok := live.(interface {
		rehearsal.Exchange
		transcript.Recorder
	})
	if !ok {
		return fmt.Errorf("--trade: expected kraken or binance, found %s", c.Venue.Kind)
	}
	record := transcript.New()
	exchange.Record(record)
	path := filepath.Join(own.Dir, time.Now().UTC().Format("transcript-20060102-150405.json"))
	write := func() {
		if err := record.WriteFile(path); err != nil {
			p.Linef("warning: the transcript was not written: %v", err)
		}
	}
	defer write()
	p.Linef("%-15s %s", "transcript", path)
	p.Linef("")
	cleansUp := rehearsal.Unfinished(own.Dir)
	if !cleansUp { // a failing preflight must not block the clean-up
		record.Step("preflight")
		if err := checkVenue(ctx, p, setups[0], siblings); err != nil {
			return err
		}
		p.Linef("")
	}
	p.Linef("The rehearsal trades %s.", whereOrdersGo(c))
	err = rehearsal.Run(ctx, rehearsal.Options{
		Exchange: exchange,
		Params:   &c.Params,
		Units:    UnitsOf(c),
		Dir:      own.Dir,
		Key:      c.Venue.Market() + " " + account.KeyFile.Digest(account.URL),
		Print:    func(line string) { p.Linef("%s", terminal.Line(line)) },
		Confirm: func(question string) bool {
			p.Linef("%s [y/N]", question)
			return p.Err() == nil && readsYes(ctx, in)
		},
		OnStep: func(name string) {
			write()
			record.Step(name)
		},
	})
	switch {
	case errors.Is(err, rehearsal.ErrDeclined):
		return err
	case err != nil && (ctx.Err() != nil || cleansUp):
		return cli.CheckError{Err: err}
	case err != nil:
		return cli.CheckError{Err: fmt.Errorf("%w\nfor a bug report, attach %s (%s)", err, path,
			rehearsal.TranscriptShows)}
	}
	printChecks(p, rehearsal.Assumptions(record.File()))
	p.Linef("the rehearsal passed")
	return p.Err()
}

// checkNoDaemon returns an error if a daemon may use the key, or move the balances.
func checkNoDaemon(c *config.Config) error {
	if state.InPod() || ledger.Locked(c.Paths.LedgerDir) {
		return errors.New("--trade: this agent's daemon is running; flatten and stop it first")
	}
	others, _ := state.List(c.Paths.DataRoot) // unreadable folders belong to another user, with other keys
	for _, other := range others {
		if other.Mode == agentspec.Live && other.Running() {
			return fmt.Errorf("--trade: %s is running, and may use this account; flatten and stop it first",
				other.Identity)
		}
	}
	return nil
}

// readsYes reports whether the next line is a yes. The end of the input, or of ctx, is a no.
func readsYes(ctx context.Context, in io.Reader) bool {
	answers := make(chan string, 1)
	task.Go(task.Supervisor(ctx), func() {
		line, _ := bufio.NewReader(in).ReadString('\n')
		answers <- strings.ToLower(strings.TrimSpace(line))
	})
	select {
	case answer := <-answers:
		return answer == "y" || answer == "yes"
	case <-ctx.Done():
		return false
	}
}
