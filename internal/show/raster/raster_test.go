package raster

import (
	"bytes"
	"image"
	"image/color"
	"image/png"
	"reflect"
	"strings"
	"testing"
)

func decode(t *testing.T, svg string) image.Image {
	t.Helper()
	var b bytes.Buffer
	if err := PNG(&b, []byte(svg), "#ff0000"); err != nil {
		t.Fatal(err)
	}
	picture, err := png.Decode(&b)
	if err != nil {
		t.Fatal(err)
	}
	return picture
}

func TestPNG(t *testing.T) {
	picture := decode(t, `<svg width="108" height="58"><g transform="scale(1 1) rotate(0) translate(4 54)"><g>
		<polygon fill="moccasin" stroke="#0000ff" stroke-width="3" points="10,-10 40,-10 40,-40 10,-40"/>
		<path fill="none" stroke="currentColor" d="M50,-25C52,-25 54,-25 56,-25 60,-25 80,-25 90,-25"/>
		<text text-anchor="middle" x="70" y="-30" font-size="20">HHH</text></g></g></svg>`)
	if got, want := picture.Bounds(), image.Rect(0, 0, 216, 116); got != want {
		t.Fatalf("the picture is %v, want %v", got, want)
	}
	tests := []struct {
		what string
		x, y float64 // in points, from the lower left corner
		want color.RGBA
	}{
		{"beside everything", 5, 5, color.RGBA{255, 255, 255, 255}},
		{"within the box", 25, 25, color.RGBA{255, 228, 181, 255}},
		{"the box's thick border, below", 25, 10, color.RGBA{0, 0, 255, 255}},
		{"one of the box's corners", 40, 40, color.RGBA{0, 0, 255, 255}},
		{"just within the border", 25, 12, color.RGBA{255, 228, 181, 255}},
		{"above the arrow", 70, 26.5, color.RGBA{255, 255, 255, 255}},
	}
	for _, test := range tests {
		if got := at(picture, test.x, test.y); got != test.want {
			t.Errorf("%s it is %v, want %v", test.what, got, test.want)
		}
	}
	if c := at(picture, 70, 25); c.R != 255 || c.G > 128 || c.B > 128 {
		t.Errorf("on the arrow it is %v, want it red", c)
	}
	dark := 0
	for x := 50.0; x < 90; x++ {
		if at(picture, x, 35).R < 128 {
			dark++
		}
	}
	if dark == 0 {
		t.Error("there is no text above the arrow")
	}
}

func at(picture image.Image, x, y float64) color.RGBA {
	const padding = 4
	height := float64(picture.Bounds().Dy())
	return color.RGBAModel.Convert(picture.At(int((x+padding)*2), int(height-(y+padding)*2))).(color.RGBA)
}

// In Helvetica, the sentence is 469 points wide.
func TestTextFitsTheRoomForHelvetica(t *testing.T) {
	picture := decode(t, `<svg width="500" height="20"><text x="0" y="14" font-size="12">`+
		`A row is one state. Yellow: changed by the move. Orange: a fault, or a message that is a</text></svg>`)
	end := 0
	for x := range picture.Bounds().Dx() {
		if r, _, _, _ := picture.At(x, 24).RGBA(); r < 0x8000 {
			end = x / 2
		}
	}
	if end < 440 || end > 469 {
		t.Errorf("the text ends at %d", end)
	}
}

func TestAMissingLetterIsABox(t *testing.T) {
	of := func(text string) image.Image {
		return decode(t, `<svg width="40" height="20"><text y="14" font-size="12">`+text+`</text></svg>`)
	}
	if !reflect.DeepEqual(of("a日\u200dב"), of("a□□")) || reflect.DeepEqual(of("a□□"), of("a")) {
		t.Error("the letters are not painted as two boxes")
	}
}

func TestLargePicturesAreScaledDown(t *testing.T) {
	size := newPainter(20000, 10000).Image().Bounds().Size()
	if dots := float64(size.X * size.Y); dots < 0.99*maxPixels || dots > 1.01*maxPixels {
		t.Errorf("the picture is %v: %g dots, want about %g", size, dots, maxPixels)
	}
}

func TestPNGRefuses(t *testing.T) {
	for svg, want := range map[string]string{
		`<svg`: "cannot read the SVG",
		`<svg width="9" height="9"><image/></svg>`:           `cannot paint the element "image"`,
		`<svg width="9" height="9"><path d="M0 0A1"/></svg>`: `cannot paint the path "M0 0A1"`,
	} {
		if err := PNG(&bytes.Buffer{}, []byte(svg), "black"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error %v, want %s", svg, err, want)
		}
	}
}
