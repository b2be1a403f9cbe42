package layout

import "testing"

func TestAPictureScalesTheSubstituteOfHelvetica(t *testing.T) {
	got := cleanSVG([]byte(`<?xml?><svg width="8pt" height="9pt" xmlns="x"><!-- version --></svg>`))
	if want := `<svg width="8" height="9"` + widthOfHelvetica + ` xmlns="x"></svg>`; string(got) != want {
		t.Errorf("the picture is %s, want %s", got, want)
	}
}
