// Command check is caulk's command line for the agents of package ship.
package main

import (
	"os"

	"github.com/caulk-go/caulk/cli"
	"github.com/caulk-go/caulk/examples/ship"
	"github.com/caulk-go/caulk/model"
)

func main() { os.Exit(cli.Main([]model.Algorithm{ship.Algorithm})) }
