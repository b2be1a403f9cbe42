module github.com/caulk-go/caulk/sim/internal/cases

go 1.26.0

require github.com/caulk-go/caulk v0.0.0-20261228054252-8741e0cb2f9c

replace github.com/caulk-go/caulk => ../../..
