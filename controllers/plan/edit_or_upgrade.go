package plan

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
)

// This file attributes a change of the wanted template to a user's edit or to an operator upgrade.
// The StatefulSet records the inputs of its pod, so every operator reaches the same result,
// whenever the edit was made. The record is outside the pod template, so writing it restarts
// nothing.

// Inputs holds hashes of the user's inputs to a pod template. Its String form is the value of the
// annotation desired.AnnotationInputs.
type Inputs struct {
	// generation covers the resource's UID and generation.
	generation uint64
	// spec covers the fields that can change a pod.
	spec uint64
	// files covers the ConfigMaps with the user's specs and with the strategy's files.
	files uint64
	// template is a hash of the digest of the template that was made from them. It is 0 until they are
	// recorded.
	template uint64
	// The others cover parts of the spec, and show what an edit has changed.
	limits, sources, program, url, archive, notifications, pod uint64
}

// fields returns the hashes in the order of the annotation.
func (in *Inputs) fields() []*uint64 {
	return []*uint64{
		&in.generation, &in.spec, &in.files, &in.limits, &in.sources, &in.template,
		&in.program, &in.url, &in.archive, &in.notifications, &in.pod,
	}
}

func (in Inputs) String() string {
	var text []byte
	for _, hash := range in.fields() {
		text = strconv.AppendUint(append(text, ' '), *hash, 16)
	}
	return string(text[1:])
}

// parseInputs is the inverse of String.
func parseInputs(record string) (in Inputs, ok bool) {
	words := strings.Fields(record)
	fields := in.fields()
	if len(words) < len(fields) {
		return Inputs{}, false
	}
	for i := range fields {
		hash, err := strconv.ParseUint(words[i], 16, 64)
		if err != nil {
			return Inputs{}, false
		}
		*fields[i] = hash
	}
	return in, true
}

// InputsOf returns the inputs of the wanted template.
func InputsOf(td *v1alpha1.TauDaemon, files *UserFiles) Inputs {
	s := td.Spec
	s.Suspend = false
	s.OnStop = ""
	s.LogLevel = ""
	s.Ledger = v1alpha1.LedgerSpec{Archive: s.Ledger.Archive}
	strategy := ptr.Deref(s.Strategy, v1alpha1.StrategySpec{})
	// A program can also fail on a shorter history or timeout, or on a series that is gone.
	program := []any{strategy.Program, strategy.History, strategy.Series, strategy.Timeout, files.Script}
	return Inputs{
		generation:    Hash(string(td.UID), fmt.Sprint(td.Generation)),
		spec:          HashJSON(s),
		files:         HashJSON([]any{files.Specs.Own, files.Script}),
		limits:        HashJSON([]any{s.Risk, s.Economics}) ^ specsHash(s.Engine.Specs, files),
		sources:       HashJSON([]any{s.Oracle, s.Market}),
		program:       HashJSON(program),
		url:           Hash(ptr.Deref(strategy.HTTP, v1alpha1.HTTPStrategy{}).URL),
		archive:       HashJSON(s.Ledger.Archive),
		notifications: HashJSON(s.Notifications),
		pod:           HashJSON([]any{s.Pod, s.Tick}),
	}
}

// specsHash returns a hash of spec.engine.specs and its ConfigMap, or 0 without that field. The
// reference counts too, because a ConfigMap that is missing may be meant to have a rule.
func specsHash(specs *v1alpha1.SpecsSource, files *UserFiles) uint64 {
	if specs == nil {
		return 0
	}
	return Hash(specs.ConfigMapRef.Name, strconv.FormatUint(files.Specs.Own, 16))
}

// HashJSON returns a hash of v's JSON encoding. It panics if v cannot be encoded.
func HashJSON(v any) uint64 {
	encoded, err := json.Marshal(v)
	if err != nil {
		panic(err) // the API server sent the value as JSON
	}
	return Hash(string(encoded))
}

// podInputs returns the inputs recorded on the StatefulSet. Without a record it returns the wanted
// ones, because a delayed edit does less harm than an unrequested restart.
func (o *Observed) podInputs() Inputs {
	if in, ok := parseInputs(o.record().GetAnnotations()[desired.AnnotationInputs]); ok {
		return in
	}
	if o.StatefulSet == nil && o.Pod != nil {
		return Inputs{} // only the pod is left, and its limits may be looser than the wanted ones
	}
	return o.Inputs
}

// Edited reports whether the user changed the inputs since the pod was created. A new CRD may add a
// default to the spec; that does not change the generation, and is not an edit.
func (o *Observed) Edited() bool {
	was := o.podInputs()
	is := o.Inputs
	return was.files != is.files || was.spec != is.spec && was.generation != is.generation || o.overtaken()
}

// Installing reports whether the approved template has not been installed completely. The recorded inputs,
// and perhaps the strategy, then still belong to the template before it.
func (o *Observed) Installing() bool {
	recorded := o.podInputs().template
	return recorded != 0 && o.Applied != nil && recorded != Hash(o.Applied.Digest)
}

// overtaken reports whether the next edit came while the approved template was being installed. The inputs
// of the approved template are then unknown, so the spec and its limits count as edited.
func (o *Observed) overtaken() bool {
	return o.Installing() && !o.wantedIsApproved() && !o.SpecSetAside
}

// editedFrom returns the inputs to compare with o.Inputs, to find the parts that the user has changed.
func (o *Observed) editedFrom() Inputs {
	if !o.Edited() {
		return o.Inputs
	}
	return o.podInputs()
}

// limitsWait reports whether the user has edited spec.risk, spec.economics or spec.engine.specs, and
// the current or the next pod lacks that edit. A refused rule waits for an edit too, even if an earlier
// operator accepted it, because it may not do what its author meant.
func (o *Observed) limitsWait() bool {
	if o.RulesRefused || o.SpecSetAside {
		return true
	}
	installed := o.wantedIsApproved() && !o.outdated()
	return !installed && (o.overtaken() || o.editedFrom().limits != o.Inputs.limits)
}

// InputsToRecord returns the inputs to record on the StatefulSet with template t. It keeps the old
// inputs while the old pod exists, so that Edited stays true until the edit has rolled out.
func (o *Observed) InputsToRecord(t *desired.Template) Inputs {
	if o.Wanted != nil && t.Digest == o.Wanted.Template.Digest && !o.outdated() {
		in := o.Inputs
		in.template = Hash(t.Digest)
		return in
	}
	// Without an edit, the hashes are renewed. Otherwise a default that a new CRD has added would count as
	// an edit at the next generation.
	in := o.editedFrom()
	in.template = o.podInputs().template
	return in
}
