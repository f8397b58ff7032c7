package portfolio

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/notify"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

const (
	// watchInterval is the time between two looks at whether an agent hangs.
	watchInterval = 5 * time.Second
	// stopTime is how long an agent may take to stop. The unit for systemd allows 90 s.
	stopTime = 80 * time.Second
)

// Run runs the agents of the file o.Manifest on machine m until ctx is done. It sets o.Load, o.Text
// and o.Member for each. In a pod it just calls [agent.Run], because the operator gives each agent
// its own pod.
func Run(ctx context.Context, m config.Machine, o agent.Options) error {
	if os.Getenv(lease.EnvPodUID) != "" {
		o.Load = func() (*config.Config, error) { return manifest.LoadToRun(o.Manifest, m) }
		return agent.Run(ctx, o)
	}
	var dog watchdog
	defer dog.start()() //nolint:contextcheck // It outlasts a request to stop.
	p := newPlan(o.Manifest, m)
	for _, member := range p.members {
		if err := state.CheckUser(member.Config); err != nil {
			return err
		}
	}
	o.Text = p.text
	if err := p.refusal(); err != nil {
		announceFailedStart(ctx, p.orphans, err)
		return err
	}
	level, err := logging.ParseLevel(p.members[0].Config.Log.Level)
	if err != nil {
		return p.failStart(ctx, fmt.Errorf("--log-level: %w", err))
	}
	queue := o.Host.NewLogQueue()
	defer queue.Close()
	log := o.Host.NewLogger(queue, level)
	logging.SetDefault(log)
	p.logSums(o.Manifest, m, log)
	for _, c := range p.configs {
		if c.Suspended {
			log.Info(config.ErrSuspended.Error(), "agent", c.Name)
		}
	}
	if p.missing != nil {
		log.Error(p.missing, "not every agent of the file runs, so no heartbeat is sent")
	}
	stopServing, err := p.serve(ctx, &m, &o, log)
	if err != nil {
		return p.failStart(ctx, err)
	}
	defer stopServing()

	notifications := &notify.Shared{AllWork: p.allWork}
	failures := make([]error, len(p.members))
	var running task.Group
	for i, member := range p.members {
		member.Notifications = notifications
		own := o
		own.Member = member
		own.Load = func() (*config.Config, error) { return member.Config, nil }
		running.Go(func() {
			failures[i] = p.named(member, watch(ctx, own, &dog, log.WithValues("agent", member.Config.Name)))
		})
	}
	running.Wait()
	return errors.Join(failures...)
}

// failStart notifies the owner of each position that the process can't start, and returns err.
func (p *plan) failStart(ctx context.Context, err error) error {
	var all []*config.Config
	for _, m := range p.members {
		all = append(all, m.Config)
	}
	announceFailedStart(ctx, all, err)
	return err
}

// announceFailedStart notifies the owners of all agents concurrently, so that their messages share requests.
func announceFailedStart(ctx context.Context, all []*config.Config, err error) {
	var shared notify.Shared
	var announcing task.Group
	for _, c := range all {
		announcing.Go(func() { agent.AnnounceFailedStart(ctx, c, &shared, logr.Discard(), err) })
	}
	announcing.Wait()
}

// logSums logs what the file puts at stake. Call it before the agents start, because they replace
// their copies of the last run's file.
func (p *plan) logSums(path string, m config.Machine, log logr.Logger) {
	if p.configs == nil {
		return
	}
	if len(p.configs) > 1 { // Each agent announces its own amounts.
		log.Info(DescribeSums(p.configs))
	}
	if rise := DescribeRise(path, m, p.configs); rise != "" {
		logging.Warn(log, rise)
	}
}

// watch runs one agent, and notifies the owner and systemd if it hangs. At shutdown it does not wait for such
// an agent, because the others' positions are unprotected until the next process starts.
func watch(ctx context.Context, o agent.Options, dog *watchdog, log logr.Logger) error {
	run := task.Async(func() error { return agent.Run(ctx, o) })
	look := time.NewTicker(watchInterval)
	defer look.Stop()
	var stopping time.Duration
	announced := false
	for {
		select {
		case <-run.Done():
			dog.note(announced, false)
			return run.Wait()
		case <-look.C:
		}
		server := o.Member.Server()
		hung := server != nil && server.Hung() != ""
		if ctx.Err() != nil {
			stopping += watchInterval
			if hung || stopping >= stopTime {
				return errors.New("the agent hangs, and was not shut down; the next start recovers it")
			}
		}
		if hung && !announced {
			announceHang(ctx, o.Member, log)
		}
		dog.note(announced, hung)
		announced = hung
	}
}

func announceHang(ctx context.Context, m *agent.Member, log logr.Logger) {
	logging.Warn(log, "the agent hangs, and will not sell at its stop; restart taud run, unless systemd does")
	logPanic := func(p *task.PanicError) { log.Error(p, "the notification failed", "stack", p.Stack) }
	n := notify.New(task.WithSupervisor(ctx, logPanic), m.Config, m.Notifications, log)
	defer n.Close() //nolint:contextcheck // It has a time limit of its own.
	n.Hung()
}

func (p *plan) statuses() (all []report.Status) {
	for _, m := range p.members {
		all = append(all, m.Status())
	}
	if p.missing != nil {
		why := status.NotReady{Code: status.NoStatus, Detail: p.missing.Error()}
		all = append(all, report.Status{Name: "other agents", NotReady: why})
	}
	return all
}

func (p *plan) allWork() bool {
	return !slices.ContainsFunc(p.statuses(), func(s report.Status) bool {
		return !s.Ready() || !notify.Works(s.Report)
	})
}
