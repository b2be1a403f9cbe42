// A user's module. Its stored files depend on the import paths of its packages, and ../kept has
// other packages with these paths. The gate adds caulk by a workspace.
module example.org/kept

go 1.27.0
