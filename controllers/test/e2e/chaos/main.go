package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"text/tabwriter"
	"time"

	"github.com/go-logr/logr"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/taudaemon/taudaemon/daemon/core"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code, err := run(ctx, os.Args[1:])
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "chaos:", err)
		code = 2
	}
	os.Exit(code)
}

func run(ctx context.Context, args []string) (code int, err error) {
	flags := flag.NewFlagSet("chaos", flag.ExitOnError)
	only := flags.String("run", "",
		"run only rounds whose name, as the table shows it, matches this regular `expression`")
	few := flags.Bool("few", false, "run only the rounds that are part of make e2e")
	certFile := flags.String("cert", "bin/exchange.crt", "the exchange's certificate, which the daemon's image trusts")
	keyFile := flags.String("key", "bin/exchange.key", "and its private key")
	_ = flags.Parse(args) // ends the process on an error
	selected, err := regexp.Compile(*only)
	if err != nil {
		return 0, fmt.Errorf("-run: %w", err)
	}
	ctrllog.SetLogger(logr.Discard())
	c, err := connect(os.Getenv("KUBECONFIG"))
	if err != nil {
		return 0, fmt.Errorf("KUBECONFIG: expected the path of a cluster's configuration (hack/cluster/cluster "+
			"shell-env): %w", err)
	}
	if err := c.apply(ctx, `{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"chaos"}}`); err != nil {
		return 0, err
	}
	run := strconv.FormatInt(time.Now().Unix()%100_000, 10) // names of an earlier run still have volumes
	defer c.closeArchive()
	var trials []*trial
	for i, g := range groups {
		var chosen []*trial
		for j, r := range g.rounds {
			if (*few && !r.few) || !selected.MatchString(g.name+": "+r.name) {
				continue
			}
			account, err := openAccount(ctx, *certFile, *keyFile)
			if err != nil {
				return 0, err
			}
			a := &agent{
				cluster: c,
				name:    fmt.Sprintf("round-%d-%d-%s", i+1, j+1, run),
				volume:  r.volume,
				account: account,
			}
			a.patient = r.patient
			a.python = r.python
			a.soleGuard = r.noStop
			if r.archives {
				a.archive = "archive-" + run
			}
			if r.archives && c.store == nil {
				if err := c.openArchive(ctx, a.archive, *certFile, *keyFile); err != nil {
					return 0, err
				}
			}
			chosen = append(chosen, &trial{group: g.name, round: r, agent: a})
		}
		if len(chosen) == 0 {
			continue
		}
		err := g.run(ctx, c, chosen)
		if err := errors.Join(err, c.placeOn(context.WithoutCancel(ctx), 1, 2)); err != nil {
			return 0, fmt.Errorf("%s: %w", g.name, err)
		}
		trials = append(trials, chosen...)
	}
	if len(trials) == 0 {
		return 0, errors.New("-run: expected the name of a round, found none that matches")
	}
	return report(os.Stdout, trials), nil
}

// trial is a round that is run.
type trial struct {
	group string
	round
	*agent
	verdict
	err error
}

// each does something for all trials at once, but for those that failed before.
func each(trials []*trial, do func(*trial) error) {
	var running sync.WaitGroup
	for _, t := range trials {
		if t.err == nil {
			running.Go(func() { t.err = do(t) })
		}
	}
	running.Wait()
}

// run runs rounds concurrently: all agents trade, the fault begins and ends, and all recover.
func (g *group) run(ctx context.Context, c *cluster, trials []*trial) error {
	begun := time.Now()
	say := func(what string) {
		fmt.Fprintf(os.Stderr, "chaos: [%3.0f s] %s: %s\n", time.Since(begun).Seconds(), g.name, what)
	}
	say(fmt.Sprintf("starting %d agents", len(trials)))
	if err := c.placeOn(ctx, 2); err != nil {
		return err
	}
	each(trials, func(t *trial) error {
		onStop := "Keep"
		if t.flatten {
			onStop = "Flatten"
		}
		if err := t.create(ctx, t.agent.name, onStop); err != nil {
			return err
		}
		if err := t.trades(ctx); err != nil {
			return err
		}
		if t.archives {
			if err := t.archived(ctx); err != nil {
				return err
			}
		}
		if !t.round.patient {
			return nil
		}
		return t.holds(ctx)
	})
	if err := c.placeOn(ctx, 1); err != nil {
		return err
	}
	say("all agents trade")
	each(trials, func(t *trial) error { return all(t.first)(t.agent, ctx) })
	if g.begin != nil {
		if err := g.begin(ctx, c); err != nil {
			return err
		}
	}
	fault := time.Now()
	each(trials, func(t *trial) error {
		t.fault = fault
		err := t.do(t.agent, ctx)
		t.well = time.Now()
		return err
	})
	if g.end != nil {
		pause(ctx, time.Until(fault.Add(g.lasts)))
		if err := g.end(context.WithoutCancel(ctx), c); err != nil {
			return err
		}
		for _, t := range trials {
			t.well = time.Now()
		}
	}
	say("all is well again")
	each(trials, func(t *trial) error {
		if err := all(t.last, findDisks)(t.agent, ctx); err != nil {
			return err
		}
		t.settle(ctx)
		if t.falls {
			if err := t.buysAgain(ctx); err != nil {
				return err
			}
		}
		t.end = time.Now()
		return t.judge(ctx)
	})
	for _, t := range trials {
		if t.err != nil || t.bad() {
			say(fmt.Sprintf("%s: %+v %v", t.round.name, t.verdict, t.err))
		}
		if err := t.remove(ctx); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// judge sets the verdict on what the exchange knows now. The agent trades on, and a rate limit can hold back
// the status of its latest sale, so the ledgers get some time to book that.
func (t *trial) judge(ctx context.Context) (err error) {
	const bookingTime = 20 * time.Second
	now := t.account.evidence()
	_ = wait(ctx, bookingTime, "", func() bool { // the verdict says what came in vain
		e := now
		e.sender = map[string]string{}
		e.outcomes = map[string]core.Outcome{}
		err = t.gather(&e)
		t.verdict = judge(e, t.times, t.ends)
		return err == nil && t.verdict.unbooked == 0
	})
	return err
}

// settle waits until a daemon guards the position again, or until a deleted agent has sold. It
// gives up after the bound.
func (t *trial) settle(ctx context.Context) {
	const quiet = 10 * time.Second // in which a daemon that should not act would have acted
	done := func() bool {
		orders, lastCall := t.account.received()
		if time.Since(t.well) < quiet {
			return false
		}
		if t.ends != sold {
			return lastCall.After(t.well) || t.ends == halts && t.halted(ctx)
		}
		return t.account.held() == 0 && time.Since(orders[len(orders)-1].at) > quiet
	}
	_ = wait(ctx, aloneBound+quiet, "", done) // the verdict says what came in vain
}

// buysAgain waits for a buy after the fault began.
func (t *trial) buysAgain(ctx context.Context) error {
	return wait(ctx, aloneBound+time.Minute, "a buy after the exchange had sold", func() bool {
		orders, _ := t.account.received()
		return slices.ContainsFunc(orders, func(o order) bool {
			return o.side == "buy" && o.accepted && o.at.After(t.fault)
		})
	})
}

// report prints the table and returns the exit code.
func report(out io.Writer, trials []*trial) (code int) {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "\nROUND\tORDER DUE\tOLD EPOCH\tDOUBLED\tABOVE LIMIT\tNO RECORD\tUNBOOKED\tOVERSOLD\tSTOPS "+
		"LEFT\tNEEDLESS\tALONE")
	var sum verdict
	var counted, alone int
	for _, t := range trials {
		name := t.group + ": " + t.round.name
		if t.err != nil {
			fmt.Fprintf(table, "%s\tfailed: %v\n", name, t.err)
			code = 1
			continue
		}
		v := t.verdict
		fmt.Fprintf(table, "%s\t%t\t%d\t%d\t%d\t%d\t%d\t%s\t%d\t%d\t%.1f s\n", name, v.due, v.oldEpoch, v.doubled,
			v.tooBig, v.unknown, v.unbooked, v.oversold, v.stopsLeft, v.needless, v.alone.Seconds())
		if v.due {
			counted++
		}
		if v.bad() || !v.due {
			code = 1
		}
		if v.alone > aloneBound {
			alone++
		}
		sum.oldEpoch += v.oldEpoch
		sum.doubled += v.doubled
		sum.tooBig += v.tooBig
		sum.unknown += v.unknown
		sum.unbooked += v.unbooked
		sum.oversold += v.oversold
		sum.stopsLeft += v.stopsLeft
		sum.needless += v.needless
		sum.alone = max(sum.alone, v.alone)
	}
	fmt.Fprintf(table, "\nrounds in which an order was due\t%d of %d\n", counted, len(trials))
	fmt.Fprintf(table, "orders of an old epoch after a new epoch had begun\t%d\n", sum.oldEpoch)
	fmt.Fprintf(table, "doubled orders\t%d\n", sum.doubled)
	fmt.Fprintf(table, "positions above their limit\t%d\n", sum.tooBig)
	fmt.Fprintf(table, "orders without a record in a ledger\t%d\n", sum.unknown)
	fmt.Fprintf(table, "fills of stop orders that were not booked once\t%d\n", sum.unbooked)
	fmt.Fprintf(table, "coins oversold\t%s\n", sum.oversold)
	fmt.Fprintf(table, "stop orders left when flat\t%d\n", sum.stopsLeft)
	fmt.Fprintf(table, "orders that a fault of the cluster caused\t%d\n", sum.needless)
	fmt.Fprintf(table, "positions alone for longer than %v\t%d (longest: %.1f s)\n",
		aloneBound, alone, sum.alone.Seconds())
	_ = table.Flush()
	return code
}
