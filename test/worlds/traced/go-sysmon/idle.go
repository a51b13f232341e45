// usage: idle ACTIVITY. Idles on timers, and then prints how many microseconds ACTIVITY delays a runnable goroutine.
package main

import (
	"os"
	"syscall"
	"time"
	"unsafe"
)

func main() {
	file, _ := os.Create("log")
	for i := 0; i < 200; i++ {
		time.Sleep(15 * time.Millisecond)
		if os.Args[1] == "sync" {
			// Sysmon sees a busy program, but no blocked goroutine, and backs off.
			for began := time.Now(); i%2 == 0 && time.Since(began) < 11*time.Millisecond; {
				syscall.RawSyscall(syscall.SYS_NANOSLEEP, uintptr(unsafe.Pointer(&syscall.Timespec{Nsec: 9e6})), 0, 0)
			}
		}
	}
	delay := make(chan time.Duration, 1)
	began := time.Now()
	go func() { delay <- time.Since(began) }()
	second := syscall.Timespec{Sec: 1}
	switch os.Args[1] {
	case "futex":
		var word int32
		syscall.Syscall6(syscall.SYS_FUTEX, uintptr(unsafe.Pointer(&word)), 0, 0, uintptr(unsafe.Pointer(&second)), 0, 0)
	case "epoll":
		epoll, _ := syscall.EpollCreate1(0)
		syscall.EpollWait(epoll, make([]syscall.EpollEvent, 1), 1000)
	case "sleep":
		syscall.Nanosleep(&second, nil)
	case "spin":
		for len(delay) == 0 && time.Since(began) < time.Second {
		}
	case "sync":
		file.Sync()
		if len(delay) == 0 {
			panic("no goroutine ran during the sync")
		}
	}
	print((<-delay).Microseconds())
}
