package algos_test

func registerRows() []row {
	return []row{
		{algo: "paxosregister", want: holds(301_099), long: true},
		{algo: "paxosregister", params: map[string]int{"clients": 1}, want: holds(701)},
	}
}
