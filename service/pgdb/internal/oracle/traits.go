package oracle

import (
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/service/pgdb/internal/sqltext"
)

// traits are what a statement can do, by itself or through the schema. They can include too much.
type traits uint32

const (
	readsClock      traits = 1 << iota
	usesClock              // it does more with the time than store it in columns that can be unread
	readsLaterClock        // it reads the time of the statement or of the moment, not only that of the transaction
	writes                 // it can change rows
	returnsRows            // its result can have rows
	notifies               // it can send a notification
	setsTimeout            // it sets lock_timeout or statement_timeout
	setsSequence           // it can change a sequence other than by nextval
	readsXIDs              // it reads transaction IDs
	peeks                  // its effect can depend on locks that it does not wait for
	advises                // it takes or releases advisory locks that outlast the transaction
	configures             // it changes a setting
	sticks                 // the change outlasts the transaction
	definesValue           // the setting is not one of PostgreSQL's own, so no reset removes it
	namesCatalog           // it asks about the schema or the server
	isVolatile             // it calls a function that the server marks so
	hidesReads             // it can depend on more than the committed rows of the tables that it leaves locked
)

// traitsAt returns what the name at an index does.
func (z *analyzer) traitsAt(tokens sqltext.Tokens, i int) (traits, error) {
	t, before, after := tokens[i], tokens.At(i-1), tokens.At(i+1)
	startsStatement := i == 0 || slices.ContainsFunc([]string{";", "begin", "then", "else", "loop"}, before.Is)
	switch {
	case tokens.IsTimeKeyword(i):
		return 0, fmt.Errorf("%s in a string reads the real clock: use now()", strings.ToUpper(t.Text))
	case t.Is("nowait"), t.Is("locked") && before.Is("skip"):
		return peeks, nil
	case (t.Is("set") || t.Is("reset")) && startsStatement:
		return traitsOfSet(tokens[i:])
	case t.Text == "pg_settings" && hasName(tokens[max(i-4, 0):i], "update"): // at most ONLY and the schema are between
		return 0, fmt.Errorf("%w: use SET", notSupported("UPDATE pg_settings"))
	case t.Text == "set_config" && after.Is("("):
		return traitsOfSetConfig(tokens[i+1:])
	case (t.Is("random") || t.Is("uuidv7")) && after.Is("(") && !tokens.At(i+2).Is(")"):
		return 0, notRepeatable(t.Text + " with arguments")
	case t.Is("notify") && (startsStatement || isIdentifier(after)), t.Text == "pg_notify":
		return notifies, nil
	case isAny(t, "listen", "unlisten") && startsStatement && isIdentifier(after), t.Is("unlisten") && after.Is("*"):
		return 0, errListen
	case t.Is("exception") && !before.Is("raise"), isName(t, "ctid", "xmax", "cmin", "cmax"):
		return hidesReads, nil
	case t.Is("restart"):
		return setsSequence, nil
	case t.Is("execute"):
		return setsSequence | notifies, nil
	case isAny(t, "information_schema", "current_schema", "current_catalog"), t.Is("show") && i == 0:
		return namesCatalog, nil
	case after.Is("("):
		return z.traitsOfFunction(t.Text)
	case strings.HasPrefix(t.Text, "pg_"):
		return namesCatalog, checkName(t.Text)
	}
	return 0, checkName(t.Text)
}

func (z *analyzer) traitsOfFunction(name string) (traits, error) {
	switch name {
	case "statement_timestamp", "clock_timestamp", "uuidv7":
		return readsClock | readsLaterClock, nil
	case "setval":
		return setsSequence, nil
	case "now", "transaction_timestamp", "age", "current_timestamp", "current_date", "current_time", "localtimestamp", "localtime":
		return readsClock, nil
	case "pg_current_xact_id", "txid_current", "pg_current_snapshot", "txid_current_snapshot":
		return readsXIDs, nil
	case "pg_try_advisory_xact_lock", "pg_try_advisory_xact_lock_shared":
		return peeks, nil
	case "pg_try_advisory_lock", "pg_try_advisory_lock_shared":
		return peeks | advises, nil
	case "pg_advisory_lock", "pg_advisory_lock_shared", "pg_advisory_unlock", "pg_advisory_unlock_shared", "pg_advisory_unlock_all":
		return advises, nil
	case "current_database", "current_setting", "to_regclass": // but not version, with which services check their connection
		return namesCatalog, nil
	}
	if slices.Contains(z.unknowables, name) {
		return 0, fmt.Errorf("%s is a volatile function that is not written in SQL or PL/pgSQL, so it can read the real clock, draw random numbers "+
			"or have hidden effects: replace it at the end of the script, with CREATE OR REPLACE FUNCTION", name)
	}
	if !slices.Contains(z.natives, name) { // it is a table, or its definition shows what it does
		return 0, nil
	}
	if slices.Contains(z.volatiles, name) {
		return isVolatile, checkFunction(name)
	}
	return 0, checkFunction(name)
}

// traitsOfSet looks at SET [LOCAL | SESSION] name [TO | =] value, and at RESET name.
func traitsOfSet(tokens sqltext.Tokens) (traits, error) {
	found, name := configures|sticks, 1
	switch scope := tokens.At(1); {
	case scope.Is("transaction") && tokens.At(2).Is("snapshot"):
		return 0, notSupported("SET TRANSACTION SNAPSHOT")
	case scope.Is("transaction"), scope.Is("constraints"):
		return 0, nil
	case scope.Is("local"):
		found, name = configures, 2
	case scope.Is("session"):
		name = 2
	}
	if tokens.At(name+1).Is(".") || strings.Contains(tokens.At(name).Text, ".") {
		found |= definesValue
	}
	if isStandIn(tokens.At(name).Text) {
		found |= setsTimeout
	}
	if tokens[0].Is("reset") {
		return found, nil
	}
	return found, checkSetting(tokens.At(name).Text, tokens.At(name+2).Text)
}

// traitsOfSetConfig looks at (name, value, is_local).
func traitsOfSetConfig(tokens sqltext.Tokens) (traits, error) {
	name := tokens.At(1)
	if name.Kind != sqltext.String {
		return 0, fmt.Errorf("%w: write the name as a constant", notSupported("set_config with a computed name"))
	}
	found := configures | sticks
	if strings.Contains(name.Text, ".") {
		found |= definesValue
	}
	if isStandIn(name.Text) {
		found |= setsTimeout
	}
	depth := 0
	for i, t := range tokens {
		if t.Is("(") {
			depth++
		} else if t.Is(")") {
			depth--
		}
		if depth == 0 {
			if tokens.At(i-1).Is("true") && tokens.At(i-2).Is(",") {
				found &^= sticks
			}
			break
		}
	}
	return found, checkSetting(name.Text, tokens.At(3).Text)
}
