package apply

import "container/heap"

// nodeQueue returns nodes in the order of the graph's sequence.
type nodeQueue []*node

func (q nodeQueue) Len() int           { return len(q) }
func (q nodeQueue) Less(i, j int) bool { return q[i].position < q[j].position }
func (q nodeQueue) Swap(i, j int)      { q[i], q[j] = q[j], q[i] }

// Push is for container/heap.
func (q *nodeQueue) Push(x any) {
	n, _ := x.(*node)
	*q = append(*q, n)
}

// Pop is for container/heap.
func (q *nodeQueue) Pop() any {
	last := (*q)[len(*q)-1]
	*q = (*q)[:len(*q)-1]
	return last
}

func (r *run) enqueue(n *node) {
	n.phase = phaseQueued
	heap.Push(&r.queue, n)
}

// startQueued starts attempts until the limit of concurrent ones is reached.
func (r *run) startQueued() {
	for len(r.queue) > 0 && r.inflight < r.exec.maxAttempts() {
		n, ok := heap.Pop(&r.queue).(*node)
		if ok && n.phase == phaseQueued {
			r.startAttempt(n)
		}
	}
}
