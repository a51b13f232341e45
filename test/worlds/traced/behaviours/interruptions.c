// Every blocking system call under every kind of signal (signal(7), "Interruption of system calls").
// A child blocks in the call. Its parent disturbs it, waits until it has returned or blocks again, and then releases it.
// The parent reads the child's state from /proc, so only the behaviours about timeouts depend on time.
#include "behaviours.h"
#include <linux/futex.h>

#define LONG_MS 20000
#define FULL (8 << 20)

static struct {
  volatile int calling, returned, error, caught, word;
  volatile long result;
  volatile double at;
  char note[40];
} *shared;

static int ours, theirs, timeout_ms;
static char path[20], bytes[FULL];
static pid_t child;
static struct timespec span;

// What a call blocks on, and what releases it.

static void a_pipe(void) {
  int p[2];
  pipe(p);
  ours = p[0], theirs = p[1];
}
static void fill(int fd) {
  int flags = fcntl(fd, F_GETFL);
  nb(fd);
  while (write(fd, bytes, 4096) > 0)
    ;
  fcntl(fd, F_SETFL, flags);
}
static void a_pipe_to_write(void) {
  int p[2];
  pipe(p);
  ours = p[1], theirs = p[0];
}
static void a_full_pipe(void) {
  a_pipe_to_write();
  fill(ours);
}
static void a_connection(void) { tcp(&ours, &theirs); }
static void a_started_message(void) {
  a_connection();
  write(theirs, "x", 1);
  polled(ours, POLLIN, 1000);
}
static void a_socket_pair(void) {
  int p[2];
  socketpair(AF_UNIX, SOCK_STREAM, 0, p);
  ours = p[0], theirs = p[1];
}
static void a_full_socket(void) {
  a_socket_pair();
  fill(ours);
}
static void a_listener(void) { ours = server(); }
static void a_counter(void) { ours = theirs = eventfd(0, 0); }
static void a_timer(void) { ours = timerfd_create(CLOCK_MONOTONIC, 0); }
static void a_file(void) {
  strcpy(path, "blocks-XXXXXX");
  theirs = mkstemp(path);
}
static void a_watched_file(void) {
  a_file();
  ours = inotify_init();
  inotify_add_watch(ours, path, IN_MODIFY);
}
static void a_fifo(void) {
  a_file();
  unlink(path);
  mkfifo(path, 0600);
}
static struct flock whole = {.l_type = F_WRLCK};
static void a_locked_file(void) {
  a_file();
  flock(theirs, LOCK_EX);
  fcntl(theirs, F_SETLK, &whole);
  ours = open(path, O_RDWR);
}
static void an_owned_futex(void) { shared->word = getpid(); }
static void nothing(void) {}

static void send_a_byte(void) { write(theirs, "x", 1); }
static void add_one(void) { eventfd_write(theirs, 1); }
static void drain(void) {
  nb(theirs);
  while (!shared->returned)
    if (read(theirs, bytes, FULL) < 0) ms(1);
}
static void connect_to_it(void) { dial(portof(ours)); }
static void open_fifo(void) { open(path, O_RDWR); }
static void ring(void) { timerfd_settime(ours, 0, &(struct itimerspec){{0, 0}, {0, 1}}, 0); }
static void unlock(void) {
  flock(theirs, LOCK_UN);
  fcntl(theirs, F_SETLK, &(struct flock){.l_type = F_UNLCK});
}
static void wake_futex(void) { syscall(SYS_futex, &shared->word, FUTEX_WAKE, 1); }
static void unlock_futex(void) { syscall(SYS_futex, &shared->word, FUTEX_UNLOCK_PI); }
static void send_awaited(void) { kill(child, SIGUSR2); }

// The calls. `CALL` marks the moment from which the child blocks in nothing else.

#define CALL(call) (shared->calling = 1, (long)(call))
static sigset_t only(int signal) {
  sigset_t set;
  sigemptyset(&set);
  if (signal) sigaddset(&set, signal);
  return set;
}
static sigset_t *current_mask(void) {
  static sigset_t mask;
  sigprocmask(SIG_BLOCK, 0, &mask);
  return &mask;
}
static struct timespec *deadline(void) {
  static struct timespec at;
  double end = now() + timeout_ms / 1e3;
  at = (struct timespec){end, (end - (long)end) * 1e9};
  return &at;
}
static void limit(int option) {
  setsockopt(ours, SOL_SOCKET, option, &(struct timeval){span.tv_sec, span.tv_nsec / 1000}, sizeof(struct timeval));
}
static int an_epoll(void) {
  int epoll = epoll_create1(0);
  epoll_ctl(epoll, EPOLL_CTL_ADD, ours, &(struct epoll_event){EPOLLIN});
  return epoll;
}
static fd_set *readable(void) {
  static fd_set set;
  FD_SET(ours, &set);
  return &set;
}
// Notes whether the kernel has written back how much of the timeout is left.
static long with_rest(long result, double rest) {
  if (result < 0) strcpy(shared->note, rest < timeout_ms / 1e3 - 0.004 && rest > 0 ? "+rest" : "+unchanged");
  return result;
}
#define SECONDS(time) ((time).tv_sec + (time).tv_nsec / 1e9)
static long partly(long result) {
  if (result > 0 && result < FULL) strcpy(shared->note, "+short");
  return result < 0 ? result : 1;
}
static struct iovec one = {bytes, 1};
static struct mmsghdr message = {{.msg_iov = &one, .msg_iovlen = 1}};
static struct epoll_event event;

static long do_read(void) { return CALL(read(ours, bytes, 256)); }
static long do_readv(void) { return CALL(readv(ours, &one, 1)); }
static long do_preadv2(void) { return CALL(preadv2(ours, &one, 1, -1, 0)); }
static long do_write(void) { return CALL(write(ours, bytes, 1)); }
static long do_writev(void) { return CALL(writev(ours, &one, 1)); }
static long do_pwritev2(void) { return CALL(pwritev2(ours, &one, 1, -1, 0)); }
static long do_long_write(void) { return partly(CALL(write(ours, bytes, FULL))); }
static long do_long_pwritev2(void) { return partly(CALL(pwritev2(ours, &(struct iovec){bytes, FULL}, 1, -1, 0))); }
static long do_recv(void) { return CALL(recv(ours, bytes, 1, 0)); }
static long do_recv_all(void) { return CALL(recv(ours, bytes, 2, MSG_WAITALL)); }
static long do_recvmsg(void) { return CALL(recvmsg(ours, &message.msg_hdr, 0)); }
static long do_recvmmsg(void) { return CALL(recvmmsg(ours, &message, 1, 0, 0)); }
static long do_timed_recvmmsg(void) { return CALL(recvmmsg(ours, &message, 1, 0, &span)); }
static long do_timed_recv(void) { return limit(SO_RCVTIMEO), do_recv(); }
static long do_timed_read(void) { return limit(SO_RCVTIMEO), do_read(); }
static long do_send(void) { return CALL(send(ours, bytes, 1, 0)); }
static long do_sendmsg(void) { return CALL(sendmsg(ours, &message.msg_hdr, 0)); }
static long do_sendmmsg(void) { return CALL(sendmmsg(ours, &message, 1, 0)); }
static long do_long_sendmmsg(void) {
  one.iov_len = FULL;
  return CALL(sendmmsg(ours, &message, 1, 0)) < 0 ? -1 : partly(message.msg_len);
}
static long do_timed_send(void) { return limit(SO_SNDTIMEO), do_send(); }
static long do_accept(void) { return CALL(accept(ours, 0, 0)) < 0 ? -1 : 1; }
static long do_timed_accept(void) { return limit(SO_RCVTIMEO), do_accept(); }
static long do_sendfile(void) {
  int file = open("/proc/self/exe", O_RDONLY);
  return CALL(sendfile(ours, file, 0, 1));
}
static long do_splice(void) {
  int p[2];
  pipe(p);
  return CALL(splice(ours, 0, p[1], 0, 1, 0));
}
static long do_tee(void) {
  int p[2];
  pipe(p);
  return CALL(tee(ours, p[1], 1, 0));
}
static long do_vmsplice(void) { return CALL(vmsplice(ours, &one, 1, 0)); }
static long do_open(void) {
  int next = dup(0);
  close(next);
  long fd = CALL(open(path, O_RDONLY));
  int error = errno;
  if ((fd < 0 ? dup(0) : fd) != next) strcpy(shared->note, "+leak");
  errno = error;
  return fd < 0 ? -1 : 1;
}
static long do_flock(void) { return CALL(flock(ours, LOCK_EX)); }
static long do_fcntl(void) { return CALL(fcntl(ours, F_SETLKW, &whole)); }
static long do_poll(void) { return CALL(poll(&(struct pollfd){ours, POLLIN}, 1, timeout_ms)); }
static long do_ppoll(void) {
  long result = CALL(syscall(SYS_ppoll, &(struct pollfd){ours, POLLIN}, 1, &span, current_mask(), 8));
  return with_rest(result, SECONDS(span));
}
static long do_pselect(void) {
  long result = CALL(syscall(SYS_pselect6, ours + 1, readable(), 0, 0, &span, (long[]){(long)current_mask(), 8}));
  return with_rest(result, SECONDS(span));
}
static long do_select(void) {
  struct timeval rest = {span.tv_sec, span.tv_nsec / 1000};
#ifdef SYS_select
  long result = CALL(syscall(SYS_select, ours + 1, readable(), 0, 0, &rest));
#else
  long result = CALL(select(ours + 1, readable(), 0, 0, &rest));
#endif
  return with_rest(result, rest.tv_sec + rest.tv_usec / 1e6);
}
static long do_epoll_wait(void) {
  int epoll = an_epoll();
  return CALL(epoll_wait(epoll, &event, 1, timeout_ms));
}
static long do_endless_epoll_wait(void) { return timeout_ms = -1, do_epoll_wait(); }
static long do_epoll_pwait(void) {
  int epoll = an_epoll();
  return CALL(epoll_pwait(epoll, &event, 1, timeout_ms, current_mask()));
}
static long do_epoll_pwait2(void) {
  int epoll = an_epoll();
  return CALL(syscall(441, epoll, &event, 1, &span, 0, 8));
}
static long do_nanosleep(void) {
  long result = CALL(syscall(SYS_nanosleep, &span, &span));
  return with_rest(result, SECONDS(span));
}
static long do_clock_nanosleep(void) {
  long result = CALL(syscall(SYS_clock_nanosleep, CLOCK_MONOTONIC, 0, &span, &span));
  return with_rest(result, SECONDS(span));
}
static long do_sleep_until(void) { return CALL(syscall(SYS_clock_nanosleep, CLOCK_MONOTONIC, TIMER_ABSTIME, deadline(), 0)); }
static long do_futex(void) { return CALL(syscall(SYS_futex, &shared->word, FUTEX_WAIT, 0, 0)); }
static long do_timed_futex(void) { return CALL(syscall(SYS_futex, &shared->word, FUTEX_WAIT, 0, &span)); }
static long do_futex_until(void) { return CALL(syscall(SYS_futex, &shared->word, FUTEX_WAIT_BITSET, 0, deadline(), 0, -1)); }
static long do_futex_lock(void) { return CALL(syscall(SYS_futex, &shared->word, FUTEX_LOCK_PI, 0, 0)); }
static long do_futex_waitv(void) {
  return CALL(syscall(449, (long[]){0, (long)&shared->word, 2}, 1, 0, deadline(), CLOCK_MONOTONIC));
}
static long do_pause(void) { return CALL(pause()); }
static long do_sigsuspend(void) { return CALL(sigsuspend(current_mask())); }
static long do_sigtimedwait(void) {
  sigset_t awaited = only(SIGUSR2);
  block(SIGUSR2);
  return CALL(syscall(SYS_rt_sigtimedwait, &awaited, 0, &span, 8));
}
static long do_signalfd(void) {
  sigset_t awaited = only(SIGUSR2);
  block(SIGUSR2);
  ours = signalfd(-1, &awaited, 0);
  return do_read();
}
static void start_reader(void) {
  if (fork()) return;
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  _exit(read(ours, bytes, 1));
}
static long do_wait4(void) { return start_reader(), CALL(wait4(-1, 0, 0, 0)) < 0 ? -1 : 1; }
static long do_waitid(void) { return start_reader(), CALL(waitid(P_ALL, 0, &(siginfo_t){0}, WEXITED)); }
static long do_wait4_with_sigchld(void) { return on(SIGCHLD, 0), do_wait4(); }

// The parent's side.

static char state(void) {
  char name[40], text[200] = "";
  sprintf(name, "/proc/%d/stat", child);
  int file = open(name, O_RDONLY);
  read(file, text, sizeof text - 1);
  close(file);
  return strrchr(text, ')') ? strrchr(text, ')')[2] : '?';
}
static void await_blocked(void) {
  do ms(5);
  while (!shared->returned && !(shared->calling && state() == 'S'));
}
static void note_signal(int signal) { shared->caught++; }
static void handle(int signal, int flags) {
  sigaction(signal, &(struct sigaction){.sa_handler = note_signal, .sa_flags = flags}, 0);
}
static void stop(void) {
  kill(child, SIGSTOP);
  waitpid(child, 0, WUNTRACED);
}

enum { HANDLER, RESTART, IGNORED, BLOCKED, STOP, STOP_HANDLER, STOP_RESTART, SIGCONT_HANDLER, DISTURBANCES };
static const char *NAMES[] = {"handler", "restart", "ignored", "blocked", "stop", "stop+handler", "stop+restart", "sigcont"};

typedef void Step(void);
static void start(int disturbance, Step *prepare, long (*call)(void), int timeout) {
  shared = mmap(0, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  timeout_ms = timeout;
  span = (struct timespec){timeout / 1000, timeout % 1000 * 1000000L};
  prepare();
  if (!(child = fork())) {
    handle(SIGUSR1, disturbance == RESTART || disturbance == STOP_RESTART ? SA_RESTART : 0);
    if (disturbance == IGNORED) signal(SIGUSR1, SIG_IGN);
    if (disturbance == BLOCKED) block(SIGUSR1);
    if (disturbance == SIGCONT_HANDLER) handle(SIGCONT, 0);
    shared->result = call();
    shared->error = errno;
    shared->at = now();
    shared->returned = 1;
    _exit(0);
  }
  await_blocked();
  ms(5);
}
static void finish(void) {
  errno = shared->error;
  if (!shared->returned) out("blocks");
  else if (shared->result < 0) out("%s", e());
  else out("%ld", shared->result);
  out("%s%s ", shared->note, shared->caught ? "!" : "");
  kill(child, SIGKILL);
  waitpid(child, 0, 0);
  unlink(path);
}

// Prints the result for each disturbance. ">": the call went on until it was released. "!": the handler ran.
static void disturb(Step *prepare, long (*call)(void), Step *release) {
  for (int kind = 0; kind < DISTURBANCES; kind++) {
    start(kind, prepare, call, LONG_MS);
    if (kind >= STOP) stop();
    if (kind != STOP && kind != SIGCONT_HANDLER) kill(child, SIGUSR1);
    if (kind >= STOP) kill(child, SIGCONT);
    await_blocked();
    out("%s=", NAMES[kind]);
    if (!shared->returned && release) {
      out(">");
      release();
      while (!shared->returned) ms(1);
    }
    finish();
  }
}

// The timeout expires while the child is stopped. Then nothing happens, the call is released, or a signal comes as well.
static void outlast(Step *prepare, long (*call)(void), Step *release) {
  const int TIMEOUT_MS = 200;
  for (int kind = 0; kind < (release ? 3 : 1); kind++) {
    start(STOP, prepare, call, TIMEOUT_MS);
    stop();
    ms(TIMEOUT_MS + 20);
    if (kind > 0) release();
    if (kind > 1) kill(child, SIGUSR1);
    double continued = now();
    kill(child, SIGCONT);
    while (!shared->returned) ms(1);
    out("%s=", (const char *[]){"expired", "expired+released", "expired+released+handler"}[kind]);
    if (shared->at - continued > TIMEOUT_MS / 2e3) out("later:");
    finish();
  }
}

#define CALLS(X, TIMED)                                     \
  X(read_pipe, a_pipe, read, send_a_byte)                   \
  X(read_eventfd, a_counter, read, add_one)                 \
  X(read_timerfd, a_timer, read, ring)                      \
  X(read_inotify, a_watched_file, read, send_a_byte)        \
  X(read_signalfd, nothing, signalfd, send_awaited)         \
  X(readv_pipe, a_pipe, readv, send_a_byte)                 \
  X(preadv2_pipe, a_pipe, preadv2, send_a_byte)             \
  X(write_pipe, a_full_pipe, write, drain)                  \
  X(writev_pipe, a_full_pipe, writev, drain)                \
  X(pwritev2_pipe, a_full_pipe, pwritev2, drain)            \
  X(long_write, a_pipe_to_write, long_write, drain)         \
  X(long_pwritev2, a_pipe_to_write, long_pwritev2, drain)   \
  X(recv, a_connection, recv, send_a_byte)                  \
  X(recv_all, a_started_message, recv_all, send_a_byte)     \
  X(recvmsg, a_connection, recvmsg, send_a_byte)            \
  X(recvmmsg, a_connection, recvmmsg, send_a_byte)          \
  X(timed_recvmmsg, a_connection, timed_recvmmsg, send_a_byte) \
  TIMED(timed_recv, a_connection, timed_recv, send_a_byte)  \
  X(timed_read, a_connection, timed_read, send_a_byte)      \
  X(send, a_full_socket, send, drain)                       \
  X(sendmsg, a_full_socket, sendmsg, drain)                 \
  X(sendmmsg, a_full_socket, sendmmsg, drain)               \
  X(long_sendmmsg, a_socket_pair, long_sendmmsg, drain)     \
  X(timed_send, a_full_socket, timed_send, drain)           \
  X(accept, a_listener, accept, connect_to_it)              \
  X(timed_accept, a_listener, timed_accept, connect_to_it)  \
  X(sendfile, a_full_socket, sendfile, drain)               \
  X(splice, a_pipe, splice, send_a_byte)                    \
  X(tee, a_pipe, tee, send_a_byte)                          \
  X(vmsplice, a_full_pipe, vmsplice, drain)                 \
  X(open_fifo, a_fifo, open, open_fifo)                     \
  X(flock, a_locked_file, flock, unlock)                    \
  X(fcntl_lock, a_locked_file, fcntl, unlock)               \
  TIMED(poll, a_pipe, poll, send_a_byte)                    \
  TIMED(ppoll, a_pipe, ppoll, send_a_byte)                  \
  TIMED(select, a_pipe, select, send_a_byte)                \
  TIMED(pselect, a_pipe, pselect, send_a_byte)              \
  TIMED(epoll_wait, a_pipe, epoll_wait, send_a_byte)        \
  X(endless_epoll_wait, a_pipe, endless_epoll_wait, send_a_byte) \
  X(epoll_pwait, a_pipe, epoll_pwait, send_a_byte)          \
  X(epoll_pwait2, a_pipe, epoll_pwait2, send_a_byte)        \
  TIMED(nanosleep, nothing, nanosleep, 0)                   \
  X(clock_nanosleep, nothing, clock_nanosleep, 0)           \
  TIMED(sleep_until, nothing, sleep_until, 0)               \
  X(futex, nothing, futex, wake_futex)                      \
  TIMED(timed_futex, nothing, timed_futex, wake_futex)      \
  X(futex_until, nothing, futex_until, wake_futex)          \
  X(futex_lock, an_owned_futex, futex_lock, unlock_futex)   \
  X(futex_waitv, nothing, futex_waitv, wake_futex)          \
  X(pause, nothing, pause, 0)                               \
  X(sigsuspend, nothing, sigsuspend, 0)                     \
  TIMED(sigtimedwait, nothing, sigtimedwait, send_awaited)  \
  X(wait4, a_pipe, wait4, send_a_byte)                      \
  X(wait4_with_sigchld, a_pipe, wait4_with_sigchld, send_a_byte) \
  X(waitid, a_pipe, waitid, send_a_byte)

#define UNTIMED(name, prepare, call, release) \
  static void test_##name(void) { disturb(prepare, do_##call, release); }
#define WITH_TIMEOUT(name, prepare, call, release) \
  static void test_##name(void) { disturb(prepare, do_##call, release), outlast(prepare, do_##call, release); }
CALLS(UNTIMED, WITH_TIMEOUT)

#define ROW(name, prepare, call, release) {#name, test_##name, 0},
int main(int argc, char **argv) {
  return run_behaviours((const Behaviour[]){CALLS(ROW, ROW){0}}, argc, argv);
}
