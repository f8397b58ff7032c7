// Command registry serves a container registry for tests, from memory and over plain HTTP. Every
// request needs a login. The first login may push and pull, and the second may only pull.
//
//	registry ADDRESS USER:PASSWORD USER:PASSWORD
//
// Begin reading at main.
package main
