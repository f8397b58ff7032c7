package main

import (
	"github.com/taudaemon/taudaemon/daemon/test/fake/double"
)

func main() { double.Main() }
