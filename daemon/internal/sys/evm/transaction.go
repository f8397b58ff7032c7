package evm

import (
	"context"
	"crypto/ecdsa"
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// Key is the private key of an account. It can sign, but does not expose the secret.
type Key struct {
	secret credential.Hidden[*ecdsa.PrivateKey]
}

// NewKey returns the key with these 32 bytes.
func NewKey(secret []byte) (*Key, error) {
	key, err := crypto.ToECDSA(secret)
	if err != nil {
		return nil, errors.New("expected a private key of 32 bytes, a number above 0 and below the curve's order, " +
			"found another")
	}
	return &Key{credential.Hide(key)}, nil
}

// Address returns the account's address.
func (k *Key) Address() common.Address { return crypto.PubkeyToAddress(k.secret.Reveal().PublicKey) }

// Sign signs an EIP-1559 transaction. The same key and transaction always give the same bytes
// (RFC 6979).
func (k *Key) Sign(tx *types.DynamicFeeTx) (*types.Transaction, error) {
	// go-ethereum panics on a chain ID below 1. With a negative fee, it ignores the encoding error
	// and signs a wrong hash.
	if tx.ChainID.Sign() <= 0 || tx.GasTipCap.Sign() < 0 || tx.GasFeeCap.Sign() < 0 {
		return nil, fmt.Errorf("expected a chain ID above 0, and a tip and a fee cap of at least 0, "+
			"found %s, %s and %s", tx.ChainID, tx.GasTipCap, tx.GasFeeCap)
	}
	return types.SignNewTx(k.secret.Reveal(), types.NewLondonSigner(tx.ChainID), tx)
}

// Send submits a signed transaction. [KindOf] reports whether the node may have it after an error.
func (c *Client) Send(ctx context.Context, tx *types.Transaction) error {
	const method = "eth_sendRawTransaction"
	raw, err := tx.MarshalBinary()
	if err != nil {
		return &Error{Method: method, Kind: NotSent, Text: "the transaction cannot be encoded"}
	}
	return c.Do(ctx, &Call{Method: method, Args: []any{hexutil.Bytes(raw)}, Result: new(common.Hash)})
}
