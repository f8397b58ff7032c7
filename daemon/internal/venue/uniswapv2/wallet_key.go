package uniswapv2

import (
	"encoding/hex"
	"errors"
	"fmt"
	"runtime/debug"
	"strings"

	"github.com/ethereum/go-ethereum/common"

	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// readKey reads the private key of the account want, for transactions submitted to the node at that
// URL. The file has 64 hex digits, or an encrypted keystore (Web3 Secret Storage, version 3) whose
// password is in another file. No error includes any part of either file.
//
// Decrypting a keystore of the usual strength takes 256 MiB of memory for a second. One of light
// strength (geth account new --lightkdf) takes 4 MiB.
func readKey(node string, keyFile, passwordFile credential.File, want common.Address) (*evm.Key, error) {
	content, err := keyFile.For(node)
	if err != nil {
		return nil, err
	}
	var key *evm.Key
	if text := content.Reveal(); strings.HasPrefix(text, "{") {
		key, err = decrypt(text, node, keyFile, passwordFile)
	} else if key, err = fromHex(strings.TrimPrefix(text, "0x")); err != nil {
		err = fmt.Errorf("%s: expected a private key of 64 hex digits, or a keystore file, found neither", keyFile)
	}
	if err != nil {
		return nil, err
	}
	if found := key.Address(); found != want {
		return nil, fmt.Errorf("%s: expected the key of account %s, found that of %s", keyFile, want.Hex(), found.Hex())
	}
	return key, nil
}

func fromHex(text string) (*evm.Key, error) {
	secret, err := hex.DecodeString(text)
	if err != nil {
		return nil, err
	}
	return evm.NewKey(secret)
}

func decrypt(text, node string, keyFile, passwordFile credential.File) (*evm.Key, error) {
	if passwordFile == "" {
		return nil, fmt.Errorf("%s: is a keystore file, and needs a password file; none is configured", keyFile)
	}
	password, err := passwordFile.For(node)
	if err != nil {
		return nil, fmt.Errorf("the keystore's password: %w", err)
	}
	defer debug.FreeOSMemory() // release the memory that decryption used
	key, err := evm.OpenKeystore([]byte(text), password.Reveal())
	switch {
	case errors.Is(err, evm.ErrPassword):
		return nil, fmt.Errorf("%s: the password in %s is not the keystore's", keyFile, passwordFile)
	case err != nil:
		return nil, fmt.Errorf("%s: %w", keyFile, err)
	}
	return key, nil
}
