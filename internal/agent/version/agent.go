package version

// Agent is what a verdict needs to know about an agent of a rolling upgrade. The model.Versions of
// each such agent implements it. Its methods are pure, and take values as a search stores them.
type Agent interface {
	IsStandIn() bool

	// Listens reports whether the older or the newer version has the method Disconnected.
	Listens(isOld bool) bool

	// DroppedProperties returns the names of the properties that only the older system has.
	DroppedProperties() []string

	// KindOf returns the kind of a message: that of its newer form, if it has one.
	KindOf(body any) string

	// Skips returns the optional fields that the agent, in a state, does not get of a node's message.
	Skips(state, body any) []string

	// AsSent returns a message in flight in the type in which the agent, in a state, has sent it.
	AsSent(state, body any) any

	// OfCall returns the remark about a message that this stand-in sends.
	OfCall(body any) Remark

	// OfAnswer returns the remark about a message to this stand-in, which also calls other agents than
	// the sender. isAtOnce says that the sender was handling a message of this stand-in.
	OfAnswer(body any, isAtOnce bool) Remark

	// DiffersOnlyInNames reports whether a node could tell the disks of the two versions apart only by
	// the names and packages of their types.
	DiffersOnlyInNames() bool

	// OfUpgrade returns the remark about the upgrade from a state, for an agent that DiffersOnlyInNames.
	OfUpgrade(state any, incarnation int) Remark
}

// Remark is what a verdict must say about a move. If it has no text, there is nothing to say.
type Remark struct {
	Text    string
	Subject string // of a caveat; empty for an assumption
}
