// Package model describes distributed systems: agents, messages, faults and properties.
//
// A first protocol needs a dozen names:
//
//   - An [Agent] is one participant, with an [ID]. Its methods Fresh and Receive are pure functions
//     that return its next state, and a [Message] for each receiver. [Send] and [Message.Reply]
//     make one message, and [ToOthers] makes a broadcast.
//   - An [Action] is what an agent does by itself, for example when a [Timer] expires.
//   - An [IDSet] counts votes or acknowledgements.
//   - A [System] has agents, a network, faults and properties. [Of] turns an agent into a [Node] for it.
//   - A [Property] says what must be true. [EachPair] makes one that compares any two agents;
//     [EachAgent], [Always], [Sometimes] and [Eventually] make others.
//
// Package scenario checks a System in go test, and package explorer in any program.
//
// # Optional methods
//
// An agent can have more methods. S is the type of its state, and M the type of its message bodies.
// The type in the last column documents each.
//
//	method                                       what the agent does             type
//	Actions() []Action[S, M]                     has timers, or acts by itself   Actor
//	Start(S, string) (S, []Message[M])           starts with a value             Starter
//	Accepts(S, Message[M]) bool                  lets some messages wait         Accepter
//	Disconnected(S, Break) (S, []Message[M])     notices a broken connection     Break
//	Halted(S) bool                               gives up                        Halter
//	Persist(S) S                                 keeps a part on disk            Persister
//	Restart(ID, []ID, int, S) (S, []Message[M])  restarts with that part         Persister
//	Writes(before, after S) []S                  crashes between two writes      Writer
//	DescribesRewrites()                          writes the same data again      Rewriter
//	PowerFailure(S) []S                          does not sync every write       Buffered
//	AsksIncarnation()                            counts its restarts             Incarnated
//	Label(S) string                              names its states in diagrams    Labeler
//	Present(S) any                               decodes its state for display   Presenter
//	Ask(Request) M                               takes requests of real clients  Server
//	Answer(M) (Answer, bool)                     answers these requests          Server
//	Upgrade() Upgrade                            reads data of earlier versions  Upgrader
//
// A message body can be a [Kinder] and a [Detailer], for diagrams, and [Anonymous].
//
// This package does no IO, and uses neither the time nor random numbers.
//
// # Only for caulk's engine
//
// The following names are exported because caulk's own packages call them. No model needs them, and a release can change them:
//
//	types      Fault, NodeAction, Outcome, Result, Site, Versions
//	functions  AllBudgets, Begin, Countdowns, Due, Faults, Fresh, InterruptsRestart, MoveKinds, SiteOf, Start, VisibleSender
//
// The same is true of the methods of a Node and of each other method or field whose comment begins by saying so.
package model
