package service_test

import "testing"

// The test has a file of its own, so that the documentation shows the whole file of the example.
func TestExample(t *testing.T) { testPay(t) }
