module github.com/caulk-go/caulk/sim/internal/cases

go 1.26.0

require github.com/caulk-go/caulk v0.0.0-20270102074834-dd738911ffd4

require github.com/anishathalye/porcupine v1.3.1 // indirect

replace github.com/caulk-go/caulk => ../../..
