package follow

import (
	"context"
	"sync"

	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// Pool shares watches between listeners. Several goroutines may use it. Don't change its fields
// after the first use.
type Pool struct {
	Client cluster.ListWatcher
	// Clock times the pauses between attempts to open a watch. Nil means the system clock.
	Clock clock.Clock
	// Panicked is called with the cause and the stack if a Listener panics. Nil ignores panics.
	Panicked func(cause any, stack []byte)

	mu    sync.Mutex
	feeds map[key]*feed
}

// Follow passes the objects of a query to a Listener until Following.Stop is called.
func (p *Pool) Follow(q Query, l Listener) *Following {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.feeds == nil {
		p.feeds = map[key]*feed{}
	}
	f, ok := p.feeds[q.key()]
	if !ok {
		f = p.open(q)
		p.feeds[q.key()] = f
	}
	f.users++
	following := newFollowing(p, f, l)
	f.join(following)
	return following
}

// open starts the watch of a query.
func (p *Pool) open(q Query) *feed {
	ctx, cancel := context.WithCancel(context.Background())
	f := newFeed(q, cancel)
	go f.run(ctx, p.Client, p.Clock)
	return f
}

// leave removes a user of a watch, and closes the watch after the last one.
func (p *Pool) leave(f *feed) {
	p.mu.Lock()
	f.users--
	last := f.users == 0
	if last {
		delete(p.feeds, f.query.key())
	}
	p.mu.Unlock()
	if last {
		f.cancel()
		<-f.done
	}
}

// Watches returns the number of open watches.
func (p *Pool) Watches() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.feeds)
}
