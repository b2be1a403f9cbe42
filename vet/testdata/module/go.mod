module example.org/module

go 1.27

require github.com/caulk-go/caulk v0.0.0

replace github.com/caulk-go/caulk => ./caulk
