// A client that records its operations in MOMUS_OUTPUT; see docs/record-from-any-language.md.
package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
)

func say(line map[string]any) {
	output, _ := os.OpenFile(os.Getenv("MOMUS_OUTPUT"), os.O_APPEND|os.O_WRONLY, 0)
	defer output.Close()
	json.NewEncoder(output).Encode(line)
}

func main() {
	last := 0
	for i := 0; i < 5; i++ {
		say(map[string]any{"type": "invoke", "f": "generate"})
		response, err := http.Get("http://tickets:3000/")
		if err != nil {
			say(map[string]any{"type": "info", "error": err.Error()})
			continue
		}
		var ticket int
		fmt.Fscan(response.Body, &ticket)
		say(map[string]any{"type": "ok", "value": ticket})
		say(map[string]any{"always": "numbers grow", "holds": ticket > last})
		last = ticket
	}
}
