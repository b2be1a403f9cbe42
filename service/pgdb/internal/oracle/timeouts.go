package oracle

// The timeouts of statements and locks must follow the clock of the search, so the server must not enforce them. But it should
// check their values, show them, and undo them with a transaction. So each is renamed to another setting in milliseconds, which
// has no effect here. A statement that waits tells its Limits, and the caller interrupts it when they have passed.
//
// The timeouts of idle sessions are renamed, too, and never pass: a lost session stands for them.
//
// Only a statement itself and the parameters of a connection are renamed. A function that sets a timeout is refused.

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/caulk-go/caulk/service/pgdb/internal/sqltext"
)

// Limits are lock_timeout and statement_timeout. 0 is no limit.
type Limits struct{ Lock, Statement time.Duration }

// Any reports whether there is a limit.
func (l Limits) Any() bool { return l != Limits{} }

const (
	lockStandIn      = "wal_sender_timeout"
	statementStandIn = "client_connection_check_interval"
	idleTxStandIn    = "log_min_duration_sample"
	idleStandIn      = "log_min_duration_statement"
)

// standIns has each timeout, and the name under which the server knows it.
var standIns = [][2]string{
	{"lock_timeout", lockStandIn}, {"statement_timeout", statementStandIn},
	{"idle_in_transaction_session_timeout", idleTxStandIn}, {"idle_session_timeout", idleStandIn},
}

func isStandIn(name string) bool {
	return slices.ContainsFunc(standIns, func(s [2]string) bool { return s[1] == name })
}

// standInFor returns the name under which the server knows a setting. In the parameter "options", it can have hyphens.
func standInFor(name string) string {
	for _, s := range standIns {
		if strings.EqualFold(strings.ReplaceAll(name, "-", "_"), s[0]) {
			return s[1]
		}
	}
	return name
}

// ownNames undoes that in an error, and in the name of a column, which SHOW takes from its setting.
func ownNames(text string) string {
	for _, s := range standIns {
		text = strings.ReplaceAll(text, s[1], s[0])
	}
	return text
}

// renameTimeouts renames the timeouts in SET, RESET, SHOW, set_config and current_setting.
func renameTimeouts(sql string) string {
	tokens := sqltext.Scan(sql)
	for i := len(tokens) - 1; i > 0; i-- {
		t := tokens[i]
		isNamed := isAny(tokens[0], "set", "reset", "show") && (i == 1 || i == 2 && isAny(tokens[1], "local", "session"))
		isArgument := t.Kind == sqltext.String && tokens[i-1].Is("(") && isAny(tokens.At(i-2), "set_config", "current_setting")
		switch name := standInFor(t.Text); {
		case name == t.Text:
		case isNamed:
			sql = sql[:t.Start] + name + sql[t.End:]
		case isArgument:
			sql = sql[:t.Start] + "'" + name + "'" + sql[t.End:]
		}
	}
	return sql
}

// renameDefaults returns statements that do the same for the defaults of databases and roles.
func renameDefaults() (sql string) {
	for _, s := range standIns {
		sql += fmt.Sprintf("UPDATE pg_db_role_setting SET setconfig = ARRAY(SELECT regexp_replace(s, '^%s=', '%s=') FROM unnest(setconfig) s);", s[0], s[1])
	}
	return sql
}

// durationOf parses what SHOW returns.
func durationOf(shown string) time.Duration {
	unit := strings.TrimLeft(shown, "0123456789")
	n, _ := strconv.Atoi(strings.TrimSuffix(shown, unit))
	units := map[string]time.Duration{"ms": time.Millisecond, "s": time.Second, "min": time.Minute, "h": time.Hour, "d": 24 * time.Hour}
	return time.Duration(n) * units[unit]
}
