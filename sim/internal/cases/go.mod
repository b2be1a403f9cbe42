module github.com/caulk-go/caulk/sim/internal/cases

go 1.26.0

require github.com/caulk-go/caulk v0.0.0-20261228063857-45c0b7851077

replace github.com/caulk-go/caulk => ../../..
