package config

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

const (
	// reportsPerLease is the fewest reports per lease duration. Changes of health and
	// quarantine are reported immediately.
	reportsPerLease = 3
	snapshotTicks   = 1000
)

// New returns the configuration of a resource on a machine. td must have the CRD's defaults, and m
// those of [Machine.WithDefaults]. The error joins one *agentspec.Error for each problem, located
// by origin.
func New(td *v1alpha1.TauDaemon, m Machine, origin agentspec.Origin) (*Config, error) {
	if m.Admitted {
		origin = agentspec.Origin{} // The operator has written the pod's file, so its lines would mislead.
	}
	s := &td.Spec
	dataRoot := m.DataDir
	m.DataDir, m.LedgerDir = m.Folders(agentspec.IdentityOf(td)) // from here on, m serves this agent alone
	problems := agentspec.Validate(s)
	m.check(s, &problems)
	hours := newHours(s, &problems)
	withFiles := withRuleFiles(s, &m, &problems)
	ownerRules := newRules(withFiles, &problems)
	if err := problems.Err(origin); err != nil {
		return nil, err
	}
	e := agentspec.Effective(s)
	sources := newSources(s, &m)
	c := &Config{
		Name:          path.Join(td.Namespace, td.Name),
		Mode:          Mode(strings.ToLower(string(s.Mode))),
		NewBudget:     m.NewBudget == agentspec.IdentityOf(td).Path(),
		FreezeAtLimit: m.FreezeAtLimit,
		Suspended:     s.Suspend,
		Tick: Tick{
			Interval:  duration(s.Tick.Interval),
			Deadline:  duration(e.Tick.Deadline),
			StopCheck: duration(s.Risk.StopCheckInterval),
		},
		Paths: Paths{
			KernelSpec: m.Kernel,
			SpecsRoot:  m.SpecsDir,
			DataRoot:   dataRoot,
			StateDir:   m.DataDir,
			LedgerDir:  m.LedgerDir,
			SecretsDir: m.SecretsDir,
		},
		Oracle: Oracle{
			Sources:     sources,
			MaxAge:      duration(s.Oracle.MaxAge),
			Digest:      sourcesDigest(td),
			VenueSource: venueSource(s),
			PaperSource: paperSource(s, sources),
		},
		Strategy: newStrategy(agentspec.Strategy(s), &m, duration(e.Tick.Deadline)),
		Hours:    hours,
		Venue:    newVenue(s, &m),
		Ledger:   Ledger{SnapshotTicks: snapshotTicks, SegmentBytes: m.SegmentBytes},
		Report: Report{
			Interval: min(duration(e.Lease.Duration)/reportsPerLease, v1alpha1.LongestRenewal).
				Truncate(time.Millisecond),
			LeaseDuration: duration(e.Lease.Duration), Listen: m.Listen,
		},
		Log:      Log{Level: cmp.Or(m.LogLevel, s.LogLevel)},
		Digest:   Digest(td),
		Resource: agentspec.ForDaemon(td),
		Spans:    agentspec.SpansOf(s),
		Written:  newWritten(s),
		origin:   origin,
		inPod:    m.Admitted,
	}
	c.CommandFlags = m.commandFlags(td.Namespace)
	c.Tick.Phase = newPhase(c.Name, s)
	if v, ok := c.Venue.Live.(*ExchangeVenue); ok {
		v.Phase = c.Tick.Phase
		// Agents that share a Secret and an environment share one file of daily buys. The
		// underscore avoids a clash with an agent's name.
		secret := filepath.Base(filepath.Dir(string(v.KeyFile)))
		v.BuysFile = filepath.Join(dataRoot, "buys"+v.Sandbox+"_"+secret+".json")
	}
	c.Params = newParams(s, c.Strategy.Kind())
	c.Params.Strategy.Digest = strategyDigest(c)
	c.Params.OwnerRules = ownerRules
	c.Params.VenueIsSource = venueIsSource(s, c.Oracle.Sources)
	c.Resource.Spec.Risk.Rules = withFiles.Risk.Rules
	if err := c.setCandles(s, e.Strategy.Candles); err != nil {
		return nil, err
	}
	c.setAges()
	c.ownLimits = newOwnLimits(s)
	c.setEngine(&s.Engine, &m)
	if s.Ledger.Archive.Enabled() {
		c.Ledger.Archive = m.secret(&s.Ledger.Archive.SecretRef)
		c.Ledger.Retention = duration(s.Ledger.Retention)
	}
	c.SpecDigest = SpecDigest(td)
	c.TauFilesDigest = TauFilesDigest(c.Paths.SpecsRoot)
	c.Notify = newNotify(&s.Notifications, &m)
	c.Warnings = append(warnings(c, s, &m), agentspec.AnnotationWarnings(td.Annotations)...)
	return c, nil
}

// Digest returns the Config.Digest of a resource that has the CRD's defaults.
func Digest(td *v1alpha1.TauDaemon) string {
	resource := agentspec.ForDaemon(td)
	// These fields are left out, because a changed digest clears the signal's windows, and sells a
	// position that violates the RiskPolicy.
	resource.Spec.Notifications = v1alpha1.NotificationsSpec{}
	resource.Spec.Ledger = v1alpha1.LedgerSpec{}
	resource.Spec.Risk.Rules = nil // the boot record has their text
	// For the same reason, an absent holding limit has the spelling that stored ledgers have.
	risk := &resource.Spec.Risk
	risk.MaxPositionTicks = cmp.Or(risk.MaxPositionTicks, new(int32(agentspec.MostHoldingTicks)))
	return digestOf(resource)
}

// SpecDigest is like Digest, but covers all that a daemon on a host reads from its manifest: also the
// notifications, a program's variables, and what a pod gets through its Lease.
func SpecDigest(td *v1alpha1.TauDaemon) string {
	s := &td.Spec
	return digestOf([]any{
		agentspec.ForDaemon(td), agentspec.Strategy(s).Program, s.OnStop, s.LogLevel, s.Ledger.Retention, s.Suspend,
	})
}

// sourcesDigest returns Oracle.Digest, which is the same on a host and in a pod.
func sourcesDigest(td *v1alpha1.TauDaemon) string {
	oracle := agentspec.ForDaemon(td).Spec.Oracle
	return digestOf(v1alpha1.OracleSpec{Exchanges: oracle.Exchanges, Sources: oracle.Sources})
}

// strategyDigest returns core.StrategyParams.Digest. It covers the settings in which a typo can leave
// the strategy without a response. It is short, because every record with books repeats it.
func strategyDigest(c *Config) string {
	s := c.Resource.Spec.Strategy
	return digestOf([]any{s.HTTP, s.Program, c.Strategy.Env, s.Inbox, s.Candles, s.Series, s.History, s.Timeout})[:16]
}

// HasStrategy reports whether c's strategy has that core.StrategyParams.Digest, on a host or in a pod.
func (c *Config) HasStrategy(digest string) bool {
	inPod := *c
	inPod.Strategy.Env = nil // The pod's own container has these variables.
	return digest == c.Params.Strategy.Digest || digest == strategyDigest(&inPod)
}

func digestOf(value any) string {
	canonical, err := json.Marshal(value)
	if err != nil {
		panic(err) // a resource was read from JSON
	}
	return fmt.Sprintf("%x", sha256.Sum256(canonical))
}

func newStrategy(t *v1alpha1.StrategySpec, m *Machine, deadline time.Duration) Strategy {
	if t.Signal != nil {
		return Strategy{}
	}
	s := Strategy{Every: int64(t.Every), Timeout: cmp.Or(duration(t.Timeout), deadline/2), History: int64(t.History)}
	s.Unconfined = m.UnconfinedStrategy
	s.AllowNetwork = m.AllowNetwork
	switch {
	case t.HTTP != nil:
		s.HTTP = t.HTTP.URL
		s.HTTPToken = m.secret(t.HTTP.SecretRef).File(credential.Token)
	case t.Program != nil && !m.Admitted && len(t.Program.Command) > 0:
		s.Exec = t.Program.Command
		s.Dir = m.Dir
		for _, v := range t.Program.Env {
			s.Env = append(s.Env, v.Name+"="+v.Value)
		}
	case t.Program != nil:
		s.HTTP = "http://" + cmp.Or(m.StrategyAddress, "127.0.0.1:"+strconv.Itoa(agentspec.StrategyPort))
		s.Image = t.Program.Image
	case t.Inbox != nil:
		s.Inbox = &Inbox{Listen: m.InboxListen, Token: m.secret(&t.Inbox.SecretRef).File(credential.Token)}
	}
	return s
}

func (c *Config) setEngine(s *v1alpha1.EngineSpec, m *Machine) {
	c.Engine = Engine{
		Type:          EngineType(strings.ToLower(string(s.Type))),
		StartDeadline: m.TauStartDeadline,
		BinaryField:   cmp.Or(m.TauBinKey, "--tau-bin"),
		RootField:     "--tau-root",
	}
	t := s.Tau
	if t == nil {
		return
	}
	c.Engine.FileProtocol = t.Protocol == v1alpha1.ProtocolFile
	c.Engine.KernelOnly = t.Runs == v1alpha1.RunsKernel
	c.Engine.InPod = m.Admitted
	c.Engine.MemoryLimit = m.MemoryLimit
	c.Paths.TauBin = cmp.Or(m.TauBin, t.Path)
	c.Paths.TauRoot = m.TauRoot
	if m.TauBin == "" {
		c.Engine.BinaryField = "spec.engine.tau.path"
	}
	switch {
	case m.Admitted && t.Image != "":
		c.Engine.RootField = "spec.engine.tau.image"
	case m.Admitted:
		c.Engine.RootField = "spec.engine.tau.claimName"
	}
}

// warnings returns the settings that do not have the effect that the user may expect.
func warnings(c *Config, s *v1alpha1.TauDaemonSpec, m *Machine) (all []string) {
	if !slices.ContainsFunc(c.Oracle.Sources, func(s Source) bool { return s.Simulated == nil }) {
		all = append(all, "spec.oracle: all prices are simulated; set exchanges or sources for a real market")
	}
	all = append(all, agentspec.RuleWarnings(s)...)
	if c.Mode != ModeLive {
		all = append(all, paperWarnings(c)...)
	}
	if m.Admitted {
		return all
	}
	if c.Strategy.Image != "" {
		all = append(all, "spec.strategy.program: only a cluster starts an image; set command, "+
			"or serve the strategy at "+c.Strategy.HTTP)
	}
	if c.Engine.Type == EngineEmbedded && m.TauBin+m.TauRoot != "" {
		all = append(all, "spec.engine.type is Embedded, so --tau-bin and --tau-root are not used")
	}
	if s.Ledger.Retention != "" && !s.Ledger.Archive.Enabled() {
		all = append(all, "spec.ledger.retention: outside a cluster, nothing is deleted without spec.ledger.archive")
	}
	if s.Suspend {
		all = append(all, "spec.suspend: the agent buys nothing, and taud run starts it only to guard a position")
	}
	return all
}

// paperWarnings returns the settings of the simulated venue with which no buy can fill.
func paperWarnings(c *Config) (all []string) {
	paper := &c.Venue.Paper
	if limit := c.Params.Costs.SlippageBps; paper.SlippageBps > limit {
		all = append(all, fmt.Sprintf("spec.venue.paper.slippageBps: %d is above spec.economics.slippageBpsLimit, "+
			"which is %d, so every buy is rejected", paper.SlippageBps, limit))
	}
	return all
}

// OrderLife returns the time to live of a tick's order.
func (t *Tick) OrderLife() time.Duration { return min(max(t.Interval, t.Deadline), 2*t.Deadline) }

// duration returns d in whole milliseconds, the resolution of the ledger.
func duration(d v1alpha1.Duration) time.Duration { return d.Value().Truncate(time.Millisecond) }

// amount returns the exact value of d, which agentspec.Validate has accepted. It is 0 if d is
// absent.
func amount(d v1alpha1.Decimal) fixed.Value {
	v, _ := fixed.Parse(string(cmp.Or(d, "0")))
	return v
}

// optional returns the value of an optional field, or 0 if it is absent.
func optional(n *int32) int64 {
	if n == nil {
		return 0
	}
	return int64(*n)
}

// ReportLife is agentspec.ReportLife for this configuration.
func (c *Config) ReportLife() time.Duration {
	return agentspec.ReportLife(c.Report.LeaseDuration, c.Tick.Deadline)
}
