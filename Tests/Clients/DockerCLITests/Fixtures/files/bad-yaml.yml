a: b
	c: d
