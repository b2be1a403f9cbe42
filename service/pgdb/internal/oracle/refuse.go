package oracle

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/service/pgdb/internal/sqltext"
)

func notSupported(what string) error  { return errors.New(what + " is not supported") }
func notRepeatable(what string) error { return errors.New(what + " is not repeatable") }

// verbOf refuses all statements that it does not know to be harmless, except those that the server will reject.
func verbOf(tokens sqltext.Tokens) (Verb, error) {
	has := func(word string) bool {
		return slices.ContainsFunc(tokens, func(t sqltext.Token) bool { return t.Is(word) })
	}
	first, second := tokens.At(0).Text, tokens.At(1).Text
	refuse := func(cure string) (Verb, error) {
		return Query, fmt.Errorf("%w: %s", notSupported(strings.ToUpper(first)), cure)
	}
	switch first {
	case "begin", "start", "set":
		if i := slices.IndexFunc(tokens, func(t sqltext.Token) bool { return t.Is("deferrable") }); i >= 0 && !tokens.At(i-1).Is("not") {
			return Query, notSupported("a DEFERRABLE transaction")
		}
		if first == "set" {
			return Utility, nil
		}
		return Begin, nil
	case "commit", "end", "rollback", "abort":
		switch {
		case second == "prepared", has("chain") && !has("no"):
			return Query, notSupported(strings.ToUpper(first + " with PREPARED or AND CHAIN"))
		case has("to"):
			return Savepoint, nil
		case first == "commit" || first == "end":
			return Commit, nil
		}
		return Rollback, nil
	case "savepoint", "release":
		return Savepoint, nil
	case "reset", "show", "lock":
		return Utility, nil
	case "deallocate":
		return Deallocate, nil
	case "create", "alter", "drop", "comment", "grant", "revoke":
		// Event triggers report changes of the schema, except for these objects.
		if first == "grant" || first == "revoke" || slices.Contains([]string{"database", "role", "user", "group", "tablespace", "system", "event"}, second) {
			return Query, errSchemaChange
		}
	case "listen", "unlisten":
		if first == "listen" && len(tokens) == 2 && isIdentifier(tokens[1]) {
			return Listen, errListen
		}
		if first == "unlisten" && len(tokens) == 2 && (isIdentifier(tokens[1]) || tokens[1].Is("*")) {
			return Unlisten, errListen
		}
	case "copy":
		if direction := copyDirection(tokens); direction != "stdin" && direction != "stdout" {
			return Query, notSupported("COPY with a file or a program")
		}
	case "analyze", "analyse", "checkpoint", "cluster", "explain", "reindex", "vacuum":
		return refuse("leave it out in this test")
	case "close", "declare", "fetch", "move":
		return refuse("read the rows with SELECT and LIMIT")
	case "discard":
		return refuse("use RESET ALL, or close the connection")
	case "execute", "prepare":
		return refuse("let the driver prepare statements, and end a transaction with COMMIT")
	case "import", "load", "reassign", "security":
		return refuse("put it into the script")
	case "refresh":
		return refuse("make the materialized view a table, and fill it with DELETE and INSERT")
	}
	return Query, nil
}

// copyDirection returns the word after FROM or TO of a COPY, or "".
func copyDirection(tokens sqltext.Tokens) string {
	depth := 0
	for i, t := range tokens {
		depth += nesting(t)
		if tokens[0].Is("copy") && depth == 0 && isAny(t, "from", "to") && tokens.At(i+1).Kind == sqltext.Word {
			return tokens[i+1].Text
		}
	}
	return ""
}

// errListen is for a LISTEN that reaches the oracle. Its caller handles the others.
var errListen = errors.New("LISTEN or UNLISTEN in a function or DO is not supported: send it as a statement")

var errSchemaChange = errors.New("a change of the schema is not supported: create the complete schema in the script; " +
	"if a constructor migrates, run it once in the function of Build")

// checkName refuses columns and views that show the inside of the server.
func checkName(name string) error {
	if name == "xmin" {
		return fmt.Errorf("%w: use a column with a version", notRepeatable("xmin"))
	}
	if name == "pg_locks" || name == "tablesample" || name == "pg_prepared_statements" || hasPrefix(name, "pg_stat_", "pg_replication_") {
		return notRepeatable(name)
	}
	return nil
}

// checkFunction refuses some functions of the server.
func checkFunction(name string) error {
	switch {
	case hasPrefix(name, "pg_sleep"):
		return fmt.Errorf("%w: sleep in the service", notSupported(name))
	case name == "setseed", name == "pg_export_snapshot", name == "pg_cancel_backend", name == "pg_terminate_backend",
		hasPrefix(name, "lo_", "pg_logical_"):
		return notSupported(name)
	case slices.Contains([]string{"timeofday", "pg_backend_pid", "pg_blocking_pids", "pg_postmaster_start_time", "random_normal", "array_shuffle",
		"array_sample", "txid_status", "pg_xact_status", "txid_current_if_assigned", "pg_current_xact_id_if_assigned"}, name),
		hasPrefix(name, "pg_current_wal_", "pg_stat_", "pg_xact_commit_"):
		return notRepeatable(name)
	}
	return nil
}

// checkSetting returns an error if a session must not have this setting.
func checkSetting(name, value string) error {
	name = strings.ToLower(name)
	switch {
	case strings.Contains(name, "."), isStandIn(name):
	case isStandIn(standInFor(name)) && value != "0" && value != "default":
		return fmt.Errorf("%w: set it in a statement of its own, or for the connection", notSupported(name+" in a function or DO"))
	case strings.HasSuffix(name, "_timeout") && (value != "0" && value != "default" || name == "deadlock_timeout"):
		return fmt.Errorf("%w: leave it out in this test, or limit the time with the context of the call", notSupported(name))
	case name == "session_replication_role", name == "default_transaction_deferrable", name == "transaction_deferrable", name == "seed":
		return notSupported(name)
	}
	return nil
}

// checkFailure refuses errors that a server with ordinary connections would not have returned.
func checkFailure(code, message string) error {
	switch {
	case code == "25006" && strings.Contains(message, "setval"):
		return notSupported("a random value in a read-only transaction")
	case code == "55000" && strings.Contains(message, "is not yet defined in this session"):
		return fmt.Errorf("%w: use RETURNING", notSupported("currval or lastval without nextval in the same transaction"))
	case code == "2D000":
		return notSupported("COMMIT or ROLLBACK in a procedure")
	case code == "25001" && strings.Contains(message, "cannot run inside a transaction block"):
		return notSupported("a statement that cannot run in a transaction")
	}
	return nil
}

func hasPrefix(s string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(s, p) })
}
