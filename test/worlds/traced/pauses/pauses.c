// Blocking calls whose outcome depends on the simulated machine, so that the real kernel can't serve as the reference.
#include "../behaviours/behaviours.h"

static void signal_after(int millis, int interval, int flags) {
  on(SIGALRM, flags);
  setitimer(ITIMER_REAL, &(struct itimerval){{0, interval}, {0, millis * 1000}}, 0);
}

// Arguments: the call, and after how many ms its timeout expires, its descriptor gets ready, and a signal comes.
static void block_in(char **argv) {
  int timeout = atoi(argv[1]), timer = timerfd_create(CLOCK_MONOTONIC, 0), epoll = epoll_create1(0);
  struct epoll_event event = {EPOLLIN};
  struct timespec span = {0, timeout * 1000000L};
  struct pollfd polled = {timer, POLLIN};
  fd_set set = {0};
  sigset_t none;
  long value;
  sigemptyset(&none);
  FD_SET(timer, &set);
  epoll_ctl(epoll, EPOLL_CTL_ADD, timer, &event);
  timerfd_settime(timer, 0, &(struct itimerspec){{0, 0}, {0, atoi(argv[2]) * 1000000L}}, 0);
  signal_after(atoi(argv[3]), 0, SA_RESTART);
  if (!strcmp(*argv, "select")) res("result", select(timer + 1, &set, 0, 0, &(struct timeval){0, timeout * 1000}));
  if (!strcmp(*argv, "pselect")) res("result", pselect(timer + 1, &set, 0, 0, &span, &none));
  if (!strcmp(*argv, "poll")) res("result", poll(&polled, 1, timeout));
  if (!strcmp(*argv, "ppoll")) res("result", ppoll(&polled, 1, &span, &none));
  if (!strcmp(*argv, "epoll_wait")) res("result", epoll_wait(epoll, &event, 1, timeout));
  if (!strcmp(*argv, "epoll_pwait")) res("result", epoll_pwait(epoll, &event, 1, timeout, &none));
  if (!strcmp(*argv, "read")) res("result", read(timer, &value, 8) / 8);
  // The real kernel knows another number, so this shows a call that has passed by the simulator.
  out("caught=%d pid=%d", caught, getppid() + getpid() < 1000);
}

static void write_synchronously(void) {
  int file = open("log", O_WRONLY | O_CREAT | O_SYNC, 0600), written = 0;
  fsync(open(".", O_RDONLY));
  signal_after(1, 50, 0);
  for (int i = 0; i < 20; i++) written += (i % 2 ? pwrite(file, "x", 1, i) : (lseek(file, i, SEEK_SET), write(file, "x", 1))) == 1;
  out("written=%d interrupted=%d", written, caught > 10);
}

// Nobody answers at this address of the simulated network.
static void connect_slowly(const char *address) {
  struct sockaddr_in to = lo(80);
  inet_aton(address, &to.sin_addr);
  signal_after(10, 0, SA_RESTART);
  ok("connect", connect(socket(AF_INET, SOCK_STREAM, 0), (void *)&to, sizeof to));
  out("caught=%d", caught);
}

int main(int argc, char **argv) {
  said = calloc(ROOM, 1);
  if (!strcmp(argv[1], "write")) write_synchronously();
  else if (!strcmp(argv[1], "connect")) connect_slowly(argv[2]);
  else block_in(argv + 1);
  puts(said);
}
