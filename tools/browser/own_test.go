package browser

import (
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/caulk-go/caulk/model"
)

// counter is an agent whose states have no labels. It counts to three, and starts with a message to the next agent, if there is one.
type counter struct{}

type count struct{ N int }

func (counter) Fresh(self model.ID, population []model.ID, _ int) (count, []model.Message[int]) {
	if int(self) == len(population) {
		return count{}, nil
	}
	return count{}, []model.Message[int]{{To: self + 1, Body: 7}}
}

func (counter) Receive(c count, _ model.Message[int]) (count, []model.Message[int]) { return c, nil }

func (counter) Actions() []model.Action[count, int] {
	return []model.Action[count, int]{{Name: "one", Kind: model.Step, Do: func(c count) (count, []model.Message[int], bool) {
		return count{c.N + 1}, nil, c.N < 3
	}}}
}

// own returns a user's list with the algorithm "own".
func own(agents ...model.Node) []model.Algorithm {
	return []model.Algorithm{{Name: "own", Make: func(model.Config) model.System { return model.System{Agents: agents} }}}
}

// A diagram of whole states takes no room until it is enlarged, and its pane says so.
func TestDiagramWithoutLabels(t *testing.T) {
	b := newBrowser(t)
	b.do(chromedp.EmulateViewport(1300, 1000), chromedp.Navigate(serveList(t, own(model.Of(counter{})), "--algo", "own")))
	b.until("document.querySelector('#diagram .here')?.checkVisibility({visibilityProperty: true})") // the path has a cell for each agent
	b.graph("labels")
	b.until("document.querySelector('#folded').checkVisibility() && document.querySelector('#diagram').clientHeight === 0")
	b.press(".diagram .enlarge")
	b.until("!document.querySelector('#folded').checkVisibility() && document.querySelector('#diagram svg').checkVisibility({visibilityProperty: true})")
}

// Agents that have names are called by them, not by their numbers.
func TestNamesOfAgents(t *testing.T) {
	b := newBrowser(t)
	agent := model.Of(counter{})
	b.do(chromedp.Navigate(serveList(t, own(model.Named("client", agent), model.Named("server", agent)))))
	b.until(`document.body.textContent.includes("client → server")`)
	b.script(`[...document.querySelectorAll("button")].find(b => b.textContent.includes("server: one")).click()`)
	b.until(`document.body.textContent.includes("server: one changes N of server")`)
	b.until(`!/agent \d/.test(document.body.innerHTML)`)
}

func TestDialogQuotesNames(t *testing.T) {
	list := own(model.Of(counter{}), model.Of(counter{}))
	list[0].Name = "it's mine"
	b := newBrowser(t)
	b.do(chromedp.Navigate(serveList(t, list)))
	b.until(`document.getElementById("algo").textContent === "it's mine"`)
	b.script(`document.getElementById("choose").click(); document.querySelector('[name="--wipe"]').value = "1"; document.getElementById("begin").click()`)
	b.until(`document.getElementById("flags").textContent === "--wipe 1" && document.getElementById("algo").textContent === "it's mine"`)
}

// After the wipe of agent 1, its first message is on the broken connection, and its second on the next.
func TestLateEnds(t *testing.T) {
	b := newBrowser(t)
	b.do(chromedp.Navigate(serveList(t, own(model.Of(counter{}), model.Of(counter{})), "--algo", "own", "--network", "tcp", "--wipe", "1")))
	click := func(text string) {
		button := `[...document.querySelectorAll("#moves button")].find(b => b.textContent.includes("` + text + `"))`
		b.until(button + " !== undefined")
		b.script(button + ".click()")
	}
	click("wiped")
	b.until(`document.querySelector('article[aria-label="agent 2"] .late')?.textContent === "has not noticed 1 break of its connection to agent 1"`)
	b.until(`[...document.querySelectorAll("#network .late")].map(e => e.textContent).join("") === " (on a broken connection) (waits until agent 2 notices the break)"`)
	click("connect")
	b.until(`document.querySelector(".late") === null && document.querySelectorAll("#network li").length === 1`)
}
