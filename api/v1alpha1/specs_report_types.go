package v1alpha1

// SpecsReport identifies the kernel, the eight supporting specs and the rule files that a daemon runs.
type SpecsReport struct {
	// digest is a hash of all nine specs, in 16 hex digits. To see whether the agent runs your
	// files, compare it with the digest that taud check prints for them. It does not cover rule
	// files.
	Digest string `json:"digest"`
	// bundled is true if the agent runs the nine specs that come with the daemon, unchanged.
	Bundled bool `json:"bundled"`
	// ruleFileCount is the number of rule files in force, which are your own safety specs. Only 0
	// means that there are none. If the field is absent, the daemon has not reported its rule
	// files.
	// +optional
	RuleFileCount *int32 `json:"ruleFileCount,omitempty"`
	// ruleFiles lists the rule files in force. The list is complete whenever ruleFileCount is
	// present.
	// +listType=atomic
	// +optional
	RuleFiles []RuleFile `json:"ruleFiles,omitempty"`
}

// RuleFile identifies a rule file.
type RuleFile struct {
	// name is the file's name, such as two_losses.tau.
	Name string `json:"name"`
	// sha256 is the hash of the file in 64 hex digits, as sha256sum prints it.
	SHA256 string `json:"sha256"`
}
