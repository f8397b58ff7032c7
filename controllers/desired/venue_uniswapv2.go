package desired

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/credential"
)

const (
	// uniswapRouter is Uniswap's own V2 router on chain 1.
	uniswapRouter = v1alpha1.Address("0x7a250d5630B4cF539739dF2C5dAcb4c659F2488D")
	// chainDeadline is longer than usual, because an order on a chain takes several requests.
	chainDeadline = 30 * time.Second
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

func (u uniswapV2) table(_ v1alpha1.Market, a *amounts) config.VenueTable {
	t := &config.UniswapV2Table{
		SecretDir: secretDir(u.SecretRef), RPCURL: string(u.RPCURL), ChainID: u.ChainID,
		Router: string(cmp.Or(u.Router, uniswapRouter)), Base: string(u.Base), Quote: string(u.Quote), Account: string(u.Account),
		Confirmations: int64(u.Confirmations), MaxGasPriceGwei: int64(u.MaxGasPriceGwei), BurnAddress: string(u.BurnAddress),
	}
	orDefault(&t.GasMarginBps, u.GasMarginBps)
	a.set(&t.NativePrice, "venue.uniswapV2.nativePrice", u.NativePrice)
	return config.VenueTable{UniswapV2: t}
}

func (u uniswapV2) addSecrets(to secretKeys) error {
	to.add(u.SecretRef, credential.Key)
	if err := to.addInserted(u.SecretRef, string(u.RPCURL)); err != nil {
		return fieldError("venue.uniswapV2.rpcURL", err)
	}
	return nil
}

func (u uniswapV2) needs() venueNeeds {
	return venueNeeds{deadline: chainDeadline, confirmation: time.Duration(u.Confirmations) * blockTime, memory: keystoreMemory}
}
