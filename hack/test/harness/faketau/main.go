package main

import (
	"github.com/taudaemon/taudaemon/daemon/tau/process/double"
)

func main() { double.Main() }
