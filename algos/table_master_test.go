package algos_test

func masterRows() []row {
	param := func(name string, value int) map[string]int { return map[string]int{name: value} }
	return []row{
		{algo: "master", want: holds(467_434), long: true},
		{algo: "master", params: param("time", 1), want: holds(5_120)},
		{algo: "master-drift", want: violated("one master", 13), long: true},
		{algo: "master-drift", params: param("drift", 0), want: holds(335_127), long: true}, // perfect clocks
		{algo: "master-drift", params: map[string]int{"time": 1, "drift": 0}, want: holds(5_120)},
		{algo: "master-oracle", want: holds(2_492)},
		{algo: "master-duel", want: violated("a master is eventually elected", 15)},
		{algo: "master-duel", params: param("nodes", 2), want: violated("a master is eventually elected", 6)},
	}
}
