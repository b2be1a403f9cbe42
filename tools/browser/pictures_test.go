package browser

import (
	"context"
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
)

var screenshots = flag.Bool("screenshots", false, "take the screenshots in the folder pictures again")

// TestPictures takes the screenshots of the manual: see make pictures. They are in this module so
// that users do not download them with the main module.
func TestPictures(t *testing.T) {
	if !*screenshots {
		t.Skip("only with -screenshots")
	}
	address := serve(t, "--algo", "mark2", "--wipe", "3")
	b := newBrowser(t)
	b.do(chromedp.EmulateViewport(1360, 780, chromedp.EmulateScale(1.5)), chromedp.Navigate(address))
	b.label("R1I0I0")
	b.do(chromedp.Click("#violation"))
	b.label("L1I0I0")
	b.until("document.querySelector('#diagram .here title')?.textContent === 's4'")
	b.shoot("violation.png")

	b.script("document.getElementById('choose').click(); [...document.querySelectorAll('#algorithms button')].find((b) => b.firstChild.textContent === 'raft-forgetsvote').click()")
	b.script("document.querySelector('#algorithms [aria-current]').scrollIntoView({ block: 'center' })")
	b.shoot("setting.png")

	b.script("document.getElementById('close').click()")
	b.do(dark(), chromedp.EmulateViewport(390, 780, chromedp.EmulateScale(1.5)))
	b.shoot("phone.png")

	page := explored(t, 1, "--algo", "../../examples/services.TestStaleCache")
	b = newBrowser(t)
	b.do(chromedp.EmulateViewport(1360, 700, chromedp.EmulateScale(1.5)), chromedp.Navigate(page))
	b.until("document.querySelector('#source code') !== null")
	b.script("document.querySelector('#about').textContent = 'TestStaleCache'")
	b.shoot("service.png")
}

func (b *browser) shoot(name string) {
	b.t.Helper()
	picture, err := chromedp.Run(b.ctx, chromedp.CaptureScreenshot())
	if err != nil {
		b.t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join("pictures", name), picture, 0o644); err != nil {
		b.t.Fatal(err)
	}
}

// dark is what somebody prefers.
func dark() chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: "dark"}}})
		return err
	})
}
