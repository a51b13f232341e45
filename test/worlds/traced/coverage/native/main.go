// Functions that the compiler inlines, copies or folds away.
package main

import (
	"os"
	"sort"
)

type progress struct{ match, next int }

func (p *progress) update(n int) bool {
	if n <= p.match {
		return false
	}
	p.match = n
	p.next = max(p.next, n+1)
	return true
}

type indexes []int

func (s indexes) Len() int           { return len(s) }
func (s indexes) Less(i, j int) bool { return s[i] < s[j] }
func (s indexes) Swap(i, j int)      { s[i], s[j] = s[j], s[i] }

func (s indexes) reverse() {
	sort.Slice(s, func(i, j int) bool {
		return s[i] > s[j]
	})
}

func sum[T int | uint](values ...T) (total T) {
	for _, value := range values {
		total += value
	}
	return
}

func repair(p *progress) {
	defer os.Stderr.WriteString("repaired\n")
	p.match = 0
}

func main() {
	p, s := &progress{}, indexes{len(os.Args), 3, 2}
	if !p.update(s[1]) {
		repair(p)
	}
	sort.Sort(s)
	s.reverse()
	done := make(chan int)
	go func() {
		done <- sum(s...) + int(sum[uint](1)) + s.Len()
	}()
	if <-done == p.next {
		os.Exit(1)
	}
}
