package viewer

import (
	"embed"
	"io/fs"

	"github.com/caulk-go/caulk/internal/show/steps"
)

//go:embed timeline
var timelineFiles embed.FS

// timelineHTML returns the page of a cluster. answers already has its steps.
func timelineHTML(answers map[string]any, told *steps.Story, report string) ([]byte, error) {
	files, err := fs.Sub(timelineFiles, "timeline")
	if err != nil {
		panic(err) // the folder is embedded
	}
	answers["lanes"], answers["timeline"] = told.Lanes, told.Timeline
	return HTML("cluster.js", answers, report, files)
}
