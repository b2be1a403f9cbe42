// Package worker checks a handler of the job queue River, with the library's own migrations and two running clients.
package worker
