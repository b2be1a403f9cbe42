package sqldb_test

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/service/sqldb"
)

func TestScriptsAsEditorsSaveThem(t *testing.T) {
	const script = "-- the table\nCREATE TABLE t (s text); -- it's empty\nINSERT INTO t VALUES ('a'); -- no more\n"
	for name, c := range map[string]struct{ script, want string }{
		"CR":               {strings.ReplaceAll(script, "\n", "\r"), "a"},
		"CR LF":            {strings.ReplaceAll(script, "\n", "\r\n"), "a"},
		"UTF-16":           {"\xff\xfe" + strings.Join(strings.Split(script, ""), "\x00") + "\x00", "a"},
		"CR in a constant": {strings.Replace(script, "'a'", "'--a\rb'", 1), "--a\rb"},
	} {
		var got string
		err := sqldb.New("db", c.script).Open(t).QueryRow("SELECT s FROM t").Scan(&got)
		if err != nil || got != c.want {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
}

func TestZeroByteInScriptIsRefused(t *testing.T) {
	defer func() {
		if got, _ := recover().(string); !strings.Contains(got, "line 2 has a zero byte") {
			t.Errorf("the panic is %q", got)
		}
	}()
	sqldb.New("db", "CREATE TABLE t (s text);\n\x00INSERT INTO t VALUES ('a');")
}
