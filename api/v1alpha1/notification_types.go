package v1alpha1

// NotificationsSpec configures how the daemon tells its owner what it does.
type NotificationsSpec struct {
	// receivers each get every event: trades, problems and their resolution, starts and stops, and
	// a daily summary.
	// +kubebuilder:validation:MaxItems=4
	// +listType=atomic
	// +optional
	Receivers []Receiver `json:"receivers,omitempty"`

	// heartbeat gets a GET request about every 30 seconds while the agent works, so that a service
	// such as healthchecks.io or Uptime Kuma notices when it does not.
	// +optional
	Heartbeat *Endpoint `json:"heartbeat,omitempty"`
}

// NotificationFormat selects the body of a notification.
//
// +kubebuilder:validation:Enum=Slack;Discord;Telegram;Ntfy;JSON
type NotificationFormat string

// The formats. All but FormatJSON carry only the text of an event.
const (
	FormatSlack    NotificationFormat = "Slack"
	FormatDiscord  NotificationFormat = "Discord"
	FormatTelegram NotificationFormat = "Telegram"
	FormatNtfy     NotificationFormat = "Ntfy"
	FormatJSON     NotificationFormat = "JSON"
)

// Receiver is a webhook that notifications are posted to.
type Receiver struct {
	// format that the receiver expects: Slack, Discord, Telegram, Ntfy, or JSON with all fields of an
	// event.
	Format NotificationFormat `json:"format"`

	Endpoint `json:",inline"`
}

// Endpoint is a URL, which stands whole in either the manifest or a Secret. An editor of the manifest
// therefore can't combine a credential with a URL of their choice.
//
// +kubebuilder:validation:XValidation:rule="has(self.url) != has(self.secretRef)",message="must have either url or secretRef"
type Endpoint struct {
	// url, if it is no secret. Whoever can read the resource can read it.
	// +kubebuilder:validation:MaxLength=2048
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^https?://[^\s]+$') && !self.contains('$(')`,message="must begin with https:// or http://, and have no spaces or $(KEY): put a URL with a token into a Secret, and set secretRef"
	// +optional
	URL string `json:"url,omitempty"`

	// secretRef names the Secret with the whole https URL: in its key notify-url for a receiver, and in
	// heartbeat-url for the heartbeat.
	// +optional
	SecretRef *SecretReference `json:"secretRef,omitempty"`
}
