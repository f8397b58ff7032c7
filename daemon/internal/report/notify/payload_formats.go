package notify

import (
	"encoding/json"
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
)

// longestText is the most bytes of a text. The lowest limit is Discord's, of 2000 characters.
const longestText = 2000

// slackEscaper escapes the control characters of Slack's markup, by which a strategy's error could
// mention a channel or disguise a link.
var slackEscaper = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;")

// encode returns the request's content type and body for a receiver of that format.
func encode(format v1alpha1.NotificationFormat, n Notification) (contentType string, body []byte) {
	type object = map[string]any
	n.Text = clip.Bytes(n.Text, longestText)
	var message any
	switch format {
	case v1alpha1.FormatNtfy: // https://docs.ntfy.sh/publish/
		return "text/plain; charset=utf-8", []byte(n.Text)
	case v1alpha1.FormatSlack: // https://api.slack.com/messaging/webhooks
		message = object{"text": slackEscaper.Replace(n.Text)}
	case v1alpha1.FormatDiscord: // https://discord.com/developers/docs/resources/webhook#execute-webhook
		message = object{"content": n.Text, "allowed_mentions": object{"parse": []string{}}}
	case v1alpha1.FormatTelegram: // https://core.telegram.org/bots/api#sendmessage; chat_id is in the URL
		message = object{"text": n.Text}
	default:
		message = n
	}
	body, _ = json.Marshal(message) // it has only strings, and a time of the system's clock
	return "application/json", body
}
