// Package cases tests package service as its users do: with small services whose verdicts are known,
// most of them broken and fixed. It is a module of its own, because they use other libraries.
package cases
