// Retries a faulting instruction 1,000 times from its handler, and then exits. It has no C library, so that its system calls are the
// same on every machine.
#include <sys/syscall.h>

#if defined(__x86_64__)
static void call(long number, long first, long second) {
  register long r10 __asm__("r10") = 8;
  __asm__ volatile("syscall" : "+a"(number) : "D"(first), "S"(second), "d"(0L), "r"(r10) : "rcx", "r11", "memory");
}
__asm__("restore: mov $15, %eax; syscall");
#else
static void call(long number, long first, long second) {
  register long x8 __asm__("x8") = number, x0 __asm__("x0") = first, x1 __asm__("x1") = second;
  register long x2 __asm__("x2") = 0, x3 __asm__("x3") = 8;
  __asm__ volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1), "r"(x2), "r"(x3) : "memory");
}
__asm__("restore: mov x8, 139; svc 0");
#endif

enum { SIGSEGV = 11, SA_RESTORER = 0x04000000 };

void restore(void);
static int *volatile nothing;
static int faults;

static void on_fault(void) {
  if (++faults == 1000) call(SYS_exit_group, 0, 0);
}

static const long action[4] = {(long)on_fault, SA_RESTORER, (long)restore, 0};

void _start(void) {
  call(SYS_rt_sigaction, SIGSEGV, (long)action);
  *nothing = 1;
}
