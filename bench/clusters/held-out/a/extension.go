// Adds membership changes to the server.
package main

import (
	"encoding/json"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/raft"
)

// joinIndex returns the index of the configuration that added this node, or 0 for a founding member.
func joinIndex(data string) uint64 {
	text, err := os.ReadFile(data + "/joined")
	if os.IsNotExist(err) {
		return 0
	}
	return must(strconv.ParseUint(strings.TrimSpace(string(must(text, err))), 10, 64))
}

func serveMembers(r *raft.Raft, joined uint64, route func(string, func([]byte) (reply, error))) {
	change := func(path string, begin func(address string) raft.IndexFuture) {
		route(path, func(body []byte) (reply, error) {
			var address string
			if err := json.Unmarshal(body, &address); err != nil {
				return reply{}, err
			}
			future := begin(address)
			if err := future.Error(); err != nil {
				return reply{}, err
			}
			return reply{Value: future.Index()}, nil
		})
	}
	change("/remove", func(address string) raft.IndexFuture {
		return r.RemoveServer(raft.ServerID(address), 0, time.Second)
	})
	change("/add", func(address string) raft.IndexFuture {
		return r.AddVoter(raft.ServerID(address), raft.ServerAddress(address+":7000"), 0, time.Second)
	})
	route("/ready", func([]byte) (reply, error) {
		return reply{Value: r.Leader() != "" && r.LastIndex() >= joined}, nil
	})
}
