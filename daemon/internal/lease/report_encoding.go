package lease

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/api/version"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
	"github.com/taudaemon/taudaemon/daemon/sys/stored"
)

// daemonVersion is in each report, also in one that continues the report of another version.
var daemonVersion = version.String()

// encode returns the report as JSON of at most v1alpha1.MaxReportBytes. Only texts that are full of
// escaped characters can exceed that. Such a report loses the texts that only explain, and never its
// head, proof, books, losses or codes.
func encode(r v1alpha1.Report) (string, error) {
	r.Message = clip.Bytes(r.Message, v1alpha1.MaxMessageBytes) // On a host, the status shows all of it.
	text, err := marshal(r)
	if err == nil && len(text) > v1alpha1.MaxReportBytes {
		text, err = marshal(withoutExplanations(r))
	}
	if err == nil && len(text) > v1alpha1.MaxReportBytes {
		return "", fmt.Errorf("report: expected at most %d bytes, found %d", v1alpha1.MaxReportBytes, len(text))
	}
	return string(text), err
}

// withoutExplanations returns r without its warnings about the settings and the texts of its lists.
func withoutExplanations(r v1alpha1.Report) v1alpha1.Report {
	r.SettingWarnings = nil
	r.SecretWarning = ""
	r.Blocks = slices.Clone(r.Blocks)
	for i, b := range r.Blocks {
		r.Blocks[i] = v1alpha1.Block{Code: b.Code, Kind: b.Kind}
	}
	r.Problems = slices.Clone(r.Problems)
	for i := range r.Problems {
		r.Problems[i].Message = ""
		r.Problems[i].Detail = ""
	}
	return r
}

func marshal(r v1alpha1.Report) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(r); err != nil {
		return nil, fmt.Errorf("report: %w", err)
	}
	return bytes.TrimSuffix(b.Bytes(), []byte("\n")), nil
}

// urgent reports whether next has a change since the last report sent that the operator or the user
// is waiting for.
func urgent(sent *v1alpha1.Report, next v1alpha1.Report) bool {
	if sent == nil {
		return true
	}
	if (next.Draining || next.Verb.Incident != "" || next.Policy.Restricts()) &&
		next.Position.Quantity != sent.Position.Quantity {
		// The operator waits for the position to be sold before it scales down or allows a
		// deletion. After a kill switch, the user waits for that sale too.
		return true
	}
	if live := next.Preflight != ""; live && sent.Position.Quantity == "0" && next.Position.Quantity != "0" {
		// Until the operator knows of the position, no PodDisruptionBudget protects it.
		return true
	}
	return sent.Phase != next.Phase ||
		// If the daemon crashes, the status must already show which exchange stop is open.
		!reflect.DeepEqual(sent.ExchangeStop, next.ExchangeStop) ||
		sent.Reason != next.Reason ||
		policyChanged(sent.Policy, next.Policy) ||
		sent.Preflight != next.Preflight ||
		sent.Healthy != next.Healthy ||
		sent.Blocked().Code != next.Blocked().Code || // A routine block can wait, like the trade that causes it.
		!slices.EqualFunc(sent.Problems, next.Problems, sameProblem) ||
		sent.HasBlock(v1alpha1.ReasonEngineStarting) != next.HasBlock(v1alpha1.ReasonEngineStarting) ||
		sent.StrategyStarting != next.StrategyStarting ||
		sent.Quarantine.Active != next.Quarantine.Active ||
		sent.Quarantine.Incident != next.Quarantine.Incident ||
		sent.Quarantine.FaultLasts != next.Quarantine.FaultLasts ||
		sent.Quarantine.Release != next.Quarantine.Release ||
		sent.Verb != next.Verb ||
		sent.Approval != next.Approval ||
		!reflect.DeepEqual(sent.BuyRequest, next.BuyRequest) ||
		sent.Draining != next.Draining ||
		sent.ReduceOnly != next.ReduceOnly ||
		sent.BanSerial != next.BanSerial ||
		(sent.UnresolvedOrder == nil) != (next.UnresolvedOrder == nil) && !next.Healthy ||
		next.Draining && sent.OpenIntent != next.OpenIntent
}

// sameProblem ignores the detail, which may differ in every report.
func sameProblem(a, b v1alpha1.Problem) bool {
	return a.Code == b.Code && a.NeedsFix == b.NeedsFix && a.Endangers == b.Endangers
}

// policyChanged ignores the message, which may differ in every report.
func policyChanged(a, b *v1alpha1.PolicyReport) bool {
	if a == nil || b == nil {
		return a != b
	}
	return a.UID != b.UID || a.Generation != b.Generation || a.KillSwitch != b.KillSwitch || a.Incident != b.Incident ||
		a.Verdict != b.Verdict
}

// commandsOf returns the operator's commands, which are empty if there is no annotation.
func commandsOf(annotations map[string]string) (v1alpha1.Commands, error) {
	var c v1alpha1.Commands
	s, ok := annotations[v1alpha1.AnnotationCommands]
	if !ok {
		return c, nil
	}
	if err := stored.Unmarshal([]byte(s), &c); err != nil {
		return v1alpha1.Commands{}, fmt.Errorf("annotation %s: expected commands as JSON, found %.100q: %w",
			v1alpha1.AnnotationCommands, s, err)
	}
	return c, nil
}
