// A traced program without a C library, so that its system calls are the same on every machine.
//   probe serve FILE   an HTTP server on port 8080 that writes to FILE
//   probe exists FILE  fails if FILE does not exist
//   probe chroot       fails if chroot fails
#include <elf.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <sys/syscall.h>
#include <time.h>

#if defined(__x86_64__)
#define CLOCK_GETTIME "__vdso_clock_gettime"
__asm__(".globl _start\n_start: mov %rsp, %rdi\ncall begin");
static long call(long number, long a, long b, long c, long d) {
  register long r10 __asm__("r10") = d;
  __asm__ volatile("syscall" : "+a"(number) : "D"(a), "S"(b), "d"(c), "r"(r10) : "rcx", "r11", "memory");
  return number;
}
#else
#define CLOCK_GETTIME "__kernel_clock_gettime"
__asm__(".globl _start\n_start: mov x0, sp\nbl begin");
static long call(long number, long a, long b, long c, long d) {
  register long x8 __asm__("x8") = number, x0 __asm__("x0") = a, x1 __asm__("x1") = b;
  register long x2 __asm__("x2") = c, x3 __asm__("x3") = d;
  __asm__ volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1), "r"(x2), "r"(x3) : "memory");
  return x0;
}
#endif

typedef int Clock(clockid_t, struct timespec *);

static int equal(const char *a, const char *b) {
  while (*a && *a == *b) a++, b++;
  return *a == *b;
}

static void print(long file, const char *text) {
  long length = 0;
  while (text[length]) length++;
  call(SYS_write, file, (long)text, length, 0);
}

// Finds clock_gettime in the vDSO. The auxiliary vector follows the environment.
static Clock *findClock(char **environment) {
  while (*environment) environment++;
  Elf64_auxv_t *entry = (Elf64_auxv_t *)(environment + 1);
  while (entry->a_type != AT_SYSINFO_EHDR) entry++;
  char *base = (char *)entry->a_un.a_val;
  Elf64_Shdr *sections = (Elf64_Shdr *)(base + ((Elf64_Ehdr *)base)->e_shoff), *table = sections;
  while (table->sh_type != SHT_DYNSYM) table++;
  char *names = base + sections[table->sh_link].sh_offset;
  Elf64_Sym *symbol = (Elf64_Sym *)(base + table->sh_offset);
  while (!equal(names + symbol->st_name, CLOCK_GETTIME)) symbol++;
  return (Clock *)(base + symbol->st_value);
}

static long now(Clock *clock) {
  struct timespec time;
  clock(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000000000 + time.tv_nsec;
}

// Each step takes a virtual time that depends on the fields of Semantics in its comment.
static void work(const char *data, char **environment) {
  // timedLogging
  print(2, "request\n");
  // omitsLineVariables, serialGo
  for (char **variable = environment; *variable; variable++) call(SYS_faccessat, AT_FDCWD, (long)"/", F_OK, 0);
  // serialGo
  long file = call(SYS_openat, AT_FDCWD, (long)data, O_RDWR | O_CREAT, 0644);
  print(file, "x");
  call(SYS_fsync, file, 0, 0, 0);
  call(SYS_nanosleep, (long)&(struct timespec){0, 20000}, 0, 0, 0);
  call(SYS_close, file, 0, 0, 0);
  // unbrokenClockLoops
  Clock *clock = findClock(environment);
  for (long end = now(clock) + 30000000; now(clock) < end;) {}
}

static void serve(const char *data, char **environment) {
  static struct sockaddr_in address = {AF_INET, __builtin_bswap16(8080)};
  long server = call(SYS_socket, AF_INET, SOCK_STREAM, 0, 0);
  call(SYS_bind, server, (long)&address, sizeof address, 0);
  call(SYS_listen, server, 16, 0, 0);
  for (;;) {
    char request[1024];
    long client = call(SYS_accept, server, 0, 0, 0);
    if (call(SYS_read, client, (long)request, sizeof request, 0) > 0) {
      work(data, environment);
      print(client, "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 4\r\n\r\nnull");
    }
    call(SYS_close, client, 0, 0, 0);
  }
}

void begin(long *stack) {
  char **arguments = (char **)(stack + 1), **environment = arguments + stack[0] + 1;
  if (equal(arguments[1], "serve")) serve(arguments[2], environment);
  long failed = equal(arguments[1], "chroot") ? call(SYS_chroot, (long)"/", 0, 0, 0) : 0;
  if (equal(arguments[1], "exists")) failed = call(SYS_faccessat, AT_FDCWD, (long)arguments[2], F_OK, 0);
  call(SYS_exit_group, failed != 0, 0, 0, 0);
}
