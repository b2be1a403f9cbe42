// Package oldredis checks services that use older releases of go-redis. It is a module of its own to keep their versions.
package oldredis
