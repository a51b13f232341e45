// What Linux does, in small: each behaviour runs in a process of its own and prints "name: what was seen".
// behaviours.test.ts compares what the real kernel says with what the virtual world says.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/select.h>
#include <sys/sendfile.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static char *said;  // shared with the parent
#define ROOM 4000
static void out(const char *f, ...) {
  va_list a;
  va_start(a, f);
  size_t n = strlen(said);
  vsnprintf(said + n, ROOM - n, f, a);
  va_end(a);
}
static const char *e(void) {
  return errno == EAGAIN ? "EAGAIN" : strerrorname_np(errno) ?: "?";
}
// "ok 5" or the error
static void res(const char *what, long r) {
  if (r < 0)
    out("%s=%s ", what, e());
  else
    out("%s=%ld ", what, r);
}
static void ok(const char *what, long r) {
  out("%s=%s ", what, r < 0 ? e() : "ok");
}
static double now(void) {
  struct timespec t;
  clock_gettime(CLOCK_MONOTONIC, &t);
  return t.tv_sec + t.tv_nsec / 1e9;
}
static void ms(int n) {
  struct timespec t = {n / 1000, n % 1000 * 1000000L};
  while (clock_nanosleep(CLOCK_MONOTONIC, 0, &t, &t) == EINTR)
    ;
}
static void nb(int fd) {
  fcntl(fd, F_SETFL, fcntl(fd, F_GETFL) | O_NONBLOCK);
}
static struct sockaddr_in lo(int port) {
  struct sockaddr_in a = {.sin_family = AF_INET, .sin_port = htons(port)};
  a.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  return a;
}
static int portof(int fd) {
  struct sockaddr_in a;
  socklen_t l = sizeof a;
  getsockname(fd, (void *)&a, &l);
  return ntohs(a.sin_port);
}
static int server(void) {
  int s = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in a = lo(0);
  bind(s, (void *)&a, sizeof a);
  listen(s, 10);
  return s;
}
static int dial(int port) {
  int c = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in a = lo(port);
  if (connect(c, (void *)&a, sizeof a)) return -1;
  return c;
}
static void tcp(int *c, int *s) {
  int l = server();
  *c = dial(portof(l));
  *s = accept(l, 0, 0);
  close(l);
}
static int freeport(void) {
  int s = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in a = lo(0);
  bind(s, (void *)&a, sizeof a);
  int p = portof(s);
  close(s);
  return p;
}
static int polled(int fd, int events, int t) {
  struct pollfd p = {fd, events, 0};
  int r = poll(&p, 1, t);
  return r < 0 ? -1 : p.revents;
}
static volatile int caught;
static void count_signal(int s) {
  caught++;
  (void)s;
}
static void on(int sig, int flags) {
  struct sigaction a = {.sa_handler = count_signal, .sa_flags = flags};
  sigaction(sig, &a, 0);
}
static void block(int sig) {
  sigset_t s;
  sigemptyset(&s);
  sigaddset(&s, sig);
  sigprocmask(SIG_BLOCK, &s, 0);
}
// someone sends a signal to this process later
static pid_t later(int sig, int after) {
  pid_t me = getpid(), p = fork();
  if (!p) {
    ms(after);
    kill(me, sig);
    _exit(0);
  }
  return p;
}
typedef struct {
  const char *name;
  void (*run)(void);
  int seconds;
} Behaviour;
// a thread that reads from SHARED, and what became of that
static int SHARED;
static char READ[99];
static void *reads(void *x) {
  (void)x;
  char b[9];
  long r = read(SHARED, b, 9);
  sprintf(READ, "read=%s", r < 0 ? e() : r ? "some" : "0");
  return 0;
}
#define T(x) \
  { #x, x, 0 }
static int run_behaviours(const Behaviour *tests, int argc, char **argv) {
  said = mmap(0, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  for (const Behaviour *t = tests; t->name; t++) {
    if (argc > 1 && strcmp(argv[1], t->name)) continue;
    memset(said, 0, 4096);
    pid_t p = fork();
    if (!p) {
      setpgid(0, 0);
      t->run();
      _exit(0);
    }
    int st = 0, over = 0, i, most = (t->seconds ? t->seconds : 6) * 50;
    for (i = 0; i < most && !over; i++) {
      over = waitpid(p, &st, WNOHANG) == p;
      if (!over) ms(20);
    }
    if (!over) {
      out("HANGS ");
      kill(-p, SIGKILL);
      kill(p, SIGKILL);
      waitpid(p, &st, 0);
    } else if (WIFSIGNALED(st))
      out("KILLED-BY-%d ", WTERMSIG(st));
    else
      kill(-p, SIGKILL);
    printf("%s: %s\n", t->name, said);
    fflush(stdout);
  }
  puts("END");
  fflush(stdout);
  return 0;
}
