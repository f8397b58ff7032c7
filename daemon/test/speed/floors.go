package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

// floor is work that a command can't avoid.
type floor struct {
	name string
	// measure returns the CPU time of that work, or 0 if this machine lacks the program for it.
	measure func(context.Context, *site) (time.Duration, error)
}

var (
	unpacking = &floor{"zstd -dc", func(ctx context.Context, s *site) (time.Duration, error) {
		return unpack(ctx, s, nil)
	}}
	unpackingAndHashing = &floor{"zstd -dc and SHA-256", func(ctx context.Context, s *site) (time.Duration, error) {
		var unpacked time.Duration
		hashed, err := ownTime(func() (err error) {
			unpacked, err = unpack(ctx, s, sha256.New())
			return err
		})
		if unpacked == 0 {
			return 0, err
		}
		return unpacked + hashed, err
	}}
	hashingCandles = &floor{"SHA-256", func(_ context.Context, s *site) (time.Duration, error) {
		file, err := os.Open(filepath.Join(s.dir, "candles.csv"))
		if err != nil {
			return 0, err
		}
		defer file.Close()
		return ownTime(func() error {
			_, err := io.Copy(sha256.New(), file)
			return err
		})
	}}
)

// unpack returns the CPU time in which zstd decompresses the ledger's sealed segments to out, which may be nil.
func unpack(ctx context.Context, s *site, out io.Writer) (time.Duration, error) {
	files, err := filepath.Glob(filepath.Join(s.dir, "ledger", "*.zst"))
	if err != nil {
		return 0, err
	}
	zstd := exec.CommandContext(ctx, "zstd", append([]string{"-dc"}, files...)...)
	zstd.Stdout = out
	switch err := zstd.Run(); {
	case errors.Is(err, exec.ErrNotFound):
		return 0, nil
	case err != nil:
		return 0, err
	}
	return costOf(zstd).cpu, nil
}

// ownTime returns the CPU time that this process spends in f.
func ownTime(f func() error) (time.Duration, error) {
	before, err := runningCost(os.Getpid())
	if err := errors.Join(err, f()); err != nil {
		return 0, err
	}
	after, err := runningCost(os.Getpid())
	return after.cpu - before.cpu, err
}
