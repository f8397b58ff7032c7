// Package speccmd implements taud spec: the commands that examine and prove Tau specs, and the
// prover's process that taud run and the operator start.
//
// Start reading at [Command]. Package prove does the proving, and states what a proof covers.
package speccmd
