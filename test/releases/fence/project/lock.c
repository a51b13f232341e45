// Two processes wait in a function with the name of a lock. It has no C library, so that its system calls are the same on every machine.
#if defined(__x86_64__)
enum { CLONE = 56, NANOSLEEP = 35 };
#define CALL(number, argument) \
  do { \
    long result = number; \
    __asm__ volatile("syscall" : "+a"(result) : "D"(argument), "S"(0) : "rcx", "r11", "memory"); \
  } while (0)
#else
enum { CLONE = 220, NANOSLEEP = 101 };
#define CALL(number, argument) \
  __asm__ volatile("mov x0, %0\nmov x1, #0\nmov x8, %1\nsvc 0" ::"r"((long)(argument)), "i"(number) : "x0", "x1", "x8", "memory")
#endif

enum { SIGCHLD = 17 };
static const long HOUR[2] = {3600, 0};

__attribute__((noinline)) void pthread_mutex_lock(void) {
  for (;;) CALL(NANOSLEEP, HOUR);
}

void _start(void) {
  CALL(CLONE, SIGCHLD);
  pthread_mutex_lock();
}
