// Package port finds a TCP port for a program that opens its listener itself, and keeps tests on
// this machine's network.
//
// Begin reading at [Free]. Its port lies below the ephemeral range, so the kernel gives it to no
// other socket before the program has bound it.
package port
