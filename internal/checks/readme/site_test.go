//go:build unix

package readme

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// fakeMkDocs empties the folder in its last argument as MkDocs does, which keeps hidden files, and writes a page.
const fakeMkDocs = `#!/bin/sh
for site; do :; done
rm -rf "${site:?}"/*
echo page > "$site/index.html"
`

// buildSite runs tools/site/build with fakeMkDocs, and returns its output.
func buildSite(t *testing.T, folder string) (string, error) {
	cache := t.TempDir()
	tools := filepath.Join(cache, "caulk/mkdocs")
	if err := os.MkdirAll(filepath.Join(tools, "bin"), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(tools, "bin/mkdocs"), []byte(fakeMkDocs), 0o755); err != nil {
		t.Fatal(err)
	}
	writeFile(t, filepath.Join(tools, "requirements.txt"), read(t, "tools/site/requirements.txt"))

	cmd := exec.Command(filepath.Join(root, "tools/site/build"), folder)
	cmd.Env = append(os.Environ(), "XDG_CACHE_HOME="+cache)
	output, err := cmd.CombinedOutput()
	return string(output), err
}

func TestSiteLeavesAnotherFolderAlone(t *testing.T) {
	for _, name := range []string{"guide.md", "index.html", ".hidden"} {
		folder := t.TempDir()
		writeFile(t, filepath.Join(folder, name), "mine")
		output, err := buildSite(t, folder)
		if err == nil || !strings.Contains(output, "name a new or empty folder") {
			t.Errorf("a folder with %s is not refused: %v\n%s", name, err, output)
		}
		entries, _ := os.ReadDir(folder)
		text, _ := os.ReadFile(filepath.Join(folder, name))
		if len(entries) != 1 || string(text) != "mine" {
			t.Errorf("the folder has changed: it has %v, and %s has %q", entries, name, text)
		}
	}
}

func TestSiteReplacesItsOwnFolder(t *testing.T) {
	empty := t.TempDir()
	absent := filepath.Join(t.TempDir(), "new site")
	for _, folder := range []string{empty, absent} {
		page := filepath.Join(folder, "index.html")
		for range 2 {
			if output, err := buildSite(t, folder); err != nil {
				t.Fatalf("%v\n%s", err, output)
			}
			if text, err := os.ReadFile(page); string(text) != "page\n" {
				t.Fatalf("%s has %q, want a new page: %v", page, text, err)
			}
			writeFile(t, page, "stale")
		}
	}
}

// TestSiteHasEveryPage checks the site's navigation. A page that it lacks fails the build of the site.
func TestSiteHasEveryPage(t *testing.T) {
	config := read(t, "tools/site/mkdocs.yml")
	for _, page := range pages(t, "docs/*.md", "docs/*/*.md") {
		if !strings.Contains(config, " "+page+"\n") {
			t.Errorf("add %s to nav in tools/site/mkdocs.yml", page)
		}
	}
}
