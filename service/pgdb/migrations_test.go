package pgdb

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/caulk-go/caulk/service/pgdb/internal/sqltext"
)

func TestReadMigrations(t *testing.T) {
	for _, c := range []struct {
		tool  string
		files []string // names and contents
		want  string
	}{
		{"golang-migrate", []string{"10_c.up.sql", "c", "2_b.up.sql", "a; b -- no semicolon", "2_b.down.sql", "undo", "README.md", "text"}, "a b c"},
		{"goose", []string{"1_a.sql", "-- +goose Up\na;\n-- +goose Down\nundo;", "embed.go", "package x"}, "a"},
		{"CR", []string{"1_a.sql", "-- +goose Up\ra;\r-- +goose Down\rundo;\r"}, "a"},
		{"indented", []string{"1_a.sql", "\t-- +goose Up\n\ta;\n\t-- +goose Down\n\tundo;"}, "a"},
		{"down first", []string{"1_a.sql", "-- +migrate Down\nundo;\n-- +migrate Up\na;"}, "a"},
		{"capitals", []string{"1_a.UP.SQL", "a", "1_a.DOWN.SQL", "undo", "2_b.sql", "b"}, "a b"},
		{"dbmate", []string{"1_a.sql", "\ufeff-- migrate:up\r\na;\r\n-- migrate:down\r\nundo;"}, "a"},
		{"PowerShell", []string{"1_a.sql", "\xff\xfea\x00;\x00"}, "a"},
		{"tern", []string{"1_a.sql", "a;\n---- create above / drop below ----\nundo;"}, "a"},
		{"Flyway", []string{"R__v.sql", "d", "V1__a.sql", "a", "V1.1__b.sql", "b", "V2__c.sql", "c", "U2__c.sql", "undo"}, "a b c d"},
		{"folders", []string{"1_a/up.sql", "a", "1_a/down.sql", "undo", "2_b/migration.sql", "b"}, "a b"},
		{"a name like an undo", []string{"1_a.sql", "a", "2_count_down.sql", "b"}, "a b"},
		{"Go", []string{"1_a.sql", "a", "2_b.go", ""}, "2_b.go is written in Go: run the migrations in the function of Build instead"},
		{"none", []string{"a.txt", ""}, "there is no .sql file"},
	} {
		files := fstest.MapFS{}
		for file := range slices.Chunk(c.files, 2) {
			files[file[0]] = &fstest.MapFile{Data: []byte(file[1])}
		}
		script, err := readMigrations(files)
		var got []string
		for _, s := range sqltext.Split(script) {
			got = append(got, sqltext.Compact(s))
		}
		if err != nil {
			got = []string{err.Error()}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %q", c.tool, got)
		}
	}
}
