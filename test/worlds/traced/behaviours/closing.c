#include "behaviours.h"

// A thread waits in a call while another closes the descriptor: the call goes on.
static char SEEN[99];

static void *reads_once(void *x) {
  char b[9];
  long r = read(*(int *)x, b, 9);
  sprintf(SEEN, "read=%s", r < 0 ? e() : r ? "some" : "0");
  return 0;
}

static void *accepts_once(void *x) {
  int s = accept(*(int *)x, 0, 0);
  sprintf(SEEN, "accept=%s", s < 0 ? e() : "ok");
  return 0;
}

static void closed_while_read(void) {
  int p[2];
  pthread_t t;
  pipe(p);
  pthread_create(&t, 0, reads_once, p);
  ms(100);
  close(p[0]);
  int other = open("/etc/passwd", O_RDONLY);
  out("reused=%d ", other == p[0]);
  res("write", write(p[1], "abc", 3));
  pthread_join(t, 0);
  out("%s ", SEEN);
  signal(SIGPIPE, SIG_IGN);
  res("write", write(p[1], "abc", 3));
}

static void closed_while_received(void) {
  int c, s;
  pthread_t t;
  tcp(&c, &s);
  pthread_create(&t, 0, reads_once, &s);
  ms(100);
  close(s);
  out("end=%x ", polled(c, POLLIN, 100));
  res("send", send(c, "abc", 3, 0));
  pthread_join(t, 0);
  out("%s end=%x ", SEEN, polled(c, POLLIN, 500));
}

static void closed_while_accepting(void) {
  int l = server(), port = portof(l);
  pthread_t t;
  pthread_create(&t, 0, accepts_once, &l);
  ms(100);
  close(l);
  ms(20);
  out("dial=%d ", dial(port) > 0);
  pthread_join(t, 0);
  out("%s again=%d ", SEEN, dial(port) > 0);
}

static void *polls_once(void *x) {
  sprintf(SEEN, "poll=%x", polled(*(int *)x, POLLIN, 500));
  return 0;
}

static void closed_while_polled(void) {
  int p[2];
  pthread_t t;
  pipe(p);
  pthread_create(&t, 0, polls_once, p);
  ms(100);
  close(p[0]);
  res("write", write(p[1], "abc", 3));
  pthread_join(t, 0);
  out("%s ", SEEN);
}

static char BIG[200000];

static void *writes_pieces(void *x) {
  struct iovec v = {BIG, sizeof BIG};
  long r = pwritev2(*(int *)x, &v, 1, -1, 0);
  sprintf(SEEN, "pwritev2=%s %ld", r < 0 ? e() : "ok", r);
  return 0;
}

static void *splices(void *x) {
  struct iovec v = {BIG, 3};
  long r = vmsplice(*(int *)x, &v, 1, 0);
  sprintf(SEEN, "vmsplice=%s %ld", r < 0 ? e() : "ok", r);
  return 0;
}

static void closed_while(void *(*writes)(void *)) {
  int p[2];
  char b[65536];
  long all = 0, r;
  pthread_t t;
  pipe(p);
  write(p[1], BIG, 65536);
  pthread_create(&t, 0, writes, &p[1]);
  ms(100);
  close(p[1]);
  while ((r = read(p[0], b, sizeof b)) > 0) all += r;
  pthread_join(t, 0);
  out("%s all=%ld end=%ld ", SEEN, all, r);
}

static void closed_while_written(void) { closed_while(writes_pieces); }

static void closed_while_spliced(void) { closed_while(splices); }

static const Behaviour BEHAVIOURS[] = {T(closed_while_read),
                                       T(closed_while_received),
                                       T(closed_while_accepting),
                                       T(closed_while_polled),
                                       T(closed_while_written),
                                       T(closed_while_spliced),
                                       {0}};

int main(int count, char **arguments) {
  return run_behaviours(BEHAVIOURS, count, arguments);
}
