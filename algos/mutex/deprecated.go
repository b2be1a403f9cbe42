package mutex

// Asker is the former name of Process.
//
// Deprecated: Use [Process].
type Asker = Process
