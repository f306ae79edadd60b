package exec

// Alternatives gives the same rows in two ways: by First for so many runs, and by Later from then on. Later pays only for many runs, and nobody
// can tell beforehand how many there will be.
type Alternatives struct {
	First, Later Node
	Runs         int64
}

type alternatives struct {
	*Alternatives
	iterator
	r    *Run
	runs int64
}

func (n *Alternatives) open(r *Run) iterator {
	return &alternatives{Alternatives: n, iterator: n.First.open(r), r: r}
}

func (it *alternatives) rewind() {
	if it.runs == it.Runs {
		it.iterator = it.Later.open(it.r)
	}
	it.runs++
	it.iterator.rewind()
}
