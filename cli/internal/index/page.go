package index

import (
	"bytes"
	"cmp"
	"context"
	_ "embed"
	"fmt"
	"html/template"
	"net/url"
	"os"
	"path"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/show/layout"
	"github.com/caulk-go/caulk/internal/sys/wholefile"
	"github.com/caulk-go/caulk/internal/textfile"
)

// File is the name of the page.
const File = "index.html"

// renderedExtension follows the name of a DOT file, as with dot -O.
const renderedExtension = ".svg"

//go:embed page.html
var pageTemplate string

// mark tells the page from another file of its name.
const mark = `<meta name="generator" content="caulk show">`

// Write renders the DOT files of the entries, and writes the page. A file that Graphviz cannot render causes only a warning. Write
// calls progress before each entry.
func (x *Index) Write(ctx context.Context, progress func(done, all int)) (warnings []string, err error) {
	name := x.path(".", File)
	if old, err := os.ReadFile(name); err == nil && !bytes.Contains(old, []byte(mark)) {
		return nil, fmt.Errorf("%s is not from caulk show, and would be overwritten: rename it", name)
	}
	for i := range x.Entries {
		progress(i, len(x.Entries))
		e := &x.Entries[i]
		for _, file := range slices.Clone(e.Files) {
			if path.Ext(file) != ".dot" {
				continue
			}
			if err := render(ctx, x.path(e.Folder, file)); err != nil {
				warnings = append(warnings, fmt.Sprintf("%s is not rendered: %v", x.path(e.Folder, file), err))
				continue
			}
			e.Files, e.Picture = append(e.Files, file+renderedExtension), cmp.Or(e.Picture, file+renderedExtension)
		}
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		slices.Sort(e.Files)
	}
	var page bytes.Buffer
	if err := template.Must(template.New(File).Parse(pageTemplate)).Execute(&page, x); err != nil {
		return warnings, err
	}
	if err := wholefile.Write(name, page.Bytes()); err != nil {
		return warnings, wholefile.CannotWrite(name, err)
	}
	return warnings, nil
}

// render writes the SVG of a DOT file beside it.
func render(ctx context.Context, name string) error {
	const patience = 30 * time.Second // a graph of all states can take hours
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	dot, err := textfile.Read(name, textfile.Report)
	if err != nil {
		return err
	}
	svg, err := layout.SVG(ctx, dot)
	if err != nil {
		return err
	}
	return wholefile.Bare(wholefile.Write(name+renderedExtension, svg))
}

// Link returns the address of one of the entry's files, relative to the page.
func (e Entry) Link(file string) string {
	return (&url.URL{Path: path.Join(e.Folder, file)}).String()
}
