// Package drivers checks services that keep their own driver: lib/pq, pgx v4 and bun's pgdriver. It has only tests.
package drivers
