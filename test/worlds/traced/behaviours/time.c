#include "behaviours.h"

static void timerfd_by_calendar(void) {
  int f = timerfd_create(CLOCK_REALTIME, 0);
  struct itimerspec i = {0};
  clock_gettime(CLOCK_REALTIME, &i.it_value);
  i.it_value.tv_sec += 1;
  timerfd_settime(f, TFD_TIMER_ABSTIME, &i, 0);
  out("poll=%x ", polled(f, POLLIN, 2500));
}

static void timerfd_tells(void) {
  int f = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK);
  struct itimerspec i = {{1, 0}, {10, 0}}, o;
  timerfd_settime(f, 0, &i, 0);
  timerfd_gettime(f, &o);
  out("left=%s interval=%ld ", o.it_value.tv_sec >= 9 ? "9+" : "0", o.it_interval.tv_sec);
  timerfd_settime(f, 0, &i, &o);
  out("old=%s ", o.it_value.tv_sec >= 9 ? "9+" : "0");
  uint64_t n;
  res("read", read(f, &n, 8));
}

static void timerfd_counts(void) {
  int f = timerfd_create(CLOCK_MONOTONIC, 0);
  struct itimerspec i = {{0, 100000000}, {0, 100000000}};
  timerfd_settime(f, 0, &i, 0);
  ms(550);
  uint64_t n = 0;
  read(f, &n, 8);
  out("n=%d", (int)n);
}

static void clocks(void) {
  struct timespec t;
  clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &t);
  out("cpu<10=%d ", t.tv_sec < 10);
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &t);
  out("thread<10=%d ", t.tv_sec < 10);
  ok("bad", clock_gettime(77, &t));
  t = (struct timespec){0, 2000000000};
  ok("nanosleep", nanosleep(&t, 0));
  t = (struct timespec){-1, 0};
  ok("negative", nanosleep(&t, 0));
  ok("getres", clock_getres(CLOCK_MONOTONIC, &t));
}

static void past_deadline(void) {
  struct timespec t = {1, 0};
  double f = now();
  out("r=%d ", clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &t, 0));
  clock_gettime(CLOCK_REALTIME, &t);
  t.tv_sec++;
  clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &t, 0);
  out("took=%.0f", now() - f);
}

static void overruns(void) {
  timer_t t;
  struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGUSR1};
  struct itimerspec i = {{0, 1000}, {0, 1000}}, stop = {0};
  on(SIGUSR1, 0);
  block(SIGUSR1);
  timer_create(CLOCK_MONOTONIC, &event, &t);
  timer_settime(t, 0, &i, 0);
  ms(20);
  sigset_t set;
  siginfo_t info;
  sigemptyset(&set);
  sigaddset(&set, SIGUSR1);
  res("signal", sigwaitinfo(&set, &info));
  out("many=%d same=%d ", info.si_overrun > 1000, info.si_overrun == timer_getoverrun(t));
  timer_settime(t, 0, &stop, 0);
}

static void processor_timers(void) {
  struct itimerval i = {{0, 0}, {0, 20000}}, left;
  on(SIGVTALRM, 0);
  setitimer(ITIMER_VIRTUAL, &i, 0);
  getitimer(ITIMER_VIRTUAL, &left);
  out("runs=%d ", left.it_value.tv_usec > 0);
  ms(100);
  out("asleep=%d ", caught);
  while (!caught)
    ;
  out("awake=%d ", caught);
  getitimer(ITIMER_VIRTUAL, &left);
  out("left=%ld", left.it_value.tv_usec);
}

static void clocks_to_sleep_by(void) {
  struct timespec t = {0, 1};
  out("thread=%d raw=%d none=%d", clock_nanosleep(CLOCK_THREAD_CPUTIME_ID, 0, &t, 0),
      clock_nanosleep(CLOCK_MONOTONIC_RAW, 0, &t, 0), clock_nanosleep(77, 0, &t, 0));
}

static void processor_clock(void) {
  clock_t began = clock();
  while (clock() - began < CLOCKS_PER_SEC / 10)
    ;
  out("passes");
}

static void wait_for_ignored_signal(void) {
  sigset_t s;
  sigemptyset(&s);
  sigaddset(&s, SIGCHLD);
  struct timespec t = {0, 200000000};
  if (!fork()) _exit(0);
  res("open", sigtimedwait(&s, 0, &t));
  block(SIGCHLD);
  if (!fork()) _exit(0);
  res("blocked", sigtimedwait(&s, 0, &t));
  t.tv_nsec = 1000000000;
  res("no time", sigtimedwait(&s, 0, &t));
}

static const Behaviour BEHAVIOURS[] = {T(timerfd_by_calendar),
                                       T(timerfd_tells),
                                       T(timerfd_counts),
                                       T(clocks),
                                       T(past_deadline),
                                       T(overruns),
                                       T(processor_timers),
                                       T(clocks_to_sleep_by),
                                       T(processor_clock),
                                       T(wait_for_ignored_signal),
                                       {0}};

int main(int count, char **arguments) {
  return run_behaviours(BEHAVIOURS, count, arguments);
}
