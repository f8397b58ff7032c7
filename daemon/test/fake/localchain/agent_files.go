package main

import (
	"context"
	_ "embed"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

//go:embed agent.yaml.in
var manifest string

// capital is that of the manifest.
const capital = 100_000

// writeAgent funds a new wallet, and writes its Secret and the agent's manifest into dir. The wallet's
// address gives the agent a new ledger, so that none of an earlier chain is continued.
func (m *market) writeAgent(ctx context.Context, dir string, blockTime time.Duration) error {
	key, err := crypto.GenerateKey()
	if err != nil {
		return err
	}
	m.wallet = crypto.PubkeyToAddress(key.PublicKey)
	if err := m.call(ctx, nil, "anvil_setBalance", m.wallet, (*hexutil.Big)(tokens(1))); err != nil {
		return err
	}
	if _, err := m.transact(ctx, &m.quote, nil, transfer.Pack(m.wallet, tokens(capital))); err != nil {
		return err
	}
	secret := filepath.Join(dir, "secrets", "wallet")
	if err := os.MkdirAll(secret, 0o700); err != nil {
		return err
	}
	for name, text := range map[string]string{
		credential.Key:                hex.EncodeToString(crypto.FromECDSA(key)),
		credential.AllowedHosts:       strings.TrimPrefix(m.url, "http://"),
		credential.AllowedChain:       fmt.Sprint(chainID),
		credential.AllowedRouter:      m.router.Hex(),
		credential.AllowedMarkets:     m.base.Hex() + "/" + m.quote.Hex(),
		credential.AllowedBurnAddress: burnAddress.Hex(),
		credential.MaxOrder:           fmt.Sprint(capital, " ", m.quote.Hex()),
		credential.TokenDecimals:      fmt.Sprint(decimals, " ", m.quote.Hex()),
	} {
		if err := os.WriteFile(filepath.Join(secret, name), []byte(text+"\n"), 0o600); err != nil {
			return err
		}
	}
	text := strings.NewReplacer(
		"$INTERVAL", (4 * blockTime).String(), "$DEADLINE", max(blockTime*5/2, 5*time.Second).String(),
		"$URL", m.url, "$CHAIN", fmt.Sprint(chainID), "$ROUTER", m.router.Hex(), "$PAIR", m.pair.Hex(),
		"$BASE", m.base.Hex(), "$QUOTE", m.quote.Hex(), "$ACCOUNT", m.wallet.Hex(), "$BURN", burnAddress.Hex(),
	).Replace(manifest)
	return os.WriteFile(filepath.Join(dir, "agent.yaml"), []byte(text), 0o600)
}
