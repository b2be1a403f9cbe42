module github.com/caulk-go/caulk/sim/internal/cases

go 1.26.0

require github.com/caulk-go/caulk v0.0.0-20261228050034-39239a45b2f9

replace github.com/caulk-go/caulk => ../../..
