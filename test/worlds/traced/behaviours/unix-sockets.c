#include "behaviours.h"

static void unix_receive_timeout(void) {
  int p[2];
  char b[9];
  socketpair(AF_UNIX, SOCK_STREAM, 0, p);
  struct timeval t = {0, 300000};
  setsockopt(p[0], SOL_SOCKET, SO_RCVTIMEO, &t, sizeof t);
  res("recv", recv(p[0], b, 9, 0));
}

static struct sockaddr_un un(const char *p) {
  struct sockaddr_un a = {.sun_family = AF_UNIX};
  strcpy(a.sun_path, p);
  return a;
}

static void unix_datagrams(void) {
  int a = socket(AF_UNIX, SOCK_DGRAM, 0);
  ok("dgram", a);
  struct sockaddr_un nobody = un("nothing-here"), file = un("/etc/passwd");
  ok("nobody", sendto(a, "x", 1, 0, (void *)&nobody, sizeof nobody));
  ok("nobody", connect(a, (void *)&nobody, sizeof nobody));
  ok("file", connect(a, (void *)&file, sizeof file));
  ok("seqpacket", socket(AF_UNIX, SOCK_SEQPACKET, 0));
}

static void unix_errors(void) {
  char d[99] = "ux-XXXXXX";
  mkdtemp(d);
  char p[128];
  snprintf(p, 128, "%s/s", d);
  struct sockaddr_un a = un(p);
  int c = socket(AF_UNIX, SOCK_STREAM, 0);
  ok("noent", connect(c, (void *)&a, sizeof a));
  int s = socket(AF_UNIX, SOCK_STREAM, 0);
  ok("bind", bind(s, (void *)&a, sizeof a));
  ok("nolisten", connect(c, (void *)&a, sizeof a));
  listen(s, 5);
  ok("connect", connect(c, (void *)&a, sizeof a));
  int t = socket(AF_UNIX, SOCK_STREAM, 0);
  ok("inuse", bind(t, (void *)&a, sizeof a));
  int x = accept(s, 0, 0);
  struct sockaddr_un n;
  socklen_t l = sizeof n;
  memset(&n, 0, sizeof n);
  getpeername(c, (void *)&n, &l);
  out("peer=%s ", strcmp(n.sun_path, p) ? "?" : "path");
  l = sizeof n;
  memset(&n, 0, sizeof n);
  getsockname(x, (void *)&n, &l);
  out("own=%s ", strcmp(n.sun_path, p) ? "?" : "path");
  close(s);
  int w = socket(AF_UNIX, SOCK_STREAM, 0);
  ok("dead", connect(w, (void *)&a, sizeof a));
  unlink(p);
  ok("gone", connect(w, (void *)&a, sizeof a));
  rmdir(d);
}

static void unix_peer_credentials(void) {
  int l = socket(AF_UNIX, SOCK_STREAM, 0);
  struct sockaddr_un a = {.sun_family = AF_UNIX};
  memcpy(a.sun_path, "\0momus-diff", 11);
  ok("bind", bind(l, (void *)&a, 2 + 11));
  listen(l, 5);
  pid_t p = fork();
  if (!p) {
    int c = socket(AF_UNIX, SOCK_STREAM, 0);
    connect(c, (void *)&a, 2 + 11);
    ms(300);
    _exit(0);
  }
  int s = accept(l, 0, 0);
  struct ucred u;
  socklen_t n = sizeof u;
  getsockopt(s, SOL_SOCKET, SO_PEERCRED, &u, &n);
  out("pid=%s ", u.pid == p ? "peer" : u.pid == getpid() ? "own" : "?");
}

static void unix_close_with_unread_data(void) {
  int p[2];
  char b[9];
  socketpair(AF_UNIX, SOCK_STREAM, 0, p);
  write(p[0], "x", 1);
  close(p[1]);
  out("poll=%x ", polled(p[0], POLLIN | POLLOUT | POLLRDHUP, 0));
  res("read", read(p[0], b, 9));
  res("read", read(p[0], b, 9));
}

static void pair_shutdown(void) {
  int p[2];
  char b[9];
  socketpair(AF_UNIX, SOCK_STREAM, 0, p);
  shutdown(p[0], SHUT_WR);
  out("poll=%x/%x ", polled(p[0], POLLIN | POLLOUT | POLLRDHUP, 0),
      polled(p[1], POLLIN | POLLOUT | POLLRDHUP, 0));
  res("read", read(p[1], b, 9));
  res("write", send(p[0], "x", 1, MSG_NOSIGNAL));
}

static void pair_shutdown_rd(void) {
  int p[2];
  char b[9];
  socketpair(AF_UNIX, SOCK_STREAM, 0, p);
  shutdown(p[0], SHUT_RD);
  nb(p[0]);
  res("read", read(p[0], b, 9));
  res("peer writes", send(p[1], "x", 1, MSG_NOSIGNAL));
}

static void pair_datagrams_after_close(void) {
  int p[2];
  char b[9];
  socketpair(AF_UNIX, SOCK_DGRAM, 0, p);
  send(p[1], "abc", 3, 0);
  close(p[1]);
  nb(p[0]);
  res("read", read(p[0], b, 2));
  res("read", read(p[0], b, 9));
  res("send", send(p[0], "x", 1, MSG_NOSIGNAL));
}

static void passing_files(void) {
  int p[2], f = open("/etc/passwd", O_RDONLY);
  socketpair(AF_UNIX, SOCK_STREAM, 0, p);
  char b[1] = "x", k[CMSG_SPACE(4)];
  struct iovec v = {b, 1};
  struct msghdr m = {.msg_iov = &v, .msg_iovlen = 1, .msg_control = k, .msg_controllen = sizeof k};
  struct cmsghdr *h = CMSG_FIRSTHDR(&m);
  h->cmsg_level = SOL_SOCKET;
  h->cmsg_type = SCM_RIGHTS;
  h->cmsg_len = CMSG_LEN(4);
  memcpy(CMSG_DATA(h), &f, 4);
  res("file", sendmsg(p[0], &m, 0));
}

static void take(int socket, int room, int flags) {
  char b[9], k[CMSG_SPACE(4)];
  struct iovec v = {b, room};
  struct msghdr m = {.msg_iov = &v, .msg_iovlen = 1, .msg_control = k, .msg_controllen = sizeof k};
  res("recvmsg", recvmsg(socket, &m, flags));
  out("control=%d flags=%x ", (int)m.msg_controllen, m.msg_flags);
}

// More waits than there is room for: only messages are cut, not streams.
static void flags_of_what_was_received(void) {
  int p[2], fds[3] = {0, 1, 2}, kinds[] = {SOCK_STREAM, SOCK_DGRAM};
  for (int i = 0; i < 2; i++) {
    socketpair(AF_UNIX, kinds[i], 0, p);
    char k[CMSG_SPACE(12)] = {0};
    struct iovec v = {"abcd", 4};
    struct msghdr m = {.msg_iov = &v, .msg_iovlen = 1, .msg_control = k, .msg_controllen = sizeof k};
    struct cmsghdr *h = CMSG_FIRSTHDR(&m);
    h->cmsg_level = SOL_SOCKET;
    h->cmsg_type = SCM_RIGHTS;
    h->cmsg_len = CMSG_LEN(4);
    memcpy(CMSG_DATA(h), fds, sizeof fds);
    sendmsg(p[0], &m, 0);
    sendmsg(p[0], &m, 0);
    take(p[1], 2, 0);
    take(p[1], 4, MSG_CMSG_CLOEXEC);
    send(p[0], "abcdef", 6, 0);
    char b[9];
    res("MSG_TRUNC", recv(p[1], b, 3, MSG_TRUNC));
    h->cmsg_len = CMSG_LEN(sizeof fds);
    socketpair(AF_UNIX, kinds[i], 0, p);
    sendmsg(p[0], &m, 0);
    take(p[1], 4, 0);
  }
}

// As servers do that put a new socket in the place of their old one.
static void unix_renamed_before_listening(void) {
  char d[99] = "ux-XXXXXX", p[128], q[128];
  mkdtemp(d);
  snprintf(p, 128, "%s/new", d);
  snprintf(q, 128, "%s/s", d);
  struct sockaddr_un a = un(p), b = un(q);
  int s = socket(AF_UNIX, SOCK_STREAM, 0), t = socket(AF_UNIX, SOCK_STREAM, 0);
  ok("unbound", listen(t, 5));
  bind(s, (void *)&a, sizeof a);
  ok("rename", rename(p, q));
  ok("listen", listen(s, 5));
  ok("connect", connect(t, (void *)&b, sizeof b));
  unlink(q);
  rmdir(d);
}

static int mailbox(const char *p) {
  int s = socket(AF_UNIX, SOCK_DGRAM, 0);
  struct sockaddr_un a = un(p);
  ok("bind", bind(s, (void *)&a, sizeof a));
  return s;
}

static void unix_renamed_datagrams(void) {
  char d[99] = "ux-XXXXXX", p[128], q[128], b[9];
  mkdtemp(d);
  snprintf(p, 128, "%s/s", d);
  snprintf(q, 128, "%s/t", d);
  struct sockaddr_un before = un(p), after = un(q);
  int s = mailbox(p), c = socket(AF_UNIX, SOCK_DGRAM, 0), o = socket(AF_UNIX, SOCK_DGRAM, 0);
  ok("connect", connect(c, (void *)&before, sizeof before));
  rename(p, q);
  res("connected", send(c, "a", 1, 0));
  res("before", sendto(o, "b", 1, 0, (void *)&before, sizeof before));
  res("after", sendto(o, "b", 1, 0, (void *)&after, sizeof after));
  res("first", recv(s, b, 9, MSG_DONTWAIT));
  res("second", recv(s, b, 9, MSG_DONTWAIT));
  int n = mailbox(p);
  res("new", sendto(o, "b", 1, 0, (void *)&before, sizeof before));
  res("received", recv(n, b, 9, MSG_DONTWAIT));
  unlink(q);
  int m = mailbox(q);
  close(s);
  res("closed", send(c, "a", 1, 0));
  res("again", send(c, "a", 1, 0));
  res("other", sendto(o, "b", 1, 0, (void *)&after, sizeof after));
  res("received", recv(m, b, 9, MSG_DONTWAIT));
  unlink(p);
  unlink(q);
  rmdir(d);
}

static void unix_closed_when_full(void) {
  char d[99] = "ux-XXXXXX", p[128];
  mkdtemp(d);
  snprintf(p, 128, "%s/s", d);
  struct sockaddr_un a = un(p);
  int s = mailbox(p), c = socket(AF_UNIX, SOCK_DGRAM, 0);
  struct pollfd f = {c, POLLOUT};
  ok("connect", connect(c, (void *)&a, sizeof a));
  while (send(c, "a", 1, MSG_DONTWAIT) > 0)
    ;
  res("full", poll(&f, 1, 0));
  close(s);
  res("closed", poll(&f, 1, 0));
  res("send", send(c, "a", 1, 0));
  unlink(p);
  rmdir(d);
}

static const Behaviour BEHAVIOURS[] = {T(unix_receive_timeout),
                                       T(unix_datagrams),
                                       T(unix_errors),
                                       T(unix_peer_credentials),
                                       T(unix_close_with_unread_data),
                                       T(pair_shutdown),
                                       T(pair_shutdown_rd),
                                       T(pair_datagrams_after_close),
                                       T(passing_files),
                                       T(unix_renamed_before_listening),
                                       T(unix_renamed_datagrams),
                                       T(unix_closed_when_full),
                                       T(flags_of_what_was_received),
                                       {0}};

int main(int count, char **arguments) {
  return run_behaviours(BEHAVIOURS, count, arguments);
}
