package controlcmd

import (
	"fmt"
	"strconv"
	"strings"
)

// Reduction is the argument of Reduce.
type Reduction struct {
	// KeepPercent is how much of the bought quantity to keep, from 1 to 99.
	KeepPercent int
	// EntryTick is the tick of the position's buy. It keeps a command that arrives late, or again,
	// from selling a later position.
	EntryTick int64
}

const reductionFormat = "keep=%d%% entry=%d"

// String returns a text such as "keep=50% entry=4711".
func (r Reduction) String() string { return fmt.Sprintf(reductionFormat, r.KeepPercent, r.EntryTick) }

// ParseReduction reads what Reduction.String returns.
// It returns an error for any other text, a share outside 1 to 99 %, or a tick below 1.
func ParseReduction(text string) (r Reduction, _ error) {
	_, err := fmt.Sscanf(text, reductionFormat, &r.KeepPercent, &r.EntryTick)
	inRange := isPart(r.KeepPercent) && r.EntryTick > 0
	if err != nil || !inRange || r.String() != text {
		return Reduction{}, fmt.Errorf("expected 1%% to 99%% to keep and the tick of the buy, "+
			"such as keep=50%% entry=4711, found %q", text)
	}
	return r, nil
}

// ParseKeep reads the flag --keep, such as "50%". It requires the percent sign, because a user may
// mean a bare number as a quantity of coins.
// It returns an error unless text is a whole percentage from 1% to 99%.
func ParseKeep(text string) (percent int, _ error) {
	number, hasSign := strings.CutSuffix(text, "%")
	percent, err := strconv.Atoi(number)
	if err != nil || !hasSign || !isPart(percent) {
		return 0, fmt.Errorf("--keep must be a whole percentage from 1%% to 99%%, got %q. "+
			"For example, --keep 75%% sells a quarter of what was bought. To sell everything, use flatten", text)
	}
	return percent, nil
}

func isPart(percent int) bool { return percent >= 1 && percent <= 99 }

// NoReason is what the ledger records for a halt whose user has given no reason.
const NoReason = "ordered by the user"
