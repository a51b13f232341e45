#include "behaviours.h"

// An address at which no program has memory.
#define NOWHERE ((void *)-4096)

static void bad_addresses(void) {
  int p[2], t = timerfd_create(CLOCK_MONOTONIC, 0), q = epoll_create1(0);
  pipe(p);
  struct epoll_event event = {EPOLLIN};
  ok("epoll_ctl", epoll_ctl(q, EPOLL_CTL_ADD, p[0], NOWHERE));
  epoll_ctl(q, EPOLL_CTL_ADD, p[0], &event);
  ok("write", write(p[1], NOWHERE, 1));
  write(p[1], "x", 1);
  ok("epoll_wait", epoll_wait(q, NOWHERE, 1, 0));
  ok("read", read(p[0], NOWHERE, 1));
  ok("timerfd_settime", syscall(SYS_timerfd_settime, t, 0, NOWHERE, 0));
  ok("gettimeofday", syscall(SYS_gettimeofday, NOWHERE, 0));
  ok("getsockname", getsockname(server(), NOWHERE, NOWHERE));
  ok("connect", connect(socket(AF_INET, SOCK_STREAM, 0), NOWHERE, 16));
  ok("getcwd", syscall(SYS_getcwd, NOWHERE, 4096));
}

static void no_descriptor(void) {
  char b[1];
  ok("read", read(-1, b, 1));
  ok("write", write(-1, "x", 1));
  ok("sendfile", sendfile(-1, open("/etc/passwd", O_RDONLY), 0, 1));
  ok("splice", splice(-1, 0, 1, 0, 1, 0));
  ok("epoll_ctl", epoll_ctl(epoll_create1(0), EPOLL_CTL_ADD, -1, &(struct epoll_event){0}));
}

static void bad_vectors(void) {
  int f = open("vectors", O_RDWR | O_CREAT, 0644);
  struct iovec v[3] = {{"abc", 3}, {NOWHERE, 3}, {"def", 3}}, negative = {"abc", -1};
  ok("nothing", writev(f, v + 1, 2));
  ok("negative", writev(f, &negative, 1));
  ok("many", writev(f, v, 1025));
  ok("count", writev(f, v, -1));
  ok("flags", pwritev2(f, v, 1, 0, 1 << 20));
  unlink("vectors");
}

static void addresses_of_sockets(void) {
  int s = socket(AF_INET, SOCK_STREAM, 0), u = socket(AF_UNIX, SOCK_STREAM, 0);
  struct sockaddr_in a = lo(0);
  struct sockaddr_un path = {AF_UNIX, "mistaken"};
  ok("short", bind(s, (void *)&a, 3));
  ok("unix", bind(s, (void *)&path, sizeof path));
  ok("long", bind(s, (void *)&a, 1000));
  ok("inet", bind(u, (void *)&a, sizeof a));
  ok("bind", bind(u, (void *)&path, sizeof path));
  strcpy(path.sun_path, "again");
  ok("again", bind(u, (void *)&path, sizeof path));
  ok("made", access("again", F_OK));
  ok("protocol", socket(AF_INET, SOCK_STREAM, IPPROTO_UDP));
  ok("shutdown", shutdown(s, 7));
  unlink("mistaken");
}

static void nested_epoll(void) {
  int a = epoll_create1(0), b = epoll_create1(0);
  struct epoll_event event = {EPOLLIN};
  ok("add", epoll_ctl(a, EPOLL_CTL_ADD, b, &event));
  ok("circle", epoll_ctl(b, EPOLL_CTL_ADD, a, &event));
  ok("operation", epoll_ctl(a, 77, b, &event));
}

static void pipes_to_themselves(void) {
  int p[2];
  pipe(p);
  write(p[1], "abc", 3);
  char b[4] = "";
  struct iovec v = {b, 3};
  ok("tee", tee(p[0], p[1], 3, 0));
  char many[8192] = "";
  write(p[1], many, sizeof many);
  ok("smaller", fcntl(p[1], F_SETPIPE_SZ, 1));
  res("vmsplice", vmsplice(p[0], &v, 1, 0));
  out("%s", b);
}

static const Behaviour BEHAVIOURS[] = {T(bad_addresses),
                                       T(no_descriptor),
                                       T(bad_vectors),
                                       T(addresses_of_sockets),
                                       T(nested_epoll),
                                       T(pipes_to_themselves),
                                       {0}};

int main(int count, char **arguments) {
  return run_behaviours(BEHAVIOURS, count, arguments);
}
