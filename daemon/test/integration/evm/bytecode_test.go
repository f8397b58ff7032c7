package evm

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// bytecode holds each contract's bytecode by the contract's name.
type bytecode map[string]hexutil.Bytes

var fetched = sync.OnceValues(fetch)

// contracts returns the bytecodes that the tests deploy. It fetches and compiles them once, and
// then uses its cache.
func contracts(t *testing.T) bytecode {
	t.Helper()
	tier.Program(t, "node")
	tier.Program(t, "npm")
	all, err := fetched()
	if err != nil {
		t.Fatalf("%v\nthese tests need the npm packages that package-lock.json pins", err)
	}
	return all
}

func TestContractsAreFetchedAndCompiled(t *testing.T) {
	all := contracts(t)
	const mostInitCode = 49_152 // of EIP-3860
	for _, name := range []string{"Factory", "Router", "WETH", "DeflatingToken", "Token", "SilentToken", "Aggregator"} {
		if n := len(all[name]); n == 0 || n > mostInitCode {
			t.Errorf("%s: expected 1 to %d bytes of code, found %d", name, mostInitCode, n)
		}
	}
}

func fetch() (bytecode, error) {
	modules, err := installed()
	if err != nil {
		return nil, err
	}
	all := bytecode{}
	for name, file := range map[string]string{
		"Factory":        "@uniswap/v2-core/build/UniswapV2Factory.json",
		"Router":         "@uniswap/v2-periphery/build/UniswapV2Router02.json",
		"WETH":           "@uniswap/v2-periphery/build/WETH9.json",
		"DeflatingToken": "@uniswap/v2-periphery/build/DeflatingERC20.json",
	} {
		text, err := os.ReadFile(filepath.Join(modules, file))
		if err != nil {
			return nil, err
		}
		var artifact struct{ Bytecode json.RawMessage }
		if err := json.Unmarshal(text, &artifact); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		if all[name], err = code(artifact.Bytecode); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
	}
	ours, err := compiled(modules)
	if err != nil {
		return nil, err
	}
	for name, b := range ours {
		all[name] = b
	}
	return all, nil
}

// code reads bytecode from a build file, with or without 0x.
func code(raw json.RawMessage) (hexutil.Bytes, error) {
	var text string
	if err := json.Unmarshal(raw, &text); err != nil {
		return nil, err
	}
	b, err := hexutil.Decode("0x" + string(bytes.TrimPrefix([]byte(text), []byte("0x"))))
	if err == nil && len(b) == 0 {
		err = errors.New("expected bytecode, found none")
	}
	return b, err
}

// cached returns a folder or file of the cache. make makes it once, whole or not at all.
func cached(name string, inputs []string, make func(at string) error) (string, error) {
	h := sha256.New()
	for _, file := range inputs {
		text, err := os.ReadFile(file)
		if err != nil {
			return "", err
		}
		fmt.Fprintf(h, "%s %d\n%s", file, len(text), text)
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	cache = filepath.Join(cache, "taudaemon", "evm")
	at := filepath.Join(cache, name+"-"+hex.EncodeToString(h.Sum(nil))[:16])
	if _, err := os.Stat(at); err == nil {
		return at, nil
	}
	if err := os.MkdirAll(cache, 0o750); err != nil {
		return "", err
	}
	half, err := os.MkdirTemp(cache, "half-")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(half) }()
	if err := make(filepath.Join(half, name)); err != nil {
		return "", err
	}
	if err := os.Rename(filepath.Join(half, name), at); err != nil {
		if _, statErr := os.Stat(at); statErr != nil { // otherwise another process was faster
			return "", err
		}
	}
	return at, nil
}

// installed returns the folder node_modules with the pinned packages.
func installed() (string, error) {
	at, err := cached("npm", []string{"package.json", "package-lock.json"}, func(at string) error {
		if err := os.Mkdir(at, 0o750); err != nil {
			return err
		}
		for _, file := range []string{"package.json", "package-lock.json"} {
			text, err := os.ReadFile(file)
			if err != nil {
				return err
			}
			if err := os.WriteFile(filepath.Join(at, file), text, 0o600); err != nil {
				return err
			}
		}
		_, err := run(at, "npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", "--no-update-notifier")
		return err
	})
	return filepath.Join(at, "node_modules"), err
}

// compiled returns the contracts of this folder.
func compiled(modules string) (bytecode, error) {
	inputs := []string{"compile.js", "package-lock.json"}
	sources, err := filepath.Glob("contracts/*.sol")
	if err != nil || len(sources) == 0 {
		return nil, fmt.Errorf("expected sources in contracts, found %d: %w", len(sources), err)
	}
	at, err := cached("contracts.json", append(inputs, sources...), func(at string) error {
		out, err := run("", "node", "compile.js", modules, "contracts")
		if err != nil {
			return err
		}
		return os.WriteFile(at, out, 0o600)
	})
	if err != nil {
		return nil, err
	}
	text, err := os.ReadFile(at)
	if err != nil {
		return nil, err
	}
	var all bytecode
	return all, json.Unmarshal(text, &all)
}

// run runs a program to its end, at most 5 minutes, and returns what it printed.
func run(dir, name string, args ...string) ([]byte, error) {
	path, err := exec.LookPath(name)
	if err != nil {
		return nil, fmt.Errorf("expected the program %s, found none: %w", name, err)
	}
	cmd := exec.Command(path, args...)
	cmd.Dir = dir
	cmd.WaitDelay = time.Second
	var out, stderr bytes.Buffer
	cmd.Stdout = &out
	cmd.Stderr = &stderr
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	late := time.AfterFunc(5*time.Minute, func() { _ = cmd.Process.Kill() })
	defer late.Stop()
	if err := cmd.Wait(); err != nil {
		return nil, fmt.Errorf("%s %s: %w\n%s", name, args[0], err, stderr.Bytes())
	}
	return out.Bytes(), nil
}
