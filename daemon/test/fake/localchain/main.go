package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"
)

func main() {
	dir := flag.String("dir", "bin/chain", "the `folder` for the agent's manifest and wallet")
	port := flag.Int("port", 8545, "the node's `port` on 127.0.0.1")
	blockSeconds := flag.Int("block-time", 12, "the `seconds` between two blocks")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, *dir, *port, time.Duration(*blockSeconds)*time.Second)
	interrupted := ctx.Err() != nil
	stop()
	if !interrupted {
		fmt.Fprintln(os.Stderr, "localchain:", err)
		os.Exit(1)
	}
	fmt.Println("The chain has stopped, and its blocks are gone.")
}

// run returns only with an error, which is that of ctx after Ctrl-C.
func run(ctx context.Context, dir string, port int, blockTime time.Duration) error {
	if blockTime < time.Second {
		return errors.New("-block-time must be at least 1")
	}
	modules, err := installPackages(ctx)
	if err != nil {
		return err
	}
	n, err := startNode(ctx, modules, port, blockTime)
	if err != nil {
		return err
	}
	defer n.stop()
	m, err := openMarket(ctx, n, modules)
	if err != nil {
		return err
	}
	if err := m.writeAgent(ctx, dir, blockTime); err != nil {
		return err
	}
	if err := n.startBlocks(ctx, blockTime); err != nil {
		return err
	}
	fmt.Printf("The chain is ready at %s, with a block every %v. Its coins are worthless.\n", n.url, blockTime)
	fmt.Printf("The agent is %s. Ctrl-C stops the chain.\n", filepath.Join(dir, "agent.yaml"))
	return m.simulateTraders(ctx, blockTime)
}
