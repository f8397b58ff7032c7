package v1alpha1

// StrategySpec selects the single source of proposals, and how it is queried.
//
// +kubebuilder:validation:XValidation:rule="[has(self.signal), has(self.http), has(self.program), has(self.inbox)].exists_one(x, x)",message="must set exactly one of program, http, inbox and signal"
// +kubebuilder:validation:XValidation:rule="!has(self.inbox) || self.every == 1 && self.history == 0 && !has(self.timeout)",message="must not set every, history or timeout with inbox, which is never polled"
// +kubebuilder:validation:XValidation:rule="!has(self.candles) || !has(self.inbox)",fieldPath=".candles",message="must not be set with inbox, which gets no bars"
// +kubebuilder:validation:XValidation:rule="!has(self.candles) || self.candles == 'Sampled' || self.every == 1",fieldPath=".every",message="must be 1 with the candles of an exchange: set tick.interval to the length of a candle"
// +kubebuilder:validation:XValidation:rule="!has(self.series) || has(self.program) || has(self.http)",fieldPath=".series",message="needs program or http: inbox and signal read no candles"
type StrategySpec struct {
	// signal is the built-in example: price band, target, trend and volume.
	// +optional
	Signal *SignalStrategy `json:"signal,omitempty"`

	// http queries an HTTP service.
	// +optional
	HTTP *HTTPStrategy `json:"http,omitempty"`

	// program runs your own program. In a cluster its pod is NAME-strategy-N, which only the daemon
	// may call. The pod gets no Secret and no token, and may open no connection.
	// +optional
	Program *ProgramStrategy `json:"program,omitempty"`

	// inbox receives proposals by webhook, such as TradingView alerts, on the port inbox of the
	// Service NAME-taud.
	// +optional
	Inbox *InboxStrategy `json:"inbox,omitempty"`

	// candles selects the strategy's bars: the closed candles of an exchange, or Sampled from the
	// prices of the ticks. With an exchange, ticks follow its candles. If absent, it is the first of
	// oracle.exchanges that has candles of tick.interval, provided that every is 1, and otherwise
	// Sampled. The built-in signal does not use it.
	// +optional
	Candles CandleSource `json:"candles,omitempty"`

	// every is the number of ticks between two requests to the strategy. Default: 1.
	// +kubebuilder:default=1
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	// +optional
	Every int32 `json:"every,omitempty"`

	// timeout is how long a tick waits for the strategy's response. If absent, it is half of
	// tick.deadline. With an exchange's candles, a response that takes up to a minute still counts.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1ms') && duration(self) <= duration('10m')",message="must be from 1ms to 10m"
	// +optional
	Timeout Duration `json:"timeout,omitempty"`

	// history is the number of recent bars in the first request. Set it to your longest lookback
	// window, because most edits also restart a strategy's program. Default: 0.
	// +kubebuilder:default=0
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=10000
	// +optional
	History int32 `json:"history,omitempty"`

	// series are further candles that the strategy may read: of a longer interval, or of another
	// market. They come from the exchange of candles, which must not be Sampled. While one is late,
	// the strategy can sell but not buy.
	// +kubebuilder:validation:MaxItems=16
	// +listType=map
	// +listMapKey=name
	// +optional
	Series []CandleSeries `json:"series,omitempty"`

	// silentTicks is the number of consecutive unanswered requests after which a position is sold. A
	// candle counts once, after a minute without a response. 0: never. Default: 0.
	// +kubebuilder:default=0
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1000000
	// +optional
	SilentTicks int32 `json:"silentTicks,omitempty"`
}

// CandleSeries names further candles for a strategy. A request has only those that had closed when
// its own bar closed.
type CandleSeries struct {
	// name by which the strategy finds the series, such as hourly.
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9][-a-z0-9]*$')",message="must be lowercase letters, digits and '-', such as btc-1h"
	Name string `json:"name"`

	// market of the candles, such as BTC/USD. If absent, it is the agent's market.
	// +optional
	Market Market `json:"market,omitempty"`

	// interval is the length of a candle, a multiple of tick.interval. If the exchange has no such
	// candles, they are resampled from shorter ones. If absent, it is tick.interval.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1m') && duration(self) <= duration('24h')",message="must be from 1m to 24h"
	// +optional
	Interval Duration `json:"interval,omitempty"`

	// history is the number of recent candles that the strategy gets. If absent, it is
	// strategy.history, and at least 1.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000
	// +optional
	History int32 `json:"history,omitempty"`
}

// CandleSource is an Exchange whose candles are a strategy's bars, or Sampled.
//
// +kubebuilder:validation:Enum=Binance;Bitstamp;Coinbase;Kraken;Sampled
type CandleSource string

// CandlesSampled aggregates the prices of the ticks into bars.
const CandlesSampled CandleSource = "Sampled"

// SignalStrategy is the built-in example. Nothing is bought while its windows are filling.
type SignalStrategy struct {
	// bandWindow is the length, in ticks, of the moving average that the price is compared with.
	// Default: 20.
	// +kubebuilder:default=20
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=256
	// +optional
	BandWindow int32 `json:"bandWindow,omitempty"`

	// bandBps: the price is low if it is at least this far below the moving average, in basis points.
	// With a negative value, a price up to that far above the average also counts as low. Default: 50.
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

	// trendWindow: the trend is up if the price is higher than it was this many ticks ago. 0: always
	// up. Default: 1.
	// +kubebuilder:default=1
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=256
	// +optional
	TrendWindow *int32 `json:"trendWindow,omitempty"`

	// volumeWindow: ticks over which volume is summed. Default: 1.
	// +kubebuilder:default=1
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=256
	// +optional
	VolumeWindow int32 `json:"volumeWindow,omitempty"`

	// minVolume: the volume is high if the sum is at least this. 0: always high. A whole number, or
	// a decimal in quotes: "0.5". Default: 0.
	// +kubebuilder:default="0"
	// +kubebuilder:validation:XValidation:rule="type(self) == int ? self >= 0 : !self.startsWith('-')",message="must not be negative"
	// +optional
	MinVolume Decimal `json:"minVolume,omitempty"`
}

// HTTPStrategy queries an HTTP service: the daemon posts a request and reads the response.
//
// +kubebuilder:validation:XValidation:rule="!has(self.secretRef) || self.url.startsWith('https://')",fieldPath=".url",message="must be https with secretRef: the token is sent with every request"
type HTTPStrategy struct {
	// url that requests are posted to. With secretRef it must be https.
	// +kubebuilder:validation:MaxLength=2048
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^https?://[^\s]+$')`,message="must begin with https:// or http://, and have no spaces"
	URL string `json:"url"`

	// secretRef names the Secret whose key token is sent as the bearer token. Its key allowed-hosts
	// must list the host of url.
	// +optional
	SecretRef *SecretReference `json:"secretRef,omitempty"`
}

// ProgramStrategy runs your own program. On a host it is a sandboxed child of the daemon, works in
// the manifest's folder, and responds on standard output. In a cluster it has a pod of its own, and
// responds over HTTP at the address in the environment variables HOST and PORT. The Python module
// of taud init does both.
//
// +kubebuilder:validation:XValidation:rule="has(self.command) || has(self.image) && !has(self.configMapRef)",fieldPath=".command",message="is required, such as [python3, ema.py], unless the entrypoint of image is the strategy"
type ProgramStrategy struct {
	// command is the program and its arguments, such as [python3, ema.py]. No shell reads it, and
	// $(NAME) is not expanded. If absent, a cluster runs the image's entrypoint.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	// +listType=atomic
	// +optional
	Command []string `json:"command,omitempty"`

	// env of the program. It inherits no other setting from the daemon's environment, except on a host
	// what locates an interpreter, such as PATH. Whoever can read the manifest can read the values.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:XValidation:rule="!self.exists(v, v.name == 'PORT')",message="must not set PORT: the operator sets it to the port to listen on"
	// +listType=map
	// +listMapKey=name
	// +optional
	Env []EnvVar `json:"env,omitempty"`

	// image that runs command, such as python:3.13-slim. A cluster requires it, and a host ignores it.
	// It runs as a non-root user, with a read-only root filesystem. Pin it by digest, so that it cannot
	// change under a running agent.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^\S+$')`,message="must be an image without spaces, such as registry.example/name:1"
	// +optional
	Image string `json:"image,omitempty"`

	// configMapRef names the ConfigMap whose files are the working folder in a cluster. A host ignores
	// it. An edit of the ConfigMap is noticed within a minute, and rolled out once it has passed its trial.
	// +optional
	ConfigMapRef *ConfigMapReference `json:"configMapRef,omitempty"`

	// resources of the container in a cluster. Request a GPU as a limit, such as nvidia.com/gpu: 1.
	// Without a memory limit, it is 512Mi, or the request if that is higher.
	// +optional
	Resources Resources `json:"resources,omitzero"`
}

// InboxStrategy receives proposals by webhook.
type InboxStrategy struct {
	// secretRef names the Secret whose key token must accompany each proposal, either in the
	// Authorization header or in the path: /inbox/TOKEN. The Secret must also have the key
	// allowed-inbox, with any value.
	SecretRef SecretReference `json:"secretRef"`
}
