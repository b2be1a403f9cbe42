package algos_test

func twoPhaseRows() []row {
	return []row{
		{algo: "twophase", want: holds(288)},
		{algo: "twophase", params: map[string]int{"managers": 2}, setting: wipe(1, 3), want: violated("consistent", 9)},
		{algo: "twophase-spec", want: holds(288)},
		{algo: "twophase-majority", want: violated("commit is atomic", 6)},
		{algo: "twophase-majority", params: map[string]int{"managers": 2}, want: holds(56)},
	}
}
