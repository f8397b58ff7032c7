package config

import (
	"cmp"
	"net"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/sys/suggest"
)

// Machine holds the settings that belong to the machine that runs an agent, and not to the agent.
// Each is a flag of taud: see docs/reference/commands.md. A zero field means the default.
type Machine struct {
	// Admitted reports that an API server has defaulted and validated the resource, as in a pod.
	Admitted bool
	// Dir is the manifest's folder, in which a strategy's program works. It is no flag.
	Dir string
	// NewBudget names an agent, as NAME/MODE-MARKET, that may start a new ledger with fresh loss
	// limits although another ledger with its API key has losses.
	NewBudget string
	// AcceptLimits lists edited limits that apply although they look like percentages, each as
	// FIELD=VALUE.
	AcceptLimits []string
	// UnconfinedStrategy runs the strategy's program without its sandbox.
	UnconfinedStrategy bool
	// AllowNetwork gives that program the network even if its sandbox can't close any port.
	AllowNetwork bool
	// FreezeAtLimit stops a recording once the daily loss limit has blocked a buy.
	FreezeAtLimit bool

	// CommandFlags has no flag. It repeats the --config and --data-dir of taud run: see Config.
	CommandFlags string

	DataDir, SecretsDir string
	// LedgerDir has no flag. Only the operator and the original daemon's TOML file set it: see
	// Folders.
	LedgerDir string
	// StrategyAddress has no flag. The operator sets it to the HOST:PORT of the strategy's pod.
	StrategyAddress string
	// MemoryLimit has no flag. In a pod with a Tau binary it is the container's limit in bytes, and otherwise 0.
	MemoryLimit int64
	// SpecsDir holds the user's specs, and Kernel is the file of the user's kernel.
	SpecsDir, Kernel string
	// SkipRuleFiles leaves out the rule files in SpecsDir. It is no flag: see Config.BadRules.
	SkipRuleFiles bool
	// Listen and InboxListen are empty if the daemon chooses its addresses.
	Listen, InboxListen string
	LogLevel            string

	// TauBin replaces spec.engine.tau.path. TauRoot is the unpacked image that contains it.
	TauBin, TauRoot  string
	TauStartDeadline time.Duration
	// TauBinKey is what errors call TauBin if a TOML file has set it. It is no flag.
	TauBinKey string

	SegmentBytes int64
}

// Defaults of a Machine that do not depend on the manifest's folder.
const (
	DefaultTauStartDeadline = time.Minute
	DefaultSegmentBytes     = 4 << 20
)

// WithDefaults returns m with its defaults filled in. dir is the folder of the manifest.
func (m Machine) WithDefaults(dir string) Machine {
	m.Dir = cmp.Or(m.Dir, dir)
	m.DataDir = cmp.Or(m.DataDir, filepath.Join(dir, "data"))
	m.SecretsDir = cmp.Or(m.SecretsDir, filepath.Join(dir, "secrets"))
	m.TauStartDeadline = cmp.Or(m.TauStartDeadline, DefaultTauStartDeadline)
	m.SegmentBytes = cmp.Or(m.SegmentBytes, DefaultSegmentBytes)
	return m
}

// Folders returns the state folder of an agent, and its ledger's folder. A machine that has a
// LedgerDir serves one agent, whose state folder is the data folder itself.
func (m *Machine) Folders(id agentspec.Identity) (state, ledger string) {
	if m.LedgerDir != "" {
		return m.DataDir, m.LedgerDir
	}
	state = filepath.Join(m.DataDir, id.Path())
	return state, filepath.Join(state, "ledger")
}

// commandFlags returns Config.CommandFlags for an agent of that namespace.
func (m *Machine) commandFlags(namespace string) string {
	if m.Admitted {
		return suggest.Join(suggest.Namespace(namespace))
	}
	return m.CommandFlags
}

// secret returns the folder of a Secret, or "" without one.
func (m *Machine) secret(ref *v1alpha1.SecretReference) credential.Dir {
	if ref == nil {
		return ""
	}
	return credential.Dir(filepath.Join(m.SecretsDir, ref.Name))
}

// buysFile returns the file that records a wallet's daily buys. It is outside the ledger's folder,
// so that a new ledger does not reset the count.
func (m *Machine) buysFile() string { return filepath.Join(m.DataDir, "buys.json") }

// check adds the problems of the flags, and of their combination with the spec.
func (m *Machine) check(s *v1alpha1.TauDaemonSpec, p *agentspec.Problems) {
	for flag, address := range map[string]string{"--listen": m.Listen, "--inbox-listen": m.InboxListen} {
		_, port, _ := net.SplitHostPort(address)
		if _, err := strconv.ParseUint(port, 10, 16); err != nil && address != "" {
			p.Add(flag, "must be an address such as 127.0.0.1:8080 or :8080, got %q", address)
		}
	}
	if m.FreezeAtLimit && (len(s.Oracle.Sources) == 0 || s.Oracle.Sources[0].Replay == nil) {
		p.Add("--freeze-at-limit", "needs recorded prices, but spec.oracle.sources does not begin with a replay")
	}
	fixedPort := m.Listen != "" && !strings.HasSuffix(m.Listen, ":0")
	if agentspec.Strategy(s).Inbox != nil && m.InboxListen == m.Listen && fixedPort {
		p.Add("--inbox-listen", "must differ from --listen, got %q for both", m.Listen)
	}
	if m.TauRoot != "" && m.TauBin != "" && !filepath.IsAbs(m.TauBin) {
		p.Add("--tau-bin", "must be an absolute path inside --tau-root, got %q", m.TauBin)
	}
	if d := m.TauStartDeadline; d < time.Second || d > 2*time.Minute {
		p.Add("--tau-start-deadline", "must be from 1s to 2m, got %v", d)
	}
	// With SkipRuleFiles, this problem is in Config.BadRules, so that it leaves no position unguarded.
	noSpecs := m.SpecsDir == "" && m.Kernel == ""
	if s.Engine.Specs != nil && noSpecs && !m.SkipRuleFiles {
		p.Add("spec.engine.specs",
			"names a ConfigMap, which only the operator can read: put its files in a folder, and set --specs-dir")
	}
	if n := m.SegmentBytes; n < 64<<10 || n > 1<<30 {
		p.Add("--segment-bytes", "must be from %d to %d, got %d", 64<<10, 1<<30, n)
	}
}
