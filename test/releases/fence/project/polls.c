// Polls 16,000 times with a timeout of zero and exits. It has no C library, so that its system calls are the same on every machine.
#include <sys/syscall.h>

#if defined(__x86_64__)
static void call(long number, long third) {
  register long r10 __asm__("r10") = 0;
  __asm__ volatile("syscall" : "+a"(number) : "D"(0L), "S"(0L), "d"(third), "r"(r10) : "rcx", "r11", "memory");
}
#else
static void call(long number, long third) {
  register long x8 __asm__("x8") = number, x0 __asm__("x0") = 0, x1 __asm__("x1") = 0;
  register long x2 __asm__("x2") = third, x3 __asm__("x3") = 0;
  __asm__ volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1), "r"(x2), "r"(x3) : "memory");
}
#endif

static long zero[2];

void _start(void) {
  for (int i = 0; i < 16000; i++) call(SYS_ppoll, (long)zero);
  call(SYS_exit_group, 0);
}
