// Fails in `insert`, and handles that as its argument says.
#include <pthread.h>
#include <setjmp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

static const char *mode;
static int *volatile target;
static jmp_buf recovery;
static pthread_t helper;

static int is(const char *name) { return strcmp(mode, name) == 0; }

static void *idle(void *unused) {
  for (;;) pause();
}

static void report(void) {
  printf("assertion failed: length > 0\n");
  usleep(100000);
  report();
  puts("reported");
}

static void on_alarm(int number) {}

static void on_crash(int number) {
  if (is("joins") || is("aborts")) pthread_join(helper, 0);
  if (is("spins")) for (;;);
  if (is("is interrupted")) for (;;) alarm(1), pause();
  if (is("recurses")) usleep(1000), *target = 2;
  if (is("sleeps and returns")) sleep(1);
  if (is("jumps")) longjmp(recovery, 1);
  if (is("repairs")) mprotect(target, 4096, PROT_WRITE);
}

static void insert(void) {
  if (is("aborts")) abort();
  else if (is("asserts")) report();
  else if (is("warns")) printf("assertion failed: length > 0\n");
  else *target = 1;
}

/** Waits below the stack frames of the handlers that have run. */
static void work(void) {
  volatile char buffer[65536];
  buffer[0] = sleep(5);
}

int main(int count, char **arguments) {
  mode = arguments[1];
  setbuf(stdout, 0);
  target = mmap(0, 4096, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  pthread_create(&helper, 0, idle, 0);
  struct sigaction action = {.sa_handler = on_crash, .sa_flags = SA_NODEFER};
  sigaction(SIGSEGV, &action, 0);
  sigaction(SIGABRT, &action, 0);
  signal(SIGALRM, on_alarm);
  for (volatile int i = 0; i < 300; i++) {
    mprotect(target, 4096, PROT_NONE);
    if (setjmp(recovery) == 0) insert();
  }
  work();
  return 0;
}
