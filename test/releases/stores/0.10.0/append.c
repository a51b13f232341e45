// Appends a line to /tmp/lines, syncs it if given an argument, and prints the file. Without a C library, its system calls are the same on every machine.
#if defined(__x86_64__)
enum { OPENAT = 257, PREAD = 17, WRITE = 1, SYNC = 162, EXIT = 231 };
__asm__(".globl _start\n_start: mov (%rsp), %rdi\ncall begin");
static long call(long number, long a, long b, long c, long d) {
  register long r10 __asm__("r10") = d;
  __asm__ volatile("syscall" : "+a"(number) : "D"(a), "S"(b), "d"(c), "r"(r10) : "rcx", "r11", "memory");
  return number;
}
#else
enum { OPENAT = 56, PREAD = 67, WRITE = 64, SYNC = 81, EXIT = 94 };
__asm__(".globl _start\n_start: ldr x0, [sp]\nbl begin");
static long call(long number, long a, long b, long c, long d) {
  register long x8 __asm__("x8") = number, x0 __asm__("x0") = a, x1 __asm__("x1") = b;
  register long x2 __asm__("x2") = c, x3 __asm__("x3") = d;
  __asm__ volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1), "r"(x2), "r"(x3) : "memory");
  return x0;
}
#endif

enum { CURRENT_DIRECTORY = -100, READ_CREATE_APPEND = 02102 };

void begin(long arguments) {
  char text[256];
  long file = call(OPENAT, CURRENT_DIRECTORY, (long)"/tmp/lines", READ_CREATE_APPEND, 0644);
  call(WRITE, file, (long)"line\n", 5, 0);
  if (arguments > 1) call(SYNC, 0, 0, 0, 0);
  call(WRITE, 1, (long)text, call(PREAD, file, (long)text, sizeof text, 0), 0);
  call(EXIT, 0, 0, 0, 0);
}
