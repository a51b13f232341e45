#include "behaviours.h"

static void ppoll_lets_signals_in(void) {
  on(SIGUSR1, 0);
  block(SIGUSR1);
  later(SIGUSR1, 200);
  sigset_t none;
  sigemptyset(&none);
  struct timespec t = {3, 0};
  double f = now();
  int r = ppoll(0, 0, &t, &none);
  res("ppoll", r);
  out("caught=%d early=%d", caught, now() - f < 1);
}

static void pselect_lets_signals_in(void) {
  on(SIGUSR1, 0);
  block(SIGUSR1);
  later(SIGUSR1, 200);
  sigset_t none;
  sigemptyset(&none);
  struct timespec t = {3, 0};
  int r = pselect(0, 0, 0, 0, &t, &none);
  res("pselect", r);
  out("caught=%d", caught);
}

static void epoll_pwait_lets_signals_in(void) {
  on(SIGUSR1, 0);
  block(SIGUSR1);
  later(SIGUSR1, 200);
  sigset_t none;
  sigemptyset(&none);
  struct epoll_event v;
  int r = epoll_pwait(epoll_create1(0), &v, 1, 3000, &none);
  res("epoll_pwait", r);
  out("caught=%d", caught);
}

static void ppoll_with_pending_signal(void) {
  on(SIGUSR1, 0);
  block(SIGUSR1);
  raise(SIGUSR1);
  sigset_t none;
  sigemptyset(&none);
  struct timespec t = {1, 0};
  int r = ppoll(0, 0, &t, &none);
  res("ppoll", r);
  out("caught=%d", caught);
}

static void ppoll_keeps_signals_out(void) {
  on(SIGUSR1, 0);
  later(SIGUSR1, 200);
  sigset_t all;
  sigfillset(&all);
  struct timespec t = {1, 0};
  int r = ppoll(0, 0, &t, &all);
  res("ppoll", r);
  out("caught=%d", caught);
}

static void sigsuspend_works(void) {
  on(SIGUSR1, 0);
  block(SIGUSR1);
  later(SIGUSR1, 200);
  sigset_t none;
  sigemptyset(&none);
  int r = sigsuspend(&none);
  res("sigsuspend", r);
  out("caught=%d", caught);
}

static void nanosleep_tells_what_remains(void) {
  on(SIGUSR1, 0);
  later(SIGUSR1, 500);
  struct timespec t = {2, 0}, r = {99, 0};
  int x = nanosleep(&t, &r);
  ok("nanosleep", x);
  out("remains=%d ", (int)r.tv_sec);
}

static void nanosleep_loop(void) {
  on(SIGALRM, 0);
  struct itimerval i = {{0, 300000}, {0, 300000}};
  setitimer(ITIMER_REAL, &i, 0);
  struct timespec t = {1, 0};
  double f = now();
  while (nanosleep(&t, &t) && errno == EINTR)
    if (now() - f > 4) break;
  out("took=%.0f", now() - f);
}

static void sleep_returns_rest(void) {
  on(SIGUSR1, 0);
  later(SIGUSR1, 500);
  out("rest=%u ", sleep(5));
}

static void alarm_returns_rest(void) {
  on(SIGALRM, 0);
  out("first=%u ", alarm(10));
  ms(500);
  out("rest=%u ", alarm(0));
}

static void itimer_tells(void) {
  on(SIGALRM, 0);
  struct itimerval i = {{0, 0}, {10, 0}}, o;
  setitimer(ITIMER_REAL, &i, 0);
  getitimer(ITIMER_REAL, &o);
  out("left=%s ", o.it_value.tv_sec >= 9 ? "9+" : "0");
  i.it_value.tv_sec = 0;
  setitimer(ITIMER_REAL, &i, &o);
  out("old=%s ", o.it_value.tv_sec >= 9 ? "9+" : "0");
}

static void flock_gives_up_after_alarm(void) {
  on(SIGALRM, 0);
  char n[] = "fl-XXXXXX";
  int f = mkstemp(n);
  if (!fork()) {
    int g = open(n, O_RDWR);
    flock(g, LOCK_EX);
    ms(2500);
    _exit(0);
  }
  ms(100);
  alarm(1);
  int g = open(n, O_RDWR);
  double s = now();
  ok("flock", flock(g, LOCK_EX));
  out("after=%.0f", now() - s);
  unlink(n);
  (void)f;
}

static void fcntl_lock_gives_up_after_alarm(void) {
  on(SIGALRM, 0);
  char n[] = "fl-XXXXXX";
  int f = mkstemp(n);
  struct flock l = {F_WRLCK, SEEK_SET, 0, 1, 0};
  if (!fork()) {
    int g = open(n, O_RDWR);
    fcntl(g, F_SETLKW, &l);
    ms(2500);
    _exit(0);
  }
  ms(100);
  alarm(1);
  double s = now();
  ok("lock", fcntl(f, F_SETLKW, &l));
  out("after=%.0f", now() - s);
  unlink(n);
}

static void fcntl_deadlock(void) {
  char n[] = "fl-XXXXXX";
  int f = mkstemp(n);
  struct flock a = {F_WRLCK, SEEK_SET, 0, 1, 0}, b = {F_WRLCK, SEEK_SET, 1, 1, 0};
  pid_t p = fork();
  if (!p) {
    fcntl(f, F_SETLKW, &b);
    ms(300);
    fcntl(f, F_SETLKW, &a);
    _exit(0);
  }
  fcntl(f, F_SETLKW, &a);
  ms(600);
  ok("second", fcntl(f, F_SETLKW, &b));
  unlink(n);
}

static void read_restarts(void) {
  int p[2];
  char b[3];
  pipe(p);
  on(SIGUSR1, SA_RESTART);
  later(SIGUSR1, 100);
  if (!fork()) {
    ms(300);
    write(p[1], "x", 1);
    _exit(0);
  }
  res("restart", read(p[0], b, 3));
  on(SIGUSR1, 0);
  later(SIGUSR1, 100);
  res("plain", read(p[0], b, 3));
  out("caught=%d ", caught);
}

static void poll_never_restarts(void) {
  on(SIGUSR1, SA_RESTART);
  later(SIGUSR1, 100);
  ok("poll", poll(0, 0, 1000));
}

static void connected_read_with_timeout_not_restarted(void) {
  int p[2];
  char b[3];
  socketpair(AF_UNIX, SOCK_STREAM, 0, p);
  struct timeval t = {1, 0};
  setsockopt(p[0], SOL_SOCKET, SO_RCVTIMEO, &t, sizeof t);
  on(SIGUSR1, SA_RESTART);
  later(SIGUSR1, 100);
  res("recv", recv(p[0], b, 3, 0));
}

static pid_t ME;
static double BEGAN;
static void goes_on(void) {
  int p[2];
  char b[9];
  out("same pid=%d ", syscall(SYS_getpid) == ME);
  ok("pipe", pipe(p));
  res("write", write(p[1], "abc", 3));
  nb(p[0]);
  res("read", read(p[0], b, 9));
  int c, s;
  tcp(&c, &s);
  res("send", send(c, "ab", 2, 0));
  ms(50);
  res("recv", recv(s, b, 9, MSG_DONTWAIT));
}

static void goes_on_after_ignored_sigpipe(void) {
  ME = syscall(SYS_getpid);
  int p[2];
  signal(SIGPIPE, SIG_IGN);
  pipe(p);
  close(p[0]);
  res("broken", write(p[1], "x", 1));
  goes_on();
}

static void goes_on_after_ignored_sigpipe_of_socket(void) {
  ME = syscall(SYS_getpid);
  int c, s;
  signal(SIGPIPE, SIG_IGN);
  tcp(&c, &s);
  close(s);
  ms(50);
  write(c, "x", 1);
  ms(50);
  res("broken", write(c, "x", 1));
  goes_on();
}

static void goes_on_after_ignored_sigterm(void) {
  ME = syscall(SYS_getpid);
  signal(SIGTERM, SIG_IGN);
  ok("kill", kill(getpid(), SIGTERM));
  goes_on();
}

static void goes_on_after_ignored_sighup_of_other(void) {
  ME = syscall(SYS_getpid);
  signal(SIGHUP, SIG_IGN);
  later(SIGHUP, 100);
  ms(300);
  goes_on();
}

static void goes_on_after_blocked_sigterm(void) {
  ME = syscall(SYS_getpid);
  block(SIGTERM);
  ok("kill", kill(getpid(), SIGTERM));
  goes_on();
}

static void kill_zombie(void) {
  pid_t p = fork();
  if (!p) _exit(0);
  ms(200);
  ok("kill0", kill(p, 0));
  ok("term", kill(p, SIGTERM));
  waitpid(p, 0, 0);
  ok("after", kill(p, 0));
  ok("bad", kill(getpid(), 99));
}

static void sigchld_ignored(void) {
  signal(SIGCHLD, SIG_IGN);
  pid_t p = fork();
  if (!p) {
    ms(100);
    _exit(0);
  }
  ok("wait", waitpid(p, 0, 0));
}

static void wait_kinds(void) {
  pid_t p = fork();
  if (!p) {
    ms(200);
    _exit(7);
  }
  int s = 0;
  res("nohang", waitpid(p, &s, WNOHANG));
  siginfo_t i;
  memset(&i, 7, sizeof i);
  ok("waitid", waitid(P_PID, p, &i, WEXITED | WNOHANG));
  out("pid=%d ", i.si_pid);
  ok("nowait", waitid(P_PID, p, &i, WEXITED | WNOWAIT));
  out("status=%d ", i.si_status);
  waitpid(p, &s, 0);
  out("code=%d ", WEXITSTATUS(s));
  ok("again", waitpid(p, &s, 0));
  ok("none", wait(&s));
}

static void wait_for_group(void) {
  pid_t p = fork();
  if (!p) {
    setpgid(0, 0);
    ms(300);
    _exit(1);
  }
  pid_t q = fork();
  if (!q) {
    ms(600);
    _exit(2);
  }
  ms(100);
  int s;
  waitpid(0, &s, 0);
  out("own group=%d ", WEXITSTATUS(s));
  waitpid(-p, &s, 0);
  out("other=%d ", WEXITSTATUS(s));
}

static void stop_and_continue(void) {
  int p[2];
  pipe2(p, O_NONBLOCK);
  pid_t c = fork();
  if (!c)
    for (;;) {
      write(p[1], "x", 1);
      ms(50);
    }
  ms(200);
  ok("stop", kill(c, SIGSTOP));
  int s = 0;
  double f = now();
  for (int i = 0; i < 50 && waitpid(c, &s, WUNTRACED | WNOHANG) != c; i++) ms(10);
  out("stopped=%d ", WIFSTOPPED(s));
  char b[999];
  ms(100);
  while (read(p[0], b, 999) > 0)
    ;
  ms(300);
  out("runs=%d ", read(p[0], b, 999) > 0);
  kill(c, SIGCONT);
  ms(300);
  out("goes on=%d ", read(p[0], b, 999) > 0);
  kill(c, SIGKILL);
  (void)f;
}

static void session(void) {
  ok("setsid of leader", setsid());
  if (!fork()) {
    ok("setsid", setsid());
    out("sid=%d ", getsid(0) == getpid());
    ok("setpgid", setpgid(0, 0));
    _exit(0);
  }
  wait(0);
}

static void parent_death(void) {
  int p[2];
  pipe(p);
  if (!fork()) {
    if (!fork()) {
      prctl(PR_SET_PDEATHSIG, SIGUSR1);
      on(SIGUSR1, 0);
      ms(100);
      write(p[1], "r", 1);
      for (int i = 0; i < 100 && !caught; i++) ms(20);
      write(p[1], caught ? "y" : "n", 1);
      _exit(0);
    }
    char b;
    read(p[0], &b, 1);
    _exit(0);
  }
  wait(0);
  char b = '?';
  read(p[0], &b, 1);
  out("told=%c ", b);
}

static void signalfd_tells(void) {
  block(SIGUSR1);
  sigset_t s;
  sigemptyset(&s);
  sigaddset(&s, SIGUSR1);
  int f = signalfd(-1, &s, 0);
  later(SIGUSR1, 100);
  struct signalfd_siginfo i;
  res("read", read(f, &i, sizeof i));
  out("signo=%d ", i.ssi_signo);
  fcntl(f, F_SETFL, O_NONBLOCK);
  res("none", read(f, &i, sizeof i));
}

static void *killed_thread(void *x) {
  (void)x;
  on(SIGUSR1, 0);
  pause();
  out("thread woke ");
  return 0;
}

static void pthread_kill_reaches_thread(void) {
  pthread_t t;
  pthread_create(&t, 0, killed_thread, 0);
  ms(100);
  pthread_kill(t, SIGUSR1);
  pthread_join(t, 0);
  out("caught=%d", caught);
}

static int reported = -1;
static void report_fd(int s, siginfo_t *i, void *c) {
  reported = i->si_fd;
  (void)s, (void)c;
}
static void by_descriptor(int fd) {
  struct sigaction a = {.sa_sigaction = report_fd, .sa_flags = SA_SIGINFO};
  sigaction(SIGUSR1, &a, 0);
  ok("signal", fcntl(fd, F_SETSIG, SIGUSR1));
  ok("owner", fcntl(fd, F_SETOWN, getpid()));
}

static void signals_for_input(void) {
  int p[2];
  pipe(p);
  by_descriptor(p[0]);
  out("none=%d ", reported);
  fcntl(p[0], F_SETFL, O_ASYNC);
  write(p[1], "x", 1);
  out("same=%d number=%d mine=%d ", reported == p[0], fcntl(p[0], F_GETSIG),
      fcntl(p[0], F_GETOWN) == getpid());
  int s[2];
  socketpair(AF_UNIX, SOCK_STREAM, 0, s);
  by_descriptor(s[0]);
  ioctl(s[0], FIOASYNC, &(int){1});
  write(s[1], "x", 1);
  out("socket=%d", reported == s[0]);
}

static void signals_for_changes(void) {
  mkdir("noted", 0700);
  int f = open("noted", O_RDONLY);
  by_descriptor(f);
  ok("notify", fcntl(f, F_NOTIFY, DN_CREATE));
  close(open("other", O_CREAT | O_WRONLY, 0600));
  out("other=%d ", reported);
  close(open("noted/file", O_CREAT | O_WRONLY, 0600));
  out("same=%d ", reported == f);
  reported = -1;
  unlink("noted/file");
  close(open("noted/file", O_CREAT | O_WRONLY, 0600));
  out("once=%d ", reported);
  unlink("noted/file");
  unlink("other");
  rmdir("noted");
}

static const Behaviour BEHAVIOURS[] = {T(ppoll_lets_signals_in),
                                       T(pselect_lets_signals_in),
                                       T(epoll_pwait_lets_signals_in),
                                       T(ppoll_with_pending_signal),
                                       T(ppoll_keeps_signals_out),
                                       T(sigsuspend_works),
                                       T(nanosleep_tells_what_remains),
                                       T(nanosleep_loop),
                                       T(sleep_returns_rest),
                                       T(alarm_returns_rest),
                                       T(itimer_tells),
                                       T(flock_gives_up_after_alarm),
                                       T(fcntl_lock_gives_up_after_alarm),
                                       T(fcntl_deadlock),
                                       T(read_restarts),
                                       T(poll_never_restarts),
                                       T(connected_read_with_timeout_not_restarted),
                                       T(goes_on_after_ignored_sigpipe),
                                       T(goes_on_after_ignored_sigpipe_of_socket),
                                       T(goes_on_after_ignored_sigterm),
                                       T(goes_on_after_ignored_sighup_of_other),
                                       T(goes_on_after_blocked_sigterm),
                                       T(kill_zombie),
                                       T(sigchld_ignored),
                                       T(wait_kinds),
                                       T(wait_for_group),
                                       T(session),
                                       T(parent_death),
                                       T(signalfd_tells),
                                       T(pthread_kill_reaches_thread),
                                       T(stop_and_continue),
                                       T(signals_for_input),
                                       T(signals_for_changes),
                                       {0}};

int main(int count, char **arguments) {
  return run_behaviours(BEHAVIOURS, count, arguments);
}
