package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/halt"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
	"github.com/taudaemon/taudaemon/daemon/sys/usage"
)

const requestHelp = "\n\nThe request is queued in the agent's state folder, where the daemon picks it up. In a pod, " +
	"run:\n" +
	"  kubectl exec POD -- /taud %s\n" +
	"The daemon's response is printed on one line. Exit code 0: done. 1: not done; the response has the reason.\n" +
	"2: no daemon or no response in time; the request stays queued until the daemon next starts.\n" +
	"A resume without a daemon succeeds, and takes effect at that start."

// controlCommands returns pause, flatten, halt, resume and reduce.
func controlCommands() (all []*cobra.Command) {
	for _, help := range explain.ControlCommands {
		var f requestFlags
		r := command.Request{Control: help.Control}
		c := &cobra.Command{
			Use:   string(help.Control),
			Short: help.Short,
			Long:  help.Long + fmt.Sprintf(requestHelp, help.Control),
			Args:  cobra.NoArgs,
			RunE:  func(c *cobra.Command, _ []string) error { return f.give(c, r) },
		}
		if help.Control == controlcmd.Flatten {
			c.Annotations = map[string]string{usage.Advice: "That sells the position. " +
				"To stop only the buys, run taud pause. To stop buys and sales, even at the stop-loss, run taud halt"}
		}
		f.flags(c)
		f.AddAll(c)
		if help.Flag != "" {
			c.Flags().StringVar(&r.Argument, help.Flag, help.Default, help.Usage)
		}
		if help.Control == controlcmd.Flatten {
			f.addKeepCoins(c, &r)
		}
		if help.Control == controlcmd.Resume {
			c.Flags().BoolVar(&f.newBudget, controlcmd.NewBudget, false, explain.NewBudgetUsage)
		}
		serialFlag(c, &r)
		all = append(all, c)
	}
	return append(all, reduceCommand())
}

func serialFlag(c *cobra.Command, r *command.Request) {
	c.Flags().Int64Var(&r.Serial, "serial", 0,
		"for kubectl tau: the serial of the annotation that has the same command")
	c.Flag("serial").Hidden = true
}

func resolveCommand() *cobra.Command {
	var f requestFlags
	var notExecuted bool
	var by string
	var total core.Fill
	amounts := map[string]*fixed.Value{
		"quantity": &total.Qty,
		"price":    &total.Price,
		"fee":      &total.Fee,
		"base-fee": &total.BaseFee,
	}
	c := &cobra.Command{
		Use:   "resolve ORDER-ID",
		Short: "State the outcome of an order whose status the venue does not report",
		Args:  cobra.ExactArgs(1),
		Long: "Tell the agent how an order ended, if taud status shows the order as unresolved.\n" +
			"Look the order up at the exchange first, and cancel it there if it is still open.\n" +
			"If your figures fit the account's balance, the ledger records them, and trading continues.\n" +
			"If the exchange later reports other figures, those count, and the agent is quarantined\n" +
			"until you run taud resume --incident." +
			fmt.Sprintf(requestHelp, "resolve ORDER-ID --not-executed"),
		RunE: func(c *cobra.Command, args []string) error {
			if err := usage.NeedsOneOf(c, "quantity", "fee", "base-fee"); err != nil {
				return err
			}
			if notExecuted == (total.Qty > 0) {
				return errors.New("the order's result is missing. Look the order up at the exchange, " +
					"and cancel it if it is still open. Then add --not-executed if nothing was filled, " +
					"or else --quantity (above 0), --price and --fee")
			}
			if _, err := f.Locate(); err != nil { // A statement is about one agent's order.
				return err
			}
			return f.give(c, command.Request{Resolve: core.Resolution{ID: args[0], By: by, Total: total}})
		},
	}
	f.flags(c)
	for name, help := range map[string]string{
		"quantity": "how many coins the order bought or sold in total",
		"price":    "the average price at which the order was executed",
		"fee":      "the fees and gas paid in the quote currency, such as USD (0 if you give only --base-fee)",
		"base-fee": "the fee that the exchange took in the traded coin, such as ETH",
	} {
		c.Flags().Func(name, help, func(text string) (err error) {
			*amounts[name], err = fixed.Parse(text)
			return err
		})
	}
	c.Flags().BoolVar(&notExecuted, "not-executed", false, "nothing was filled, and the order is not open")
	c.Flags().StringVar(&by, "by", localUser(), "who states it, for the ledger")
	c.MarkFlagsRequiredTogether("quantity", "price")
	c.MarkFlagsMutuallyExclusive("not-executed", "fee")
	c.MarkFlagsMutuallyExclusive("not-executed", "quantity")
	c.MarkFlagsMutuallyExclusive("not-executed", "base-fee")
	return c
}

// requestFlags are the flags of every request.
type requestFlags struct {
	cli.AgentFlags
	wait time.Duration
	json bool
	// newBudget is a flag of resume only.
	newBudget bool
}

func (f *requestFlags) flags(c *cobra.Command) {
	f.AddTo(c, cli.SelectionFlags)
	// A daemon responds only after a sale, which takes over a minute at a slow exchange.
	c.Flags().DurationVar(&f.wait, "wait", 2*time.Minute, "how long to wait for the daemon's response")
	c.Flags().BoolVar(&f.json, "json", false, "print the response as JSON")
}

// give gives the request to the agents that the command names, and prints their responses. All are
// asked at once, so that one that hangs delays no other's exit.
func (f *requestFlags) give(c *cobra.Command, r command.Request) error {
	agents, err := f.Agents()
	if r.Control == controlcmd.Resume && r.Argument != "" && len(agents) > 1 {
		return state.Unclear(agents, errors.New("--incident: an incident belongs to one agent"))
	}
	if f.newBudget {
		r.Argument = controlcmd.WithNewBudget(r.Argument)
	}
	if r.Control == controlcmd.Halt && term.IsTerminal(int(os.Stdin.Fd())) {
		if err := confirmHalt(c, f.holders(c.Context(), agents)); err != nil {
			return err
		}
	}
	several := f.All || len(agents) > 1
	if r.Control == controlcmd.Flatten && several {
		r.Argument = controlcmd.UnlessHalted
	}
	idle := f.Idle(agents)
	responses := make([]command.Response, len(agents))
	failures := make([]error, len(agents))
	var asked sync.WaitGroup
	for i, to := range agents {
		asked.Go(func() { responses[i], failures[i] = f.ask(c.Context(), to, r) })
	}
	asked.Wait()
	var list cli.AgentList
	for i, to := range agents {
		var line bytes.Buffer
		if failures[i] == nil {
			failures[i] = f.print(&line, to, responses[i], several)
		}
		if cli.ListsAgents(c) {
			err = errors.Join(err, list.Add(to, line.Bytes(), failures[i]))
		} else {
			fmt.Fprint(c.OutOrStdout(), &line)
		}
		if state.Among(idle)(to) && errors.Is(failures[i], cli.ErrNotRunning) {
			continue
		}
		idle = slices.DeleteFunc(idle, state.Among(agents[i:i+1])) // it gets a line of its own
		if failures[i] != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", to.Identity, failures[i]))
		}
	}
	err = errors.Join(err, list.Print(c.OutOrStdout()))
	cli.NoteIdle(c, idle, fmt.Sprintf(" The %s applies to each when it next runs.", r.Control))
	if len(agents) == 1 {
		return f.WithStrays(c, err, agents[0].LedgerDir)
	}
	return f.WithStrays(c, err, "")
}

// holders returns the names of the running agents that do not confirm that they are flat.
func (f *requestFlags) holders(ctx context.Context, agents []*state.Agent) (names []string) {
	for _, a := range agents {
		r, err := f.report(ctx, a)
		flat := r != nil && r.KnownQuantity() == "0"
		if !flat && !errors.Is(err, cli.ErrNotRunning) {
			names = append(names, a.Identity.String())
		}
	}
	return names
}

// report returns the current report of an agent's daemon, or nil if it has none.
func (f *requestFlags) report(ctx context.Context, of *state.Agent) (*v1alpha1.Report, error) {
	body, err := cli.AskStatus(ctx, of, f.Machine.Listen)
	if err != nil {
		return nil, err
	}
	var s report.Status
	if err := json.Unmarshal(body, &s); err != nil {
		return nil, err
	}
	return s.Report, nil
}

// confirmHalt returns an error unless there are no holders, or the user agrees to leave them unguarded.
func confirmHalt(c *cobra.Command, holders []string) error {
	if len(holders) == 0 {
		return nil
	}
	for _, name := range holders {
		fmt.Fprintf(c.ErrOrStderr(), "%s may hold a position.\n", name)
	}
	fmt.Fprint(c.ErrOrStderr(), "A halted daemon does not sell, even at its stop. taud flatten sells. Halt? [y/N] ")
	answer, _ := bufio.NewReader(c.InOrStdin()).ReadString('\n') // no answer is a no
	if answer = strings.ToLower(strings.TrimSpace(answer)); answer != "y" && answer != "yes" {
		return cli.CheckError{Err: errors.New("nothing was halted")}
	}
	return nil
}

// ask submits the request to one agent, and waits for its daemon's response.
func (f *requestFlags) ask(ctx context.Context, to *state.Agent, r command.Request) (none command.Response, _ error) {
	running := state.InPod() || to.Running() // in a pod, a daemon is always restarted
	given, err := command.Submit(to.Dir, r)
	if errors.Is(err, fs.ErrNotExist) {
		return none, fmt.Errorf("nothing was done. Either the agent has not run here, or its folder was deleted, "+
			"which halts a running daemon at its next record (%w)", err)
	}
	if err != nil {
		return none, err
	}
	// Nothing is lost while a resume waits, and a halted daemon has exited.
	if !running && r.Control == controlcmd.Resume {
		return command.Response{Done: true, Text: "no daemon is running; the agent resumes at the next taud run"}, nil
	}
	if !running {
		aboutHalt := haltAtNextRun(to) //nolint:contextcheck // it only reads the ledger
		return none, fmt.Errorf("%w, so the request waits for the next taud run.%s "+
			"Delete %s to cancel it", cli.ErrNotRunning, aboutHalt, given.Path())
	}
	ctx, cancel := context.WithTimeout(ctx, f.wait)
	defer cancel()
	ctx, stopWaiting := context.WithCancelCause(ctx)
	defer stopWaiting(nil)
	task.Go(task.Crash, func() { // A status that hangs must not delay the response.
		current, _ := f.report(ctx, to) // without a report, only the timeout ends the wait
		if text := halt.Defers(current); text != "" {
			stopWaiting(deferredError(text))
		}
	})
	response, err := given.Wait(ctx)
	if deferred, is := errors.AsType[deferredError](context.Cause(ctx)); is && err != nil {
		return none, fmt.Errorf("%w. Delete %s to cancel the request", deferred, given.Path())
	}
	timedOut := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
	if timedOut && r.Control == controlcmd.KeepCoins {
		return none, fmt.Errorf("no response within %v. The command waits until the exchange has confirmed the "+
			"status of the agent's orders. Meanwhile the daemon sells nothing, not even at its stop. "+
			"Delete %s to cancel the command", f.wait, given.Path())
	}
	if timedOut {
		return none, fmt.Errorf("no response within %v. The daemon may be waiting for a slow exchange, starting, or "+
			"halted: run taud status to see which. The request stays queued. Delete %s to cancel it, "+
			"unless the daemon has begun to carry it out", f.wait, given.Path())
	}
	return response, err
}

// deferredError explains why a halted daemon does not respond to a request.
type deferredError string

func (e deferredError) Error() string { return string(e) }

// haltAtNextRun returns a sentence on what the queued requests do to the halt of an agent whose
// daemon is not running. It returns "" if the ledger shows no halt.
func haltAtNextRun(of *state.Agent) string {
	head, err := replay.Head(of.LedgerDir)
	if err != nil || head.State.Halted == "" {
		return ""
	}
	if command.AfterQueue(of.Dir, head.State).Halted == "" {
		return " The agent's halt ends then."
	}
	return " The agent stays halted, so it neither buys nor sells."
}

// print prints a response. It returns a cli.CheckError if the request did not take effect. several
// is set if the request was not for this agent in particular.
func (f *requestFlags) print(out io.Writer, from *state.Agent, r command.Response, several bool) (err error) {
	if several && r.NothingToResume { // it is already as it was asked to be
		r.Done = true
	}
	if !r.Done {
		err = cli.CheckError{Err: errors.New(r.Text)}
	}
	if f.json {
		return errors.Join(err, json.NewEncoder(out).Encode(struct {
			agentspec.Identity
			command.Response
		}{from.Identity, r}))
	}
	if r.Done {
		_, err = fmt.Fprintf(out, "%s: %s\n", from.Identity, r.Text)
	}
	return err
}
