package evm

import (
	"bytes"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/common"
)

// wordBytes is the size of an ABI-encoded integer or address.
const wordBytes = 32

// Method is a contract method whose outputs are integers and addresses.
type Method struct{ abi abi.Method }

// NewMethod returns the method with a signature such as balanceOf(address) and outputs of these
// types. It panics on an unknown type, since both are constants in the source.
func NewMethod(signature string, outputs ...string) *Method {
	name, list, _ := strings.Cut(strings.TrimSuffix(signature, ")"), "(")
	inputs := strings.FieldsFunc(list, func(r rune) bool { return r == ',' })
	return &Method{abi.NewMethod(name, name, abi.Function, "", false, false, arguments(inputs), arguments(outputs))}
}

func arguments(types []string) (args abi.Arguments) {
	for _, name := range types {
		t, err := abi.NewType(name, "", nil)
		if err != nil {
			panic(fmt.Sprintf("ABI type %s: %v", name, err))
		}
		args = append(args, abi.Argument{Type: t})
	}
	return args
}

// Pack returns the calldata for these arguments. It panics if their types are not the signature's
// or a number is out of range, because such calldata must never be signed.
func (m *Method) Pack(args ...any) []byte {
	for _, arg := range args {
		// Package abi would silently reduce it modulo 2^256.
		if n, ok := arg.(*big.Int); ok && n.BitLen() > 8*wordBytes {
			panic(fmt.Sprintf("%s: expected a number below 2^256, found %s", m.abi.Name, n))
		}
	}
	data, err := m.abi.Inputs.Pack(args...)
	if err != nil {
		panic(fmt.Sprintf("%s: %v", m.abi.Name, err))
	}
	return slices.Concat(m.abi.ID, data)
}

// Arguments is the inverse of Pack. It is an error if the calldata is malformed or calls another
// method.
func (m *Method) Arguments(calldata []byte) ([]any, error) {
	data, ok := bytes.CutPrefix(calldata, m.abi.ID)
	if !ok {
		return nil, fmt.Errorf("expected a call of %s, found another selector", m.abi.Name)
	}
	return m.abi.Inputs.Unpack(data)
}

// unpack decodes the return values. It returns false if the data is malformed.
func (m *Method) unpack(data []byte) ([]any, bool) {
	values, err := m.abi.Outputs.Unpack(data)
	if err != nil {
		return nil, false
	}
	// Package abi accepts a uint112 or an address with bits set beyond its width.
	for i, output := range m.abi.Outputs {
		bits := output.Type.Size
		if output.Type.T == abi.AddressTy {
			bits = 8 * common.AddressLength
		}
		if new(big.Int).SetBytes(data[i*wordBytes:][:wordBytes]).BitLen() > bits {
			return nil, false
		}
	}
	return values, true
}
