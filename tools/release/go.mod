// Releases, their records, and the tests of installations and upgrades. Users never get this module.
module github.com/caulk-go/caulk/tools/release

go 1.27.0

require (
	github.com/caulk-go/caulk v0.0.0-20270104061820-759d65e1378e
	golang.org/x/mod v0.44.0
	golang.org/x/tools v0.54.0
)

require golang.org/x/sync v0.25.0 // indirect

replace github.com/caulk-go/caulk => ../..
