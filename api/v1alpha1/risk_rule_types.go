package v1alpha1

// RuleEffect is what a rule does while it fires.
//
// +kubebuilder:validation:Enum=Block;Exit
type RuleEffect string

// The effects of a rule.
const (
	// RuleBlock blocks buys.
	RuleBlock RuleEffect = "Block"
	// RuleExit blocks buys, and sells the position.
	RuleExit RuleEffect = "Exit"
)

// Rule is a rule of the agent's owner. See docs/trading/rules.md.
//
// +kubebuilder:validation:XValidation:rule="has(self.when) != has(self.tau)",message="must set exactly one of when and tau"
// +kubebuilder:validation:XValidation:rule="!(has(self.tau) && has(self.__for__))",message="for needs when; in tau, read the fact within(OUTPUT, DURATION)"
type Rule struct {
	// name identifies the rule in messages whenever it blocks a buy or sells, such as two-losses.
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	Name string `json:"name"`

	// when is the condition under which the rule applies. For example, "lost and count(lost,
	// since(won)) >= 2" is true when a trade loses for at least the second time in a row. Set
	// either when or tau.
	//
	// To test the rule, write "when: |", and add a line such as "# example: lost -> allowed, 1h lost
	// -> blocked" to that block. A rule that fails an example is invalid, and the agent then buys
	// nothing. An example outside the block is a YAML comment, which never reaches the cluster.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=2048
	// +optional
	When string `json:"when,omitempty"`

	// for is how long the rule goes on applying after its condition in the field when was last
	// true, such as 90m or 10d, and at most 366d. By default, the rule applies only while the
	// condition is true.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=24
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h|d))+$') && self.matches('[1-9]')",message="must be a duration above 0 with a unit (ms, s, m, h or d) and without spaces, such as 90m or 10d"
	// +optional
	For string `json:"for,omitempty"`

	// tau is the rule's condition written as a Tau spec, as an alternative to the field when. Each
	// input of the spec is a yes-or-no fact about the agent, such as lost, which you give as the
	// input's file name. The rule applies while the spec's output named ofire is 1. A comment that
	// begins with "# example:" tests the rule, as in the field when.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=4096
	// +optional
	Tau string `json:"tau,omitempty"`

	// then selects what happens while the rule applies. With Block, the default, the agent buys
	// nothing. With Exit, it also sells its position.
	// +optional
	Then RuleEffect `json:"then,omitempty"`
}
