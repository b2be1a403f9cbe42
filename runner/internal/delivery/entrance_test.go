package delivery

import "testing"

func TestWhatConfirmsAnEmptyResponse(t *testing.T) {
	const (
		confirms = "confirms"
		asks     = "asks"
		waits    = "waits"
	)
	for _, c := range []struct {
		start Entrance
		want  [5]string // by Probe, after two probes with that result
	}{
		{Entrance{Way: Port}, [...]string{asks, asks, asks, asks, confirms}},
		{Entrance{Way: Unknown}, [...]string{waits, asks, asks, confirms, confirms}},
		{Entrance{Way: Unknown, HasRefused: true}, [...]string{waits, waits, asks, confirms, confirms}},
		{Entrance{Way: Server, Tolerance: Accepted}, [...]string{waits, confirms, asks, confirms, confirms}},
		{Entrance{Way: Server, Tolerance: NotFound}, [...]string{waits, asks, confirms, confirms, confirms}},
		{Entrance{Way: Server, Tolerance: Accepted, HasRefused: true}, [...]string{waits, waits, asks, confirms, confirms}},
		{Entrance{Way: Server, Tolerance: NotFound, HasRefused: true}, [...]string{waits, waits, confirms, confirms, confirms}},
	} {
		for result, want := range c.want {
			e, isEarly := c.start.Probed(Probe(result), 1)
			if isEarly && Probe(result) != c.start.Tolerance {
				t.Errorf("%+v confirms after one probe with the result %d", c.start, result)
			}
			e, isConfirmed := e.Probed(Probe(result), 2)
			got := waits
			switch {
			case isConfirmed:
				got = confirms
			case e.Question == 1:
				got = asks
			}
			if got != want {
				t.Errorf("%+v with the result %d %s, want: %s", c.start, result, got, want)
			}
		}
	}
}

func TestAWayHoldsForOneRun(t *testing.T) {
	asking := Entrance{Question: 7}
	for name, c := range map[string]struct {
		got  Entrance
		want Way
	}{
		"a missing bit":                 {asking.Hear(false, 0, true), Unknown},
		"an answer":                     {asking.Hear(false, 7, true), Server},
		"an answer to another question": {asking.Hear(false, 6, false), Unknown},
		"a port beside a server":        {asking.Hear(true, 7, false).Hear(true, 0, false), Server},
		"a packet without a link head":  {asking.Hear(true, 0, true).Hear(false, 0, false), Port},
		"a restart without a port":      {asking.Hear(true, 0, true).Hear(false, 0, true), Unknown},
		"a restart with a port":         {asking.Hear(false, 7, false).Hear(true, 0, true), Port},
		"a rollback":                    {asking.Hear(false, 7, false).Hear(false, 0, true), Unknown},
		"a late answer":                 {asking.Hear(true, 0, true).Hear(false, 7, false), Port},
	} {
		if c.got.Way != c.want {
			t.Errorf("after %s, the way is %d, want %d", name, c.got.Way, c.want)
		}
	}
}
