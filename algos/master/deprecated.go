package master

// Paper is the former name of Message.
//
// Deprecated: Use [Message].
type Paper = Message

// Ballot was replaced by Body, and does not have its former fields.
//
// Deprecated: Use [Body].
type Ballot = Body
