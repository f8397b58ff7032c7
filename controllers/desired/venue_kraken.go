package desired

import (
	"fmt"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// kraken is the liveVenue of spec.venue.kraken.
type kraken struct{ *v1alpha1.KrakenVenue }

// account names the Secret. The operator never sees a key, so one Secret stands for one account.
func (k kraken) account(namespace string) string {
	if k.SecretRef == nil {
		return ""
	}
	return fmt.Sprintf("kraken, Secret %s/%s", namespace, k.SecretRef.Name)
}

func (k kraken) addSecrets(to secretKeys) error {
	to.addExchange(k.SecretRef)
	return nil
}

func (kraken) needs() venueNeeds { return venueNeeds{} }
