package servicetest

import (
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

func TestSplitName(t *testing.T) {
	for _, c := range []struct{ name, pkg, test string }{
		{"./payment.TestPay", "./payment", "TestPay"},
		{"..TestPay", ".", "TestPay"},
		{"example.org/pay.v2.TestPay/a.TestB", "example.org/pay.v2", "TestPay/a.TestB"},
		{"mark1", "", ""},
		{"-race.TestPay", "", ""}, // to the go command, this would be a flag
	} {
		pkg, test, ok := SplitName(c.name)
		if pkg != c.pkg || test != c.test || ok != (c.pkg != "") {
			t.Errorf("SplitName(%q) = %q, %q, %t; want %q, %q", c.name, pkg, test, ok, c.pkg, c.test)
		}
	}
}

func TestTestName(t *testing.T) {
	for _, name := range []string{"two words", "a\tb\nc\u00a0d\u200be\u3000f\u0085g", "\x1b[31m\xff", "it's \\ \"é\"", "a/b"} {
		t.Run(name, func(t *testing.T) {
			if got := TestName("TestTestName/" + name); got != t.Name() || TestName(got) != got {
				t.Errorf("the name is %q, but package testing has %q", got, t.Name())
			}
		})
	}
}

func TestNoParameterMakesAgentsAService(t *testing.T) {
	const name = "./pay.TestPay"
	faults, restarts := map[string]int{Crashes: 1, Timeouts: 0, Cancels: 0}, map[string]int{"restarts": 1}
	if !IsSetting(trace.Setting{Algo: name, Agents: 1, Params: faults, Budgets: restarts}) {
		t.Error("a service is not recognized")
	}
	for _, s := range []trace.Setting{
		{Algo: name, Agents: 1, Params: map[string]int{Cancels: 1}, Budgets: restarts},
		{Algo: name, Agents: 3, Params: faults, Budgets: restarts},
		{Algo: name, Agents: 1, Params: faults},
		{Algo: name, Agents: 1, Params: faults, Budgets: restarts, Restart: []model.ID{1}},
	} {
		if IsSetting(s) {
			t.Errorf("%+v is taken for a service", s)
		}
	}
}
