// Package langtest generates random specs and inputs for the tests of everything that runs specs.
//
// Begin reading at [Shape], whose zero value allows the whole language.
package langtest
