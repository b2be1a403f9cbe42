package servicetest

import "testing"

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
