// A program without a C library that prints whether the dynamic loader's cache is padded to 1 MiB.
#include <fcntl.h>
#include <sys/syscall.h>

#if defined(__x86_64__)
static long call(long number, long a, long b, long c) {
  register long r10 __asm__("r10") = 0, r8 __asm__("r8") = 0;
  __asm__ volatile("syscall" : "+a"(number) : "D"(a), "S"(b), "d"(c), "r"(r10), "r"(r8) : "rcx", "r11", "memory");
  return number;
}
#else
static long call(long number, long a, long b, long c) {
  register long x8 __asm__("x8") = number, x0 __asm__("x0") = a, x1 __asm__("x1") = b;
  register long x2 __asm__("x2") = c, x3 __asm__("x3") = 0, x4 __asm__("x4") = 0;
  __asm__ volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1), "r"(x2), "r"(x3), "r"(x4) : "memory");
  return x0;
}
#endif

void _start(void) {
  long size = call(SYS_lseek, call(SYS_openat, AT_FDCWD, (long)"/etc/ld.so.cache", O_RDONLY), 0, SEEK_END);
  call(SYS_write, 1, (long)(size == 1 << 20 ? "padded" : "actual"), 6);
  call(SYS_exit_group, 0, 0, 0);
}
