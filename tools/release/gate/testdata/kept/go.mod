// A user's module. The gate adds caulk's modules by a workspace.
module example.org/kept

go 1.27.0

require (
	github.com/hashicorp/raft v1.7.3
	github.com/redis/go-redis/v9 v9.24.1
	golang.org/x/sync v0.25.0
)
