package sequence

import (
	"io"

	"github.com/caulk-go/caulk/internal/show/chart"
	"github.com/caulk-go/caulk/internal/show/raster"
)

// PNG writes the drawing of SVG as a PNG picture on a white background, at twice its size, or less
// if it would exceed 16 million pixels. Letters other than Latin, Greek and Cyrillic ones are shown
// as empty boxes. It returns errors of the writer.
func (c *Chart) PNG(w io.Writer) error { return raster.PNG(w, []byte(c.SVG()), chart.Ink) }
