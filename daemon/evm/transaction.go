package evm

import (
	"bytes"
	"errors"
	"fmt"
	"math/big"
	"slices"

	"github.com/decred/dcrd/dcrec/secp256k1/v4"
	"github.com/decred/dcrd/dcrec/secp256k1/v4/ecdsa"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/crypto/keccak"
)

// Keccak returns the hash that EVM chains use (Keccak-256).
func Keccak(data []byte) common.Hash {
	h := keccak.NewLegacyKeccak256()
	_, _ = h.Write(data) // a hash never fails
	return common.Hash(h.Sum(nil))
}

// Key is the private key of an account.
type Key struct{ secret *secp256k1.PrivateKey }

// NewKey returns the key with these 32 bytes.
func NewKey(secret []byte) (*Key, error) {
	var n secp256k1.ModNScalar
	if len(secret) != 32 || n.SetByteSlice(secret) || n.IsZero() {
		return nil, errors.New("expected a private key of 32 bytes, a number above 0 and below the curve's order, found another")
	}
	return &Key{secp256k1.NewPrivateKey(&n)}, nil
}

// Address returns the account's address.
func (k *Key) Address() common.Address {
	public := k.secret.PubKey().SerializeUncompressed()
	return common.BytesToAddress(Keccak(public[1:]).Bytes()) // its last 20 bytes
}

// Transaction is an EIP-1559 contract call that transfers no native coin.
type Transaction struct {
	ChainID *big.Int
	Nonce   uint64
	// Tip and Price are the maximum priority fee and the maximum total fee per unit of gas.
	Tip, Price *big.Int
	// Gas is the gas limit.
	Gas  uint64
	To   common.Address
	Data []byte
}

// Signed is a signed transaction. Raw is the encoding that is submitted to the node.
type Signed struct {
	Transaction
	Raw  hexutil.Bytes
	Hash common.Hash
}

// Sign signs the transaction. The same key and transaction always give the same bytes (RFC 6979).
func (k *Key) Sign(t Transaction) (*Signed, error) {
	if t.ChainID.Sign() < 0 || t.Tip.Sign() < 0 || t.Price.Sign() < 0 {
		return nil, fmt.Errorf("expected a chain, a tip and a price of at least 0, found %s, %s and %s", t.ChainID, t.Tip, t.Price)
	}
	number := func(n uint64) []byte { return rlpNumber(new(big.Int).SetUint64(n).Bytes()) }
	fields := slices.Concat(rlpNumber(t.ChainID.Bytes()), number(t.Nonce), rlpNumber(t.Tip.Bytes()), rlpNumber(t.Price.Bytes()), number(t.Gas),
		rlpBytes(t.To[:]), number(0), rlpBytes(t.Data), rlpList(nil)) // no value, and no access list
	hash := Keccak(typed(fields))
	signature := ecdsa.SignCompact(k.secret, hash[:], false) // 27 and the curve point's parity, r, s
	raw := typed(slices.Concat(fields, number(uint64(signature[0]-27)), rlpNumber(signature[1:33]), rlpNumber(signature[33:])))
	return &Signed{Transaction: t, Raw: raw, Hash: Keccak(raw)}, nil
}

// typed returns a transaction of type 2, that of EIP-1559, with these encoded fields.
func typed(fields []byte) []byte { return append([]byte{2}, rlpList(fields)...) }

// RLP is the encoding of transactions. It has byte strings, and lists of encoded items.

func rlpList(items []byte) []byte { return append(rlpHead(0xc0, len(items)), items...) }

func rlpBytes(b []byte) []byte {
	if len(b) == 1 && b[0] < 0x80 {
		return b
	}
	return append(rlpHead(0x80, len(b)), b...)
}

// rlpNumber encodes a number in big-endian bytes, without leading zeros.
func rlpNumber(n []byte) []byte { return rlpBytes(bytes.TrimLeft(n, "\x00")) }

// rlpHead returns the prefix of a payload of length bytes. kind is 0x80 for bytes and 0xc0 for a
// list.
func rlpHead(kind byte, length int) []byte {
	if length < 56 {
		return []byte{kind + byte(length)}
	}
	size := big.NewInt(int64(length)).Bytes()
	return append([]byte{kind + 55 + byte(len(size))}, size...)
}
