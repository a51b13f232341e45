#include "behaviours.h"

#include <sys/resource.h>

static void connect_again_after_refusal(void) {
  int port = freeport(), c = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in a = lo(port);
  ok("first", connect(c, (void *)&a, sizeof a));
  int l = socket(AF_INET, SOCK_STREAM, 0);
  ok("bind", bind(l, (void *)&a, sizeof a));
  listen(l, 5);
  ok("second", connect(c, (void *)&a, sizeof a));
  res("send", send(c, "x", 1, MSG_NOSIGNAL));
}

static void connect_nonblocking_refused(void) {
  int port = freeport(), c = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  struct sockaddr_in a = lo(port);
  int r = connect(c, (void *)&a, sizeof a);
  out("connect=%s ", r && (errno == EINPROGRESS || errno == ECONNREFUSED) ? "pending" : "?");
  out("poll=%x ", polled(c, POLLOUT | POLLIN, 1000));
  int v = 0;
  socklen_t l = 4;
  getsockopt(c, SOL_SOCKET, SO_ERROR, &v, &l);
  out("SO_ERROR=%s ", strerrorname_np(v));
  int s = socket(AF_INET, SOCK_STREAM, 0);
  bind(s, (void *)&a, sizeof a);
  listen(s, 5);
  r = connect(c, (void *)&a, sizeof a);
  out("again=%s ", r ? e() : "ok");
}

static void *accepts(void *x) {
  (void)x;
  int r = accept(SHARED, 0, 0);
  ms(50);
  ok("accept", r);
  return 0;
}

static void shutdown_of_listener_ends_accept(void) {
  pthread_t t;
  SHARED = server();
  pthread_create(&t, 0, accepts, 0);
  ms(100);
  ok("shutdown", shutdown(SHARED, SHUT_RDWR));
  pthread_join(t, 0);
}

static void shutdown_rd_ends_read(void) {
  int c;
  pthread_t t;
  tcp(&c, &SHARED);
  pthread_create(&t, 0, reads, 0);
  ms(100);
  ok("shutdown", shutdown(SHARED, SHUT_RD));
  pthread_join(t, 0);
  out("%s", READ);
}

static void shutdown_rdwr_ends_read(void) {
  int c;
  pthread_t t;
  tcp(&c, &SHARED);
  pthread_create(&t, 0, reads, 0);
  ms(100);
  ok("shutdown", shutdown(SHARED, SHUT_RDWR));
  pthread_join(t, 0);
  out("%s", READ);
}

static void shutdown_rd_then_read(void) {
  int c, s;
  char b[9];
  tcp(&c, &s);
  shutdown(c, SHUT_RD);
  out("poll=%x ", polled(c, POLLIN | POLLRDHUP, 0));
  nb(c);
  res("read", read(c, b, 9));
}

static void receive_timeout(void) {
  int c, s;
  char b[9];
  tcp(&c, &s);
  struct timeval t = {0, 300000};
  setsockopt(c, SOL_SOCKET, SO_RCVTIMEO, &t, sizeof t);
  double f = now();
  res("recv", recv(c, b, 9, 0));
  out("after=%.1f", now() - f);
}

static void accept_timeout(void) {
  int l = server();
  struct timeval t = {0, 300000};
  setsockopt(l, SOL_SOCKET, SO_RCVTIMEO, &t, sizeof t);
  res("accept", accept(l, 0, 0));
}

static void send_timeout(void) {
  int c, s;
  tcp(&c, &s);
  struct timeval t = {0, 300000};
  setsockopt(c, SOL_SOCKET, SO_SNDTIMEO, &t, sizeof t);
  static char b[1 << 20];
  long r;
  int n = 0;
  while ((r = send(c, b, sizeof b, 0)) > 0 && n++ < 40)
    ;
  ok("last", r);
}

static void peek_one_then_read(void) {
  int c, s;
  char b[99];
  tcp(&c, &s);
  send(c, "0123456789", 10, 0);
  ms(50);
  res("peek", recv(s, b, 1, MSG_PEEK));
  res("recv", recv(s, b, 99, 0));
}

static void peek_grows(void) {
  int c, s;
  char b[99];
  tcp(&c, &s);
  send(c, "0", 1, 0);
  ms(50);
  res("peek", recv(s, b, 5, MSG_PEEK));
  send(c, "1234", 4, 0);
  ms(50);
  res("peek", recv(s, b, 5, MSG_PEEK));
}

static void peek_then_edge_triggered_read(void) {
  int c, s, ep = epoll_create1(0);
  char b[99];
  tcp(&c, &s);
  nb(s);
  struct epoll_event v = {.events = EPOLLIN | EPOLLET};
  epoll_ctl(ep, EPOLL_CTL_ADD, s, &v);
  send(c, "0123456789", 10, 0);
  res("events", epoll_wait(ep, &v, 1, 1000));
  recv(s, b, 1, MSG_PEEK);
  long n = recv(s, b, 99, 0);
  res("recv", n);
  res("events", epoll_wait(ep, &v, 1, 300));
}

static void linger_zero_resets(void) {
  int c, s;
  char b[9];
  tcp(&c, &s);
  struct linger l = {1, 0};
  setsockopt(c, SOL_SOCKET, SO_LINGER, &l, sizeof l);
  close(c);
  ms(50);
  out("poll=%x ", polled(s, POLLIN, 500));
  res("read", read(s, b, 9));
}

static void close_with_unread_data(void) {
  int c, s;
  char b[9];
  tcp(&c, &s);
  send(c, "x", 1, 0);
  ms(50);
  close(s);
  ms(50);
  out("poll=%x ", polled(c, POLLIN | POLLOUT, 500));
  res("read", read(c, b, 9));
  res("read", read(c, b, 9));
}

static void half_close(void) {
  int c, s;
  char b[9];
  tcp(&c, &s);
  shutdown(c, SHUT_WR);
  out("poll=%x ", (ms(50), polled(s, POLLIN | POLLOUT | POLLRDHUP, 500)));
  res("read", read(s, b, 9));
  res("back", send(s, "abc", 3, 0));
  res("read", read(c, b, 9));
  res("send", send(c, "x", 1, MSG_NOSIGNAL));
  close(s);
  ms(50);
  out("poll=%x ", polled(c, POLLIN | POLLOUT | POLLRDHUP, 500));
}

static void send_after_peer_closed(void) {
  int c, s;
  tcp(&c, &s);
  close(s);
  ms(50);
  res("send", send(c, "x", 1, MSG_NOSIGNAL));
  ms(50);
  res("send", send(c, "x", 1, MSG_NOSIGNAL));
  res("send", send(c, "x", 1, MSG_NOSIGNAL));
  char b[9];
  res("read", read(c, b, 9));
}

static void reset_then_send(void) {
  int c, s;
  tcp(&c, &s);
  send(c, "y", 1, 0);
  ms(50);
  close(s);
  ms(50);
  res("send", send(c, "x", 1, MSG_NOSIGNAL));
  res("send", send(c, "x", 1, MSG_NOSIGNAL));
  int v;
  socklen_t l = 4;
  getsockopt(c, SOL_SOCKET, SO_ERROR, &v, &l);
  out("SO_ERROR=%d ", v);
}

static void data_then_reset(void) {
  int c, s;
  char b[9];
  tcp(&c, &s);
  send(c, "y", 1, 0);
  send(s, "abc", 3, 0);
  ms(50);
  close(s);
  ms(50);
  res("read", read(c, b, 9));
  res("read", read(c, b, 9));
  res("read", read(c, b, 9));
}

static void sigpipe_on_send(void) {
  int c, s;
  tcp(&c, &s);
  close(s);
  ms(50);
  write(c, "x", 1);
  ms(50);
  write(c, "x", 1);
  out("alive");
}

static void waitall_two_pieces(void) {
  int c, s;
  char a[4], b[4];
  tcp(&c, &s);
  send(c, "abcdefgh", 8, 0);
  struct iovec v[2] = {{a, 4}, {b, 4}};
  struct msghdr m = {.msg_iov = v, .msg_iovlen = 2};
  res("recvmsg", recvmsg(s, &m, MSG_WAITALL));
}

static void waitall_after_eof(void) {
  int c, s;
  char a[8];
  tcp(&c, &s);
  send(c, "abc", 3, 0);
  close(c);
  res("recv", recv(s, a, 8, MSG_WAITALL));
  res("recv", recv(s, a, 8, MSG_WAITALL));
}

static void unconnected_tcp(void) {
  int c = socket(AF_INET, SOCK_STREAM, 0);
  char b[9];
  res("send", send(c, "x", 1, MSG_NOSIGNAL));
  res("recv", recv(c, b, 9, 0));
  struct sockaddr_in a;
  socklen_t l = sizeof a;
  ok("peer", getpeername(c, (void *)&a, &l));
  ok("shutdown", shutdown(c, 2));
  ok("accept", accept(c, 0, 0));
  out("poll=%x ", polled(c, POLLIN | POLLOUT, 0));
}

static void bind_without_listen_excludes(void) {
  int a = socket(AF_INET, SOCK_STREAM, 0), b = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in x = lo(0);
  bind(a, (void *)&x, sizeof x);
  x = lo(portof(a));
  ok("second", bind(b, (void *)&x, sizeof x));
}

static void bind_where_someone_listens(void) {
  int a = server(), b = socket(AF_INET, SOCK_STREAM, 0), one = 1;
  setsockopt(b, SOL_SOCKET, SO_REUSEADDR, &one, 4);
  struct sockaddr_in x = lo(portof(a));
  ok("bind", bind(b, (void *)&x, sizeof x));
  x.sin_addr.s_addr = 0;
  ok("any", bind(b, (void *)&x, sizeof x));
  ok("listen", listen(b, 1));
}

static void bind_twice(void) {
  int a = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in x = lo(0);
  ok("bind", bind(a, (void *)&x, sizeof x));
  ok("again", bind(a, (void *)&x, sizeof x));
  x.sin_addr.s_addr = inet_addr("203.0.113.9");
  int b = socket(AF_INET, SOCK_STREAM, 0);
  ok("foreign", bind(b, (void *)&x, sizeof x));
}

static void free_bind(void) {
  int a = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  struct sockaddr_in x = lo(0);
  ok("set", setsockopt(a, IPPROTO_IP, IP_FREEBIND, &on, sizeof on));
  ok("bind", bind(a, (void *)&x, sizeof x));
}

static void getpeername_after_fin(void) {
  int c, s;
  struct sockaddr_in a;
  socklen_t l = sizeof a;
  tcp(&c, &s);
  close(c);
  ms(50);
  ok("peer", getpeername(s, (void *)&a, &l));
}

static void accepted_after_client_left(void) {
  int l = server();
  int c = dial(portof(l));
  send(c, "abc", 3, 0);
  close(c);
  ms(50);
  struct sockaddr_in a;
  socklen_t n = sizeof a;
  int s = accept(l, (void *)&a, &n);
  ok("accept", s);
  char b[9];
  res("read", read(s, b, 9));
  res("read", read(s, b, 9));
  out("from=%x ", ntohl(a.sin_addr.s_addr));
}

static void flags_of_accepted(void) {
  int l = server();
  nb(l);
  int c = dial(portof(l));
  ms(20);
  int s = accept(l, 0, 0);
  out("nonblocking=%d ", !!(fcntl(s, F_GETFL) & O_NONBLOCK));
  (void)c;
}

static void mapped_address(void) {
  int l = socket(AF_INET6, SOCK_STREAM, 0);
  struct sockaddr_in6 a = {.sin6_family = AF_INET6};
  bind(l, (void *)&a, sizeof a);
  listen(l, 5);
  socklen_t n = sizeof a;
  getsockname(l, (void *)&a, &n);
  int c = dial(ntohs(a.sin6_port));
  ok("connect", c);
  n = sizeof a;
  accept(l, (void *)&a, &n);
  char t[99];
  inet_ntop(AF_INET6, &a.sin6_addr, t, 99);
  out("%s ", t);
}

static void name_lookup(void) {
  struct addrinfo *r, h = {.ai_socktype = SOCK_STREAM};
  out("localhost=%d ", getaddrinfo("localhost", "80", &h, &r));
  out("missing=%s ", gai_strerror(getaddrinfo("no-such-host.invalid", "80", &h, &r)));
  char n[99];
  gethostname(n, 99);
  out("own=%d ", getaddrinfo(n, 0, &h, &r));
  out("service=%d ", getaddrinfo("127.0.0.1", "http", &h, &r));
}

static void reverse_lookup(void) {
  struct sockaddr_in a = lo(80);
  char h[99] = "";
  int r = getnameinfo((void *)&a, sizeof a, h, 99, 0, 0, 0);
  out("%d %s ", r, h);
}

static void zero_bytes(void) {
  int c, s;
  char b[9];
  tcp(&c, &s);
  res("write", write(c, "", 0));
  nb(s);
  ms(20);
  res("read", read(s, b, 9));
  res("read0", read(s, b, 0));
  send(c, "abc", 3, 0);
  ms(20);
  res("read0", read(s, b, 0));
}

static void listen_again(void) {
  int l = server();
  ok("listen", listen(l, 20));
  struct sockaddr_in a = lo(portof(l));
  ok("connect", connect(l, (void *)&a, sizeof a));
  char b[9];
  res("read", read(l, b, 9));
}

static void out_of_band(void) {
  int c, s;
  char b[9];
  tcp(&c, &s);
  send(c, "ab", 2, 0);
  res("oob", send(c, "!", 1, MSG_OOB));
  ms(50);
  out("poll=%x ", polled(s, POLLIN | POLLPRI, 100));
  res("read", read(s, b, 9));
  nb(s);
  res("oob", recv(s, b, 9, MSG_OOB));
}

static void socket_options(void) {
  int c, s;
  tcp(&c, &s);
  int v;
  socklen_t l = 4;
  getsockopt(c, SOL_SOCKET, SO_TYPE, &v, &l);
  out("type=%d ", v);
  getsockopt(c, SOL_SOCKET, SO_DOMAIN, &v, &l);
  out("domain=%d ", v);
  getsockopt(c, SOL_SOCKET, SO_PROTOCOL, &v, &l);
  out("protocol=%d ", v);
  v = 1;
  ok("nodelay", setsockopt(c, IPPROTO_TCP, TCP_NODELAY, &v, 4));
  ok("usertimeout", setsockopt(c, IPPROTO_TCP, TCP_USER_TIMEOUT, &v, 4));
  struct tcp_info i;
  l = sizeof i;
  ok("info", getsockopt(c, IPPROTO_TCP, TCP_INFO, &i, &l));
  out("state=%d ", i.tcpi_state);
  char room[256];
  l = sizeof room;
  getsockopt(c, SOL_SOCKET, SO_ERROR, room, &l);
  out("error-bytes=%d ", l);
  l = sizeof room;
  getsockopt(c, SOL_SOCKET, SO_ACCEPTCONN, room, &l);
  out("listens-bytes=%d ", l);
}

static void unsent_bytes(void) {
  int c, s, n = -1;
  tcp(&c, &s);
  send(c, "abc", 3, 0);
  ms(100);
  ok("SIOCOUTQ", ioctl(c, 0x5411, &n));
  out("%d ", n);
  ok("FIONREAD", ioctl(s, FIONREAD, &n));
  out("%d ", n);
}

static void accept_nowhere(void) {
  int l = server(), c = dial(portof(l));
  struct sockaddr_in a;
  char b;
  ok("accept", accept(l, (void *)&a, (void *)-4096));
  ok("closed", polled(c, POLLIN, 1000) ? read(c, &b, 1) : -1);
  out("free=%d ", dup(l) == c + 1);
}

static void accept_without_descriptor(void) {
  int l = server(), c = dial(portof(l));
  struct rlimit few = {c + 1, 1024}, many = {1024, 1024};
  setrlimit(RLIMIT_NOFILE, &few);
  ok("full", accept(l, 0, 0));
  setrlimit(RLIMIT_NOFILE, &many);
  ok("later", accept(l, 0, 0));
}

static void connect_tells_once(void) {
  int l = server(), c = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  struct sockaddr_in a = lo(portof(l));
  ok("first", connect(c, (void *)&a, sizeof a));
  polled(c, POLLOUT, 500);
  ok("second", connect(c, (void *)&a, sizeof a));
  ok("third", connect(c, (void *)&a, sizeof a));
}

static void receive_without_copy(void) {
  int c, s;
  char b[4] = "";
  tcp(&c, &s);
  send(c, "abcdef", 6, 0);
  ms(50);
  res("recv", recv(s, b, 3, MSG_TRUNC));
  out("[%s] ", b);
  res("recv", recv(s, b, 3, 0));
  out("[%s] ", b);
}

static void shutdown_twice(void) {
  int c, s;
  tcp(&c, &s);
  ok("first", shutdown(c, SHUT_WR));
  ok("second", shutdown(c, SHUT_WR));
  close(s);
  ms(50);
  ok("over", shutdown(c, SHUT_WR));
  int l = server();
  ok("listener", shutdown(l, SHUT_WR));
  out("dial=%d ", dial(portof(l)) > 0);
}

static const Behaviour BEHAVIOURS[] = {T(connect_again_after_refusal),
                                       T(connect_nonblocking_refused),
                                       T(shutdown_of_listener_ends_accept),
                                       T(shutdown_rd_ends_read),
                                       T(shutdown_rdwr_ends_read),
                                       T(shutdown_rd_then_read),
                                       T(receive_timeout),
                                       T(accept_timeout),
                                       T(send_timeout),
                                       T(peek_one_then_read),
                                       T(peek_grows),
                                       T(peek_then_edge_triggered_read),
                                       T(linger_zero_resets),
                                       T(close_with_unread_data),
                                       T(half_close),
                                       T(send_after_peer_closed),
                                       T(reset_then_send),
                                       T(data_then_reset),
                                       T(sigpipe_on_send),
                                       T(waitall_two_pieces),
                                       T(waitall_after_eof),
                                       T(unconnected_tcp),
                                       T(bind_without_listen_excludes),
                                       T(bind_where_someone_listens),
                                       T(bind_twice),
                                       T(free_bind),
                                       T(getpeername_after_fin),
                                       T(accepted_after_client_left),
                                       T(flags_of_accepted),
                                       T(mapped_address),
                                       T(name_lookup),
                                       T(reverse_lookup),
                                       T(zero_bytes),
                                       T(listen_again),
                                       T(out_of_band),
                                       T(socket_options),
                                       T(unsent_bytes),
                                       T(accept_nowhere),
                                       T(accept_without_descriptor),
                                       T(connect_tells_once),
                                       T(receive_without_copy),
                                       T(shutdown_twice),
                                       {0}};

int main(int count, char **arguments) {
  return run_behaviours(BEHAVIOURS, count, arguments);
}
