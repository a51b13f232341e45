#include "behaviours.h"

static int fill(int fd) {
  char b[1024] = {0};
  int n = 0;
  long r;
  while ((r = write(fd, b, 1024)) > 0) n += r;
  return n;
}

static void pipe_small_writes_are_whole(void) {
  int p[2];
  char b[4096];
  pipe2(p, O_NONBLOCK);
  out("room=%d ", fill(p[1]));
  read(p[0], b, 4096);
  res("4000", write(p[1], b, 4000));
  res("4000", write(p[1], b, 4000));
  res("96", write(p[1], b, 96));
}

static void pipe_writers_do_not_mix(void) {
  int p[2];
  pipe(p);
  for (int k = 0; k < 2; k++)
    if (!fork()) {
      char b[3000];
      memset(b, 'a' + k, 3000);
      for (int i = 0; i < 60; i++) write(p[1], b, 3000);
      _exit(0);
    }
  close(p[1]);
  ms(300);
  static char all[400000];
  long n = 0, r;
  while ((r = read(p[0], all + n, 1000)) > 0) n += r;
  int mixed = 0;
  for (long i = 0; i < n; i += 3000)
    for (int j = 1; j < 3000; j++)
      if (all[i + j] != all[i]) {
        mixed++;
        break;
      }
  out("n=%ld mixed=%s ", n, mixed ? "yes" : "no");
}

static void pipe_ends(void) {
  int p[2];
  char b[9];
  pipe(p);
  signal(SIGPIPE, SIG_IGN);
  write(p[1], "x", 1);
  close(p[1]);
  out("poll=%x ", polled(p[0], POLLIN, 0));
  read(p[0], b, 9);
  out("poll=%x ", polled(p[0], POLLIN, 0));
  pipe(p);
  close(p[0]);
  out("poll=%x ", polled(p[1], POLLOUT, 0));
  res("write", write(p[1], "x", 1));
  res("wrong end", read(p[1], b, 1));
  ok("lseek", lseek(p[1], 0, SEEK_SET));
  ok("pread", pread(p[1], b, 1, 0));
}

static void pipe_size(void) {
  int p[2];
  pipe2(p, O_NONBLOCK);
  res("set", fcntl(p[1], F_SETPIPE_SZ, 1 << 18));
  out("room=%d ", fill(p[1]));
}

static void fifo(void) {
  char d[] = "ff-XXXXXX";
  mkdtemp(d);
  char n[99];
  snprintf(n, 99, "%s/f", d);
  ok("mkfifo", mkfifo(n, 0600));
  ok("writer", open(n, O_WRONLY | O_NONBLOCK));
  int r = open(n, O_RDONLY | O_NONBLOCK);
  char b[9];
  res("read", read(r, b, 9));
  out("poll=%x ", polled(r, POLLIN, 0));
  int w = open(n, O_WRONLY);
  write(w, "a", 1);
  res("read", read(r, b, 9));
  res("read", read(r, b, 9));
  close(w);
  res("read", read(r, b, 9));
  struct stat s;
  fstat(r, &s);
  out("isfifo=%d ", S_ISFIFO(s.st_mode));
  unlink(n);
  rmdir(d);
}

static void eventfds(void) {
  int f = eventfd(3, EFD_SEMAPHORE | EFD_NONBLOCK);
  uint64_t v = 0;
  read(f, &v, 8);
  out("sem=%d ", (int)v);
  res("short", read(f, &v, 4));
  f = eventfd(5, EFD_NONBLOCK);
  read(f, &v, 8);
  out("all=%d ", (int)v);
  res("none", read(f, &v, 8));
  v = ~0ull;
  res("most", write(f, &v, 8));
  v = ~0ull - 1;
  res("max", write(f, &v, 8));
  v = 1;
  res("full", write(f, &v, 8));
  out("poll=%x ", polled(f, POLLIN | POLLOUT, 0));
}

static void splicing(void) {
  int p[2], f = open("/etc/passwd", O_RDONLY), q[2];
  pipe(p);
  pipe(q);
  out("splice=%s ", splice(f, 0, p[1], 0, 10, 0) < 0 ? e() : "ok");
  out("tee=%s ", tee(p[0], q[1], 5, SPLICE_F_NONBLOCK) < 0 ? e() : "ok");
  int s[2];
  socketpair(AF_UNIX, SOCK_STREAM, 0, s);
  out("sendfile=%s ", sendfile(s[0], f, 0, 10) < 0 ? e() : "ok");
  char n[] = "cp-XXXXXX";
  int o = mkstemp(n);
  loff_t z = 0;
  out("copy=%s ", copy_file_range(f, &z, o, 0, 10, 0) < 0 ? e() : "ok");
  unlink(n);
}

static void fifo_flags(void) {
  unlink("tube");
  mkfifo("tube", 0600);
  int r = open("tube", O_RDONLY | O_NONBLOCK), w = open("tube", O_WRONLY);
  // The kernel adds its O_LARGEFILE, which is another bit on each processor.
  int large = fcntl(open("/bin/sh", O_RDONLY), F_GETFL);
  out("read=%x write=%x ", fcntl(r, F_GETFL) ^ large, fcntl(w, F_GETFL) ^ large);
  unlink("tube");
}

static const Behaviour BEHAVIOURS[] = {T(pipe_small_writes_are_whole),
                                       T(pipe_writers_do_not_mix),
                                       T(pipe_ends),
                                       T(pipe_size),
                                       T(fifo),
                                       T(eventfds),
                                       T(splicing),
                                       T(fifo_flags),
                                       {0}};

int main(int count, char **arguments) {
  return run_behaviours(BEHAVIOURS, count, arguments);
}
