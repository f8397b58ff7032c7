package agentspec

import (
	"regexp"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// The modes of an Identity. A sandbox counts as a mode, because it has a position of its own.
const (
	Paper   = "paper"
	Live    = "live"
	Demo    = "live-demo"
	Testnet = "live-testnet"
)

// EnvLedgerDir is the variable in which the operator names the ledger's folder on a pod's volume.
const EnvLedgerDir = "TAUD_LEDGER_DIR"

// Identity tells agents apart. Each has its own ledger, because a paper position does not exist at
// the venue and a live one must not be lost.
type Identity struct {
	Name string `json:"name"`
	// Mode is Paper, Live, Demo or Testnet.
	Mode   string          `json:"mode"`
	Market v1alpha1.Market `json:"market,omitempty"`
}

// IdentityOf returns the identity of a resource that has the CRD's defaults.
func IdentityOf(td *v1alpha1.TauDaemon) Identity {
	id := Identity{Name: td.Name, Mode: strings.ToLower(string(td.Spec.Mode)), Market: td.Spec.Market}
	if e := td.Spec.Venue.Exchange(); e != nil && e.Sandbox != "" && id.Mode == Live {
		id.Mode += "-" + e.Sandbox.Lower()
	}
	return id
}

// isSimulated reports whether a source's prices are made up or recorded, and so not those of a live market.
func isSimulated(source v1alpha1.OracleSource) bool {
	return source.Simulated != nil || source.Replay != nil
}

// PricesOf returns the kind of an agent's prices. Without any source, the agent gets a simulated one.
func PricesOf(s *v1alpha1.TauDaemonSpec) v1alpha1.PriceKind {
	if len(s.Oracle.Exchanges)+len(s.Oracle.Sources) == 0 || slices.ContainsFunc(s.Oracle.Sources, isSimulated) {
		return v1alpha1.PricesSimulated
	}
	return v1alpha1.PricesReal
}

// HasReplay reports whether a price source plays recorded prices.
func HasReplay(s *v1alpha1.TauDaemonSpec) bool {
	return slices.ContainsFunc(s.Oracle.Sources, func(source v1alpha1.OracleSource) bool {
		return source.Replay != nil
	})
}

// Folder returns the mode and market as the name of a folder, such as paper-ETH-USD. A market is in
// uppercase, so it is never taken for a part of the mode.
func (id Identity) Folder() string {
	if id.Market == "" {
		return id.Mode
	}
	return id.Mode + "-" + strings.ReplaceAll(string(id.Market), "/", "-")
}

// Path returns NAME/FOLDER, which is unique on a host.
func (id Identity) Path() string { return id.Name + "/" + id.Folder() }

var identityPath = regexp.MustCompile(
	`^([a-z0-9][a-z0-9.-]*)/(paper|live|live-demo|live-testnet)(?:-([A-Z0-9.]+-[A-Z0-9.]+))?$`)

// ParseIdentity is the inverse of Path. It reports false if no valid manifest could produce path.
func ParseIdentity(path string) (Identity, bool) {
	parts := identityPath.FindStringSubmatch(path)
	if parts == nil {
		return Identity{}, false
	}
	return Identity{
		Name:   parts[1],
		Mode:   parts[2],
		Market: v1alpha1.Market(strings.Replace(parts[3], "-", "/", 1)),
	}, true
}

// String returns the identity for the user, such as "eth, live, ETH/USD".
func (id Identity) String() string {
	return strings.TrimSuffix(id.Name+", "+id.Mode+", "+string(id.Market), ", ")
}

// Matches reports whether the user's selector is the agent's name, market or Path.
func (id Identity) Matches(selector string) bool {
	return selector == id.Name || selector == id.Path() || strings.EqualFold(selector, string(id.Market))
}

// Conflict returns why the agent can't be in one portfolio with other, or nil. A portfolio's agents
// must share a mode and a quote currency, so that their figures add up, and must differ in name and
// coin.
func (id Identity) Conflict(other Identity) *Error {
	base, quote, _ := strings.Cut(string(id.Market), "/")
	otherBase, otherQuote, _ := strings.Cut(string(other.Market), "/")
	var p Problems
	switch {
	case id.Name == other.Name:
		p.Add("metadata.name", "must differ for each agent of a file, got %q twice", id.Name)
	case id.Mode != other.Mode:
		p.Add("spec.mode", "must be the same for all agents of a file, got %s for %s and %s for %s",
			other.Mode, other.Name, id.Mode, id.Name)
	case base == otherBase:
		p.Add("spec.market", "%s and %s both trade %s, and could sell each other's coins; "+
			"remove one of them, or let it trade another coin", other.Name, id.Name, base)
	case quote != otherQuote:
		p.Add("spec.market", "must have the same quote currency for all agents of a file, got %q and %q",
			other.Market, id.Market)
	default:
		return nil
	}
	return p[0]
}
