module github.com/caulk-go/caulk/sim/internal/cases

go 1.27.0

require github.com/caulk-go/caulk v0.0.0-20270104061820-759d65e1378e

require (
	github.com/anishathalye/porcupine v1.3.1 // indirect
	golang.org/x/text v0.45.0 // indirect
)

replace github.com/caulk-go/caulk => ../../..
