// Package rollouts has only a test. It compares the verdicts of scenario.Rolling with real nodes of
// two versions, which have clients and players.
package rollouts
