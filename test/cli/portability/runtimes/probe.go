// Prints what a Go program can learn about its surroundings, and the order of its goroutines and map keys.
package main

import (
	"fmt"
	"os"
	"runtime"
	"time"
)

func main() {
	program, _ := os.Executable()
	directory, _ := os.Getwd()
	fmt.Printf("go %s %d %d %d %p %q\n", program, len(directory), os.Getuid(), runtime.NumCPU(), new(int), os.Environ())
	entries, _ := os.ReadDir("data")
	for _, entry := range entries {
		info, _ := entry.Info()
		fmt.Println(info.Name(), info.Mode(), info.ModTime())
	}
	done := make(chan int)
	for key := range map[int]bool{1: true, 2: true, 3: true, 4: true} {
		go func(key int) { done <- key }(key)
	}
	fmt.Println(<-done, <-done, <-done, <-done, time.Now())
}
