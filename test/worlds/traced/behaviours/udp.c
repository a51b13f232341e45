#include "behaviours.h"

static void udp_receive_timeout(void) {
  int u = socket(AF_INET, SOCK_DGRAM, 0);
  char b[9];
  struct sockaddr_in a = lo(0);
  bind(u, (void *)&a, sizeof a);
  struct timeval t = {0, 300000};
  setsockopt(u, SOL_SOCKET, SO_RCVTIMEO, &t, sizeof t);
  res("recv", recv(u, b, 9, 0));
}

static int udp(int reuse) {
  int u = socket(AF_INET, SOCK_DGRAM, 0), one = 1;
  if (reuse) setsockopt(u, SOL_SOCKET, SO_REUSEADDR, &one, 4);
  return u;
}

static void udp_reuseaddr_shares(void) {
  int a = udp(1), b = udp(1);
  struct sockaddr_in x = lo(0);
  bind(a, (void *)&x, sizeof x);
  x = lo(portof(a));
  ok("second", bind(b, (void *)&x, sizeof x));
}

static void udp_pair(int *a, int *b) {
  *a = udp(0);
  *b = udp(0);
  struct sockaddr_in x = lo(0), y = lo(0);
  bind(*a, (void *)&x, sizeof x);
  bind(*b, (void *)&y, sizeof y);
  x = lo(portof(*a));
  y = lo(portof(*b));
  connect(*a, (void *)&y, sizeof y);
  connect(*b, (void *)&x, sizeof x);
}

static void udp_peek(void) {
  int a, b;
  char t[9];
  udp_pair(&a, &b);
  send(a, "abc", 3, 0);
  ms(20);
  res("peek", recv(b, t, 9, MSG_PEEK));
  res("recv", recv(b, t, 9, 0));
}

static void udp_truncated(void) {
  int a, b;
  char t[2];
  udp_pair(&a, &b);
  send(a, "abcde", 5, 0);
  send(a, "abcde", 5, 0);
  ms(20);
  res("MSG_TRUNC", recv(b, t, 2, MSG_TRUNC));
  struct iovec v = {t, 2};
  struct msghdr m = {.msg_iov = &v, .msg_iovlen = 1};
  res("recvmsg", recvmsg(b, &m, 0));
  out("flags=%x ", m.msg_flags);
}

static void udp_empty(void) {
  int a, b;
  char t[2];
  udp_pair(&a, &b);
  res("send", send(a, "", 0, 0));
  ms(20);
  out("poll=%x ", polled(b, POLLIN, 200));
  nb(b);
  res("recv", recv(b, t, 2, 0));
  res("recv", recv(b, t, 2, 0));
}

static void udp_refused(void) {
  int a = udp(0), b = udp(0);
  char t[2];
  struct sockaddr_in x = lo(0);
  bind(b, (void *)&x, sizeof x);
  x = lo(portof(b));
  close(b);
  connect(a, (void *)&x, sizeof x);
  res("send", send(a, "x", 1, 0));
  ms(50);
  out("poll=%x ", polled(a, POLLIN, 200));
  int v = 0;
  socklen_t l = 4;
  getsockopt(a, SOL_SOCKET, SO_ERROR, &v, &l);
  out("SO_ERROR=%s ", v ? strerrorname_np(v) : "0");
  send(a, "x", 1, 0);
  ms(50);
  nb(a);
  res("recv", recv(a, t, 2, 0));
}

static void udp_nowhere(void) {
  int a = udp(0);
  res("send", send(a, "x", 1, 0));
  static char big[70000];
  struct sockaddr_in x = lo(9);
  res("big", sendto(a, big, sizeof big, 0, (void *)&x, sizeof x));
}

static void udp_disconnect(void) {
  int a, b;
  udp_pair(&a, &b);
  struct sockaddr x = {.sa_family = AF_UNSPEC};
  ok("connect", connect(a, &x, sizeof x));
  res("send", send(a, "x", 1, 0));
}

static void udp_connected_hears_only_peer(void) {
  int a, b;
  char t[3];
  udp_pair(&a, &b);
  int c = udp(0);
  struct sockaddr_in y = lo(portof(b));
  sendto(c, "no", 2, 0, (void *)&y, sizeof y);
  ms(50);
  nb(b);
  res("recv", recv(b, t, 2, 0));
}

static void udp_shutdown_ends_recv(void) {
  int a;
  pthread_t t;
  udp_pair(&SHARED, &a);
  pthread_create(&t, 0, reads, 0);
  ms(100);
  ok("shutdown", shutdown(SHARED, SHUT_RD));
  pthread_join(t, 0);
  out("%s", READ);
}

static void udp_unbound(void) {
  int a = udp(0);
  struct sockaddr_in x = lo(0);
  out("port=%d ", portof(a));
  ok("connect", connect(a, (void *)&x, sizeof x));
  socklen_t l = sizeof x;
  ok("peer", getpeername(a, (void *)&x, &l));
  x.sin_port = 0;
  ok("send", sendto(a, "x", 1, 0, (void *)&x, sizeof x));
  struct sockaddr u = {.sa_family = AF_UNSPEC};
  ok("disconnect", connect(a, &u, sizeof u));
  out("port=%d ", portof(a));
  ok("bind", bind(a, &u, sizeof u));
  out("port=%d ", portof(a) > 0);
}

static void udp_half_shut(void) {
  int a, b;
  char t[2];
  udp_pair(&a, &b);
  ok("write", shutdown(a, SHUT_WR));
  ok("send", send(a, "x", 1, MSG_NOSIGNAL));
  ok("read", shutdown(a, SHUT_RD));
  nb(a);
  res("recv", recv(a, t, 2, 0));
}

static const Behaviour BEHAVIOURS[] = {T(udp_receive_timeout),
                                       T(udp_reuseaddr_shares),
                                       T(udp_peek),
                                       T(udp_truncated),
                                       T(udp_empty),
                                       T(udp_refused),
                                       T(udp_nowhere),
                                       T(udp_disconnect),
                                       T(udp_connected_hears_only_peer),
                                       T(udp_shutdown_ends_recv),
                                       T(udp_unbound),
                                       T(udp_half_shut),
                                       {0}};

int main(int count, char **arguments) {
  return run_behaviours(BEHAVIOURS, count, arguments);
}
