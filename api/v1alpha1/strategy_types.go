package v1alpha1

import corev1 "k8s.io/api/core/v1"

// StrategySpec names the one source of proposals, and says how it is asked.
//
// +kubebuilder:validation:XValidation:rule="[has(self.signal), has(self.http), has(self.container), has(self.inbox)].exists_one(x, x)",message="needs exactly one of signal, http, container and inbox"
// +kubebuilder:validation:XValidation:rule="!has(self.inbox) || self.every == 1 && self.history == 0 && !has(self.timeout)",message="takes no every, history and timeout with inbox, which is asked nothing: leave them out"
type StrategySpec struct {
	// signal is the built-in example: price band, target, trend and volume.
	// +optional
	Signal *SignalStrategy `json:"signal,omitempty"`

	// http asks a service.
	// +optional
	HTTP *HTTPStrategy `json:"http,omitempty"`

	// container runs your own image beside the daemon, which asks it over localhost. The container
	// gets no Secret and no token.
	// +optional
	Container *ContainerStrategy `json:"container,omitempty"`

	// inbox takes proposals that are pushed, such as TradingView's alerts. The Service NAME-taud
	// has the port inbox for them.
	// +optional
	Inbox *InboxStrategy `json:"inbox,omitempty"`

	// every: the strategy is asked once in so many ticks. Default: 1.
	// +kubebuilder:default=1
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	// +optional
	Every int32 `json:"every,omitempty"`

	// timeout for an answer. If absent, it is half of tick.deadline.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1ms') && duration(self) <= duration('10m')",message="must be from 1ms to 10m"
	// +optional
	Timeout Duration `json:"timeout,omitempty"`

	// history is how many of the last bars the first question has. Set it to your longest window,
	// because most edits restart a strategy's container too. Default: 0.
	// +kubebuilder:default=0
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=10000
	// +optional
	History int32 `json:"history,omitempty"`

	// silentTicks: after so many questions in a row without an answer, a position is sold. 0: never.
	// Default: 0.
	// +kubebuilder:default=0
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1000000
	// +optional
	SilentTicks int32 `json:"silentTicks,omitempty"`
}

// SignalStrategy is the built-in example. Nothing is bought while its windows are filling.
type SignalStrategy struct {
	// bandWindow: ticks of the mean that the price is compared with. Default: 20.
	// +kubebuilder:default=20
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1024
	// +optional
	BandWindow int32 `json:"bandWindow,omitempty"`

	// bandBps: the price is low if it is at least this far below the mean, in basis points. With a
	// negative value, a price up to so far above the mean counts as low too. Default: 50.
	// +kubebuilder:default=50
	// +kubebuilder:validation:Minimum=-5000
	// +kubebuilder:validation:Maximum=5000
	// +optional
	BandBps *int32 `json:"bandBps,omitempty"`

	// targetBps above the entry price at which a position is sold, in basis points. Default: 100.
	// +kubebuilder:default=100
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=100000
	// +optional
	TargetBps *int32 `json:"targetBps,omitempty"`

	// trendWindow: the trend is up if the price is above that of so many ticks ago. 0: always up.
	// Default: 1.
	// +kubebuilder:default=1
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1024
	// +optional
	TrendWindow *int32 `json:"trendWindow,omitempty"`

	// volumeWindow: ticks over which volume is summed. Default: 1.
	// +kubebuilder:default=1
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1024
	// +optional
	VolumeWindow int32 `json:"volumeWindow,omitempty"`

	// minVolume: the volume is high if the sum is at least this. 0: always high. Default: 0.
	// +kubebuilder:default="0"
	// +kubebuilder:validation:XValidation:rule="!self.startsWith('-')",message="must not be negative"
	// +optional
	MinVolume Decimal `json:"minVolume,omitempty"`
}

// HTTPStrategy asks a service: the daemon posts a question and reads the answer.
//
// +kubebuilder:validation:XValidation:rule="!has(self.secretRef) || self.url.startsWith('https://')",fieldPath=".url",message="must be https with secretRef: the token travels with every question"
type HTTPStrategy struct {
	// url that the questions are posted to. With secretRef it must be https.
	// +kubebuilder:validation:MaxLength=2048
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^https?://[^\s]+$')`,message="must begin with https:// or http://, and have no spaces"
	URL string `json:"url"`

	// secretRef: the Secret's key token is sent as the bearer token. Its key allowed-hosts must name
	// the host of url.
	// +optional
	SecretRef *SecretReference `json:"secretRef,omitempty"`
}

// ContainerStrategy is your own image. The environment variable PORT says where on localhost it has
// to listen. The container runs as the daemon's user, with a read-only root. No volume can be
// mounted, so files such as a model belong into the image.
type ContainerStrategy struct {
	// image of the strategy. Name it by digest, so that it can't change under a running agent.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^\S+$')`,message="must be an image without spaces, such as registry.example/name:1"
	Image string `json:"image"`

	// command instead of the image's own entry point.
	// +kubebuilder:validation:MaxItems=64
	// +listType=atomic
	// +optional
	Command []string `json:"command,omitempty"`

	// args instead of the image's own.
	// +kubebuilder:validation:MaxItems=64
	// +listType=atomic
	// +optional
	Args []string `json:"args,omitempty"`

	// env of the container.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:XValidation:rule="!self.exists(v, v.name == 'PORT')",message="must not set PORT: the operator says there where to listen"
	// +listType=map
	// +listMapKey=name
	// +optional
	Env []EnvVar `json:"env,omitempty"`

	// resources of the container. A GPU is a limit, such as nvidia.com/gpu: 1.
	// +optional
	Resources corev1.ResourceRequirements `json:"resources,omitzero"`
}

// InboxStrategy takes proposals that are pushed.
type InboxStrategy struct {
	// secretRef: the Secret's key token must come with each proposal. It stands in the header
	// Authorization, or in the path: /inbox/TOKEN.
	SecretRef SecretReference `json:"secretRef"`
}
