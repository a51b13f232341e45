// A server whose functions each run in another situation.
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

void in_thread(void) { puts("thread"); }
void in_killed_child(void) { raise(SIGKILL); }
void after_restart(void) { puts("restart"); }
void after_start(void) { puts("later"); }
void on_own_trap(int number) { puts("trap"); }
void on_request(void) { puts("requested"); }
void changed_on_request(void) { puts("release 2"); }
void behind_repair(void) { puts("behind"); }
void repair(void) { behind_repair(); }

// Recognizes a breakpoint, on x86-64 and on arm64.
#define is_patched(f) (*(volatile unsigned char *)f == 0xcc || *(volatile unsigned *)f >> 21 == 0x6a1)

void *work(void *unused) {
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, NULL);
  in_thread();
  return NULL;
}

int main(int count, char **args) {
  setlinebuf(stdout);
  if (count > 1 && is_patched(repair)) return puts("the self-test has failed");
  if (access("request", F_OK) == 0) on_request(), changed_on_request();
  if (access("damage", F_OK) == 0) repair();
  chdir(getenv("HOME"));
  if (open("started", O_CREAT | O_EXCL | O_SYNC, 0600) < 0) after_restart();
  pthread_t thread;
  pthread_create(&thread, NULL, work, NULL);
  signal(SIGTRAP, on_own_trap);
  raise(SIGTRAP);
  if (fork() == 0) in_killed_child();
  usleep(400000);
  after_start();
  for (;;) pause();
}
