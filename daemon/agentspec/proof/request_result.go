package proof

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
	"github.com/taudaemon/taudaemon/daemon/tau/lang"
	"github.com/taudaemon/taudaemon/specs"
)

const (
	// EnvRequest is the variable in which taud spec gate receives its Request, as JSON.
	EnvRequest = "TAUD_PROOF_REQUEST"
	// EnvProven is the variable in which the operator gives a pod the digest of a proven Request.
	EnvProven = "TAUD_PROVEN"
)

// The bounds of one proof. Beyond them it is Unfinished.
const (
	MaxMemoryBytes = 2 << 30
	MaxDuration    = 30 * time.Minute
)

// Limits are the settings that a proof is made for.
type Limits struct {
	// FailHoldTicks is how long a failure is reported after an anomaly: 2 to 63 ticks. ClearTicks
	// is how many clean ticks end an Auto quarantine, at least 1.
	FailHoldTicks uint64 `json:"fail_hold_ticks"`
	ClearTicks    uint64 `json:"clear_ticks"`
	// CooldownTicks is the pause after a sell: 0 to 1023 ticks. MaxPositionTicks is the longest
	// time from a fill to the exit, at least 1 tick.
	CooldownTicks    uint64 `json:"cooldown_ticks"`
	MaxPositionTicks uint64 `json:"max_position_ticks"`
	// ManualRelease means that every quarantine requires a manual release.
	ManualRelease bool `json:"manual_release,omitempty"`
	// HoldIsProgress makes the liveness monitor, spec 05, count holding a position as progress. See
	// core.Params.
	HoldIsProgress bool `json:"hold_is_progress,omitempty"`
	// Share means that a buy is sized as a share of equity.
	Share bool `json:"share,omitempty"`
}

// Request holds everything that a proof depends on, except the prover's own version.
type Request struct {
	// Specs are the texts of 01 to 08, then the kernel's. As bytes they are encoded in base64, so
	// Kubernetes finds no $(VARIABLE) to expand in them.
	Specs  [contract.Count][]byte `json:"specs"`
	Limits Limits                 `json:"limits"`
}

// JSON returns the value of EnvRequest.
func (r *Request) JSON() string { return string(encode(r)) }

// Digest returns the SHA-256 of the request, in hex.
func (r *Request) Digest() string { return fmt.Sprintf("%x", sha256.Sum256(encode(r))) }

// Bundled reports whether every spec is byte for byte a bundled one. The project's tests prove
// those, so they need no proof at run time.
func (r *Request) Bundled() bool {
	bundled := specs.Bundled()
	for id := range contract.Supporting {
		if string(r.Specs[id]) != bundled[id.File()] {
			return false
		}
	}
	kernel := string(r.Specs[contract.Kernel])
	return kernel == bundled[path.Base(specs.KernelV35)] || kernel == bundled[path.Base(specs.KernelLongHold)]
}

// Edited reports whether a spec differs from its bundled version, ignoring comments and white
// space. The kernel may match either bundled kernel. A text that does not parse counts as edited.
func (r *Request) Edited(id contract.ID) bool {
	own, err := lang.Parse(id.String(), r.Specs[id])
	if err != nil {
		return true
	}
	files := []string{path.Base(specs.KernelV35), path.Base(specs.KernelLongHold)}
	if id != contract.Kernel {
		files = []string{id.File()}
	}
	return !slices.ContainsFunc(files, func(file string) bool {
		bundled, err := lang.Parse(file, []byte(specs.Bundled()[file]))
		return err == nil && bundled.String() == own.String()
	})
}

// Checkable returns an error if spec 01 or 02 is edited. Those read 64-bit numbers, of which the
// prover tries only a few values. Call it before accepting a saved result, because earlier provers
// reported such edits as Proven.
func (r *Request) Checkable() error {
	for _, id := range []contract.ID{contract.ProfitCrossCheck, contract.FreshnessCrossCheck} {
		if r.Edited(id) {
			return fmt.Errorf("not checked: %s is edited, and the prover cannot try every value of its 64-bit inputs: "+
				"remove the file to use the bundled one", id.File())
		}
	}
	return nil
}

// Outcome is how a proof ended. Only Proven allows a Live buy.
type Outcome string

// The outcomes.
const (
	Proven Outcome = "Proven"
	// Refuted: a discipline has a counterexample.
	Refuted Outcome = "Refuted"
	// Vacuous: the properties hold, but the specs never buy, or never do something else that the
	// bundled ones do, and no comment accepts that.
	Vacuous Outcome = "Vacuous"
	// NotChecked: the prover cannot cover these specs, however often it runs.
	NotChecked Outcome = "NotChecked"
	// Unfinished: there is no verdict. Another attempt may reach one.
	Unfinished Outcome = "Unfinished"
)

// Final reports whether o is a verdict, which another attempt would only repeat.
func (o Outcome) Final() bool { return o == Proven || o == Refuted || o == Vacuous || o == NotChecked }

// Result is the response to a Request.
type Result struct {
	// Digest is that of the request, as the prover received it.
	Digest  string  `json:"digest"`
	Outcome Outcome `json:"outcome"`
	// Detail describes the outcome. For Refuted it has the counterexample.
	Detail string `json:"detail"`
}

// maxResultBytes is the size of a container's termination message.
const maxResultBytes = 4096

// JSON encodes the result in at most 4,096 bytes. It drops the end of Detail to fit.
func (r Result) JSON() []byte {
	for detail := r.Detail; len(encode(r)) > maxResultBytes && detail != ""; {
		detail = clip.Bytes(detail, len(detail)*9/10)
		r.Detail = detail + "\n(truncated: taud spec prove prints all of it)"
	}
	return encode(r)
}

// ParseResult decodes the result of the request with that digest. Anything else is Unfinished.
func ParseResult(encoded []byte, digest string) Result {
	var r Result
	if json.Unmarshal(encoded, &r) != nil || r.Digest != digest || !r.Outcome.Final() && r.Outcome != Unfinished {
		return Result{
			Digest:  digest,
			Outcome: Unfinished,
			Detail:  "the prover returned no result for these specs and limits",
		}
	}
	return r
}

func encode(v any) []byte {
	encoded, err := json.Marshal(v)
	if err != nil {
		panic(err) // it holds only texts, integers and booleans
	}
	return encoded
}
