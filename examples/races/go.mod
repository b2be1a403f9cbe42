module github.com/caulk-go/caulk/examples/races

go 1.27.0

require (
	github.com/caulk-go/caulk v0.0.0-20270104061820-759d65e1378e
	github.com/jackc/puddle v1.0.0
	puddle.example/fixed v1.1.0
)

require golang.org/x/text v0.45.0 // indirect

// A second name lets one test import two releases of the pool.
replace puddle.example/fixed => github.com/jackc/puddle v1.1.0

// For work inside of caulk's repository: your own module needs no such line.
replace github.com/caulk-go/caulk => ../..
