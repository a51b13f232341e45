// usage: busy syncs|echo. Prints how many of 100 syncs let another goroutine run, or the sum of 300 numbers that were sent over TCP and back.
package main

import (
	"encoding/binary"
	"io"
	"net"
	"os"
)

func syncs() (overtaken int) {
	file, _ := os.Create("log")
	for i := 0; i < 100; i++ {
		ran := make(chan bool, 1)
		go func() { ran <- true }()
		file.Sync()
		overtaken += len(ran)
		<-ran
	}
	return
}

func echo() (sum int64) {
	listener, _ := net.Listen("tcp", "127.0.0.1:8000")
	results := make(chan int64)
	for i := 0; i < 3; i++ {
		client, _ := net.Dial("tcp", "127.0.0.1:8000")
		server, _ := listener.Accept()
		go func() {
			io.Copy(struct{ io.Writer }{server}, struct{ io.Reader }{server})
			server.Close()
		}()
		go func() {
			var total, number int64
			for sent := int64(1); sent <= 100; sent++ {
				binary.Write(client, binary.LittleEndian, sent)
				binary.Read(client, binary.LittleEndian, &number)
				total += number
			}
			client.(*net.TCPConn).CloseWrite()
			rest, _ := io.ReadAll(client)
			results <- total + int64(len(rest))
		}()
	}
	return <-results + <-results + <-results
}

func main() {
	if os.Args[1] == "syncs" {
		print(syncs())
	} else {
		print(echo())
	}
}
