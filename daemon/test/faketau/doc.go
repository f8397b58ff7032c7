// Command faketau is the double of the Tau binary as a program, for demos and for tests of whole
// daemons. Package daemon/test/fake/double says how it behaves, and what the environment can
// order. The folder image has the dynamically linked launcher of the end-to-end tests.
//
// Begin reading at main.
package main
