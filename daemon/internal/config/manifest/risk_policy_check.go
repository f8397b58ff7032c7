package manifest

import (
	"fmt"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
)

const policyKind = "RiskPolicy"

// CheckPolicy admits the file's RiskPolicy as an API server would, and judges the TauDaemon against
// it. It returns nil and no error if the file has no policy. The error joins one *agentspec.Error for
// each problem of the policy, or else for each violation.
func (f *File) CheckPolicy() (*v1alpha1.RiskPolicy, error) {
	policy, err := f.policy()
	if policy == nil {
		return nil, err
	}
	td, err := f.Unvalidated()
	if err != nil {
		return nil, err
	}
	// A folder may hold only rule files. Config.CheckPolicy judges the specs once they are read.
	ownSpecs := td.Spec.Engine.Specs != nil && f.Machine.SpecsDir == ""
	return policy, agentspec.Violations(td, ownSpecs, &policy.Spec).Err(f.origin)
}

// CheckPolicy is [File.CheckPolicy] for all agents. It reports each problem once.
func (p *Portfolio) CheckPolicy() error {
	_, err := each(p.Agents, (*File).CheckPolicy)
	return err
}

// policy returns the file's RiskPolicy, or nil. It is admitted once, and not for each setting of a search.
func (f *File) policy() (_ *v1alpha1.RiskPolicy, err error) {
	if f.admittedPolicy == nil {
		f.admittedPolicy, err = f.admitPolicy()
	}
	return f.admittedPolicy, err
}

func (f *File) admitPolicy() (*v1alpha1.RiskPolicy, error) {
	if len(f.policies) == 0 {
		return nil, nil
	}
	if len(f.policies) > 1 {
		return nil, &agentspec.Error{
			File: f.origin.File,
			Line: f.policies[1].Line,
			Message: fmt.Sprintf("expected at most one YAML document of kind %s, found %d",
				policyKind, len(f.policies)),
		}
	}
	document := &File{origin: agentspec.Origin{File: f.origin.File, Lines: map[string]int{}}}
	if err := document.parseDocument(f.policies[0]); err != nil {
		return nil, err
	}
	var problems agentspec.Problems
	riskPolicies.admit(document.object, &problems)
	if err := problems.Err(document.origin); err != nil {
		return nil, err
	}
	policy := &v1alpha1.RiskPolicy{}
	if err := convert(document.object, policy); err != nil {
		return nil, &agentspec.Error{File: f.origin.File, Message: err.Error()}
	}
	return policy, nil
}
