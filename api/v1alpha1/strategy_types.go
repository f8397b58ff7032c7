package v1alpha1

// StrategySpec selects the single source of proposals, and how it is queried.
//
// +kubebuilder:validation:XValidation:rule="[has(self.signal), has(self.http), has(self.program), has(self.inbox)].exists_one(x, x)",message="must set exactly one of program, http, inbox and signal"
// +kubebuilder:validation:XValidation:rule="!has(self.inbox) || self.every == 1 && self.history == 0 && !has(self.timeout)",message="must not set every, history or timeout with inbox, which is never polled"
// +kubebuilder:validation:XValidation:rule="!has(self.candles) || !has(self.inbox)",fieldPath=".candles",message="must not be set with inbox, which gets no bars"
// +kubebuilder:validation:XValidation:rule="!has(self.candles) || self.candles == 'Sampled' || self.every == 1",fieldPath=".every",message="must be 1 with the candles of an exchange: set tick.interval to the length of a candle"
// +kubebuilder:validation:XValidation:rule="!has(self.series) || has(self.program) || has(self.http)",fieldPath=".series",message="needs program or http: inbox and signal read no candles"
type StrategySpec struct {
	// signal selects the built-in example strategy. It buys when the price is below its recent
	// average and rising. It sells at a price target, or after three ticks at the latest.
	// +optional
	Signal *SignalStrategy `json:"signal,omitempty"`

	// http selects a strategy that you run as a web service. The daemon posts prices to the
	// service, which responds with its proposal.
	// +optional
	HTTP *HTTPStrategy `json:"http,omitempty"`

	// program runs your own program, such as a Python script, as the strategy. On a host, the
	// daemon starts it in a sandbox. In a cluster, it gets a separate pod that only the daemon may
	// call. That pod has no Secret and no service account token, and may open no network
	// connection.
	// +optional
	Program *ProgramStrategy `json:"program,omitempty"`

	// inbox lets another system push proposals to the agent by webhook, such as TradingView alerts.
	// In a cluster, send them to the port named inbox of the Service NAME-taud, where NAME is the
	// agent's name.
	// +optional
	Inbox *InboxStrategy `json:"inbox,omitempty"`

	// candles selects where the strategy's candles come from. A candle, or bar, has the open, high,
	// low and close price of one interval. If you name an exchange, the agent ticks whenever a
	// candle closes there. With Sampled, the daemon builds candles from the prices that it reads at
	// its own ticks.
	//
	// The default is the first exchange in oracle.exchanges that offers candles whose length equals
	// tick.interval. If there is none, or if the strategy is not asked at every tick
	// (strategy.every), the default is Sampled. The built-in strategy
	// uses no candles.
	// +optional
	Candles CandleSource `json:"candles,omitempty"`

	// every says how often the daemon asks the strategy, in ticks. For example, 5 asks at every
	// fifth tick. It must be 1 if the candles come from an exchange. Default: 1.
	// +kubebuilder:default=1
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	// +optional
	Every int32 `json:"every,omitempty"`

	// timeout is how long a tick waits for the strategy's response. The default is half of
	// tick.deadline. With candles or long sampled bars, the daemon still acts on a later
	// response that arrives within a minute.
	// +kubebuilder:validation:XValidation:rule="!self.contains('d') && duration(self) >= duration('1ms') && duration(self) <= duration('10m')",message="must be from 1ms to 10m"
	// +optional
	Timeout Duration `json:"timeout,omitempty"`

	// history is how many past candles the strategy gets with its first request. Set it to the most
	// that your strategy looks back, such as 200 for an average of 200 candles. The strategy then
	// need not collect them again after each restart. Default: 0.
	// +kubebuilder:default=0
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=10000
	// +optional
	History int32 `json:"history,omitempty"`

	// series lists extra candles for the strategy, of a longer interval or of another market. They
	// come from the exchange in strategy.candles, so that field must not be Sampled. While the
	// newest candle of any series is late, the strategy can sell but not buy.
	// +kubebuilder:validation:MaxItems=16
	// +listType=map
	// +listMapKey=name
	// +optional
	Series []CandleSeries `json:"series,omitempty"`

	// silentTicks makes the agent sell its position once the strategy has failed to answer this
	// many requests in a row. If the candles come from an exchange, each candle that has no answer
	// after a minute counts as one failure, however often the daemon retries. With 0, a silent
	// strategy never causes a sale. Default: 0.
	// +kubebuilder:default=0
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1000000
	// +optional
	SilentTicks int32 `json:"silentTicks,omitempty"`
}

// CandleSeries names further candles for a strategy. A request has only those that had closed when
// its own bar closed.
type CandleSeries struct {
	// name is the name under which the strategy finds these candles, such as hourly.
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9][-a-z0-9]*$')",message="must be lowercase letters, digits and '-', such as btc-1h"
	Name string `json:"name"`

	// market is the market of these candles, such as BTC/USD. The default is the agent's own
	// market.
	// +optional
	Market Market `json:"market,omitempty"`

	// interval is the length of one candle, such as 4h. It must be a multiple of tick.interval,
	// which is also the default. If the exchange has no candles of that length, the daemon builds
	// them from shorter ones.
	// +kubebuilder:validation:XValidation:rule="self.contains('d') ? self == '1d' : duration(self) >= duration('1m') && duration(self) <= duration('24h')",message="must be from 1m to 24h"
	// +optional
	Interval Duration `json:"interval,omitempty"`

	// history is how many past candles of this series the strategy gets. The default is
	// strategy.history, but at least 1.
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
	// bandWindow is the number of ticks over which the built-in strategy averages the price. The
	// strategy buys nothing until it has seen that many prices. Default: 20.
	// +kubebuilder:default=20
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=256
	// +optional
	BandWindow int32 `json:"bandWindow,omitempty"`

	// bandBps is how far the price must be below its recent average for the built-in strategy to
	// buy, in basis points (50 is 0.5 %). A negative value also allows a buy up to that far above
	// the average. Default: 50.
	// +kubebuilder:default=50
	// +kubebuilder:validation:Minimum=-5000
	// +kubebuilder:validation:Maximum=5000
	// +optional
	BandBps *int32 `json:"bandBps,omitempty"`

	// targetBps is the gain at which the built-in strategy sells, in basis points above the entry
	// price (100 is 1 %). Default: 100.
	// +kubebuilder:default=100
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=100000
	// +optional
	TargetBps *int32 `json:"targetBps,omitempty"`

	// trendWindow lets the built-in strategy buy only if the price is higher than it was this many
	// ticks ago. The value 0 turns this check off. Default: 1.
	// +kubebuilder:default=1
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=256
	// +optional
	TrendWindow *int32 `json:"trendWindow,omitempty"`

	// volumeWindow is the number of ticks over which the built-in strategy adds up the traded
	// volume, to compare it with minVolume. Default: 1.
	// +kubebuilder:default=1
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=256
	// +optional
	VolumeWindow int32 `json:"volumeWindow,omitempty"`

	// minVolume lets the built-in strategy buy only if at least this volume was traded in the last
	// volumeWindow ticks. The value 0 turns this check off. A whole number, or a decimal in quotes:
	// "0.5". Default: 0.
	// +kubebuilder:default="0"
	// +kubebuilder:validation:XValidation:rule="type(self) == int ? self >= 0 : !self.startsWith('-')",message="must not be negative"
	// +optional
	MinVolume Decimal `json:"minVolume,omitempty"`
}

// HTTPStrategy queries an HTTP service: the daemon posts a request and reads the response.
//
// +kubebuilder:validation:XValidation:rule="!has(self.secretRef) || self.url.startsWith('https://')",fieldPath=".url",message="must be https with secretRef: the token is sent with every request"
type HTTPStrategy struct {
	// url is the address of your strategy's service, to which the daemon posts its requests. It
	// must use https if you set secretRef.
	// +kubebuilder:validation:MaxLength=2048
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^https?://[^\s]+$')`,message="must begin with https:// or http://, and have no spaces"
	URL string `json:"url"`

	// secretRef names a Secret with a key named token. The daemon sends that value to your service
	// as a bearer token. The Secret's key allowed-hosts must list the host of url.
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

	// env sets environment variables for your program. The program does not inherit the daemon's
	// variables, except that on a host it gets those needed to find an interpreter, such as PATH.
	// Anyone who can read the manifest can see the values.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:XValidation:rule="!self.exists(v, v.name == 'PORT')",message="must not set PORT: the operator sets it to the port to listen on"
	// +listType=map
	// +listMapKey=name
	// +optional
	Env []EnvVar `json:"env,omitempty"`

	// image is the container image in which your program runs, such as python:3.13-slim. It is
	// required in a cluster, and ignored on a host. The program runs as a non-root user, with a
	// read-only root filesystem. Pin the image by digest, so that it can't change unnoticed.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^\S+$')`,message="must be an image without spaces, such as registry.example/name:1"
	// +optional
	Image string `json:"image,omitempty"`

	// configMapRef names a ConfigMap with your program's files, which appear in its working folder.
	// The operator notices an edit of the ConfigMap within a minute. It tests the new files in a
	// separate pod, and gives them to the agent only if they work. This field is ignored on a host.
	// +optional
	ConfigMapRef *ConfigMapReference `json:"configMapRef,omitempty"`

	// resources sets the CPU and memory of your program's container in a cluster. To get a GPU, add
	// a limit such as nvidia.com/gpu: 1. The default memory limit is 512Mi, or your memory request
	// if that is higher.
	// +optional
	Resources Resources `json:"resources,omitzero"`
}

// InboxStrategy receives proposals by webhook.
type InboxStrategy struct {
	// secretRef names a Secret with a key named token, with which an AI client reads the agent's state
	// and proposes trades. Give the sender of a webhook only the webhook token, which the guide to
	// webhooks derives from it. To show that it is meant for an inbox, the Secret must also have the
	// key allowed-inbox, with any value.
	SecretRef SecretReference `json:"secretRef"`
}
