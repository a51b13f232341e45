#include "behaviours.h"

static sem_t *shared_twice(sem_t **other) {
  int f = memfd_create("m", 0);
  ftruncate(f, 4096);
  sem_t *a = mmap(0, 4096, 3, MAP_SHARED, f, 0);
  *other = mmap(0, 4096, 3, MAP_SHARED, f, 0);
  sem_init(a, 1, 0);
  return a;
}

static void semaphore_mapped_at_two_places(void) {
  sem_t *b, *a = shared_twice(&b);
  if (!fork()) {
    ms(200);
    sem_post(b);
    _exit(0);
  }
  ok("wait", sem_wait(a));
}

static void named_semaphore(void) {
  char n[50];
  snprintf(n, 50, "/momus-diff-%d", getpid());
  sem_t *s = sem_open(n, O_CREAT | O_EXCL, 0600, 0);
  if (s == SEM_FAILED) {
    ok("open", -1);
    return;
  }
  if (!fork()) {
    mmap(0, 1 << 20, 3, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    sem_close(s);
    mmap(0, 4096, 3, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    sem_t *t = sem_open(n, 0);
    ms(200);
    sem_post(t);
    _exit(0);
  }
  ok("wait", sem_wait(s));
  sem_unlink(n);
}

static void two_pairs_with_semaphores_at_one_address(void) {
  // Two unrelated pairs of processes: each pair has a semaphore of its own, at the same address.
  for (int k = 0; k < 2; k++)
    if (!fork()) {
      sem_t *s = mmap((void *)0x700000000000, 4096, 3, MAP_SHARED | MAP_ANONYMOUS | MAP_FIXED, -1, 0);
      sem_init(s, 1, 0);
      if (!fork()) {
        ms(400 - 200 * k);
        sem_post(s);
        _exit(0);
      }
      ms(50 * k);
      sem_wait(s);
      _exit(0);
    }
  int n = 0;
  for (int i = 0; i < 100 && n < 2; i++) {
    if (waitpid(-1, 0, WNOHANG) > 0) n++;
    ms(20);
  }
  out("woken=%d", n);
}

static void robust_mutex(void) {
  pthread_mutex_t *m = mmap(0, 4096, 3, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  pthread_mutexattr_t a;
  pthread_mutexattr_init(&a);
  pthread_mutexattr_setpshared(&a, 1);
  pthread_mutexattr_setrobust(&a, PTHREAD_MUTEX_ROBUST);
  pthread_mutex_init(m, &a);
  if (!fork()) {
    pthread_mutex_lock(m);
    ms(400);
    _exit(0);
  }
  ms(100);
  int r = pthread_mutex_lock(m);
  out("lock=%s", r ? strerrorname_np(r) : "ok");
}

static void robust_mutex_of_killed(void) {
  pthread_mutex_t *m = mmap(0, 4096, 3, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  pthread_mutexattr_t a;
  pthread_mutexattr_init(&a);
  pthread_mutexattr_setpshared(&a, 1);
  pthread_mutexattr_setrobust(&a, PTHREAD_MUTEX_ROBUST);
  pthread_mutex_init(m, &a);
  pid_t p = fork();
  if (!p) {
    pthread_mutex_lock(m);
    pause();
  }
  ms(100);
  if (!fork()) {
    ms(200);
    kill(p, SIGKILL);
    _exit(0);
  }
  int r = pthread_mutex_lock(m);
  out("lock=%s", r ? strerrorname_np(r) : "ok");
}

static void priority_inheritance(void) {
  pthread_mutex_t m;
  pthread_mutexattr_t a;
  pthread_mutexattr_init(&a);
  int r = pthread_mutexattr_setprotocol(&a, PTHREAD_PRIO_INHERIT);
  out("attr=%d ", r);
  r = pthread_mutex_init(&m, &a);
  out("init=%s ", r ? strerrorname_np(r) : "ok");
  r = pthread_mutex_lock(&m);
  out("lock=%s ", r ? strerrorname_np(r) : "ok");
}

static void shared_futex_word(void) {
  int *w = mmap(0, 4096, 3, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (!fork()) {
    ms(200);
    *w = 1;
    syscall(SYS_futex, w, 1, 1, 0, 0, 0);
    _exit(0);
  }
  res("wait", syscall(SYS_futex, w, 0, 0, 0, 0, 0));
  ms(50);
  res("changed", syscall(SYS_futex, w, 0, 0, 0, 0, 0));
  struct timespec t = {0, 100000000};
  res("late", syscall(SYS_futex, w, 0, 1, &t, 0, 0));
}

static uint32_t watched[2];
static void *wakes_second(void *x) {
  ms(50);
  watched[1] = 1;
  syscall(SYS_futex, &watched[1], 129, 1, 0, 0, 0);  // FUTEX_WAKE_PRIVATE
  return x;
}

static void any_of_several_futexes(void) {
  const int WAIT_FOR_ANY = 449;  // futex_waitv
  struct {
    uint64_t value, address;
    uint32_t flags, reserved;
  } words[2] = {{0, (uintptr_t)&watched[0], 130, 0}, {0, (uintptr_t)&watched[1], 130, 0}};
  pthread_t thread;
  pthread_create(&thread, 0, wakes_second, 0);
  res("woken", syscall(WAIT_FOR_ANY, words, 2, 0, 0, 0));
  res("changed", syscall(WAIT_FOR_ANY, words, 2, 0, 0, 0));
  words[0].flags = 0;
  res("size", syscall(WAIT_FOR_ANY, words, 2, 0, 0, 0));
}

static uint32_t forgotten;
static void *changes_and_ends(void *x) {
  ms(50);
  forgotten = 1;
  return x;
}

// A word changes and a thread ends, but nobody wakes the other.
static void forgotten_wake(void) {
  pthread_t thread;
  struct timespec t = {0, 200000000};
  pthread_create(&thread, 0, changes_and_ends, 0);
  res("late", syscall(SYS_futex, &forgotten, 128, 0, &t, 0, 0));
}

static pthread_mutex_t lent;
static int inside, most;
static void *takes_turns(void *x) {
  for (int i = 0; i < 3; i++) {
    pthread_mutex_lock(&lent);
    if (++inside > most) most = inside;
    ms(2);
    inside--;
    pthread_mutex_unlock(&lent);
  }
  return x;
}

static void priority_inheritance_with_many(void) {
  pthread_mutexattr_t a;
  pthread_mutexattr_init(&a);
  pthread_mutexattr_setprotocol(&a, PTHREAD_PRIO_INHERIT);
  pthread_mutex_init(&lent, &a);
  pthread_t t[9];
  for (int i = 0; i < 9; i++) pthread_create(&t[i], 0, takes_turns, 0);
  for (int i = 0; i < 9; i++) pthread_join(t[i], 0);
  out("at once=%d ", most);
}

static const Behaviour BEHAVIOURS[] = {T(semaphore_mapped_at_two_places),
                                       T(named_semaphore),
                                       T(two_pairs_with_semaphores_at_one_address),
                                       T(robust_mutex),
                                       T(robust_mutex_of_killed),
                                       T(priority_inheritance),
                                       T(shared_futex_word),
                                       T(any_of_several_futexes),
                                       T(forgotten_wake),
                                       T(priority_inheritance_with_many),
                                       {0}};

int main(int count, char **arguments) {
  return run_behaviours(BEHAVIOURS, count, arguments);
}
