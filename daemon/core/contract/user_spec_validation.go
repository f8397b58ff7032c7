package contract

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/tau"
	"github.com/taudaemon/taudaemon/daemon/tau/lang"
)

// CheckConfigured examines a spec that the user has configured. It returns an error if the text
// means something else in Tau or has an example, or if spec 04 has an invariant that nothing reads.
// Any other output without an effect gets a warning. A spec that can't run at all is left to whoever
// loads it.
//
// Never call it for the specs of a ledger: a position whose specs are refused would be sold.
func (id ID) CheckConfigured(name, text string) (warning string, err error) {
	e, wiring := id.load(name, text)
	if e == nil {
		return "", nil
	}
	if err := refuseExamples(name, text); err != nil {
		return "", err
	}
	info := e.Info()
	var unread, mirrors []string
	for _, o := range lang.Unread(info.Equations, wiring.Outputs()) {
		switch output := shortName(info.Outputs[o].Name); {
		case !info.Equations[o].Mirror:
			unread = append(unread, output)
		case !strings.HasPrefix(output, "om_"):
			mirrors = append(mirrors, output)
		}
	}
	if id != InvariantMonitor {
		return noEffect(name, unread, "read %s in the equation of an output that the daemon uses"), e.CheckPortable()
	}
	remedy := "add %s to " + shortName(info.Outputs[wiring.Outputs()[allAt]].Name) + " with &"
	if len(unread) > 0 {
		err = errors.New(noEffect(name, unread, remedy))
	}
	// "omine[t] = ifresh[t]" may be a mirror or an invariant, and only its author knows which.
	warning = cmp.Or(overridden(name, info, wiring), noEffect(name, mirrors, remedy))
	return warning, errors.Join(e.CheckPortable(), err)
}

// overridden warns if the output all of spec 04 can be 1 while a bundled invariant fails. That shows an
// invariant that was joined with |, and so starts no quarantine when it fails alone.
func overridden(file string, info tau.Info, w *tau.Wiring) string {
	ports := w.Outputs()
	all := &info.Equations[ports[allAt]]
	for _, o := range ports[:allAt] {
		if slices.Contains(all.Reads, o) && !slices.Contains(all.Needs, lang.Need{Output: o, Value: 1}) {
			return fmt.Sprintf("%s: %s can be 1 while an invariant is 0: join the invariants with &, not with |",
				file, shortName(info.Outputs[ports[allAt]].Name))
		}
	}
	return ""
}

// load returns nil if the text can't run as this spec.
func (id ID) load(name, text string) (*tau.Embedded, *tau.Wiring) {
	e, err := tau.NewEmbedded(name, []byte(text))
	if err != nil {
		return nil, nil
	}
	if id == Kernel {
		if b, err := BindKernel(e.Info()); err == nil {
			return e, b.wiring
		}
	} else if b, err := id.Bind(e.Info()); err == nil {
		return e, b.wiring
	}
	return nil, nil
}

// noEffect reports the first few outputs, or returns "" for none. remedy has a %s for their names.
func noEffect(file string, outputs []string, remedy string) string {
	const shown = 4
	names := strings.Join(outputs[:min(len(outputs), shown)], ", ")
	switch {
	case len(outputs) == 0:
		return ""
	case len(outputs) == 1:
		return fmt.Sprintf("%s: the output %s has no effect: "+remedy+", or remove it", file, names, names)
	case len(outputs) > shown:
		names += fmt.Sprintf(" and %d more", len(outputs)-shown)
	}
	return fmt.Sprintf("%s: the outputs %s have no effect: "+remedy+", or remove them", file, names, "them")
}

// refuseExamples returns an error if one of the nine specs has an example, which its author would
// take for a test that passes.
func refuseExamples(name, text string) error {
	for _, c := range rules.Comments(text) {
		if c.IsTest() {
			return fmt.Errorf("%s:%d: this example would never run, because examples belong in a rule file or in "+
				"spec.risk.rules: remove it, and check this spec with taud spec prove", name, c.Line)
		}
	}
	return nil
}
