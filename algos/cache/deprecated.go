package cache

// Past is the former name of History.
//
// Deprecated: Use [History].
type Past = History

// Truth is the former name of Database.
//
// Deprecated: Use [Database].
type Truth = Database
