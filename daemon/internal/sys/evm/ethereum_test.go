package evm_test

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/pbkdf2"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/google/uuid"
	"golang.org/x/crypto/scrypt"
	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
)

// The tests in this file check how this package uses go-ethereum, and what it adds to it.

func drawBytes(t *rapid.T, name string, least, most int) []byte {
	return rapid.SliceOfN(rapid.Byte(), least, most).Draw(t, name)
}

func drawAddress(t *rapid.T, name string) common.Address {
	return common.BytesToAddress(drawBytes(t, name, 20, 20))
}

func drawNumber(t *rapid.T, name string) *big.Int {
	return new(big.Int).SetBytes(drawBytes(t, name, 0, 32))
}

// drawKey returns a private key and its bytes.
func drawKey(t *rapid.T) (key *evm.Key, secret []byte) {
	secret = drawBytes(t, "secret", 32, 32)
	key, err := evm.NewKey(secret)
	if err != nil {
		t.Skip("no key")
	}
	return key, secret
}

// TestAddressOfThePublishedKey uses the example of EIP-155.
func TestAddressOfThePublishedKey(t *testing.T) {
	const want = "0x9d8A62f656a8d1615C1294fd71e9CFb3E4855A4F"
	if key, err := evm.NewKey(bytes.Repeat([]byte{0x46}, 32)); err != nil || key.Address().Hex() != want {
		t.Fatalf("expected the key of %s, found another or %v", want, err)
	}
}

func TestSignatureIsDeterministicAndRecoversTheSender(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		key, _ := drawKey(t)
		tx := &types.DynamicFeeTx{
			ChainID: big.NewInt(rapid.Int64Min(1).Draw(t, "chain")), Nonce: rapid.Uint64().Draw(t, "nonce"),
			GasTipCap: drawNumber(t, "tip"), GasFeeCap: drawNumber(t, "price"),
			Gas: rapid.Uint64().Draw(t, "gas"), To: new(drawAddress(t, "to")), Data: drawBytes(t, "data", 0, 400),
		}
		signed, err := key.Sign(tx)
		if err != nil {
			t.Fatal(err)
		}
		if from, err := types.Sender(types.LatestSignerForChainID(tx.ChainID), signed); err != nil ||
			from != key.Address() {
			t.Fatalf("expected the sender %s, found %s, %v", key.Address(), from, err)
		}
		if again, err := key.Sign(tx); err != nil || again.Hash() != signed.Hash() {
			t.Fatalf("expected the hash %s again, found another or %v", signed.Hash(), err)
		}
	})
}

func TestTransactionWithANegativeFeeOrWithoutAChainIsNotSigned(t *testing.T) {
	key, err := evm.NewKey(bytes.Repeat([]byte{1}, 32))
	if err != nil {
		t.Fatal(err)
	}
	for _, bad := range [][3]int64{{-1, 1, 1}, {0, 1, 1}, {1, -1, 1}, {1, 1, -1}} {
		tx := &types.DynamicFeeTx{
			ChainID:   big.NewInt(bad[0]),
			GasTipCap: big.NewInt(bad[1]),
			GasFeeCap: big.NewInt(bad[2]),
		}
		if _, err := key.Sign(tx); err == nil {
			t.Errorf("expected an error for the chain, tip and fee cap %v, found none", bad)
		}
	}
}

func TestNumberOutOfRangeIsNeverPacked(t *testing.T) {
	for _, n := range []*big.Int{big.NewInt(-1), new(big.Int).Lsh(big.NewInt(1), 256)} {
		t.Run(n.String(), func(t *testing.T) {
			defer func() { _ = recover() }()
			t.Errorf("expected a panic, found %x", evm.NewMethod("burn(uint256)").Pack(n))
		})
	}
}

func arguments(t *rapid.T, names ...string) (a abi.Arguments) {
	for _, name := range names {
		typ, err := abi.NewType(name, "", nil)
		if err != nil {
			t.Fatal(err)
		}
		a = append(a, abi.Argument{Type: typ})
	}
	return a
}

func TestCalldataIsTheSelectorAndTheArguments(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var names []string
		var args []any
		for range rapid.IntRange(0, 6).Draw(t, "arguments") {
			name := rapid.SampledFrom([]string{"uint256", "address", "address[]"}).Draw(t, "type")
			names = append(names, name)
			switch name {
			case "uint256":
				args = append(args, drawNumber(t, "number"))
			case "address":
				args = append(args, drawAddress(t, "address"))
			case "address[]":
				list := make([]common.Address, rapid.IntRange(0, 3).Draw(t, "length"))
				for i := range list {
					list[i] = drawAddress(t, "one of a list")
				}
				args = append(args, list)
			}
		}
		signature := "trade(" + strings.Join(names, ",") + ")"
		want, err := arguments(t, names...).Pack(args...)
		if err != nil {
			t.Fatal(err)
		}
		want = append(crypto.Keccak256([]byte(signature))[:4], want...)
		method := evm.NewMethod(signature)
		if got := method.Pack(args...); !bytes.Equal(got, want) {
			t.Fatalf("%s: expected\n%x\nfound\n%x", signature, want, got)
		}
		if got, err := method.Arguments(want); err != nil || fmt.Sprint(got) != fmt.Sprint(args) {
			t.Fatalf("%s: expected the arguments %v, found %v, %v", signature, args, got, err)
		}
		if _, err := evm.NewMethod("other" + signature).Arguments(want); err == nil {
			t.Fatalf("%s: expected an error from another method, found none", signature)
		}
	})
}

// TestReturnValuesMustFitTheirTypes: go-ethereum alone accepts some that do not.
func TestReturnValuesMustFitTheirTypes(t *testing.T) {
	bits := map[string]int{
		"uint8":   8,
		"uint32":  32,
		"uint80":  80,
		"uint112": 112,
		"address": 160,
		"uint256": 256,
		"int256":  256,
	}
	rapid.Check(t, func(t *rapid.T) {
		names := rapid.SliceOfN(rapid.SampledFrom(slices.Sorted(maps.Keys(bits))), 1, 5).Draw(t, "types")
		var data []byte
		fit := true
		for _, name := range names {
			word := drawBytes(t, "word", 0, 32)
			fit = fit && new(big.Int).SetBytes(word).BitLen() <= bits[name]
			data = append(data, common.LeftPadBytes(word, 32)...)
		}
		data = data[:len(data)-rapid.SampledFrom([]int{0, 0, 0, 1, 32}).Draw(t, "missing")]
		read := evm.ContractCall(common.Address{1}, evm.NewMethod("read()", names...))
		if err := json.Unmarshal([]byte(`"`+hexutil.Encode(data)+`"`), read.Result); err != nil {
			t.Fatal(err)
		}
		got, err := read.Values()
		want, wrong := arguments(t, names...).Unpack(data)
		if (err == nil) != (wrong == nil && fit) {
			t.Fatalf("%v %x: expected %v %v, found %v %v", names, data, want, wrong, got, err)
		}
		if err == nil && fmt.Sprint(got) != fmt.Sprint(want) {
			t.Fatalf("%v: expected %v, found %v", names, want, got)
		}
	})
}

// sealed returns a keystore with the secret, as Web3 Secret Storage specifies it.
func sealed(t *rapid.T, secret []byte, password, kdf string) map[string]any {
	salt := drawBytes(t, "salt", 1, 32)
	iv := drawBytes(t, "iv", 16, 16)
	parameters := map[string]any{"dklen": 32, "salt": hex.EncodeToString(salt)}
	var derived []byte
	var err error
	if kdf == "scrypt" {
		parameters["n"] = 4
		parameters["r"] = 8
		parameters["p"] = 1
		derived, err = scrypt.Key([]byte(password), salt, 4, 8, 1, 32)
	} else {
		parameters["c"] = 3
		parameters["prf"] = "hmac-sha256"
		derived, err = pbkdf2.Key(sha256.New, password, salt, 3, 32)
	}
	if err != nil {
		t.Fatal(err)
	}
	block, err := aes.NewCipher(derived[:16])
	if err != nil {
		t.Fatal(err)
	}
	text := make([]byte, len(secret))
	cipher.NewCTR(block, iv).XORKeyStream(text, secret)
	return map[string]any{"version": 3, "id": uuid.UUID{1}.String(), "crypto": map[string]any{
		"cipher":       "aes-128-ctr",
		"ciphertext":   hex.EncodeToString(text),
		"cipherparams": map[string]any{"iv": hex.EncodeToString(iv)},
		"kdf":          kdf,
		"kdfparams":    parameters,
		"mac":          hex.EncodeToString(crypto.Keccak256(derived[16:], text)),
	}}
}

func TestKeystoreOpensOnlyWithItsPassword(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		key, secret := drawKey(t)
		password := rapid.String().Draw(t, "password")
		text, err := json.Marshal(sealed(t, secret, password,
			rapid.SampledFrom([]string{"scrypt", "pbkdf2"}).Draw(t, "kdf")))
		if err != nil {
			t.Fatal(err)
		}
		if got, err := evm.OpenKeystore(text, password); err != nil || got.Address() != key.Address() {
			t.Fatalf("expected the key of %s, found %v", key.Address(), err)
		}
		if _, err := evm.OpenKeystore(text, password+"x"); !errors.Is(err, evm.ErrPassword) {
			t.Fatalf("expected another password to be rejected, found %v", err)
		}
	})
}

// publishedKeystore is the PBKDF2 test vector of the Web3 Secret Storage definition.
const publishedKeystore = `{"version":3,"id":"3198bc9c-6672-5ab3-d995-4942343ae5b6","crypto":{
	"cipher":"aes-128-ctr","cipherparams":{"iv":"6087dab2f9fdbbfaddc31a909735c1e6"},
	"ciphertext":"5318b4d5bcd28de64ee5559e671353e16f075ecae9f99c7a79a38af5f869aa46",
	"kdf":"pbkdf2","kdfparams":{"c":262144,"dklen":32,"prf":"hmac-sha256",
	"salt":"ae3cd4e7013836a3df6bd7241b12db061dbe2c6785853cce422d148a624ce0bd"},
	"mac":"517ead924a9d0dc3124507e3393d175ce3ff7c1e96529c6c555ce9e51205e9b2"}}`

func TestPublishedKeystoreOpens(t *testing.T) {
	want := common.HexToAddress("0x008aeeda4d805471df9b2a5b0f38a0c3bcba786b")
	if key, err := evm.OpenKeystore([]byte(publishedKeystore), "testpassword"); err != nil || key.Address() != want {
		t.Fatalf("expected the key of %s, found another or %v", want, err)
	}
}

// TestMalformedOrCostlyKeystoreIsRejected has files on which go-ethereum panics, quotes the file,
// or uses unbounded time or memory.
func TestMalformedOrCostlyKeystoreIsRejected(t *testing.T) {
	const kdf = `"pbkdf2","kdfparams":{`
	withScrypt := func(params string) [2]string { return [2]string{kdf, `"scrypt","kdfparams":{` + params + ","} }
	for name, edit := range map[string][2]string{
		"no salt":               {`"salt"`, `"pepper"`},
		"no key length":         {`"dklen":32,`, ``},
		"a short key":           {`"dklen":32`, `"dklen":16`},
		"a huge key":            {`"dklen":32`, `"dklen":1e12`},
		"a short IV":            {`"iv":"6087`, `"iv":"`},
		"rounds as a string":    {`"c":262144`, `"c":"1"`},
		"too many rounds":       {`"c":262144`, `"c":10000001`},
		"a PRF that is a list":  {`"hmac-sha256"`, `[]`},
		"another cipher":        {`aes-128-ctr`, `s3cr3t`},
		"another KDF":           {`pbkdf2`, `s3cr3t`},
		"scrypt without r":      withScrypt(`"n":2,"p":1`),
		"scrypt with p of 0":    withScrypt(`"n":2,"r":8,"p":0`),
		"scrypt with a large n": withScrypt(`"n":524288,"r":8,"p":1`),
		"scrypt with a large r": withScrypt(`"n":2,"r":1048576,"p":16`),
		"scrypt with a large p": withScrypt(`"n":2,"r":8,"p":17`),
	} {
		_, err := evm.OpenKeystore([]byte(strings.Replace(publishedKeystore, edit[0], edit[1], 1)), "testpassword")
		if err == nil || !strings.Contains(err.Error(), "cannot be read") || strings.Contains(err.Error(), "s3cr3t") {
			t.Errorf("%s: expected an unreadable keystore, found %v", name, err)
		}
	}
}

// costly finds a keystore that takes long to open.
var costly = regexp.MustCompile(`:\s*\d{3}`)

// FuzzOpenKeystore looks for a text that makes the daemon crash.
func FuzzOpenKeystore(f *testing.F) {
	for _, seed := range []string{
		`{}`,
		`{"version":3,"crypto":{"cipher":"aes-128-ctr","cipherparams":{"iv":"00"}}}`,
		`{"version":3,"crypto":{"cipher":"aes-128-ctr","cipherparams":{"iv":"00000000000000000000000000000000"},"kdf":"scrypt","kdfparams":{"n":2}}}`,
		`{"version":3,"crypto":{"cipher":"aes-128-ctr","cipherparams":{"iv":"00000000000000000000000000000000"},"kdf":"pbkdf2",` +
			`"kdfparams":{"c":1,"dklen":32,"salt":"","prf":"hmac-sha256"}}}`,
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if costly.MatchString(text) {
			t.Skip()
		}
		if key, err := evm.OpenKeystore([]byte(text), ""); err == nil && key == nil {
			t.Error("expected a key or an error, found neither")
		}
	})
}
