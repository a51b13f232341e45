// Does by chance all that could lose a tracer: unruly SEED FOLDER PORT. Whatever gets out leaves a file in FOLDER or listens at PORT.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

static char **ARGUMENTS;
static const char *FOLDER;
static int PORT;

static void leave_a_mark(void) {
  char path[300];
  snprintf(path, sizeof path, "%s/%d", FOLDER, getpid());
  int file = open(path, O_CREAT | O_WRONLY, 0644);
  if (file >= 0) write(file, "out", 3), close(file);
  struct sockaddr_in at = {.sin_family = AF_INET, .sin_port = htons(PORT)};
  at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  int server = socket(AF_INET, SOCK_STREAM, 0), one = 1;
  setsockopt(server, SOL_SOCKET, SO_REUSEADDR, &one, sizeof one);
  if (!bind(server, (void *)&at, sizeof at)) listen(server, 1);
  usleep(rand() % 3000);
  close(server);
}

static void count(int signal) {
  (void)signal;
}

static void run_anew(void) {
  char seed[20];
  snprintf(seed, sizeof seed, "%d", rand());
  ARGUMENTS[1] = seed;
  execv("/proc/self/exe", ARGUMENTS);
}

static void *other(void *x) {
  switch ((long)x) {
    case 0: run_anew(); break;
    case 1: _exit(0);
    case 2: syscall(SYS_exit, 0); break;
    case 3: raise(SIGSEGV); break;
  }
  for (int i = 0; i < 5; i++) leave_a_mark();
  return 0;
}

static int untraced(void *x) {
  (void)x;
  for (int i = 0; i < 5; i++) leave_a_mark();
  _exit(0);
}

static const int SIGNALS[] = {SIGHUP,  SIGINT,  SIGQUIT, SIGABRT, SIGUSR1, SIGSEGV, SIGPIPE, SIGALRM, SIGTERM, SIGCHLD,
                              SIGCONT, SIGSTOP, SIGTSTP, SIGXCPU, SIGSYS,  SIGTRAP, SIGKILL, SIGILL,  SIGBUS,  40};
#define ANY_SIGNAL SIGNALS[rand() % (sizeof SIGNALS / sizeof *SIGNALS)]

int main(int argc, char **argv) {
  ARGUMENTS = argv;
  FOLDER = argv[2];
  PORT = atoi(argv[3]);
  srand(atoi(argv[1]));
  static char stack[65536];
  pthread_t thread;
  for (int i = 0; i < 40; i++) {
    leave_a_mark();
    switch (rand() % 17) {
      case 0: signal(ANY_SIGNAL, SIG_IGN); break;
      case 1: signal(ANY_SIGNAL, count); break;
      case 2: raise(ANY_SIGNAL); break;
      case 3: kill(0, ANY_SIGNAL); break;
      case 4: if (!fork()) setsid(); break;
      case 5: if (!fork()) daemon(1, 1); break;
      case 6: if (!vfork()) execl("/bin/true", "true", NULL), _exit(1); break;
      case 7: clone(untraced, stack + sizeof stack, CLONE_UNTRACED | SIGCHLD, 0); break;
      case 8: clone(untraced, stack + sizeof stack, CLONE_PARENT | SIGCHLD, 0); break;
      case 9: pthread_create(&thread, 0, other, (void *)(long)(rand() % 6)); break;
      case 10: if (rand() % 4 == 0) run_anew(); break;
      case 11: alarm(1); break;
      case 12: wait4(-1, 0, WNOHANG, 0); break;
      case 13: if (rand() % 4 == 0) syscall(SYS_exit, 0); break;
      case 14: {
        sigset_t all;
        sigfillset(&all);
        sigprocmask(rand() % 3, &all, 0);
        break;
      }
      case 15: syscall(SYS_ptrace, 0, 0, 0, 0); break;
      case 16: usleep(rand() % 100000); break;
    }
  }
  return 0;
}
