package desired

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	applycore "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// digestDigits is the length of the digest in a ConfigMap's name, in hex digits.
const digestDigits = 10

// scale of the amounts in taud.toml: they are integers of 1e-9 units, as in package fixed.
const scale = 1_000_000_000

// Agent is a rendered spec: a configuration, and the pod template that mounts it.
type Agent struct {
	ConfigMap *applycore.ConfigMapApplyConfiguration
	Template  *Template
	// Config is the rendered configuration as the daemon will read it.
	Config *config.Config
}

// Render returns the configuration and the pod template for a spec. specs are the Tau specs to
// mount, by file name. The result has passed validation by package config. An error lists the
// spec's problems, one per line; no part of that spec may then reach a pod.
func Render(td *v1alpha1.TauDaemon, settings Settings, specs map[string]string) (*Agent, error) {
	if settings.Image == "" && td.Spec.Pod.Image == "" {
		return nil, errors.New("spec.pod.image: expected an image, since the operator was started without a default one")
	}
	secrets, err := secretsOf(&td.Spec)
	if err != nil {
		return nil, err
	}
	if err := checkPod(td, secrets); err != nil {
		return nil, err
	}
	data := specsOf(td, specs)
	file, err := configFileOf(td, kernelOf(data))
	if err != nil {
		return nil, err
	}
	rendered, err := config.Marshal(file)
	if err != nil {
		return nil, err
	}
	accepted, err := config.Parse(ConfigDir+"/"+configFile, rendered)
	if err != nil {
		return nil, inSpec(&file, err)
	}
	data[configFile] = string(rendered)
	if settings.CABundle != "" {
		data[operatorsFile] = settings.CABundle
	}
	configMap := buildConfigMap(td, data)
	template, err := buildTemplate(td, &settings, secrets, *configMap.Name)
	if err != nil {
		return nil, err
	}
	return &Agent{ConfigMap: configMap, Template: template, Config: accepted}, nil
}

// buildConfigMap returns an immutable ConfigMap that is named by a digest of its content, so the
// configuration of a running pod never changes.
func buildConfigMap(td *v1alpha1.TauDaemon, data map[string]string) *applycore.ConfigMapApplyConfiguration {
	h := sha256.New()
	for _, file := range slices.Sorted(maps.Keys(data)) {
		// The length prefix makes the encoding of a set of files unambiguous.
		fmt.Fprintf(h, "%s %d\n%s", file, len(data[file]), data[file])
	}
	name := ChildName(td.Name) + "-" + hex.EncodeToString(h.Sum(nil))[:digestDigits]
	return applycore.ConfigMap(name, td.Namespace).
		WithLabels(Labels(td.Name)).
		WithOwnerReferences(owner(td)).
		WithImmutable(true).
		WithData(data)
}

// configFileOf returns the spec as taud.toml. It starts from the defaults of package config, which
// match those of the schema.
//
// onStop, updatePolicy, logLevel and the ledger's retention and volume are not in the file: they
// change without a restart of the pod.
func configFileOf(td *v1alpha1.TauDaemon, kernel string) (config.File, error) {
	s, e, a := &td.Spec, Effective(td), amounts{}
	f := config.DefaultFile()
	f.Daemon = config.DaemonTable{
		Name:                 td.Namespace + "/" + td.Name,
		Mode:                 strings.ToLower(string(s.Mode)),
		TickPeriodMS:         milliseconds(e.Tick.Deadline),
		QuarantineClearTicks: int64(s.Quarantine.ClearTicks),
	}
	f.Tick = config.TickTable{IntervalMS: milliseconds(s.Tick.Interval), FailHoldTicks: int64(s.Quarantine.FailHoldTicks)}
	f.Paths.KernelSpec = ConfigDir + "/" + kernel
	f.Paths.KernelInputs = DataDir + "/run/inputs"
	f.Paths.KernelOutputs = DataDir + "/run/outputs"
	f.Paths.SpecsRoot = ConfigDir
	f.Paths.DataDir = DataDir
	f.Paths.LedgerDir = LedgerDir + "/" + LedgerFolder(td)
	f.Engine.Type = strings.ToLower(string(s.Engine.Type))
	if t := s.Engine.Tau; t != nil {
		f.Paths.TauRoot, f.Paths.TauBin, f.Engine.RootField = binaryDir, t.Path, "claimName"
		if t.Image != "" {
			f.Engine.RootField = "image"
		}
		f.Engine.Protocol = strings.ToLower(string(t.Protocol))
		f.Engine.Specs = strings.ToLower(string(t.Runs))
	}
	f.Quarantine.Release = strings.ToLower(string(s.Quarantine.Release))

	held := milliseconds(e.Oracle.MaxAgeHeld)
	f.Oracle.MaxAgeMS, f.Oracle.MaxAgeHeldMS = milliseconds(s.Oracle.MaxAge), &held
	f.Oracle.MinQuorum = int64(e.Oracle.MinQuorum)
	f.Oracle.ToleranceBps = int64(s.Oracle.ToleranceBps)
	f.Oracle.MaxMoveBps = int64(s.Oracle.MaxMoveBps)
	f.Oracle.MaxSkewMS = milliseconds(s.Oracle.MaxSkew)
	f.Oracle.Sources = sourceTables(s, &a)

	f.Economics.Scale = scale
	orDefault(&f.Economics.FeeBpsBuy, s.Economics.FeeBpsBuy)
	orDefault(&f.Economics.FeeBpsSell, s.Economics.FeeBpsSell)
	orDefault(&f.Economics.SlippageBpsLimit, s.Economics.SlippageBpsLimit)
	orDefault(&f.Economics.BurnShareBps, s.Economics.BurnShareBps)
	a.set(&f.Economics.GasUnitCost, "economics.gasUnitCost", s.Economics.GasUnitCost)
	a.set(&f.Economics.TradeQty, "economics.tradeQuantity", s.Economics.TradeQuantity)
	a.set(&f.Economics.MinProfit, "economics.minProfit", s.Economics.MinProfit)

	setStrategy(&f, s.Strategy, &a)
	setRisk(&f, &s.Risk, &e.Risk, &a)
	f.Venue = venueTable(s, &a)

	f.Report.LeaseDurationMS = milliseconds(e.Lease.Duration)
	f.Report.IntervalMS = f.Report.LeaseDurationMS / reportsPerLease
	f.Report.OnLeaseRisk = strings.ToLower(string(s.Lease.OnRisk))
	f.Report.Listen = fmt.Sprintf(":%d", HTTPPort)
	return f, a.err
}

var (
	fileAndLine = regexp.MustCompile(`(?m)^` + ConfigDir + `/` + configFile + `(:[0-9]+)?: `)
	fileKey     = regexp.MustCompile(`[a-z_0-9]+([.][a-z_0-9]+(\[[0-9]+\])?)+`)
	fileIndex   = regexp.MustCompile(`\[[0-9]+\]`)
)

// inSpec rewrites validation errors of a rendered file for users who only see the resource. It
// replaces the file's keys with the spec's field paths, and a source's index with its name.
func inSpec(f *config.File, faults error) error {
	text := fileAndLine.ReplaceAllLiteralString(faults.Error(), "")
	return errors.New(fileKey.ReplaceAllStringFunc(text, func(key string) string {
		field := config.InResource(fileIndex.ReplaceAllLiteralString(key, "[]"))
		if field == "" {
			return key
		}
		for i := range f.Oracle.Sources {
			if strings.Contains(key, fmt.Sprintf("[%d]", i)) {
				field = strings.Replace(field, "[]", "["+f.Oracle.Sources[i].Name+"]", 1)
			}
		}
		if strings.HasSuffix(key, "_ms") {
			field += " (ms)"
		}
		return "spec." + field
	}))
}

// reportsPerLease is how often the daemon reports per lease duration. Changes of health and
// quarantine are reported immediately.
const reportsPerLease = 3

func setRisk(f *config.File, r *v1alpha1.RiskSpec, e *v1alpha1.EffectiveRisk, a *amounts) {
	orDefault(&f.Cooldown.Ticks, r.CooldownTicks)
	f.Cooldown.Enabled = f.Cooldown.Ticks > 0
	f.Risk.MaxPositionQty = new(config.Scaled)
	a.set(f.Risk.MaxPositionQty, "risk.maxPositionQuantity", e.MaxPositionQuantity)
	f.Risk.MaxPositionTicks = int64(e.MaxPositionTicks)
	f.Risk.MaxDrawdownBps = int64(e.MaxDrawdownBps)
	orDefault(&f.Risk.MaxTripsPerDay, r.MaxTripsPerDay)
	orDefault(&f.Risk.MaxDailyLossBps, r.MaxDailyLossBps)
	orDefault(&f.Risk.StopLossBps, r.StopLossBps)
	orDefault(&f.Risk.TrailingStopBps, r.TrailingStopBps)
	orDefault(&f.Risk.TakeProfitBps, r.TakeProfitBps)
	orDefault(&f.Risk.EmergencySlippageBps, r.EmergencySlippageBps)
	if h := r.TradingHours; h != nil {
		f.TradingHours = &config.TradingHoursTable{From: h.From, To: h.To, TimeZone: h.TimeZone}
		for _, day := range h.Days {
			f.TradingHours.Days = append(f.TradingHours.Days, string(day))
		}
	}
}

// amounts converts decimals exactly, and keeps the first error.
type amounts struct{ err error }

// set converts d, or keeps the default if d is empty.
func (a *amounts) set(to *config.Scaled, field string, d v1alpha1.Decimal) {
	if d == "" {
		return
	}
	v, err := fixed.Parse(string(d))
	if err != nil && a.err == nil {
		a.err = fieldError(field, err)
	}
	*to = config.Scaled(v)
}

func orDefault(to *int64, v *int32) {
	if v != nil {
		*to = int64(*v)
	}
}

func milliseconds(d v1alpha1.Duration) int64 { return d.Value().Milliseconds() }
