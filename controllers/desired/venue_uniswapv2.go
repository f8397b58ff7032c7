package desired

import (
	"fmt"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

const (
	// blockTime is that of Ethereum. Most other chains are faster.
	blockTime = 12 * time.Second
	// keystoreMemory is the memory that the daemon briefly needs to decrypt a geth keystore.
	keystoreMemory = 288 << 20
)

// uniswapV2 is the liveVenue of spec.venue.uniswapV2.
type uniswapV2 struct{ *v1alpha1.UniswapV2Venue }

func (u uniswapV2) account(string) string {
	return fmt.Sprintf("uniswapV2 chain %d, account %s", u.ChainID, strings.ToLower(string(u.Account)))
}

func (u uniswapV2) addSecrets(to secretKeys) error {
	to.add(u.SecretRef, credential.Key, credential.AllowedChain)
	if err := to.addInserted(u.SecretRef, string(u.RPCURL)); err != nil {
		return fieldError("venue.uniswapV2.rpcURL", err)
	}
	return nil
}

func (u uniswapV2) needs() venueNeeds {
	return venueNeeds{confirmation: time.Duration(u.Confirmations) * blockTime, memory: keystoreMemory, wallet: true}
}
