package uniswaptest

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"math/big"
	"net/http"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
)

type object = map[string]any

type request struct {
	ID     json.RawMessage
	Method string
	Params []json.RawMessage
}

// message is the first parameter of a call, an estimate or a log query.
type message struct {
	To, Address        common.Address
	Input              hexutil.Bytes
	FromBlock, ToBlock hexutil.Uint64
}

type revertError string

func (e revertError) Error() string { return "execution reverted: " + string(e) }

func decoded[T any](text []byte) (v T) {
	if err := json.Unmarshal(text, &v); err != nil {
		panic(err)
	}
	return v
}

// Submitted returns the transaction that a request's body sends, or nil.
func Submitted(body []byte) *types.Transaction {
	if !bytes.Contains(body, []byte("eth_sendRawTransaction")) {
		return nil
	}
	return transaction(decoded[request](body).Params[0])
}

func transaction(param []byte) *types.Transaction {
	tx := new(types.Transaction)
	if err := tx.UnmarshalBinary(decoded[hexutil.Bytes](param)); err != nil {
		panic(err)
	}
	return tx
}

// ServeHTTP serves a call or a batch.
func (n *Node) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	if !bytes.HasPrefix(body, []byte("[")) {
		_ = json.NewEncoder(w).Encode(n.respond(decoded[request](body)))
		return
	}
	var all []object
	for _, q := range decoded[[]request](body) {
		all = append(all, n.respond(q))
	}
	_ = json.NewEncoder(w).Encode(all)
}

func (n *Node) respond(q request) object {
	response := object{"jsonrpc": "2.0", "id": q.ID}
	switch result := n.result(q).(type) {
	case revertError:
		data := hexutil.Bytes(evm.NewMethod("Error(string)").Pack(string(result)))
		response["error"] = object{"code": 3, "message": result.Error(), "data": data}
	case error:
		response["error"] = object{"code": -32000, "message": result.Error()}
	default:
		response["result"] = result
	}
	return response
}

// result returns a call's result or its error.
func (n *Node) result(q request) any {
	shown := n.Blocks[:len(n.Blocks)-n.Lag]
	head := shown[len(shown)-1]
	indexed := len(shown) - n.IndexLag
	number := func(param int) int {
		if i, err := hexutil.DecodeUint64(decoded[string](q.Params[param])); err == nil {
			return int(i)
		}
		return len(shown) - 1
	}
	switch q.Method {
	case "eth_chainId":
		return hexutil.Uint64(n.ChainID)
	case "eth_maxPriorityFeePerGas":
		return (*hexutil.Big)(n.SuggestedTip)
	case "eth_getBalance":
		return (*hexutil.Big)(head.Native)
	case "eth_getBlockByNumber":
		if number(0) >= len(shown) {
			return nil
		}
		return n.block(number(0), decoded[bool](q.Params[1]))
	case "eth_getTransactionCount":
		if number(1) >= len(shown) {
			return errors.New("header not found")
		}
		nonce := shown[number(1)].Nonce
		for decoded[string](q.Params[1]) == "pending" && !n.Private && n.pending(nonce) != nil {
			nonce++
		}
		return hexutil.Uint64(nonce)
	case "eth_call":
		return n.read(&head.State, decoded[message](q.Params[0]))
	case "eth_estimateGas":
		if r := head.execute(decoded[message](q.Params[0]).Input, head.Time); r.Revert != "" {
			return revertError(r.Revert)
		}
		return hexutil.Uint64(swapGas)
	case "eth_sendRawTransaction":
		tx := transaction(q.Params[0])
		if err := n.accept(tx); err != nil {
			return err
		}
		return tx.Hash()
	case "eth_getTransactionByHash":
		tx, _ := n.find(indexed, decoded[common.Hash](q.Params[0]))
		return tx
	case "eth_getTransactionReceipt":
		_, receipt := n.find(indexed, decoded[common.Hash](q.Params[0]))
		return receipt
	case "eth_getLogs":
		search := decoded[message](q.Params[0])
		if n.LogRange > 0 && uint64(search.ToBlock-search.FromBlock) >= n.LogRange {
			return errors.New("the block range is too large")
		}
		return n.payments(indexed, search)
	}
	return errors.New("method not found")
}

// block returns a block's header. If full is set, it adds the wallet's transactions.
func (n *Node) block(number int, full bool) object {
	b := &n.Blocks[number]
	transactions := []object{}
	for _, r := range n.Mined {
		if full && r.Block == number {
			transactions = append(transactions, describe(r.Tx))
		}
	}
	return object{
		"number": hexutil.Uint64(number), "hash": b.Hash, "timestamp": hexutil.Uint64(b.Time.Unix()),
		"baseFeePerGas": (*hexutil.Big)(b.BaseFee), "transactions": transactions,
	}
}

func describe(tx *types.Transaction) object {
	return object{"hash": tx.Hash(), "nonce": hexutil.Uint64(tx.Nonce()), "input": hexutil.Bytes(tx.Data())}
}

// find returns a transaction and its receipt, if that is in one of the first blocks. Each may be nil.
func (n *Node) find(blocks int, hash common.Hash) (tx, receipt object) {
	for _, r := range n.Mined {
		if r.Tx.Hash() != hash || r.Block >= blocks {
			continue
		}
		status := hexutil.Uint64(types.ReceiptStatusSuccessful)
		if r.Revert != "" {
			status = hexutil.Uint64(types.ReceiptStatusFailed)
		}
		return describe(r.Tx), object{
			"transactionHash": hash, "blockHash": n.Blocks[r.Block].Hash, "blockNumber": hexutil.Uint64(r.Block),
			"status": status, "logs": n.logs(&r),
			"gasUsed": hexutil.Uint64(r.Gas), "effectiveGasPrice": (*hexutil.Big)(r.GasPrice),
		}
	}
	if tx := n.pending(n.Head().Nonce); tx != nil && tx.Hash() == hash && !n.Private {
		return describe(tx), nil
	}
	return nil, nil
}

// payments returns the logs of the wallet's payments with one token, in the first blocks.
func (n *Node) payments(blocks int, m message) []object {
	found := []object{}
	for _, r := range n.Mined {
		inRange := int(m.FromBlock) <= r.Block && r.Block <= int(m.ToBlock) && r.Block < blocks
		if logs := n.logs(&r); inRange && len(logs) > 0 && logs[0]["address"] == m.Address {
			found = append(found, logs[0])
		}
	}
	return found
}

// logs returns a receipt's transfers, with the wallet's payment first.
func (n *Node) logs(r *Receipt) (logs []object) {
	transfer := func(token, from, to common.Address, amount *big.Int) {
		if amount == nil {
			return
		}
		topic := crypto.Keccak256Hash([]byte("Transfer(address,address,uint256)"))
		logs = append(logs, object{
			"address": token, "data": words(amount), "transactionHash": r.Tx.Hash(),
			"topics": []common.Hash{topic, common.BytesToHash(from[:]), common.BytesToHash(to[:])},
		})
	}
	paid, got := n.Quote, n.Base
	if r.Side == core.Sell {
		paid, got = got, paid
	}
	transfer(paid, n.Wallet, n.Pair, r.In)
	transfer(got, n.Pair, n.Wallet, r.Out)
	return logs
}

// read serves the contracts' views. The router is its own factory.
func (n *Node) read(s *State, m message) hexutil.Bytes {
	is := func(signature string) bool { return bytes.HasPrefix(m.Input, crypto.Keccak256([]byte(signature))[:4]) }
	ofToken := func(base, quote *big.Int) hexutil.Bytes {
		return words(map[common.Address]*big.Int{n.Base: base, n.Quote: quote}[m.To])
	}
	baseFirst := n.Base.Cmp(n.Quote) < 0
	switch {
	case is("getReserves()") && baseFirst:
		return words(s.PoolBase, s.PoolQuote, common.Big0)
	case is("getReserves()"):
		return words(s.PoolQuote, s.PoolBase, common.Big0)
	case is("balanceOf(address)") && common.BytesToAddress(m.Input) == n.Pair:
		return ofToken(s.PoolBase, s.PoolQuote)
	case is("balanceOf(address)"):
		return ofToken(s.Base, s.Quote)
	case is("allowance(address,address)"):
		return ofToken(s.BaseAllowed, s.QuoteAllowed)
	case is("getAmountOut(uint256,uint256,uint256)"):
		argument := func(i int) *big.Int { return new(big.Int).SetBytes(m.Input[4+32*i:][:32]) }
		return words(amountOut(argument(0), argument(1), argument(2)))
	case is("decimals()"):
		return ofToken(big.NewInt(18), big.NewInt(6))
	case is("factory()"):
		return words(n.Router.Big())
	case is("getPair(address,address)"):
		return words(n.Pair.Big())
	case is("WETH()"), is("token0()") && baseFirst:
		return words(n.Base.Big())
	case is("token0()"):
		return words(n.Quote.Big())
	}
	return nil
}

func words(values ...*big.Int) (data hexutil.Bytes) {
	for _, v := range values {
		data = append(data, common.BigToHash(v).Bytes()...)
	}
	return data
}
