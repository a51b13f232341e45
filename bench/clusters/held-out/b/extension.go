// Adds lease reads to the server. A leader takes a lease by committing an entry, and reads locally until the lease
// expires. Its successor serves nothing until then. This is safe while clock rates differ by less than a factor of 1.5.
package main

import (
	"encoding/json"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

type leases struct {
	self     string
	duration time.Duration
	renewal  sync.Mutex
	// When this node requested its lease, and when it last learned of another node's lease.
	own, foreign atomic.Pointer[time.Time]
	// The leadership in which all earlier leases have expired.
	settled atomic.Int64
}

var lease leases

// observe records an applied lease entry. A snapshot may contain any node's lease, and has no holder.
func (l *leases) observe(holder string) {
	if now := time.Now(); holder != l.self {
		l.foreign.Store(&now)
	}
}

func (l *leases) isHeld(r *raft.Raft) bool {
	since, leader := l.own.Load(), string(r.Leader())
	return since != nil && time.Since(*since) < l.duration && (leader == "" || leader == l.self+":7000")
}

// takeOver waits until this node leads and no other node has a lease.
func (l *leases) takeOver(r *raft.Raft, epoch *atomic.Int64) error {
	began := epoch.Load()
	if r.State() != raft.Leader {
		return raft.ErrNotLeader
	}
	if l.settled.Load() == began {
		return nil
	}
	if err := r.Barrier(time.Second).Error(); err != nil {
		return err
	}
	if since := l.foreign.Load(); since != nil {
		time.Sleep(l.duration*3/2 - time.Since(*since))
	}
	if epoch.Load() != began {
		return raft.ErrNotLeader
	}
	l.settled.Store(began)
	return nil
}

// acquire returns nil once the local state has all writes that completed before the call.
func (l *leases) acquire(r *raft.Raft, epoch *atomic.Int64) error {
	if l.isHeld(r) {
		return nil
	}
	l.renewal.Lock()
	defer l.renewal.Unlock()
	if err := l.takeOver(r, epoch); err != nil || l.isHeld(r) {
		return err
	}
	requested := time.Now()
	if err := r.Apply(must(json.Marshal(command{F: "lease", Key: l.self})), time.Second).Error(); err != nil {
		return err
	}
	l.own.Store(&requested)
	return nil
}
