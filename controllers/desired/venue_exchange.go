package desired

import (
	"fmt"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// exchange is the liveVenue of every exchange that takes an API key.
type exchange struct{ *v1alpha1.ExchangeAccount }

// account identifies the venue account by its Secret's name, because the operator cannot read the
// API key.
func (e exchange) account(namespace string) string {
	if e.SecretRef == nil {
		return ""
	}
	name := e.Field
	if e.Sandbox != "" {
		name += " " + e.Sandbox.Lower()
	}
	return fmt.Sprintf("%s, Secret %s/%s", name, namespace, e.SecretRef.Name)
}

func (e exchange) addSecrets(to secretKeys) error {
	to.addExchange(e.SecretRef)
	return nil
}

func (exchange) needs() venueNeeds { return venueNeeds{} }
