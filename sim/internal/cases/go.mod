module github.com/caulk-go/caulk/sim/internal/cases

go 1.26.0

require github.com/caulk-go/caulk v0.2.0

replace github.com/caulk-go/caulk => ../../..
