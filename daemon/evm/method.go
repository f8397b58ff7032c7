package evm

import (
	"bytes"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/ethereum/go-ethereum/common"
)

// word is the size of a number or an address in ABI-encoded calldata.
const word = 32

// Method is a contract method. Its arguments may be numbers, addresses and lists of addresses.
type Method struct {
	name            string
	id              []byte
	inputs, outputs []string
}

// resultBits maps each supported return type to its width in bits.
var resultBits = map[string]int{"uint8": 8, "uint32": 32, "uint80": 80, "uint112": 112, "address": 160, "uint256": 256, "int256": 256}

// NewMethod returns the method with a signature such as balanceOf(address) and outputs of these
// types. It panics on an unknown output, since both are constants in the source.
func NewMethod(signature string, outputs ...string) *Method {
	name, inputs, _ := strings.Cut(strings.TrimSuffix(signature, ")"), "(")
	for _, output := range outputs {
		if resultBits[output] == 0 {
			panic(fmt.Sprintf("%s: expected an output of a type in resultBits, found %s", signature, output))
		}
	}
	m := &Method{name: name, id: Keccak([]byte(signature)).Bytes()[:4], outputs: outputs}
	if inputs != "" {
		m.inputs = strings.Split(inputs, ",")
	}
	return m
}

// Pack returns the calldata for these arguments. Each is a common.Address, a list of them, or a
// *big.Int. It panics if their types are not the signature's, or a number is below 0 or above
// 2^256-1.
func (m *Method) Pack(args ...any) []byte {
	if len(args) != len(m.inputs) {
		panic(fmt.Sprintf("%s: expected %d arguments, found %d", m.name, len(m.inputs), len(args)))
	}
	// A list is encoded after all arguments, and its slot holds the offset to it.
	var head, lists []byte
	for i, input := range m.inputs {
		switch input {
		case "address":
			head = append(head, packAddress(args[i].(common.Address))...)
		case "address[]":
			list := args[i].([]common.Address)
			head = append(head, packNumber(big.NewInt(int64(word*len(args)+len(lists))))...)
			lists = append(lists, packNumber(big.NewInt(int64(len(list))))...)
			for _, a := range list {
				lists = append(lists, packAddress(a)...)
			}
		default:
			head = append(head, packNumber(args[i].(*big.Int))...)
		}
	}
	return slices.Concat(m.id, head, lists)
}

func packAddress(a common.Address) []byte { return common.LeftPadBytes(a[:], word) }

// packNumber returns a number from 0 to 2^256-1 as 32 bytes. It panics for any other number,
// because the resulting encoding must never be signed.
func packNumber(n *big.Int) []byte {
	if n.Sign() < 0 || n.BitLen() > 8*word {
		panic(fmt.Sprintf("expected a number from 0 to 2^256-1, found %s", n))
	}
	return n.FillBytes(make([]byte, word))
}

// unpack decodes the return values. It returns false if the data is malformed.
func (m *Method) unpack(answer []byte) ([]*big.Int, bool) {
	if len(answer) < word*len(m.outputs) {
		return nil, false
	}
	results := make([]*big.Int, len(m.outputs))
	for i, output := range m.outputs {
		n := new(big.Int).SetBytes(answer[word*i : word*(i+1)])
		if n.BitLen() > resultBits[output] {
			return nil, false
		}
		if output == "int256" && n.Bit(255) == 1 { // below 0: 2^256 was added
			n.Sub(n, new(big.Int).Lsh(big.NewInt(1), 256))
		}
		results[i] = n
	}
	return results, true
}

// Revert data is encoded like a call to one of these. The codes of Panic fit a byte.
var (
	errorMethod = NewMethod("Error(string)")
	panicMethod = NewMethod("Panic(uint256)", "uint8")
)

// unpackError returns the text of a revert's Error(string). It returns false for any other data.
func unpackError(data []byte) (string, bool) {
	text, ok := bytes.CutPrefix(data, slices.Concat(errorMethod.id, packNumber(big.NewInt(word))))
	if !ok || len(text) < word {
		return "", false
	}
	length := new(big.Int).SetBytes(text[:word])
	if text = text[word:]; length.Cmp(big.NewInt(int64(len(text)))) > 0 {
		return "", false
	}
	return string(text[:length.Int64()]), true
}
