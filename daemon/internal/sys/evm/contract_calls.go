package evm

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
)

// Latest names the newest block that a node knows.
const Latest = "latest"

// Head is the part of a block's header that is read.
type Head struct {
	Number hexutil.Uint64 `json:"number"`
	Hash   common.Hash    `json:"hash"`
	// Time is the block's timestamp in Unix seconds, as set by its proposer.
	Time hexutil.Uint64 `json:"timestamp"`
	// BaseFee is the base fee per unit of gas, in the native coin's smallest units. It is nil on a
	// chain without EIP-1559.
	BaseFee *hexutil.Big `json:"baseFeePerGas"`
}

// HeadCall returns the request for a block's header. The block is Latest or a number's Tag. If the
// node does not have it, into stays nil.
func HeadCall(tag string, into **Head) *Call {
	return &Call{Method: "eth_getBlockByNumber", Args: []any{tag, false}, Result: into}
}

// Tag returns the name of the block with that number.
func Tag(number uint64) string { return hexutil.EncodeUint64(number) }

// ChainIDCall returns the request for the chain ID.
func ChainIDCall(into *hexutil.Uint64) *Call { return &Call{Method: "eth_chainId", Result: into} }

// Read is a read-only contract call, with methods that decode its result.
type Read struct {
	Call
	method *Method
	data   hexutil.Bytes
}

// ContractCall returns a call of a contract method at the newest block.
func ContractCall(contract common.Address, m *Method, args ...any) *Read {
	r := &Read{method: m}
	r.Call = Call{
		Method: "eth_call", Result: &r.data,
		Args: []any{map[string]any{"to": contract, "input": hexutil.Bytes(m.Pack(args...))}, Latest},
	}
	return r
}

// Values returns the method's outputs in order, with the Go types of package abi: an integer of
// more than 64 bits is a *big.Int. It is an error if the call failed or the response is malformed.
// An address without a contract returns no data.
func (r *Read) Values() ([]any, error) {
	switch {
	case r.Err != nil:
		return nil, r.Err
	case len(r.data) == 0:
		return nil, fmt.Errorf("%s: expected return data, found none: "+
			"check that the address has such a contract on this chain", r.method.abi.Name)
	}
	values, ok := r.method.unpack(r.data)
	if !ok {
		return nil, fmt.Errorf("%s: expected return data of its output types, found %d malformed bytes",
			r.method.abi.Name, len(r.data))
	}
	return values, nil
}

// Uint returns the first of Values, which must be an integer of more than 64 bits.
func (r *Read) Uint() (*big.Int, error) { return first[*big.Int](r) }

// Uint8 returns the first of Values, which must be a uint8.
func (r *Read) Uint8() (uint8, error) { return first[uint8](r) }

// Address returns the first of Values, which must be an address.
func (r *Read) Address() (common.Address, error) { return first[common.Address](r) }

func first[T any](r *Read) (value T, err error) {
	values, err := r.Values()
	if err != nil {
		return value, err
	}
	return values[0].(T), nil
}

// Methods of an ERC-20 token.
var (
	Decimals  = NewMethod("decimals()", "uint8")
	BalanceOf = NewMethod("balanceOf(address)", "uint256")
	Allowance = NewMethod("allowance(address,address)", "uint256")
)

// Methods of a Uniswap V2 pair.
var (
	Token0      = NewMethod("token0()", "address")
	Token1      = NewMethod("token1()", "address")
	GetReserves = NewMethod("getReserves()", "uint112", "uint112", "uint32")
)

// ParseAddress reads an address: "0x" and 40 hex digits. If the digits are in mixed case, the case
// must be that of the checksum (EIP-55). A typo could otherwise send funds to an unrecoverable
// address.
func ParseAddress(text string) (common.Address, error) {
	if len(text) != 42 || !strings.HasPrefix(text, "0x") || !common.IsHexAddress(text) {
		return common.Address{}, fmt.Errorf(`expected an address, "0x" and 40 hex digits, found %d characters`,
			len(text))
	}
	a := common.HexToAddress(text)
	if digits := text[2:]; digits != strings.ToLower(digits) && digits != strings.ToUpper(digits) && text != a.Hex() {
		return common.Address{}, errors.New("expected an address whose case is that of its checksum (EIP-55), " +
			"or all lower case, found another")
	}
	return a, nil
}

// reverts are the reasons that Uniswap's router, library and pair give for a revert.
var reverts = []string{
	"UniswapV2Router: EXPIRED", "UniswapV2Router: INSUFFICIENT_OUTPUT_AMOUNT",
	"UniswapV2Router: EXCESSIVE_INPUT_AMOUNT",
	"UniswapV2Router: INVALID_PATH",
	"UniswapV2Library: INSUFFICIENT_INPUT_AMOUNT", "UniswapV2Library: INSUFFICIENT_OUTPUT_AMOUNT",
	"UniswapV2Library: INSUFFICIENT_LIQUIDITY", "UniswapV2: K", "UniswapV2: LOCKED",
	"UniswapV2: INSUFFICIENT_LIQUIDITY", "UniswapV2: INSUFFICIENT_INPUT_AMOUNT",
	"UniswapV2: INSUFFICIENT_OUTPUT_AMOUNT",
	"UniswapV2: TRANSFER_FAILED", "UniswapV2: INVALID_TO", "TransferHelper: TRANSFER_FROM_FAILED",
	"TransferHelper::transferFrom: transferFrom failed",
}

// panicMethod decodes the revert data of a failed assertion. Solidity's panic codes fit a byte.
var panicMethod = NewMethod("Panic(uint256)", "uint8")

// RevertReason returns why a contract reverted a call or a gas estimate, and "" if it gave no
// reason. A reason that is not one of Uniswap's is not quoted, because a contract's text is
// untrusted.
func RevertReason(err error) string {
	var e *Error
	var data hexutil.Bytes
	if !errors.As(err, &e) || json.Unmarshal(e.data, &data) != nil {
		return ""
	}
	if rest, ok := bytes.CutPrefix(data, panicMethod.abi.ID); ok {
		if code, ok := panicMethod.unpack(rest); ok {
			return fmt.Sprintf("the contract's own check failed (Panic %#x)", code[0])
		}
		return ""
	}
	reason, err := abi.UnpackRevert(data)
	switch {
	case err != nil:
		return ""
	case slices.Contains(reverts, reason):
		return reason
	}
	return fmt.Sprintf("a reason of %d bytes that is none of Uniswap's", len(reason))
}
