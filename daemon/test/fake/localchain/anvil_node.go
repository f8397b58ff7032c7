package main

import (
	"context"
	"crypto/sha256"
	"embed"
	"errors"
	"fmt"
	"math/big"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
)

//go:embed package.json package-lock.json
var packageFiles embed.FS

// installPackages returns the folder node_modules with the pinned packages. It fetches them once, into
// the user's cache folder, and runs none of their scripts.
func installPackages(ctx context.Context) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	lock, _ := packageFiles.ReadFile("package-lock.json") // it is embedded
	digest := sha256.Sum256(lock)
	dir := filepath.Join(cache, "taudaemon", fmt.Sprintf("localchain-%x", digest[:6]))
	modules := filepath.Join(dir, "node_modules")
	if _, err := os.Stat(modules); err == nil {
		return modules, nil
	}
	fmt.Println("Fetching anvil and Uniswap's contracts with npm.")
	partial := fmt.Sprint(dir, ".", os.Getpid())
	defer func() { _ = os.RemoveAll(partial) }()
	if err := os.CopyFS(partial, packageFiles); err != nil {
		return "", err
	}
	npm := exec.CommandContext(ctx, "npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", "--no-update-notifier")
	npm.Dir = partial
	if out, err := npm.CombinedOutput(); err != nil {
		return "", fmt.Errorf("this needs npm and the network, but npm ci failed: %w\n%s", err, out)
	}
	return modules, os.Rename(partial, dir)
}

const (
	// chainID is anvil's default. No public chain has it, so no signed transaction is valid elsewhere.
	chainID = 31337
	// pastBlocks is how many blocks the chain has at its start. The agent measures the block time by them.
	pastBlocks = 70
	// gasLimit is enough to create any of the contracts. The node's estimate is too low for a pool's first
	// swap in a block.
	gasLimit = 8_000_000
	// replyTime bounds the wait for the node's start, and for a receipt beyond its block.
	replyTime = 30 * time.Second
)

// node is a running anvil. Its first account, owner, has made every contract.
type node struct {
	url       string
	client    *evm.Client
	process   *exec.Cmd
	owner     common.Address
	blockTime time.Duration
}

// startNode starts anvil. It mines each transaction at once until startBlocks is called.
func startNode(ctx context.Context, modules string, port int, blockTime time.Duration) (*node, error) {
	address := net.JoinHostPort("127.0.0.1", strconv.Itoa(port))
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("is another chain running? Stop it, or choose another -port: %w", err)
	}
	_ = listener.Close()
	n := &node{url: "http://" + address, blockTime: blockTime}
	if n.client, err = evm.Dial(n.url, ""); err != nil {
		return nil, err
	}
	program := filepath.Join(modules, "@foundry-rs", "anvil-"+runtime.GOOS+"-"+runtime.GOARCH, "bin", "anvil")
	// The past blocks end a little before the present, whatever the setup takes.
	begin := time.Now().Add(-pastBlocks*blockTime - time.Minute)
	n.process = exec.CommandContext(ctx, program, "--silent", "--port", strconv.Itoa(port), "--balance", "100000000",
		"--timestamp", strconv.FormatInt(begin.Unix(), 10))
	n.process.Stderr = os.Stderr
	if err := errors.Join(os.Chmod(program, 0o700), n.process.Start()); err != nil {
		return nil, fmt.Errorf("starting anvil: %w", err)
	}
	var accounts []common.Address
	err = await(ctx, replyTime, func() bool {
		return n.call(ctx, &accounts, "eth_accounts") == nil && len(accounts) > 0
	})
	if err != nil {
		n.stop()
		return nil, fmt.Errorf("waiting for anvil: %w", err)
	}
	n.owner = accounts[0]
	return n, nil
}

func (n *node) stop() {
	_ = n.process.Process.Kill() // Ctrl-C may have ended it already
	_ = n.process.Wait()
}

// await calls done until it returns true, for at most limit.
func await(ctx context.Context, limit time.Duration, done func() bool) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for !done() {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(100 * time.Millisecond):
		}
	}
	return nil
}

// call makes one request. result may be nil.
func (n *node) call(ctx context.Context, result any, method string, args ...any) error {
	if result == nil {
		result = new(any)
	}
	return n.client.Do(ctx, &evm.Call{Method: method, Args: args, Result: result})
}

// startBlocks adds the past blocks, and from then on makes one at each block time.
func (n *node) startBlocks(ctx context.Context, blockTime time.Duration) error {
	seconds := int64(blockTime / time.Second)
	now := time.Now().Unix()
	for left := int64(pastBlocks - 1); left >= 0; left-- {
		if err := n.call(ctx, nil, "evm_mine", now-left*seconds); err != nil {
			return err
		}
	}
	return n.call(ctx, nil, "evm_setIntervalMining", seconds)
}

// transact sends a transaction of the owner, and waits for its block. If to is nil, it creates a contract,
// and returns its address. value may be nil.
func (n *node) transact(ctx context.Context, to *common.Address, value *big.Int, data []byte) (common.Address, error) {
	var hash common.Hash
	tx := map[string]any{"from": n.owner, "to": to, "value": (*hexutil.Big)(value), "input": hexutil.Bytes(data)}
	tx["gas"] = hexutil.Uint64(gasLimit)
	if err := n.call(ctx, &hash, "eth_sendTransaction", tx); err != nil {
		return common.Address{}, err
	}
	var receipt *struct {
		Status          hexutil.Uint64
		ContractAddress *common.Address
	}
	err := await(ctx, n.blockTime+replyTime, func() bool {
		return n.call(ctx, &receipt, "eth_getTransactionReceipt", hash) == nil && receipt != nil
	})
	switch {
	case err != nil:
		return common.Address{}, fmt.Errorf("waiting for transaction %s: %w", hash, err)
	case receipt.Status != 1:
		return common.Address{}, fmt.Errorf("transaction %s has reverted", hash)
	case receipt.ContractAddress != nil:
		return *receipt.ContractAddress, nil
	}
	return common.Address{}, nil
}

// read calls a view of a contract.
func (n *node) read(ctx context.Context, contract common.Address, method *evm.Method, args ...any) *evm.Read {
	r := evm.ContractCall(contract, method, args...)
	_ = n.client.Do(ctx, &r.Call) // r has the error
	return r
}
