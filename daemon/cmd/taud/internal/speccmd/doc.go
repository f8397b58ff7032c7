// Package speccmd implements taud spec: the commands that examine and prove Tau specs, and the
// prover's process that taud run and the operator start.
package speccmd
