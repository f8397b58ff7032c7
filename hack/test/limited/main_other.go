//go:build !linux

package main

import "log"

func main() { log.Fatal("limited: this needs Linux") }
