package controllers

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// This file is a simulation of deletions, renames and suspensions. Like rollout_simulation_test.go, it plays a
// list of events against the reconciler and a real API server, which here enforces config/admission. The walk
// itself knows what each agent holds, and the operator knows only what a daemon has reported. The promises are:
//
//  1. A Live position keeps its resource and its ledger, and all that a daemon needs to guard it. Only the
//     suspension of a halted or failing daemon takes that daemon away.
//  2. If a Live position has no daemon, the status says so.
//  3. Once the operator has seen a deletion or a suspension, that Live agent may not buy.
//  4. A stop sells the position with onStop: Flatten, and never with Keep.
//  5. Two agents never trade on one account, and a new name does not escape the losses of the old one.
//  6. A deleted agent that has nothing to guard goes within 15 s.
//  7. Once everything is sold, the successor trades. Its own deletion leaves only the ledgers and the Secrets,
//     and nothing refuses the deletion of the namespace.
//
// The first word of a walk names the agent, and each further word an event. After an event the operator, if it is
// up, reconciles until it has nothing to do. With the suffix /0 or /1, it reconciles only that often.

var reduceWalks = flag.Bool("reduce", false, "drop all events from a failed deletion walk that it can fail without")

var deletionEvents = map[string]func(*deletionWalk){
	// The user.
	"delete":            deletes(metav1.DeletePropagationBackground),
	"delete-foreground": deletes(metav1.DeletePropagationForeground),
	"delete-orphan":     deletes(metav1.DeletePropagationOrphan),
	"delete-namespace":  (*deletionWalk).deleteNamespace,
	"delete-secret":     (*deletionWalk).deleteSecrets,
	"restore-secret":    (*deletionWalk).createSecrets,
	"apply":             (*deletionWalk).applyManifest,
	"rename":            renames(metav1.DeletePropagationBackground, 0),
	"rename-foreground": renames(metav1.DeletePropagationForeground, 0),
	"rename-secret":     renames(metav1.DeletePropagationBackground, 1),
	"suspend":           editsAll(func(s *v1alpha1.TauDaemonSpec) { s.Suspend = true }),
	"unsuspend":         editsAll(func(s *v1alpha1.TauDaemonSpec) { s.Suspend = false }),
	"go-live":           editsAll(func(s *v1alpha1.TauDaemonSpec) { s.Mode = v1alpha1.ModeLive }),
	"go-paper":          editsAll(func(s *v1alpha1.TauDaemonSpec) { s.Mode = v1alpha1.ModePaper }),
	"halt":              givesCommand("halt repair"),
	"resume":            givesCommand("resume m1"),
	"flatten":           givesCommand("flatten"),
	"keep-coins":        givesCommand("keep-coins position=0000abcd"),

	// The operator.
	"down":    func(w *deletionWalk) { w.operatorIsDown = true },
	"restart": (*deletionWalk).startOperator,
	"die-1":   diesAfter(1),
	"die-2":   diesAfter(2),

	// The cluster.
	"collect": func(w *deletionWalk) { w.collect() },
	"pods":    func(w *deletionWalk) { w.runPods() },
	"evict":   (*deletionWalk).evict,
	"crash":   (*deletionWalk).crash,
	"wait":    (*deletionWalk).wait,
	"days":    func(w *deletionWalk) { w.later(48 * time.Hour) },

	// The daemons. Only tick makes them report.
	"read":      eachDaemon((*fakeDaemon).read),
	"tick":      eachDaemon((*fakeDaemon).tick),
	"buy":       eachDaemon((*fakeDaemon).buy),
	"sell":      eachDaemon((*fakeDaemon).sell),
	"fill":      eachDaemon((*fakeDaemon).fill),
	"lose":      eachDaemon((*fakeDaemon).fillAtALoss),
	"unresolve": eachDaemon((*fakeDaemon).loseTrackOfOrder),
}

var (
	deletionAgents = []string{
		"live", "live", "live-flatten", "live-wallet", "live-wallet", "live-wallet-flatten", "paper", "paper-flatten",
	}
	// orderPhases bring a new agent into each phase of its start and of an order, reported or not.
	orderPhases = []string{
		"",
		"restart pods",
		"restart pods read days read/0",
		"restart pods read days read/0 buy/0",
		"restart pods read/0 die-1 wait",
		"wait suspend wait",
		"wait buy fill halt tick suspend pods",
		"wait",
		"wait buy/0",
		"wait buy/0 fill/0",
		"wait buy tick",
		"wait buy unresolve tick",
		"wait buy fill tick",
		"wait buy fill tick",
		"wait buy fill tick sell tick",
		"wait buy fill tick sell unresolve tick",
		"wait buy fill tick sell lose/0",
	}
	stopEvents = []string{
		"delete", "delete-foreground", "delete-orphan", "delete-namespace", "rename", "rename-foreground",
		"rename-secret", "suspend",
	}
)

// TestFixedDeletionWalks plays rare orders of events. Only the first case is in the short tier.
func TestFixedDeletionWalks(t *testing.T) {
	t.Parallel()
	for i, events := range []string{
		"live wait buy/0 down rename-foreground collect restart fill sell lose wait",
		"live wait buy/0 fill/0 suspend wait",
		"live wait buy/0 go-paper delete-orphan collect rename-secret wait",
		"live-wallet-flatten wait buy/0 go-paper/1",
		"live wait buy tick collect/1 delete collect go-paper pods/0 buy buy wait/0 wait/1 suspend/0 sell collect " +
			"days halt/1",
		"live wait down delete buy delete-namespace wait",
		"live-flatten wait buy unresolve tick down delete-orphan wait",
		// The stored status shows an agent that never started, or one that is stopped and flat.
		"live restart pods read/0 die-1 wait buy delete-namespace",
		"live-wallet restart down wait buy delete-orphan collect",
		"live-wallet restart pods days read days tick/0 die-1 read buy delete-namespace",
		"live wait suspend wait die-2 unsuspend wait buy delete-namespace",
		// A stopped holder is renamed.
		"live-wallet wait buy fill halt tick suspend pods rename-secret wait",
		// A Paper agent is edited to Live while its namespace is emptied.
		"paper-flatten wait delete-namespace/0 go-live/0 wait",
		"paper-flatten wait buy fill tick suspend wait delete-namespace go-live wait",
	} {
		if tier.Runs(t, i == 0) {
			t.Run(events, func(t *testing.T) {
				t.Parallel()
				playDeletionWalk(t, events)
			})
		}
	}
}

func TestFixedDeletionWalksLong(t *testing.T) {
	tier.Long(t)
	TestFixedDeletionWalks(t)
}

// TestDeletionWalksLong checks that a Live position has a daemon, or a status that says that it has
// none, in any order of events.
func TestDeletionWalksLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	if *oneWalk != "" {
		playDeletionWalk(t, *oneWalk)
		return
	}
	playDeletionSeeds(t, *firstWalk, *walkCount)
}

func TestManyDeletionWalksLong(t *testing.T) {
	tier.Long(t)
	tier.Full(t)
	playDeletionSeeds(t, 2, 200)
}

func playDeletionSeeds(t *testing.T, first, count int) {
	for n := range count {
		t.Run(fmt.Sprint("seed ", first+n), func(t *testing.T) {
			t.Parallel()
			playDeletionWalk(t, drawDeletionWalk(uint64(first+n)))
		})
	}
}

// drawDeletionWalk draws from a third of the kinds of event, as drawWalk does. Each walk has a stop among its
// first three events, so that it meets the phase in which the walk begins.
func drawDeletionWalk(seed uint64) string {
	r := rand.New(rand.NewPCG(seed, 0))
	pick := func(words []string) string { return words[r.IntN(len(words))] }
	kinds := slices.DeleteFunc(slices.Sorted(maps.Keys(deletionEvents)), func(string) bool { return r.IntN(3) > 0 })
	kinds = append(kinds, pick(stopEvents), "collect", "pods", "tick", "buy", "wait", "wait")
	words := []string{pick(deletionAgents), pick(orderPhases), pick([]string{"", "", "", "", "down", "die-1"})}
	firstStop := r.IntN(3)
	for n := range 16 {
		name := pick(kinds)
		if n == firstStop {
			name = pick(stopEvents)
		}
		words = append(words, name+pick([]string{"", "", "/0", "/1"}))
	}
	return strings.Join(words, " ")
}

func playDeletionWalk(t *testing.T, events string) {
	words := strings.Fields(events)
	broken, played := tryDeletionWalk(t, words)
	if broken == "" {
		return
	}
	words = words[:played]
	for i := len(words) - 1; *reduceWalks && i > 0; i-- {
		shorter := slices.Delete(slices.Clone(words), i, i+1)
		if again, _ := tryDeletionWalk(t, shorter); again != "" {
			broken = again
			words = shorter
		}
	}
	t.Errorf("%s\nrepeat it with -run TestDeletionWalksLong -walk '%s'", broken, strings.Join(words, " "))
}

// brokenPromise is the panic that ends a walk.
type brokenPromise string

func (w *deletionWalk) fail(format string, args ...any) {
	panic(brokenPromise(fmt.Sprintf(format, args...)))
}

// tryDeletionWalk returns the promise that a walk breaks, or "", and how many of its words it has played.
func tryDeletionWalk(t *testing.T, words []string) (broken brokenPromise, played int) {
	defer func() {
		switch cause := recover().(type) {
		case nil:
		case brokenPromise:
			broken = cause
		default:
			panic(cause)
		}
	}()
	w := newDeletionWalk(t, words[0])
	played = 1
	for _, word := range words[1:] {
		played++
		w.play(word)
	}
	w.finish()
	return "", played
}

func (w *deletionWalk) play(events string) {
	for word := range strings.FieldsSeq(events) {
		name, reconciles, _ := strings.Cut(word, "/")
		if deletionEvents[name] == nil {
			w.t.Fatalf("expected an event, found %q", word)
		}
		w.later(time.Second)
		deletionEvents[name](w)
		w.checkPositions()
		switch reconciles {
		case "1":
			w.reconcileAll()
		case "":
			w.settleAll()
		}
		if *oneWalk != "" {
			w.t.Log(word, w.describe())
		}
	}
}

// describe returns the status of each agent, and the truth.
func (w *deletionWalk) describe() (text string) {
	for _, td := range w.agents() {
		text += fmt.Sprintf("\n%s: %s", td.Name, td.Status.State)
		if c := meta.FindStatusCondition(td.Status.Conditions, v1alpha1.ConditionReady); c != nil {
			text += fmt.Sprintf(" (%s: %s)", c.Reason, c.Message)
		}
	}
	for _, l := range w.liveLedgers() {
		text += fmt.Sprintf("\nin truth, %s is %s (guarded: %t)", l.agent, l.phase, w.isGuarded(l))
	}
	return text
}

// checkPositions checks promises 1 and 5, which hold at all times.
func (w *deletionWalk) checkPositions() {
	var traders []string
	for _, l := range w.liveLedgers() {
		d := w.daemonOf(l)
		mayBuy := d != nil && d.mayBuy(d.commands)
		if l.phase != orderFlat || mayBuy {
			traders = append(traders, l.agent)
		}
		if mayBuy && slices.ContainsFunc(w.liveLedgers(), func(o *fakeLedger) bool { return o != l && o.lost }) {
			w.fail("%s may buy, although another name has losses on its account", l.agent)
		}
		if l.phase == orderFlat {
			l.unguardedSince = time.Time{}
			continue
		}
		if w.isGuarded(l) {
			l.unguardedSince = time.Time{}
		} else if l.unguardedSince.IsZero() {
			l.unguardedSince = w.clock.Now()
		}
		td := w.agent(l.agent)
		lacks := w.missingForDaemon(l)
		switch {
		case td == nil:
			w.fail("%s is %s, and its resource is gone", l.agent, l.phase)
		case w.namespaceIsDeleted:
			w.fail("%s is %s, and its namespace is being deleted", l.agent, l.phase)
		case lacks != "" && !l.mayBeStopped:
			w.fail("%s is %s, and its daemon has lost %s", l.agent, l.phase, lacks)
		}
		l.mayBeStopped = l.mayBeStopped && (td.Spec.Suspend || lacks != "")
	}
	if len(traders) > 1 {
		w.fail("%v trade on one account", traders)
	}
}

// allowStop notes that the next reconcile may stop a holder, because it is suspended and its daemon guards nothing.
func (w *deletionWalk) allowStop(td *v1alpha1.TauDaemon) {
	pod := lookUp[corev1.Pod](w.world, desired.PodName(td.Name))
	fails := pod != nil && len(pod.Status.ContainerStatuses) > 0 && !pod.Status.ContainerStatuses[0].Ready
	// A user's halt counts even if the daemon is silent, and has not obeyed it.
	command, err := v1alpha1.ParseControl(td.Annotations[v1alpha1.AnnotationVerb])
	toldToHalt := err == nil && command.Control == "halt"
	for _, l := range w.liveLedgers() {
		if l.agent == td.Name && td.Spec.Suspend && (fails || toldToHalt || l.halted || l.reportedHalt) {
			l.mayBeStopped = true
		}
	}
}

// checkCommands checks promises 3 and 4 after a reconcile that has seen td.
func (w *deletionWalk) checkCommands(td *v1alpha1.TauDaemon) {
	d := w.daemons[td.Name]
	if d == nil || !d.ledger.live || d.lease() == nil || !metav1.IsControlledBy(d.lease(), td) {
		return
	}
	commands := d.commandsOn(d.lease())
	stops := td.Spec.Suspend || td.DeletionTimestamp != nil
	sells := stops && td.Spec.OnStop == v1alpha1.StopFlatten
	sellsForPaper := td.Spec.Mode == v1alpha1.ModePaper && td.Spec.OnStop == v1alpha1.StopFlatten
	switch {
	case stops && d.mayBuy(commands):
		w.fail("%s may buy, although the operator has seen its stop", td.Name)
	case commands.Flatten && !sells && !sellsForPaper:
		w.fail("%s is ordered to sell, although nobody has asked for that", td.Name)
	case !commands.Flatten && sells && d.ledger.phase != orderFlat && w.isGuarded(d.ledger):
		w.fail("%s is not ordered to sell, although it stops with Flatten", td.Name)
	}
}

// noticeTime is how long the operator may take to notice that a daemon is silent.
const noticeTime = 40 * time.Second

// checkStatuses checks promise 2, when the operator has nothing left to do.
func (w *deletionWalk) checkStatuses() {
	for _, l := range w.liveLedgers() {
		unreportedHalt := l.halted && !l.reportedHalt
		if l.unguardedSince.IsZero() || w.clock.Since(l.unguardedSince) < noticeTime || unreportedHalt {
			continue
		}
		s := w.agent(l.agent).Status
		switch {
		case meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionReady):
			w.fail("%s is %s without a daemon, and Ready in the state %s", l.agent, l.phase, s.State)
		case meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionHealthy):
			w.fail("%s is %s without a daemon, and Healthy", l.agent, l.phase)
		case s.Position != nil && s.Position.Quantity == "0":
			w.fail("%s is %s without a daemon, and its status shows no position", l.agent, l.phase)
		}
	}
}

// wait lets everybody work for 40 s, which is enough to take over a Lease. It checks promise 6.
func (w *deletionWalk) wait() {
	due := slices.DeleteFunc(w.agents(), func(td *v1alpha1.TauDaemon) bool { return !w.mustGo(td) })
	w.work()
	w.later(15 * time.Second)
	w.work()
	for _, td := range due {
		if w.agent(td.Name) != nil && !w.operatorIsDown {
			w.fail("%s has nothing to guard, and is still there after 15 s%s", td.Name, w.describe())
		}
	}
	w.later(25 * time.Second)
	w.work()
}

// mustGo reports whether the agent is deleted, and either never had real money or can confirm that it is flat.
func (w *deletionWalk) mustGo(td *v1alpha1.TauDaemon) bool {
	if td.DeletionTimestamp == nil || w.operatorIsDown {
		return false
	}
	for _, l := range w.liveLedgers() {
		if l.agent == td.Name && l.epoch > 0 && (l.phase != orderFlat || !w.isGuarded(l)) {
			return false
		}
	}
	return true
}

// finish ends every fault, sells everything, and checks promise 7.
func (w *deletionWalk) finish() {
	w.play("restart/0 restore-secret/0 unsuspend/0 resume/0")
	var left string
	for range 6 {
		w.play("fill/0 sell/0 fill/0 wait/0")
		if left = w.unfinished(); left == "" {
			break
		}
		if strings.Contains(left, "set mode back to Live") {
			w.play("go-live/0")
		}
	}
	if left != "" {
		w.fail("everything is corrected, but %s", left)
	}
	w.deleteOrphans()
	w.play("delete/0 wait/0")
	for _, o := range w.objects() {
		if o.Kind != "PersistentVolumeClaim" && o.Kind != "Secret" {
			w.fail("every agent is flat and deleted, but %s %s is left%s", o.Kind, o.Name, w.describe())
		}
	}
	w.play("delete-namespace/0")
	if !w.namespaceIsDeleted {
		w.fail("no agent is left, but the deletion of the namespace is refused")
	}
	w.work()
	if all := w.objects(); len(all) > 0 {
		w.fail("the namespace is deleted, but %s %s is left", all[0].Kind, all[0].Name)
	}
}

// unfinished returns what has yet to be sold, to go or to trade, or "".
func (w *deletionWalk) unfinished() string {
	hasLosses := slices.ContainsFunc(w.liveLedgers(), func(l *fakeLedger) bool { return l.lost && l.agent != w.name })
	for _, td := range w.agents() {
		d := w.daemons[td.Name]
		ready := meta.IsStatusConditionTrue(td.Status.Conditions, v1alpha1.ConditionReady)
		switch {
		case td.DeletionTimestamp != nil:
			return td.Name + " does not go" + w.describe()
		case d == nil || !d.acts() || d.ledger.phase != orderFlat:
			return td.Name + " has no flat daemon" + w.describe()
		case !(hasLosses && d.ledger.live) && !(ready && d.mayBuy(d.commands)):
			return td.Name + " does not trade" + w.describe()
		}
	}
	return ""
}
