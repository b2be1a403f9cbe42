// A user's module. The gate adds caulk by a workspace.
module example.org/user

go 1.27.0
