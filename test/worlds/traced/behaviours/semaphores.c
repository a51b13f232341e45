// System V semaphores. Each behaviour removes its sets, because they would outlive a native run.
#include "behaviours.h"
#include <sys/sem.h>

static int set;
static void create(int count) { set = semget(IPC_PRIVATE, count, 0600); }
static void destroy(int id) { semctl(id, 0, IPC_RMID); }
static int op(int index, int change, int flags) { return semop(set, &(struct sembuf){index, change, flags}, 1); }
static void value(int index) { res("value", semctl(set, index, GETVAL)); }

// Starts a child that blocks in one operation. It exits with the operation's errno.
static pid_t waiter(int index, int change) {
  int query = change ? GETNCNT : GETZCNT, before = semctl(set, index, query);
  pid_t child = fork();
  if (!child) _exit(op(index, change, 0) ? errno : 0);
  while (semctl(set, index, query) == before) ms(5);
  return child;
}
static void reap(pid_t child) {
  int status;
  waitpid(child, &status, 0);
  errno = WEXITSTATUS(status);
  ok("child", errno ? -1 : 0);
}

static void keys(void) {
  key_t key = 0x6d000000 + getpid();
  ok("missing", semget(key, 1, 0600));
  ok("empty", semget(key, 0, IPC_CREAT | 0600));
  ok("negative", semget(key, -1, IPC_CREAT | 0600));
  ok("create", set = semget(key, 2, IPC_CREAT | IPC_EXCL | 0600));
  ok("exclusive", semget(key, 2, IPC_CREAT | IPC_EXCL | 0600));
  ok("larger", semget(key, 3, 0600));
  out("same=%d ", semget(key, 0, 0) == set);
  destroy(set);
  ok("removed", semget(key, 1, 0600));
  ok("stale", op(0, 1, 0));
}
static void values(void) {
  unsigned short all[3] = {1, 2, 3};
  create(3);
  res("pid", semctl(set, 0, GETPID));
  ok("setall", semctl(set, 0, SETALL, all));
  ok("setval", semctl(set, 1, SETVAL, 7));
  ok("getall", semctl(set, 0, GETALL, all));
  out("all=%d,%d,%d mine=%d ", all[0], all[1], all[2], semctl(set, 1, GETPID) == getpid());
  ok("large", semctl(set, 0, SETVAL, 32768));
  ok("negative", semctl(set, 0, SETVAL, -1));
  ok("index", semctl(set, 3, GETVAL));
  ok("command", semctl(set, 0, 99));
  ok("address", semctl(set, 0, GETALL, NULL));
  destroy(set);
}
static void status(void) {
  struct semid_ds ds;
  struct seminfo info;
  create(3);
  semctl(set, 0, IPC_STAT, &ds);
  out("count=%lu mode=%o used=%d recent=%d ", ds.sem_nsems, ds.sem_perm.mode, ds.sem_otime != 0, time(0) - ds.sem_ctime < 5);
  ds.sem_perm.mode = 0640;
  ok("set", semctl(set, 0, IPC_SET, &ds));
  op(0, 1, 0);
  semctl(set, 0, IPC_STAT, &ds);
  out("mode=%o used=%d mine=%d ", ds.sem_perm.mode, ds.sem_otime != 0, ds.sem_perm.uid == geteuid());
  ok("info", semctl(0, 0, SEM_INFO, &info));
  out("max=%d counted=%d ", info.semvmx, info.semaem >= 3);
  destroy(set);
}
static void operations_are_atomic(void) {
  static struct sembuf many[2000];
  create(2);
  ok("both", semop(set, (struct sembuf[]){{0, 1, 0}, {1, -1, IPC_NOWAIT}}, 2));
  value(0);
  ok("in_order", semop(set, (struct sembuf[]){{0, 2, 0}, {0, -1, 0}}, 2));
  ok("zero", op(0, 0, IPC_NOWAIT));
  ok("overflow", op(0, 32767, 0));
  ok("index", op(2, 1, 0));
  ok("none", semop(set, many, 0));
  ok("many", semop(set, many, 2000));
  ok("address", semop(set, 0, 1));
  value(0);
  destroy(set);
}
static void waiters_are_served_in_order(void) {
  create(1);
  pid_t large = waiter(0, -2), first = waiter(0, -1), second = waiter(0, -1);
  op(0, 1, 0);
  ok("overtake", op(0, -1, IPC_NOWAIT));
  reap(first);
  res("waiting", semctl(set, 0, GETNCNT));
  semctl(set, 0, SETVAL, 3);
  reap(large), reap(second);
  value(0);
  destroy(set);
}
static void brief_zero(void) {
  create(1);
  op(0, 1, 0);
  pid_t child = waiter(0, 0);
  op(0, -1, 0), op(0, 1, 0);
  reap(child);
  destroy(set);
}
static int count_waiters(void) {
  int count = 0;
  for (int i = 0; i < 2; i++) count += semctl(set, i, GETNCNT) + semctl(set, i, GETZCNT);
  return count;
}
static void zero_waiters_come_first(void) {
  create(2);
  op(0, 1, 0);
  pid_t locker = fork();
  if (!locker) _exit(semop(set, (struct sembuf[]){{0, 0, 0}, {0, 1, 0}}, 2) ? errno : 0);
  while (!count_waiters()) ms(5);
  pid_t child = waiter(0, 0);
  op(0, -1, 0);
  value(0);
  destroy(set);
  reap(locker), reap(child);
}
// Children make pseudorandom calls, one after another. Prints a hash per set, of the step at which each call ended and how.
static void random_calls(void) {
  unsigned seed = 1;
  for (int round = 0; round < 20; round++) {
    pid_t children[12];
    unsigned hash = 0;
    int running = 0, status;
    create(2);
    semctl(set, 0, SETALL, (unsigned short[]){1, 1});
    for (int step = 0; step < 12; step++, running++) {
      struct sembuf ops[3];
      int count = 1 + rand_r(&seed) % 3;
      for (int i = 0; i < count; i++) {
        ops[i].sem_num = rand_r(&seed) % 2;
        ops[i].sem_op = rand_r(&seed) % 3 - 1;
        ops[i].sem_flg = rand_r(&seed) % 8 ? 0 : IPC_NOWAIT;
      }
      if (!(children[step] = fork())) _exit(semop(set, ops, count) ? errno : 0);
      do {
        ms(1);
        for (int i = 0; i <= step; i++)
          if (children[i] && waitpid(children[i], &status, WNOHANG) > 0)
            children[i] = 0, running--, hash += (i * i + 1) * (step + 1) * (1 + WEXITSTATUS(status));
      } while (count_waiters() != running + 1);
    }
    out("%x ", hash * 16 + semctl(set, 0, GETVAL) * 4 + semctl(set, 1, GETVAL));
    destroy(set);
    while (wait(0) > 0) {}
  }
}
static void timeout(void) {
  struct sembuf take = {0, -1, 0};
  create(1);
  double began = now();
  ok("timed", semtimedop(set, &take, 1, &(struct timespec){0, 100000000}));
  out("waited=%d ", now() - began >= 0.1);
  ok("zero", semtimedop(set, &take, 1, &(struct timespec){0, 0}));
  ok("invalid", semtimedop(set, &take, 1, &(struct timespec){0, -1}));
  op(0, 1, 0);
  value(0);
  destroy(set);
}
static void interrupted(void) {
  create(1);
  on(SIGUSR1, SA_RESTART);
  pid_t child = waiter(0, -1);
  kill(child, SIGUSR1);
  reap(child);
  child = waiter(0, -1);
  kill(child, SIGSTOP), waitpid(child, 0, WUNTRACED), kill(child, SIGCONT);
  reap(child);
  child = waiter(0, -1);
  kill(child, SIGKILL), waitpid(child, 0, 0);
  op(0, 1, 0);
  value(0);
  child = waiter(0, -2);
  destroy(set);
  reap(child);
}
static void *takes(void *nothing) { return op(0, -1, SEM_UNDO), nothing; }
static void undo(void) {
  pthread_t thread;
  create(1);
  op(0, 2, 0);
  pthread_create(&thread, 0, takes, 0), pthread_join(thread, 0);
  value(0);
  pid_t holder = fork();
  if (!holder) op(0, -1, SEM_UNDO), execlp("sleep", "sleep", "5", NULL);
  op(0, 0, 0);
  pid_t child = waiter(0, -1);
  kill(holder, SIGKILL), waitpid(holder, 0, 0);
  reap(child);
  value(0);
  if (!(child = fork())) op(0, 3, SEM_UNDO), op(0, -2, 0), _exit(0);
  reap(child);
  value(0);
  if (!(child = fork())) op(0, 3, SEM_UNDO), semctl(set, 0, SETVAL, 5), _exit(0);
  reap(child);
  value(0);
  destroy(set);
}

static const Behaviour BEHAVIOURS[] = {T(keys), T(values), T(status), T(operations_are_atomic), T(waiters_are_served_in_order),
                                       T(brief_zero), T(zero_waiters_come_first), T(random_calls), T(timeout), T(interrupted), T(undo), {0}};
int main(int argc, char **argv) { return run_behaviours(BEHAVIOURS, argc, argv); }
