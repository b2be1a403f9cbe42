package version

// Agent is what a verdict needs to know about an agent of a rolling upgrade. The model.Versions of
// each such agent implements it. Its methods are pure, and take values as a search stores them.
type Agent interface {
	Part() Part

	// OlderProperties returns the names of the properties of the older system.
	OlderProperties() []string

	// KindOf returns the kind of a message: that of the newer version, if it can take the message.
	KindOf(body any) string

	// OfArrival returns the remark about a message that one version of this agent has received.
	OfArrival(isOld bool, sender int, body any) Remark

	// OfAnswer returns the remark about a message to this client, which also calls other agents than
	// the sender. isAtOnce says that it was sent in a step that has handled a message of this client.
	OfAnswer(body any, isAtOnce bool) Remark

	// OfUpgrade returns the remark about the upgrade from a state. It has one only if the two types of
	// the agent's state DiffersOnlyInNames.
	OfUpgrade(state any, incarnation int) Remark
	DiffersOnlyInNames() bool
}

// Part says what an agent is in a real cluster.
type Part int

// The parts. A stand-in is a Client if it can send without having received anything.
const (
	Member Part = iota // a node runs it
	Player
	Client
)

// Remark is what a verdict must say about a move. If it has no text, there is nothing to say.
type Remark struct {
	Text     string
	IsCaveat bool // otherwise it is an assumption
}
