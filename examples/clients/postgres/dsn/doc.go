// Package dsn tests services that take only a connection string. It needs caulk check.
package dsn
