// Command screenshots takes the pictures of the docs: a backtest's report, and the dashboard of
// make try.
//
//	make screenshots
//
// Begin reading at main.
package main
