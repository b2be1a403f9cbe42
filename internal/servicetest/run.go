package servicetest

import (
	"fmt"
	"os"

	"github.com/caulk-go/caulk/internal/harness/source"
	"github.com/caulk-go/caulk/internal/sys/children"
)

// IsCommand reports whether the caulk command has started this program.
func IsCommand() bool { return os.Getenv(CommandVariable) != "" }

// ProtocolSetting returns the environment variable, as NAME=VALUE, that tells a test the source.Protocol of the command.
func ProtocolSetting() string { return fmt.Sprint("CAULK_PROTOCOL=", source.Protocol) }

// Run runs the command line of CommandVariable on a test that Select has chosen, and ends the process. It returns only with an error.
func Run(test Test) error {
	return exitAfter(func() int { return Command(test) })
}

func refuseCommand() (status int) {
	fmt.Fprintln(os.Stderr, "caulk:", source.OtherCommand())
	return 2
}

// exitAfter ends the process with the status of a function, which the caulk command takes for its own.
func exitAfter(run func() (status int)) error {
	reached := os.Getenv(ReachedVariable)
	if children.IsChild() { // the file is that of its parent
		reached = os.DevNull
	}
	if err := os.WriteFile(reached, []byte("running"), 0o600); err != nil {
		return err
	}
	os.Stdout = stdout() //tidy:unordered it undoes passOver
	status := run()
	if err := os.WriteFile(reached, nil, 0o600); err != nil {
		return err
	}
	os.Exit(status)
	return nil
}
