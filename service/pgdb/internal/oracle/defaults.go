package oracle

import (
	"errors"
	"fmt"

	"github.com/caulk-go/caulk/service/pgdb/internal/cluster"
)

// adoptDefaults gives the current database all defaults that are not those of another machine: those for every database, and
// those for one such as "postgres", which is only another name of it. Of two values of a setting, the later one counts.
const adoptDefaults = `
WITH moved AS (DELETE FROM pg_db_role_setting
	WHERE setdatabase NOT IN (SELECT oid FROM pg_database WHERE datname ~ '^db_[0-9a-f]{12}$' AND datname <> current_database()) RETURNING *)
INSERT INTO pg_db_role_setting SELECT (SELECT oid FROM pg_database WHERE datname = current_database()), setrole, array_agg(s ORDER BY setdatabase, n)
FROM moved, unnest(setconfig) WITH ORDINALITY settings(s, n) GROUP BY setrole;`

// endScript ends the session of a script, also of one that has failed, and keeps its settings from the other databases of the server.
func endScript(conn *cluster.Conn) error {
	_, failure := conn.Exec("COMMIT")
	system, err := conn.Exec("RESET SESSION AUTHORIZATION; RESET ALL; SET search_path = public; SELECT pg_advisory_unlock_all();" +
		adoptDefaults + renameDefaults() + "SELECT name FROM pg_file_settings WHERE sourcefile LIKE '%/postgresql.auto.conf'")
	if err != nil || len(system) == 0 {
		return errors.Join(failure, err)
	}
	_, err = conn.Exec("ALTER SYSTEM RESET ALL")
	if err == nil {
		_, err = conn.Exec("SELECT pg_reload_conf()")
	}
	return errors.Join(fmt.Errorf("%w: use ALTER ROLE ALL SET %s", notSupported("ALTER SYSTEM"), system[0][0]), err)
}
