module github.com/caulk-go/caulk/sim/internal/cases

go 1.26.0

require github.com/caulk-go/caulk v0.0.0-20261230062011-d0b67764bd8c

require github.com/anishathalye/porcupine v1.3.1 // indirect

replace github.com/caulk-go/caulk => ../../..
