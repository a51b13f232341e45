// The main thread waits for another thread without a system call, ten times. The argument selects the loop.
// With `sum` it computes instead, in a loop that changes only floating-point registers.
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static volatile int turn;
static volatile long rounds;

static void *other(void *unused) {
  for (int i = 1; i <= 10; i++) {
    usleep(3000);
    turn = i;
  }
  return NULL;
}

int main(int argc, char **argv) {
  pthread_t thread;
  struct timespec now;
  struct timeval day;
  const int is_long = strcmp(argv[1], "long") == 0, is_clock = strcmp(argv[1], "clock_gettime") == 0;
  pthread_create(&thread, NULL, other, NULL);
  if (strcmp(argv[1], "sum") == 0) {
    double sum = 0;
    for (double x = 0; x < 1e8; x++) sum += x;
    return sum > 0 ? 0 : 1;
  }
  for (int i = 1; i <= 10; i++)
    while (turn < i) {
      // As long as a round of Go's background sweeper.
      if (is_long) __asm__ volatile(".rept 250\n nop\n .endr");
      // The counter makes every round differ, as in Go's scheduler.
      else if (rounds++, is_clock) clock_gettime(CLOCK_MONOTONIC, &now);
      else gettimeofday(&day, NULL);
    }
  printf("%ld\n", rounds);
  return 0;
}
