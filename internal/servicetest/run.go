package servicetest

import (
	"encoding/json"
	"fmt"
	"os"

	"github.com/caulk-go/caulk/internal/sys/children"
)

// Wanted returns the test as the command line names it, or "" if the caulk command has not started this program.
func Wanted() string {
	var line []string
	if json.Unmarshal([]byte(os.Getenv(CommandVariable)), &line) != nil || len(line) == 0 {
		return ""
	}
	return line[0]
}

// Run runs the command line of CommandVariable on a test, and ends the process. It returns only with an error.
func Run(test Test) error {
	reached := os.Getenv(ReachedVariable)
	if children.IsChild() { // the file is that of its parent
		reached = os.DevNull
	}
	if err := os.WriteFile(reached, []byte("running"), 0o600); err != nil {
		return err
	}
	os.Stdout = stdout() //tidy:unordered it undoes passOver
	status := 2
	if Command != nil {
		status = Command(test)
	} else {
		fmt.Fprintln(os.Stderr, "caulk: this command is older than the caulk in go.mod: install that version of github.com/caulk-go/caulk/cmd/caulk")
	}
	if err := os.WriteFile(reached, nil, 0o600); err != nil {
		return err
	}
	os.Exit(status)
	return nil
}
