package v1alpha1

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	// ProblemGrace is how long a problem must last before it changes an agent's health.
	ProblemGrace = 2 * time.Minute
	// MaxProblems bounds the list of problems.
	MaxProblems = 8
)

// ReasonMarketNotListed (Ready, Healthy, CanBuy): the venue, the source of the candles or too many
// price sources lack the market.
const ReasonMarketNotListed = "MarketNotListed"

// Problem is one way in which a running daemon does not work. No decision depends on it.
type Problem struct {
	// code names the problem, such as SellNotPermitted. The codes are explained in
	// docs/reference/codes.md.
	Code string `json:"code"`
	// since is when the problem began.
	Since metav1.Time `json:"since"`
	// message describes the problem in the daemon's own words.
	// +optional
	Message string `json:"message,omitempty"`
	// detail is the last error. It may quote an exchange, a strategy or the sender of a webhook.
	// +optional
	Detail string `json:"detail,omitempty"`
	// needsFix is true if a setting, a Secret or the strategy is wrong. Of the problems in this list, only
	// such a one makes the agent Stalled.
	// +optional
	NeedsFix bool `json:"needsFix,omitempty"`
	// endangers is true if the position may not be sold in time because of the problem.
	// +optional
	Endangers bool `json:"endangers,omitempty"`
}

// String returns the message and the detail.
func (p *Problem) String() string { return withDetail(p.Message, p.Detail) }

// Problem returns the first problem that has one of the codes, or nil.
func (r *Report) Problem(codes ...string) *Problem {
	if i := slices.IndexFunc(r.Problems, func(p Problem) bool { return slices.Contains(codes, p.Code) }); i >= 0 {
		return &r.Problems[i]
	}
	return nil
}

// NoSignals returns why the strategy gives no signals that can buy, or nil.
func (r *Report) NoSignals() *Problem {
	return r.Problem(ReasonStrategyDown, ReasonNoCandles, ReasonCandlesLate, ReasonMarketNotListed)
}

// needsFixFor reports whether a problem that needs a fix has lasted that long, on the daemon's clock.
func (r *Report) needsFixFor(least time.Duration) bool {
	return slices.ContainsFunc(r.Problems, func(p Problem) bool {
		return p.NeedsFix && max(r.Time().Sub(p.Since.Time), 0) >= least
	})
}

// FaultReason returns the reason that a status shows for the code of a fault. The ledger calls the
// drawdown limit RiskHalted, which reads like the state Halted, in which an agent does not sell.
func FaultReason(code string) string {
	if code == "RiskHalted" {
		return "MaxDrawdown"
	}
	return code
}
