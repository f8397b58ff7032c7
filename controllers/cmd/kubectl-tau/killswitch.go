package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

func killSwitchCommand(p *plugin) *cobra.Command {
	var patience time.Duration
	c := &cobra.Command{
		Use:   "kill-switch [Pause | Flatten | Off]",
		Short: "Set, lift or show the kill switch of the namespace's RiskPolicy",
		Long: "Set, lift or show the kill switch, which applies to all agents under the namespace's RiskPolicy.\n" +
			"Pause blocks their buys, and Flatten also sells their positions. The pods keep running, so stops\n" +
			"still work. The switch stays in force, even across restarts, until you run this command with Off.\n\n" +
			"The command waits until each agent confirms, and fails with the names of those that have not.\n" +
			"An agent that is stopped, halted or not yet started can't buy, so it need not confirm Pause or Off.\n" +
			"It works even while the operator is down.",
		ValidArgs: []string{
			string(v1alpha1.KillSwitchPause), string(v1alpha1.KillSwitchFlatten), string(v1alpha1.KillSwitchOff),
		},
		Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			policy, err := p.policy(c.Context())
			if err != nil {
				return err
			}
			if len(args) == 1 {
				// Case is ignored, because this is typed in an emergency.
				i := slices.IndexFunc(c.ValidArgs, func(valid string) bool { return strings.EqualFold(valid, args[0]) })
				if i < 0 {
					now := map[string]string{
						"closeonly": " (now Pause)",
						"lift":      " (now Off)",
					}[strings.ToLower(args[0])]
					return fmt.Errorf("expected Pause, Flatten or Off, found %q%s; the kill switch is unchanged",
						args[0], now)
				}
				if err := p.setSwitch(c.Context(), policy, v1alpha1.KillSwitch(c.ValidArgs[i])); err != nil {
					return err
				}
			}
			out := terminal.NewPrinter(c.OutOrStdout())
			out.Linef("The kill switch of namespace %s is %s.", p.namespace, switchName(policy))
			if len(args) == 0 {
				_, err = p.awaitConfirmations(c.Context(), out, policy, 0)
				return errors.Join(err, out.Err())
			}
			if patience == 0 {
				return out.Err()
			}
			missing, err := p.awaitConfirmations(c.Context(), out, policy, patience)
			if err == nil && len(missing) > 0 {
				err = fmt.Errorf("not confirmed within %v by %s",
					patience, strings.Join(slices.Compact(slices.Sorted(slices.Values(missing))), ", "))
			}
			if err != nil {
				return fmt.Errorf("the change is stored, but: %w", err)
			}
			return out.Err()
		},
	}
	c.Flags().DurationVar(&patience, "wait", 2*time.Minute, // longer than a sale at a slow exchange
		"how long to wait for the agents to confirm; 0 does not wait")
	return c
}

// setSwitch sets the kill switch with a new incident number. For Off it uses the highest number
// that the policy or any agent has, to end that incident.
func (p *plugin) setSwitch(ctx context.Context, policy *v1alpha1.RiskPolicy, position v1alpha1.KillSwitch) error {
	_, incident := policy.KillSwitch()
	incident = max(incident, policy.Status.Incident)
	if position != v1alpha1.KillSwitchOff {
		incident = max(incident+1, time.Now().Unix())
		return p.annotate(ctx, policy, v1alpha1.AnnotationKillSwitch, fmt.Sprint(position, " ", incident))
	}
	agents, err := p.agents(ctx, false)
	if err != nil {
		return err
	}
	for i := range agents {
		latched := agents[i].Status.Policy
		if r, err := p.leaseReport(ctx, agents[i].Name); err == nil && r != nil {
			latched = r.Policy
		}
		if latched != nil {
			incident = max(incident, latched.Incident)
		}
	}
	return p.annotate(ctx, policy, v1alpha1.AnnotationKillSwitch, fmt.Sprint(position, " ", incident))
}

// switchOf returns the kill switch setting in the policy's annotation.
func switchOf(policy *v1alpha1.RiskPolicy) v1alpha1.KillSwitch {
	position, _ := policy.KillSwitch()
	return position
}

func switchName(policy *v1alpha1.RiskPolicy) string {
	if position := switchOf(policy); position != "" {
		return string(position)
	}
	return "not set"
}

// policy returns the namespace's RiskPolicy.
func (p *plugin) policy(ctx context.Context) (*v1alpha1.RiskPolicy, error) {
	policy := &v1alpha1.RiskPolicy{}
	err := p.client.Get(ctx, client.ObjectKey{Namespace: p.namespace, Name: v1alpha1.RiskPolicyName}, policy)
	if apierrors.IsNotFound(err) {
		return nil, fmt.Errorf("namespace %q has no RiskPolicy, and so no kill switch. "+
			"Use -n if you meant another namespace. Without a policy, kubectl tau pause --all stops "+
			"the agents' buys, and kubectl tau flatten --all also sells", p.namespace)
	}
	return policy, err
}

// awaitConfirmations prints a line for each bound agent as it confirms the policy's kill switch. When
// patience runs out, it prints why the others have not, and returns their names.
func (p *plugin) awaitConfirmations(
	ctx context.Context, out *terminal.Printer, policy *v1alpha1.RiskPolicy, patience time.Duration,
) ([]string, error) {
	confirmed := map[string]bool{}
	deadline := time.Now().Add(patience)
	for {
		agents, err := p.agents(ctx, false)
		if err != nil {
			return nil, err
		}
		var missing []string
		last := !time.Now().Before(deadline)
		for i := range agents {
			td := &agents[i]
			if confirmed[td.Name] || !agentspec.Bound(td, &policy.Spec) {
				continue
			}
			text, err := p.confirmation(ctx, td, policy)
			if err == nil {
				confirmed[td.Name] = true
				out.Linef("%s: %s.", td.Name, terminal.Line(text))
			} else if missing = append(missing, td.Name); last {
				out.Linef("%s: NOT CONFIRMED, as %s.", td.Name, terminal.Line(err.Error()))
			}
		}
		for _, a := range abandoned(policy, agents) {
			if missing = append(missing, a.Name); last {
				out.Linef("%s: NOT CONFIRMED, as no daemon can sell its position in %s, whose last exposure is %s.",
					a.Name, terminal.Line(a.Market), terminal.Line(a.Exposure))
			}
		}
		if len(confirmed)+len(missing) == 0 {
			out.Linef("It has no Live agent, and no Paper agent with an allocation.")
		}
		if len(missing) == 0 || last {
			return missing, nil
		}
		select {
		case <-ctx.Done():
			return nil, errors.New("interrupted while waiting for " + strings.Join(missing, ", "))
		case <-time.After(min(time.Second/2, time.Until(deadline))):
		}
		// Read the policy again: it may have been edited, and the daemons report its latest
		// version.
		current, err := p.policy(ctx)
		if err != nil {
			return nil, err
		}
		if switchOf(current) != switchOf(policy) {
			return nil, fmt.Errorf("another client has since changed the kill switch to %s", switchName(current))
		}
		policy = current
	}
}

// abandoned returns the positions that Flatten can't sell, because their agent was deleted, or was
// recreated with another ledger. Only the policy's status remembers them.
func abandoned(policy *v1alpha1.RiskPolicy, agents []v1alpha1.TauDaemon) (all []v1alpha1.PolicyAgent) {
	if switchOf(policy) != v1alpha1.KillSwitchFlatten {
		return nil
	}
	for _, a := range policy.Status.Agents {
		hasLedger := func(td v1alpha1.TauDaemon) bool {
			return td.Name == a.Name && td.Status.Mode == v1alpha1.ModeLive && desired.MarketOf(&td) == a.Market
		}
		exposed := !a.Paper && a.Exposure != "" && a.Exposure != "0"
		if exposed && !slices.ContainsFunc(agents, hasLedger) {
			all = append(all, a)
		}
	}
	return all
}

// confirmation describes how an agent complies with the kill switch, or returns why that is not
// known. A daemon that does not tick buys nothing, and the next one reads the policy first. That is
// enough, except for Flatten, which also needs the position to be 0.
func (p *plugin) confirmation(
	ctx context.Context, td *v1alpha1.TauDaemon, policy *v1alpha1.RiskPolicy,
) (string, error) {
	r, err := p.leaseReport(ctx, td.Name)
	if apierrors.IsForbidden(err) {
		if r = statusReport(td); r == nil || stale(td, time.Now()) {
			return "", fmt.Errorf("its status has no current report, and its Lease can't be read (%w)", err)
		}
	} else if err != nil {
		return "", err
	}
	text := "confirmed"
	quantity := v1alpha1.QuantityUnknown
	switch {
	case r == nil && td.Status.Position != nil:
		return "", errors.New("its Lease has no report")
	case r == nil:
		text = "has not started"
	case r.Phase != v1alpha1.PhaseRunning:
		text = "is " + strings.ToLower(string(r.Phase))
	case expired(td, r.Time().Time, time.Now()):
		return "", fmt.Errorf("its daemon has not reported for %v", time.Since(r.Time().Time).Round(time.Second))
	case r.Policy == nil:
		return "", errors.New("its daemon reports no policy (it is in mode Paper, and has seen no allocation yet)")
	case r.Policy.Verdict == v1alpha1.PolicyUnreadable:
		return "", errors.New("its daemon can't read the policy, so it buys nothing (" + r.Policy.Message + ")")
	case !r.Policy.Saw(policy):
		return "", errors.New("its daemon has not reported the change")
	case r.Policy.KillSwitch != "" && r.Policy.KillSwitch != switchOf(policy):
		return "", fmt.Errorf("%s is still latched as incident %d, which kubectl tau kill-switch Off lifts",
			r.Policy.KillSwitch, r.Policy.Incident)
	}
	if r != nil {
		quantity = r.KnownQuantity()
	}
	switch {
	case quantity == "0":
		return text + ", flat", nil
	case switchOf(policy) != v1alpha1.KillSwitchFlatten:
		return text + ", position " + quantity, nil
	case r != nil && r.Phase == v1alpha1.PhaseRunning:
		return "", fmt.Errorf("it buys nothing and is selling, but its position is still %s", quantity)
	case r != nil && r.HaltState().Apply(controlcmd.Flatten, "").EndsHalt():
		return "", fmt.Errorf("it %s, so it can't sell, and its position is %s. The kill switch ends no halt, "+
			"but kubectl tau flatten %s ends this one, and sells", text, quantity, td.Name)
	}
	return "", fmt.Errorf("it %s, so it can't sell, and its position is %s", text, quantity)
}

// statusReport returns what the operator copied from the daemon's last report, for a user who may
// not read Leases. It returns nil if the status has no current report, unless the agent is stopped.
func statusReport(td *v1alpha1.TauDaemon) *v1alpha1.Report {
	s := &td.Status
	healthy := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionHealthy)
	r := &v1alpha1.Report{Phase: v1alpha1.PhaseRunning, Policy: s.Policy, Position: position(td)}
	switch {
	case stopped(td):
		r.Phase = v1alpha1.PhaseStopped
	case halted(td):
		r.Phase = v1alpha1.PhaseHalted
	case healthy == nil || healthy.Status == metav1.ConditionUnknown || s.Daemon == nil || s.Daemon.ReportTime == nil:
		return nil
	default:
		r.UnixMilli = time.Now().UnixMilli() // the caller checks that the status is not stale
	}
	return r
}
