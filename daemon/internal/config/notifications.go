package config

import (
	"fmt"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// Notify is where notifications go.
type Notify struct {
	Receivers []Endpoint
	// Heartbeat is nil for none.
	Heartbeat *Endpoint
}

// Endpoint is a URL of spec.notifications.
type Endpoint struct {
	// Field is its path in the manifest, which stands for the URL in logs and errors.
	Field string
	// Format is "" for the heartbeat.
	Format v1alpha1.NotificationFormat
	// File holds the URL, or is "" if the manifest does.
	File credential.File
	url  credential.Hidden[string]
}

// Address returns the URL. It reads File at each call.
func (e *Endpoint) Address() (credential.Hidden[string], error) {
	if e.File == "" {
		return e.url, nil
	}
	return e.File.Webhook()
}

// Key identifies the endpoint by its Secret file or its inline URL. The result may contain a
// secret.
func (e *Endpoint) Key() string { return string(e.File) + e.url.Reveal() }

// HasButtons reports whether approval requests sent here get Approve and Deny buttons. Anyone who
// can read the ntfy topic can press them, so its URL must come from a Secret: a strategy may read
// the manifest.
func (e *Endpoint) HasButtons() bool { return e.Format == v1alpha1.FormatNtfy && e.File != "" }

func newNotify(s *v1alpha1.NotificationsSpec, m *Machine) (n Notify) {
	for i, r := range s.Receivers {
		n.Receivers = append(n.Receivers, Endpoint{
			Field: fmt.Sprintf("spec.notifications.receivers[%d]", i), Format: r.Format,
			File: m.secret(r.SecretRef).File(credential.NotifyURL), url: credential.Hide(r.URL),
		})
	}
	if h := s.Heartbeat; h != nil {
		n.Heartbeat = &Endpoint{
			Field: "spec.notifications.heartbeat",
			File:  m.secret(h.SecretRef).File(credential.HeartbeatURL),
			url:   credential.Hide(h.URL),
		}
	}
	return n
}

func (n *Notify) credentials() (all []Credential) {
	add := func(e *Endpoint) {
		if e != nil && e.File != "" {
			check := func() error { _, err := e.Address(); return err }
			all = append(all, Credential{Key: e.Field + ".secretRef", File: e.File, Webhook: true, Check: check})
		}
	}
	for i := range n.Receivers {
		add(&n.Receivers[i])
	}
	add(n.Heartbeat)
	return all
}
