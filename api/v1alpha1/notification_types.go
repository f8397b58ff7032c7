package v1alpha1

// NotificationsSpec configures how the daemon tells its owner what it does.
type NotificationsSpec struct {
	// receivers lists the webhooks that get the agent's notifications. Each receiver gets all of
	// them: trades, the beginning and end of problems, starts and stops, and a daily summary.
	// +kubebuilder:validation:MaxItems=4
	// +listType=atomic
	// +optional
	Receivers []Receiver `json:"receivers,omitempty"`

	// heartbeat is a URL to which the daemon sends a GET request about every 30 seconds while the
	// agent works. A service such as healthchecks.io or Uptime Kuma can then alert you when the
	// requests stop.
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
	// format selects the kind of message that the receiver expects. Slack, Discord, Telegram and
	// Ntfy send the notification's text to that service. JSON sends all of its fields, for a
	// program of your own.
	Format NotificationFormat `json:"format"`

	Endpoint `json:",inline"`
}

// Endpoint is a URL, which stands whole in either the manifest or a Secret. An editor of the manifest
// therefore can't combine a credential with a URL of their choice.
//
// +kubebuilder:validation:XValidation:rule="has(self.url) != has(self.secretRef)",message="must have either url or secretRef"
type Endpoint struct {
	// url is the address that the daemon calls. Anyone who can read the manifest can see it, so use
	// secretRef instead if the address contains a token.
	// +kubebuilder:validation:MaxLength=2048
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^https?://[^\s]+$') && !self.contains('$(')`,message="must begin with https:// or http://, and have no spaces or $(KEY): put a URL with a token into a Secret, and set secretRef"
	// +optional
	URL string `json:"url,omitempty"`

	// secretRef names a Secret that holds the whole https address, as an alternative to url. Use
	// the key notify-url for a receiver, and the key heartbeat-url for the heartbeat.
	// +optional
	SecretRef *SecretReference `json:"secretRef,omitempty"`
}
