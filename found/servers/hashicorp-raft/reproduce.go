// Shows without Momus that VerifyLeader succeeds on a deposed leader. No process is paused, and no clock is changed.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

var lease = flag.Duration("lease", raft.DefaultConfig().LeaderLeaseTimeout, "LeaderLeaseTimeout")

// While isSlow is set, each response to AppendEntries waits for a send on deliver.
type transport struct {
	*raft.InmemTransport
	isSlow  atomic.Bool
	deliver chan bool
}

func (t *transport) AppendEntries(id raft.ServerID, to raft.ServerAddress, request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	err := t.InmemTransport.AppendEntries(id, to, request, response)
	if err == nil && t.isSlow.Load() {
		<-t.deliver
	}
	return err
}

func (t *transport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

type node struct {
	transport
	raft  *raft.Raft
	value atomic.Value
}

func (n *node) Apply(entry *raft.Log) any           { return n.value.Swap(string(entry.Data)) }
func (n *node) Snapshot() (raft.FSMSnapshot, error) { return nil, errors.New("no snapshots") }
func (n *node) Restore(io.ReadCloser) error         { return errors.New("no snapshots") }

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func startCluster() []*node {
	nodes := []*node{{}, {}, {}}
	var members raft.Configuration
	for _, n := range nodes {
		_, n.InmemTransport = raft.NewInmemTransport("")
		n.deliver = make(chan bool)
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(n.LocalAddr()), Address: n.LocalAddr()})
	}
	for _, n := range nodes {
		for _, peer := range nodes {
			n.Connect(peer.LocalAddr(), peer.InmemTransport)
		}
		config, store := raft.DefaultConfig(), raft.NewInmemStore()
		config.LocalID, config.LogOutput = raft.ServerID(n.LocalAddr()), io.Discard
		config.LeaderLeaseTimeout = *lease
		var err error
		n.raft, err = raft.NewRaft(config, n, store, store, raft.NewInmemSnapshotStore(), &n.transport)
		check(err)
		check(n.raft.BootstrapCluster(members).Error())
	}
	return nodes
}

// write returns the node, other than except, that committed the value, or nil.
func write(nodes []*node, except *node, value string) *node {
	for _, n := range nodes {
		if n != except && n.raft.Apply([]byte(value), 0).Error() == nil {
			return n
		}
	}
	return nil
}

func attempt() string {
	nodes := startCluster()
	var old *node
	for ; old == nil; time.Sleep(100 * time.Millisecond) {
		old = write(nodes, nil, "old")
	}
	// Four responses are in flight when the partition begins. Three of them renew the leader's lease.
	old.isSlow.Store(true)
	time.Sleep(250 * time.Millisecond)
	old.DisconnectAll()
	for _, n := range nodes {
		n.Disconnect(old.LocalAddr())
	}
	time.Sleep(*lease - 350*time.Millisecond)
	for i := 0; i < 3; i++ {
		old.deliver <- true
		time.Sleep(*lease - 40*time.Millisecond)
	}
	if write(nodes, old, "new") == nil {
		return "no successor yet"
	}
	verified := old.raft.VerifyLeader()
	time.Sleep(10 * time.Millisecond)
	old.deliver <- true
	if err := verified.Error(); err != nil {
		return err.Error()
	}
	return fmt.Sprintf(`VerifyLeader succeeded after "new" was committed; the value is %q`, old.value.Load())
}

// Election timeouts are random, so many clusters run at once.
func main() {
	flag.Parse()
	const attempts = 50
	results, counts := make(chan string), map[string]int{}
	for i := 0; i < attempts; i++ {
		go func() { results <- attempt() }()
	}
	for i := 0; i < attempts; i++ {
		counts[<-results]++
	}
	for result, count := range counts {
		fmt.Println(count, "times:", result)
	}
}
