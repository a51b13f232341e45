// A traced program without a C library, which is also built as a stub of libvoidstar.so.
//   tracing wait          never exits
//   tracing setup DIR     creates DIR, and DIR/signalled if FIOASYNC works
//   tracing report DIR    prints whether DIR/signalled exists and whether FIOASYNC works
//   tracing library FILE  prints whether the program headers of FILE have moved, as they do in a patched library
//   tracing busy          makes many system calls in little virtual time
#include <elf.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>

#if defined(__x86_64__)
__asm__(".globl _start\n_start: mov %rsp, %rdi\ncall begin");
static long call(long number, long a, long b, long c, long d) {
  register long r10 __asm__("r10") = d;
  __asm__ volatile("syscall" : "+a"(number) : "D"(a), "S"(b), "d"(c), "r"(r10) : "rcx", "r11", "memory");
  return number;
}
#else
__asm__(".globl _start\n_start: mov x0, sp\nbl begin");
static long call(long number, long a, long b, long c, long d) {
  register long x8 __asm__("x8") = number, x0 __asm__("x0") = a, x1 __asm__("x1") = b;
  register long x2 __asm__("x2") = c, x3 __asm__("x3") = d;
  __asm__ volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1), "r"(x2), "r"(x3) : "memory");
  return x0;
}
#endif

void fuzz_json_data(void) {}

static void print(int holds) { call(SYS_write, 1, (long)(holds ? "y" : "n"), 1, 0); }

// Whether a write to a pipe with FIOASYNC raises SIGIO.
static int isSignalled(void) {
  long signals = 1L << (SIGIO - 1);
  int ends[2], on = 1;
  call(SYS_rt_sigprocmask, SIG_BLOCK, (long)&signals, 0, sizeof signals);
  call(SYS_pipe2, (long)ends, 0, 0, 0);
  call(SYS_fcntl, ends[0], F_SETOWN, call(SYS_getpid, 0, 0, 0, 0), 0);
  call(SYS_ioctl, ends[0], FIOASYNC, (long)&on, 0);
  call(SYS_write, ends[1], (long)"x", 1, 0);
  call(SYS_rt_sigpending, (long)&signals, sizeof signals, 0, 0);
  return signals != 0;
}

static long openPath(const char *path) { return call(SYS_openat, AT_FDCWD, (long)path, O_RDONLY, 0); }

__attribute__((visibility("hidden"))) void begin(long *stack) {
  const char *command = (char *)stack[2], *path = (char *)stack[3];
  Elf64_Ehdr header;
  switch (command[0]) {
  case 'w':
    for (;;) call(SYS_ppoll, 0, 0, 0, 0);
  case 's':
    call(SYS_mkdirat, AT_FDCWD, (long)path, 0755, 0);
    if (isSignalled()) call(SYS_openat, openPath(path), (long)"signalled", O_WRONLY | O_CREAT, 0644);
    break;
  case 'r':
    print(call(SYS_faccessat, openPath(path), (long)"signalled", F_OK, 0) == 0);
    print(isSignalled());
    break;
  case 'l':
    call(SYS_read, openPath(path), (long)&header, sizeof header, 0);
    print(header.e_phoff != sizeof header);
    break;
  case 'b':
    for (int i = 0; i < 1100; i++) call(SYS_getpgid, 0, 0, 0, 0), call(SYS_getsid, 0, 0, 0, 0);
  }
  call(SYS_exit_group, 0, 0, 0, 0);
}
