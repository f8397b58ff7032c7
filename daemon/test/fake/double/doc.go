// Package double is a test double for the Tau binary. It reproduces the real binary's observed
// behavior, including its quirks. It can also fail in every way that package process must survive.
//
// A test program becomes the double by re-executing itself:
//
//	func TestMain(m *testing.M) {
//		if double.Asked() {
//			double.Main()
//		}
//		os.Exit(m.Run())
//	}
//
// The test gives its own path (see [Path]) as the path of the binary, and sets TAU_DOUBLE=1.
// daemon/test/faketau is the double as a program of its own.
//
// The double understands both forms of the real binary. One is SPEC.tau OPTIONS. The interactive
// form reads declarations and "run always ..." from standard input. Both work with files and with
// named pipes. The double evaluates specs with package lang, or replays a recorded run. It copies
// these quirks of the real binary:
//
//   - Options come after the spec. Options before the spec start the interactive form.
//   - An error after the first row prints "(Error)" and ends with exit code 0. An earlier error
//     ends with 1 for a spec file, and with 0 in the interactive form.
//   - The initial rows read no input. A bit vector without initial value has any value there.
//   - An input is not read if its value cannot matter now, unless a mirror reads it.
//   - The end of an input, or an empty line, ends the run with exit code 0.
//   - A spec file with conditionals over bit vectors never starts.
//   - The interactive form does not accept a formula on several lines.
//
// The double does not accept symbols as values, such as the input "yes". It also rejects every spec
// that package lang rejects.
//
// The environment controls the rest:
//
//	TAU_DOUBLE=1             be the double (for Asked)
//	TAU_DOUBLE_VERSION=TEXT  what --version prints
//	TAU_DOUBLE_FAULT=KIND[@TICK][=DURATION]  the fault (see Fault) and its tick, counted from 0
//	TAU_DOUBLE_ONCE=FILE     fail only if FILE is missing, and make it: the next process works
//	TAU_DOUBLE_START=DURATION, TAU_DOUBLE_STEP=DURATION  time before the first row, and in each tick
//	TAU_DOUBLE_GROW=BYTES    memory that each tick takes and never frees
//	TAU_DOUBLE_REPLAY=DIR    respond with the rows of DIR/inputs.csv and DIR/outputs.csv
//	TAU_DOUBLE_READ=FILE:...  try to read these files, and print "Error" where that succeeds
//	TAU_DOUBLE_TIMES=FILE    append the nanoseconds of each tick, from last input to last output
//
// Begin reading at [Main].
package double
