package xsync

// Desk is the former name of Client.
//
// Deprecated: Use [Client].
type Desk = Client

// Letter is the former name of FileMessage.
//
// Deprecated: Use [FileMessage].
type Letter = FileMessage

// Seen is the former name of Screen.
//
// Deprecated: Use [Screen].
type Seen = Screen

// Share is the former name of File.
//
// Deprecated: Use [File].
type Share = File

// Shown is the former name of Display.
//
// Deprecated: Use [Display].
type Shown = Display

// Note was replaced by Body, and does not have its former fields.
//
// Deprecated: Use [Body].
type Note = Body

// Guess describes the precautions of a speculating client. No function takes it.
//
// Deprecated: Use [Speculation].
type Guess struct{ Holds, Follow bool }
