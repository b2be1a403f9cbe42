package algos_test

func benOrRows() []row {
	oneRound := map[string]int{"rounds": 1}
	return []row{
		{algo: "benor", reduced: true, want: holds(6_701), long: true},
		{algo: "benor", params: oneRound, want: holds(24_705)},
		{algo: "benor-hasty", reduced: true, want: violated("agreement", 12), long: true},
		{algo: "benor-hasty", params: oneRound, want: holds(28_071)},
	}
}
