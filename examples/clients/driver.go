// A counter in Redis. Each client has its own process. Build it with: go build driver.go
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net"
	"os"
)

func main() {
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	conn, err := net.Dial("tcp", os.Args[1]+":6379")
	replies := bufio.NewReader(conn)
	for {
		var op struct {
			F     string
			Value int // A read has none, and adds 0.
		}
		if input.Decode(&op) != nil {
			return
		}
		var total int
		if err == nil {
			fmt.Fprintf(conn, "INCRBY counter %d\r\n", op.Value)
			_, err = fmt.Fscanf(replies, ":%d\n", &total)
		}
		if err != nil {
			// After an info, Momus starts a new process, which connects again.
			output.Encode(map[string]any{"type": "info", "error": err.Error()})
		} else if op.F == "read" {
			output.Encode(map[string]any{"type": "ok", "value": total})
		} else {
			output.Encode(map[string]any{"type": "ok"})
		}
	}
}
