#include "behaviours.h"

// What comes with a message of one byte: "level/type:length" for each control message.
static struct msghdr received(int fd, size_t room, int flags) {
  static char b[9], k[999];
  static struct iovec v = {b, 9};
  memset(k, 0, sizeof k);
  struct msghdr m = {.msg_iov = &v, .msg_iovlen = 1, .msg_control = k, .msg_controllen = room};
  polled(fd, POLLIN, 500);
  long r = recvmsg(fd, &m, flags | MSG_DONTWAIT);
  out("%s=%ld flags=%x all=%zu ", r < 0 ? e() : "got", r, m.msg_flags, m.msg_controllen);
  for (struct cmsghdr *c = CMSG_FIRSTHDR(&m); c; c = CMSG_NXTHDR(&m, c))
    out("%d/%d:%zu ", c->cmsg_level, c->cmsg_type, (size_t)c->cmsg_len);
  return m;
}

static void want(int fd, int level, int option) {
  int one = 1;
  ok("want", setsockopt(fd, level, option, &one, 4));
}

static int bound(int family) {
  int s = socket(family, SOCK_DGRAM, 0);
  struct sockaddr_in6 a = {.sin6_family = family};
  bind(s, (void *)&a, family == AF_INET ? 16 : 28);
  return s;
}

static void address_of_datagram(void) {
  int s = bound(AF_INET), c = socket(AF_INET, SOCK_DGRAM, 0), hops = 9;
  want(s, SOL_IP, IP_PKTINFO);
  want(s, SOL_IP, IP_RECVTTL);
  want(s, SOL_IP, IP_RECVTOS);
  setsockopt(c, SOL_IP, IP_TTL, &hops, 4);
  struct sockaddr_in to = lo(portof(s));
  sendto(c, "x", 1, 0, (void *)&to, sizeof to);
  struct msghdr m = received(s, 999, 0);
  struct in_pktinfo *i = (void *)CMSG_DATA(CMSG_FIRSTHDR(&m));
  out("%s %s card=%d ", inet_ntoa(i->ipi_addr), inet_ntoa(i->ipi_spec_dst), i->ipi_ifindex);
  out("hops=%d ", *(int *)CMSG_DATA(CMSG_NXTHDR(&m, CMSG_FIRSTHDR(&m))));
}

static void address_of_datagram_to_both_families(void) {
  int s = bound(AF_INET6), c = socket(AF_INET, SOCK_DGRAM, 0);
  want(s, SOL_IPV6, IPV6_RECVPKTINFO);
  struct sockaddr_in to = lo(portof(s));
  sendto(c, "x", 1, 0, (void *)&to, sizeof to);
  struct msghdr m = received(s, 999, 0);
  char text[99];
  out("%s ", inet_ntop(AF_INET6, CMSG_DATA(CMSG_FIRSTHDR(&m)), text, 99));
}

static void time_of_datagram(void) {
  int s = bound(AF_INET), c = socket(AF_INET, SOCK_DGRAM, 0);
  want(s, SOL_SOCKET, SO_TIMESTAMP);
  struct sockaddr_in to = lo(portof(s));
  struct timeval before, after, *t;
  gettimeofday(&before, 0);
  sendto(c, "x", 1, 0, (void *)&to, sizeof to);
  ms(50);
  struct msghdr m = received(s, 999, 0);
  gettimeofday(&after, 0);
  t = (void *)CMSG_DATA(CMSG_FIRSTHDR(&m));
  out("since=%d before=%d ", !timercmp(t, &before, <), timercmp(t, &after, <));
}

static void credentials_of_sender(void) {
  int p[2];
  socketpair(AF_UNIX, SOCK_DGRAM, 0, p);
  want(p[1], SOL_SOCKET, SO_PASSCRED);
  send(p[0], "x", 1, 0);
  struct msghdr m = received(p[1], 999, 0);
  out("mine=%d ", ((struct ucred *)CMSG_DATA(CMSG_FIRSTHDR(&m)))->pid == getpid());
}

static void pass(int to, int count) {
  int fds[4] = {0, 0, 0, 0};
  char b[1] = "x", k[CMSG_SPACE(sizeof fds)];
  struct iovec v = {b, 1};
  struct msghdr m = {.msg_iov = &v, .msg_iovlen = 1, .msg_control = k, .msg_controllen = CMSG_SPACE(4 * count)};
  struct cmsghdr *h = CMSG_FIRSTHDR(&m);
  h->cmsg_level = SOL_SOCKET;
  h->cmsg_type = SCM_RIGHTS;
  h->cmsg_len = CMSG_LEN(4 * count);
  for (int i = 0; i < count; i++) fds[i] = to;
  memcpy(CMSG_DATA(h), fds, 4 * count);
  sendmsg(to, &m, 0);
}

static void room_for_descriptors(void) {
  int p[2];
  socketpair(AF_UNIX, SOCK_STREAM, 0, p);
  pass(p[0], 1);
  received(p[1], 999, 0);
  pass(p[0], 3);
  received(p[1], CMSG_LEN(8), 0);
  pass(p[0], 1);
  received(p[1], 0, 0);
  pass(p[0], 2);
  received(p[1], CMSG_LEN(4), 0);
}

static const Behaviour BEHAVIOURS[] = {T(address_of_datagram),
                                       T(address_of_datagram_to_both_families),
                                       T(time_of_datagram),
                                       T(credentials_of_sender),
                                       T(room_for_descriptors),
                                       {0}};

int main(int count, char **arguments) {
  return run_behaviours(BEHAVIOURS, count, arguments);
}
