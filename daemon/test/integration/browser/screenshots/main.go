package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"time"

	"github.com/taudaemon/taudaemon/daemon/test/integration/browser"
)

var format = flag.String("format", "webp", "the pictures' format: webp or png")

func main() {
	taud := flag.String("taud", "bin/taud", "the program taud")
	out := flag.String("out", "bin/screenshots", "the folder for the pictures")
	flag.Parse()
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Minute)
	err := take(ctx, *taud, *out)
	cancel()
	if err != nil {
		fmt.Fprintln(os.Stderr, "screenshots:", err)
		os.Exit(1)
	}
}

func take(ctx context.Context, taud, out string) (err error) {
	b, err := browser.Start(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, b.Close()) }()
	work, err := os.MkdirTemp("", "screenshots")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(work)) }()
	if err := os.MkdirAll(out, 0o750); err != nil {
		return err
	}
	if err := takeTry(ctx, b, taud, work, out); err != nil {
		return fmt.Errorf("try: %w", err)
	}
	if err := takeReport(ctx, b, taud, work, out); err != nil {
		return fmt.Errorf("report: %w", err)
	}
	return nil
}
