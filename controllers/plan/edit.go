package plan

import (
	"encoding/json"
	"fmt"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
)

// This file says who changed the wanted template: a person, or a new operator. The StatefulSet
// records the inputs of its pod. So every operator gives the same answer, whenever the edit came.
// The record is not in the pod's template, and writing it restarts nothing.

// Inputs has hashes of what a person gives to a pod's template.
type Inputs struct {
	// generation is of the resource's UID and generation.
	generation uint64
	// spec is of the fields that can change a pod.
	spec uint64
	// ownSpecs is of the ConfigMap of spec.engine.specs, or 0.
	ownSpecs uint64
}

// inputsFormat is the form of the annotation desired.AnnotationInputs.
const inputsFormat = "%x %x %x"

func (in Inputs) String() string {
	return fmt.Sprintf(inputsFormat, in.generation, in.spec, in.ownSpecs)
}

// InputsOf returns the inputs of the wanted template.
func InputsOf(td *v1alpha1.TauDaemon, ownSpecs uint64) Inputs {
	s := td.Spec
	s.Suspend, s.OnStop, s.UpdatePolicy, s.LogLevel, s.Ledger = false, "", "", "", v1alpha1.LedgerSpec{}
	return Inputs{generation: Hash(string(td.UID), fmt.Sprint(td.Generation)), spec: HashJSON(s), ownSpecs: ownSpecs}
}

// HashJSON returns a hash of a value that was read from JSON.
func HashJSON(v any) uint64 {
	encoded, err := json.Marshal(v)
	if err != nil {
		panic(err) // the API server sent the value as JSON
	}
	return Hash(string(encoded))
}

// podInputs returns the inputs that the StatefulSet records. Without a record it returns the wanted
// ones: an edit that waits does less harm than a restart that nobody asked for.
func (o *Observed) podInputs() (in Inputs) {
	if o.StatefulSet == nil {
		return o.Inputs
	}
	record := o.StatefulSet.Annotations[desired.AnnotationInputs]
	if _, err := fmt.Sscanf(record, inputsFormat, &in.generation, &in.spec, &in.ownSpecs); err != nil {
		return o.Inputs
	}
	return in
}

// Edited reports whether a person changed the inputs since the pod was made. A new CRD may add a
// default to the spec. That makes no new generation, and is no edit.
func (o *Observed) Edited() bool {
	was, is := o.podInputs(), o.Inputs
	return was.ownSpecs != is.ownSpecs || was.spec != is.spec && was.generation != is.generation
}

// InputsToRecord returns what the StatefulSet records together with template t. The old record
// stays while the old pod does, so an edit remains an edit until it has arrived.
func (o *Observed) InputsToRecord(t *desired.Template) Inputs {
	if o.Wanted != nil && t.Digest == o.Wanted.Template.Digest && !o.outdated() {
		return o.Inputs
	}
	return o.podInputs()
}
