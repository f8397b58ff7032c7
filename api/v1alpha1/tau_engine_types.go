package v1alpha1

// EngineType selects the engine that runs the specs.
//
// +kubebuilder:validation:Enum=Embedded;Tau;Both
type EngineType string

const (
	// EngineEmbedded runs the specs in the daemon's built-in evaluator for a subset of the Tau
	// language.
	EngineEmbedded EngineType = "Embedded"
	// EngineTau runs them in the user's own Tau binary.
	EngineTau EngineType = "Tau"
	// EngineBoth runs them in both engines, and the binary decides. A disagreement causes a quarantine
	// that needs a manual release.
	EngineBoth EngineType = "Both"
)

// EngineSpec configures the engine that runs the specs.
//
// +kubebuilder:validation:XValidation:rule="!has(self.type) || self.type == 'Embedded' || has(self.tau)",fieldPath=".tau",messageExpression="'is required with engine.type ' + self.type + ': the image or the claim that holds the Tau binary, which this project may not ship'"
// +kubebuilder:validation:XValidation:rule="!has(self.type) || self.type != 'Embedded' || !has(self.tau)",fieldPath=".tau",message="is not used with engine.type Embedded: set type to Tau or Both, or remove tau"
type EngineSpec struct {
	// type selects what runs the Tau specs. Embedded is the daemon's built-in engine, and needs no
	// setup. Tau uses your own Tau binary, which you provide in engine.tau. Both runs the two side
	// by side, and quarantines the agent if they disagree. Default: Embedded.
	// +kubebuilder:default=Embedded
	// +optional
	Type EngineType `json:"type,omitempty"`

	// tau says where your own Tau binary is, if engine.type is Tau or Both. You provide the binary
	// in an image or on a volume, which the operator mounts at /opt/tau. Unless the binary is
	// static, include its dynamic loader and shared libraries, at their usual paths. Tau's licence
	// restricts use for profit. For the setup, see docs/trust/tau-binary.md.
	// +optional
	Tau *TauBinarySpec `json:"tau,omitempty"`

	// specs replaces the Tau specs that come with the daemon by your own files, or adds rules that
	// block buys. By default, the agent runs the specs that come with the daemon.
	// +optional
	Specs *SpecsSource `json:"specs,omitempty"`
}

// TauProtocol selects how the daemon communicates with the Tau binary.
//
// +kubebuilder:validation:Enum=Session;File
type TauProtocol string

const (
	// ProtocolSession keeps one process per spec and communicates over named pipes, one line per
	// stream per tick.
	ProtocolSession TauProtocol = "Session"
	// ProtocolFile starts one process per spec per tick and communicates through files.
	ProtocolFile TauProtocol = "File"
)

// TauRuns selects which specs the binary runs.
//
// +kubebuilder:validation:Enum=All;Kernel
type TauRuns string

const (
	// RunsAll runs the kernel and the eight supporting specs in the binary.
	RunsAll TauRuns = "All"
	// RunsKernel runs only the kernel in the binary; the embedded engine runs the others.
	RunsKernel TauRuns = "Kernel"
)

// TauBinarySpec locates your Tau binary and configures how it runs. The binary, its loader and its
// libraries must be readable and executable by all users. In a pod with a Secret, the operator's
// settings must allow the image or claim.
// +kubebuilder:validation:XValidation:rule="has(self.image) != has(self.claimName)",message="must set exactly one of image and claimName"
type TauBinarySpec struct {
	// image is a container image with the Tau binary, its loader and its libraries. The operator
	// mounts it as a read-only image volume, which needs Kubernetes 1.35 or later and a container
	// runtime that supports such volumes. A node pulls the image only if it has no copy. Pin the
	// image by digest, so that the binary can't change unnoticed.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^\S*$')`,message="must be an image without spaces, such as registry.example/name:1"
	// +optional
	Image string `json:"image,omitempty"`

	// claimName names a PersistentVolumeClaim in the same namespace that holds the Tau binary, its
	// loader and its libraries. Use it instead of image. The volume is mounted read-only.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')",message="must be a valid object name: lowercase letters and digits, with '-' or '.' between them"
	// +optional
	ClaimName string `json:"claimName,omitempty"`

	// path is the absolute path of the binary in the image or volume. Symbolic links resolve inside
	// the image or volume. It must be the ELF file, not a wrapper script. Default: /usr/bin/tau.
	// +kubebuilder:default="/usr/bin/tau"
	// +kubebuilder:validation:MaxLength=256
	// +kubebuilder:validation:XValidation:rule="self.matches('^(/[^/[:cntrl:]]+)+$') && !self.split('/').exists(part, part == '.' || part == '..')",message="must be an absolute path of a file, such as /usr/bin/tau, without . and .."
	// +optional
	Path string `json:"path,omitempty"`

	// protocol selects how the daemon runs the Tau binary. Session keeps one process running for
	// each spec. File starts new processes at each tick, which takes seconds.
	//
	// The choice sets a minimum for tick.interval and tick.deadline. If the binary runs only the
	// kernel, the minimum is 200ms with Session and 5s with File. If it runs all specs, the minimum
	// is 1s with Session and 30s with File. Default: Session.
	// +kubebuilder:default=Session
	// +optional
	Protocol TauProtocol `json:"protocol,omitempty"`

	// runs selects which specs the Tau binary runs. With Kernel, it runs only the spec that decides
	// when to buy and sell, and the built-in engine runs the other eight. With All, it runs all
	// nine, which is about ten times the work. Unless you set pod.resources, the pod gets extra
	// memory for the binary, and requests 500m of CPU. Default: Kernel.
	// +kubebuilder:default=Kernel
	// +optional
	Runs TauRuns `json:"runs,omitempty"`
}

// SpecsSource locates your own specs.
type SpecsSource struct {
	// configMapRef names a ConfigMap in the same namespace, whose keys are the names of your spec
	// files. The file kernel.tau replaces the kernel. The files 01_profit_witness.tau to
	// 08_exit_adapter.tau replace the specs of the same names. Any other .tau file must have an
	// output named ofire, and is a rule that blocks buys while that output is 1. A rule must pass
	// the examples in its comments, and the other specs can't have examples. Other keys are rejected.
	//
	// The operator notices an edit within a minute, and replaces the pod. If a spec is invalid, the
	// pod does not get it, and the agent becomes Stalled with the reason InvalidConfig. In mode
	// Live, a Job must first prove that the replaced specs are safe, which the condition
	// SpecsProven shows. A rule needs no such proof.
	ConfigMapRef ConfigMapReference `json:"configMapRef"`
}
