// Package lang implements the subset of Tau that both engines run alike. It has a parser, a
// checker, a compiler and an evaluator.
//
// [Parse] expands calls, negations, implications and equivalences, so a [Spec] has only equations
// and conditionals. The binary gets that form. [Program.CheckPortable] reports a text that would
// mean something else to the binary as it is written.
//
// Begin reading at [Load], and then at [Machine].
//
// # Grammar
//
//	spec    = { decl | define | command } ("always" | ("r"|"run") ["always"]) clauses ["."] { command }
//	decl    = name ":" type (":="|"=") ("in"|"out") ( 'file("' path '")' | "console" )
//	define  = name "(" name ":" type { "," name ":" type } ")" [":" type] ":=" (term | cond | clauses)
//	command = a line for Tau's REPL, such as set, defs, n or, at the end, q      skipped
//	type    = "sbf" | "bv[" N "]"                        1 <= N <= 64
//	clauses = clause { "&&" clause }                     each may be in parentheses
//	clause  = output "[t]" "=" term
//	        | output "[" Q "]" "=" constant              an initial value; Q < the look-back
//	        | output "[t]" "=" "1" "<->" cond            a bit that is 1 exactly if cond holds
//	        | "(" cond ") ? (" clauses ") : (" clauses ")"   the same outputs in both branches
//	        | "(" cond "->" clauses ") && (!" cond "->" clauses ")"   the same, as two implications
//	        | call
//	cond    = term ("="|"!="|"<"|"<="|">"|">=") term     unsigned
//	        | "!" cond | cond ("&&"|"||"|"->"|"<->") cond | "(" cond ") ? (" cond ") : (" cond ")" | call
//	term    = 0 | 1 | {5}:bv[8] | ref | call | term "'" | term ("&"|"^"|"|"|"+"|"-") term
//	ref     = name "[t]" | output "[t-" J "]"            1 <= J <= 4096
//	call    = name "(" term { "," term } ")"             of a definition that is not recursive
//
// An input's name begins with i, and an output's with o. A comment begins with #. The operators
// bind in the order ' & ^ |, then + and -, comparisons, !, &&, ||, the arrows, and ? :.
//
// # Rows
//
// Let k be the largest number of ticks that the spec looks back. The first k rows, 0 to k-1, read
// no input and follow no equation. Their outputs have their initial values, or 0. Row k reads the
// first input line. A [Machine] starts there; Program.InitialRows returns the rows before.
//
// # Guarantees
//
// A spec that Check accepts gives the same rows here and in the real binary, bit for bit. This was
// tested against recorded runs of Tau 0.7.0-alpha with a mirror output for every input. Check
// rejects, with an explanation, what the binary computes incorrectly or leaves unspecified:
//
//   - an output without an equation, or outputs of one tick that depend on each other cyclically
//   - a look-back at an input
//   - a bit vector that is looked back at and has no initial value
//   - a sum with the same stream twice, or with bitwise operators
//   - a bare 1 as a bit vector
//   - an initial value for a group of outputs that looks back less far than the spec
//   - a look-back that cancels, if it would move the first row
//
// Evaluation depends only on state and inputs. It uses no clock and no randomness, and allocates
// nothing. It cannot fail if the inputs fit their types.
//
// # Limitations
//
// The binary accepts more, such as recursion, quantifiers and other types. The binary also
// reports a few specs as unsatisfiable, or never starts on them, although Check accepts them.
// Whether a look-back cancels is decided exactly for bits. A comparison or a sum of bit vectors
// counts as one unknown value.
package lang
