#include "behaviours.h"

static void closed_fd_in_poll(void) {
  int p[2];
  pipe(p);
  close(p[0]);
  out("poll=%x ", polled(p[0], POLLIN, 0));
  fd_set f;
  FD_ZERO(&f);
  FD_SET(p[0], &f);
  struct timeval t = {0, 0};
  ok("select", select(p[0] + 1, &f, 0, 0, &t));
}

static void poll_other_names_of_events(void) {
  int p[2];
  pipe(p);
  write(p[1], "x", 1);
  out("rdnorm=%x wrnorm=%x ", polled(p[0], POLLRDNORM, 100), polled(p[1], POLLWRNORM, 100));
}

static void epoll_errors(void) {
  int ep = epoll_create1(0), p[2], f = open("/etc/passwd", O_RDONLY);
  pipe(p);
  struct epoll_event v = {.events = EPOLLIN};
  ok("file", epoll_ctl(ep, EPOLL_CTL_ADD, f, &v));
  ok("closed", epoll_ctl(ep, EPOLL_CTL_ADD, 900, &v));
  ok("add", epoll_ctl(ep, EPOLL_CTL_ADD, p[0], &v));
  ok("twice", epoll_ctl(ep, EPOLL_CTL_ADD, p[0], &v));
  ok("mod", epoll_ctl(ep, EPOLL_CTL_MOD, p[1], &v));
  ok("del", epoll_ctl(ep, EPOLL_CTL_DEL, p[1], &v));
  ok("self", epoll_ctl(ep, EPOLL_CTL_ADD, ep, &v));
  ok("delclosed", epoll_ctl(ep, EPOLL_CTL_DEL, 900, 0));
  ok("max0", epoll_wait(ep, &v, 0, 0));
  ok("noepoll", epoll_wait(p[0], &v, 1, 0));
  ok("badfd", epoll_wait(900, &v, 1, 0));
}

static void epoll_edge(void) {
  int ep = epoll_create1(0), c, s;
  char b[9];
  tcp(&c, &s);
  nb(s);
  struct epoll_event v = {.events = EPOLLIN | EPOLLET};
  epoll_ctl(ep, EPOLL_CTL_ADD, s, &v);
  res("idle", epoll_wait(ep, &v, 1, 50));
  send(c, "abcdef", 6, 0);
  res("data", epoll_wait(ep, &v, 1, 500));
  res("same", epoll_wait(ep, &v, 1, 50));
  read(s, b, 2);
  res("partly", epoll_wait(ep, &v, 1, 50));
  send(c, "g", 1, 0);
  res("more", epoll_wait(ep, &v, 1, 500));
  v.events = EPOLLIN | EPOLLET;
  epoll_ctl(ep, EPOLL_CTL_MOD, s, &v);
  res("modified", epoll_wait(ep, &v, 1, 50));
  close(c);
  res("fin", epoll_wait(ep, &v, 1, 500));
  out("%x ", v.events);
}

static void epoll_edge_pipe(void) {
  int ep = epoll_create1(0), p[2];
  char b[9];
  pipe2(p, O_NONBLOCK);
  struct epoll_event v = {.events = EPOLLIN | EPOLLET};
  epoll_ctl(ep, EPOLL_CTL_ADD, p[0], &v);
  write(p[1], "abc", 3);
  res("data", epoll_wait(ep, &v, 1, 50));
  read(p[0], b, 1);
  res("partly", epoll_wait(ep, &v, 1, 50));
  write(p[1], "d", 1);
  res("more", epoll_wait(ep, &v, 1, 50));
}

static void epoll_edge_out(void) {
  int ep = epoll_create1(0), c, s;
  static char b[1 << 20];
  tcp(&c, &s);
  nb(c);
  nb(s);
  struct epoll_event v = {.events = EPOLLOUT | EPOLLET};
  epoll_ctl(ep, EPOLL_CTL_ADD, c, &v);
  res("free", epoll_wait(ep, &v, 1, 50));
  res("again", epoll_wait(ep, &v, 1, 50));
  while (send(c, b, sizeof b, 0) > 0)
    ;
  ms(100);
  while (send(c, b, sizeof b, 0) > 0)
    ;
  res("full", epoll_wait(ep, &v, 1, 50));
  for (int i = 0; i < 60; i++) {
    while (read(s, b, sizeof b) > 0)
      ;
    ms(5);
  }
  res("drained", epoll_wait(ep, &v, 1, 500));
}

static void epoll_oneshot(void) {
  int ep = epoll_create1(0), p[2];
  pipe(p);
  struct epoll_event v = {.events = EPOLLIN | EPOLLONESHOT};
  epoll_ctl(ep, EPOLL_CTL_ADD, p[0], &v);
  write(p[1], "a", 1);
  res("one", epoll_wait(ep, &v, 1, 50));
  write(p[1], "a", 1);
  res("two", epoll_wait(ep, &v, 1, 50));
  v.events = EPOLLIN | EPOLLONESHOT;
  epoll_ctl(ep, EPOLL_CTL_MOD, p[0], &v);
  res("armed", epoll_wait(ep, &v, 1, 50));
}

static void epoll_close_and_dup(void) {
  int ep = epoll_create1(0), p[2];
  pipe(p);
  struct epoll_event v = {.events = EPOLLIN};
  epoll_ctl(ep, EPOLL_CTL_ADD, p[0], &v);
  write(p[1], "a", 1);
  int d = dup(p[0]);
  close(p[0]);
  res("dup open", epoll_wait(ep, &v, 1, 50));
  close(d);
  res("closed", epoll_wait(ep, &v, 1, 50));
}

static void epoll_in_epoll(void) {
  int a = epoll_create1(0), b = epoll_create1(0), p[2];
  pipe(p);
  struct epoll_event v = {.events = EPOLLIN};
  epoll_ctl(b, EPOLL_CTL_ADD, p[0], &v);
  epoll_ctl(a, EPOLL_CTL_ADD, b, &v);
  res("idle", epoll_wait(a, &v, 1, 50));
  write(p[1], "a", 1);
  res("data", epoll_wait(a, &v, 1, 50));
}

static void poll_of_broken(void) {
  int c, s;
  tcp(&c, &s);
  send(c, "x", 1, 0);
  ms(50);
  close(s);
  ms(50);
  out("poll=%x ", polled(c, POLLIN | POLLOUT | POLLRDHUP, 100));
}

static void poll_both_closed(void) {
  int c, s;
  tcp(&c, &s);
  shutdown(c, SHUT_WR);
  shutdown(s, SHUT_WR);
  ms(50);
  out("poll=%x ", polled(c, POLLIN | POLLOUT | POLLRDHUP, 100));
}

static void *waits_alone(void *x) {
  struct epoll_event e = {EPOLLIN | EPOLLET | EPOLLEXCLUSIVE};
  int q = epoll_create1(0);
  epoll_ctl(q, EPOLL_CTL_ADD, *(int *)x, &e);
  if (epoll_wait(q, &e, 1, 500) == 1) __atomic_add_fetch(&caught, 1, __ATOMIC_SEQ_CST);
  return 0;
}

static void exclusive(void) {
  int p[2];
  pthread_t t[3];
  pipe(p);
  for (int i = 0; i < 3; i++) pthread_create(&t[i], 0, waits_alone, &p[0]);
  ms(100);
  write(p[1], "x", 1);
  for (int i = 0; i < 3; i++) pthread_join(t[i], 0);
  out("woken=%d", caught);
}

static void *works(void *x) {
  struct epoll_event e = {EPOLLIN | EPOLLEXCLUSIVE};
  int q = epoll_create1(0), s = *(int *)x;
  char b[1];
  epoll_ctl(q, EPOLL_CTL_ADD, s, &e);
  while (recv(s, b, 1, MSG_DONTWAIT) < 0) epoll_wait(q, &e, 1, -1);
  __atomic_add_fetch(&caught, 1, __ATOMIC_SEQ_CST);
  return 0;
}

static void exclusive_each(void) {
  int s = socket(AF_INET, SOCK_DGRAM, 0);
  struct sockaddr_in a = lo(0);
  pthread_t t;
  bind(s, (void *)&a, sizeof a);
  a = lo(portof(s));
  for (int i = 0; i < 2; i++) pthread_create(&t, 0, works, &s);
  ms(100);
  for (int i = 0; i < 2; i++) sendto(s, "x", 1, 0, (void *)&a, sizeof a);
  ms(500);
  out("served=%d", caught);
}

static void rest_of_timeout(void) {
  int p[2];
  pipe(p);
  fd_set f;
  FD_ZERO(&f);
  FD_SET(p[0], &f);
  struct timeval t = {0, 20000};
  res("late", select(p[0] + 1, &f, 0, 0, &t));
  out("rest=%ld ", (long)t.tv_usec);
  FD_SET(p[0], &f);
  write(p[1], "x", 1);
  t = (struct timeval){9, 0};
  res("ready", select(p[0] + 1, &f, 0, 0, &t));
  out("rest=%d ", t.tv_sec == 8 || (t.tv_sec == 9 && t.tv_usec == 0));
}

static const Behaviour BEHAVIOURS[] = {T(closed_fd_in_poll),
                                       T(poll_other_names_of_events),
                                       T(epoll_errors),
                                       T(epoll_edge),
                                       T(epoll_edge_pipe),
                                       T(epoll_edge_out),
                                       T(epoll_oneshot),
                                       T(epoll_close_and_dup),
                                       T(epoll_in_epoll),
                                       T(poll_of_broken),
                                       T(poll_both_closed),
                                       T(exclusive),
                                       T(exclusive_each),
                                       T(rest_of_timeout),
                                       {0}};

int main(int count, char **arguments) {
  return run_behaviours(BEHAVIOURS, count, arguments);
}
