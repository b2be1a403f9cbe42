package cli

import (
	"go/build"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/sys/shell"
)

// invocation returns the shell command that runs a program with this path again. A program run
// by "go run" has no lasting path.
func invocation(path string) string {
	info, ok := debug.ReadBuildInfo()
	if !ok || !strings.Contains(filepath.ToSlash(path), "/go-build") {
		return shell.Program(strings.TrimSuffix(path, ".exe"))
	}
	here, _ := os.Getwd() // without it, there is no go.mod
	return shell.Line(goRun(info, here, mainFile())...)
}

// goRun returns the command that runs a program from a folder. main is the file with its main function.
func goRun(info *debug.BuildInfo, here, main string) []string {
	words := []string{"go", "run"}
	for _, s := range info.Settings {
		if s.Key == "-tags" {
			words = append(words, s.Key, s.Value)
		}
	}
	root, goMod := enclosingModule(here)
	at := slices.Index(goMod, info.Main.Path)
	switch {
	case info.Path == "command-line-arguments": // go run main.go
		return append(words, sourceOf(main, here))
	case root == here && at > 0 && goMod[at-1] == "module":
		return append(words, "."+strings.TrimPrefix(info.Path, info.Main.Path))
	case at < 0 && info.Main.Sum != "": // it was downloaded, and no go.mod names its version
		return append(words, info.Path+"@"+info.Main.Version)
	}
	return append(words, info.Path)
}

// enclosingModule returns the nearest folder with a go.mod, from one upwards, and the words of that file.
func enclosingModule(folder string) (root string, goMod []string) {
	for {
		text, err := os.ReadFile(filepath.Join(folder, "go.mod"))
		if err == nil {
			return folder, strings.Fields(string(text))
		}
		if folder == filepath.Dir(folder) {
			return "", nil
		}
		folder = filepath.Dir(folder)
	}
}

// sourceOf returns the argument of go run for a main function in a file: its folder, or the file itself if it is no part
// of the package there.
func sourceOf(main, here string) string {
	source := filepath.FromSlash(main)
	pkg, err := build.ImportDir(filepath.Dir(source), 0)
	if err == nil && len(pkg.GoFiles) > 1 && slices.Contains(pkg.GoFiles, filepath.Base(source)) {
		source = filepath.Dir(source)
	}
	relative, err := filepath.Rel(here, source)
	switch {
	case err != nil:
		return source
	case strings.HasPrefix(relative, "."):
		return filepath.ToSlash(relative)
	}
	return "./" + filepath.ToSlash(relative)
}

// mainFile returns the file of the main function, or "main.go" if that has not called this.
func mainFile() string {
	callers := make([]uintptr, 64)
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])
	for {
		frame, more := frames.Next()
		if frame.Function == "main.main" {
			return frame.File
		}
		if !more {
			return "main.go"
		}
	}
}
