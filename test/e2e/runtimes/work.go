// Allocates in goroutines, and computes for seconds without a system call.
package main

import "time"

func main() {
	keys := make(chan int)
	for worker := 0; worker < 8; worker++ {
		go func() {
			blocks := map[int][]byte{}
			for i := 0; i < 50_000; i++ {
				blocks[i] = make([]byte, 100)
			}
			for key := range blocks {
				keys <- key
				return
			}
		}()
	}
	hash := 0
	for worker := 0; worker < 8; worker++ {
		hash = hash*31 + <-keys
	}
	for i := 0; i < 3_000_000_000; i++ {
		hash = hash*31 + i
	}
	println("done", hash, time.Now().UnixNano())
}
