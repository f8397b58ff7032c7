package explain

import (
	"fmt"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
)

// Rule describes why an owner's rule blocks buys.
func Rule(v *rules.Verdict) string {
	because := ""
	if v.Because != "" {
		because = " (" + v.Because + ")"
	}
	if v.Blind && v.Until != 0 {
		return fmt.Sprintf("rule %s blocks buys until %s, "+
			"as its pause may have been running when the ledger was lost", v.Name, minute(v.Until))
	}
	if v.Blind {
		return fmt.Sprintf("rule %s blocks buys and sells nothing, "+
			"as it looks further back than the journal reaches%s", v.Name, because)
	}
	text := fmt.Sprintf("rule %s fired at %s%s", v.Name, minute(v.Since), because)
	if v.Until != 0 {
		// Until is the end of the rule's last timer, and a rule with several may end with an earlier
		// one. It is rounded up, so that the pause is over by then.
		text += " and lasts at most until " + minute(v.Until+59_999)
	}
	return text
}

// ByRule is Reason, except that OwnerRule becomes the name of the rule.
func ByRule(c reason.Code, rule string) string {
	if c == reason.OwnerRule && rule != "" {
		return "rule " + rule
	}
	return Reason(c)
}

// pendingExit returns the reason for a tick's pending exit, with the rule's name if it still fires.
func pendingExit(t *core.Tick) string {
	cause := causeInTick(t.Exit, t)
	if all := t.Facts.Rules; len(all) > 0 && all[0].Exit {
		return Because(cause, all[0].Name)
	}
	return Because(cause, "")
}

func describeRules(all []rules.Verdict) string {
	texts := make([]string, len(all))
	for i := range all {
		texts[i] = Rule(&all[i])
	}
	return strings.Join(texts, ", and ")
}

// minute formats a Unix time in milliseconds, such as "2000-02-24 00:00 UTC". A pure package cannot
// import time, so this is Howard Hinnant's civil_from_days, whose years begin in March.
func minute(ms int64) string {
	const (
		epochDays  = 719_468
		daysPerEra = 146_097
		dayMinutes = 24 * 60
	)
	minutes := (ms + epochDays*dayMinutes*60_000) / 60_000
	era := minutes / dayMinutes / daysPerEra
	dayOfEra := minutes / dayMinutes % daysPerEra
	yearOfEra := (dayOfEra - dayOfEra/1460 + dayOfEra/36_524 - dayOfEra/146_096) / 365
	dayOfYear := dayOfEra - (365*yearOfEra + yearOfEra/4 - yearOfEra/100)
	sinceMarch := (5*dayOfYear + 2) / 153
	year := era*400 + yearOfEra + sinceMarch/10
	month := (sinceMarch+2)%12 + 1
	day := dayOfYear - (153*sinceMarch+2)/5 + 1
	return fmt.Sprintf("%04d-%02d-%02d %02d:%02d UTC", year, month, day, minutes/60%24, minutes%60)
}
