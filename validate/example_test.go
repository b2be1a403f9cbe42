package validate_test

import (
	"archive/zip"
	"fmt"
	"os"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/validate"
)

// The traces of a run name their algorithm and its setting, from which the system is made again.
func Example() {
	dir := unzip("testdata/mark5.zip") // the traces of one run
	defer os.RemoveAll(dir)

	setting, files, err := validate.Setting([]string{dir})
	must(err)
	algorithm, err := model.FindAlgorithm(algos.All(), setting.Algo)
	must(err)
	sys, err := setting.System(algorithm)
	must(err)
	r, err := validate.Check(&sys, files, nil)
	must(err)
	fmt.Println(len(r.Traces), "traces:", r.Verdict)
	// Output: 3 traces: valid
}

// unzip returns a new folder with the files of an archive.
func unzip(name string) string {
	archive, err := zip.OpenReader(name)
	must(err)
	defer archive.Close()
	dir, err := os.MkdirTemp("", "traces")
	must(err)
	must(os.CopyFS(dir, archive))
	return dir
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
