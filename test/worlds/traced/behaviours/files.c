#include "behaviours.h"

static char dir[] = "df-XXXXXX";

static void in_folder(void) {
  mkdtemp(dir);
  chdir(dir);
}

static void gone(void) {
  chdir("..");
  char c[99];
  snprintf(c, 99, "%s", dir);
  if (!fork()) {
    execlp("rm", "rm", "-rf", c, NULL);
    _exit(1);
  }
  wait(0);
}

static int make(const char *n) {
  return open(n, O_RDWR | O_CREAT | O_TRUNC, 0644);
}

static void modified_later(void) {
  in_folder();
  struct stat a, b;
  int f = make("a");
  write(f, "x", 1);
  fstat(f, &a);
  ms(2100);
  write(f, "y", 1);
  fstat(f, &b);
  out("later=%d ", b.st_mtime - a.st_mtime >= 2);
  struct timespec t;
  clock_gettime(CLOCK_REALTIME, &t);
  out("now=%d ", labs(t.tv_sec - b.st_mtime) <= 1);
  ms(1100);
  int g = make("b");
  fstat(g, &a);
  out("newer file=%d ", a.st_mtime > b.st_mtime);
  gone();
}

static void touched(void) {
  in_folder();
  struct stat a;
  int f = make("a");
  ms(2100);
  utimensat(AT_FDCWD, "a", 0, 0);
  fstat(f, &a);
  struct timespec t;
  clock_gettime(CLOCK_REALTIME, &t);
  out("now=%d ", labs(t.tv_sec - a.st_mtime) <= 1);
  struct timespec s[2] = {{1000, 5}, {t.tv_sec - 100, 7}};
  futimens(f, s);
  fstat(f, &a);
  out("set=%d atime=%ld nsec=%ld ", a.st_mtime == t.tv_sec - 100, a.st_atime, a.st_mtim.tv_nsec);
  s[1].tv_sec = t.tv_sec + 3600;
  futimens(f, s);
  fstat(f, &a);
  out("future=%d ", a.st_mtime == t.tv_sec + 3600);
  gone();
}

static void rename_rules(void) {
  in_folder();
  mkdir("d", 0755);
  mkdir("e", 0755);
  close(make("e/x"));
  close(make("f"));
  ok("dir>nonempty", rename("d", "e"));
  ok("file>dir", rename("f", "d"));
  ok("dir>file", rename("d", "f"));
  ok("e>e/z", rename("e", "e/z"));
  ok("missing", rename("no", "x"));
  ok("same", rename("f", "f"));
  close(make("g"));
  link("f", "h");
  ok("links", rename("f", "h"));
  out("f stays=%d ", !access("f", F_OK));
  ok("noreplace", renameat2(AT_FDCWD, "g", AT_FDCWD, "h", 1));
  ok("exchange", renameat2(AT_FDCWD, "g", AT_FDCWD, "e", 2));
  gone();
}

static void file_errors(void) {
  in_folder();
  close(make("f"));
  mkdir("d", 0755);
  ok("excl", open("f", O_CREAT | O_EXCL, 0644));
  ok("dir write", open("d", O_WRONLY));
  ok("O_DIRECTORY", open("f", O_DIRECTORY));
  symlink("f", "l");
  ok("nofollow", open("l", O_NOFOLLOW));
  ok("unlink dir", unlink("d"));
  ok("rmdir file", rmdir("f"));
  close(make("d/x"));
  ok("rmdir full", rmdir("d"));
  ok("mkdir", mkdir("d", 0755));
  ok("chown", chown("none", 0, 0));
  ok("chmod", chmod("none", 0));
  char n[300];
  memset(n, 'a', 299);
  n[299] = 0;
  ok("long", open(n, O_CREAT, 0644));
  ok("empty", open("", O_RDONLY));
  ok("truncate", truncate("f", -1));
  ok("tmpfile", open(".", O_TMPFILE | O_RDWR, 0600));
  gone();
}

static void link_to_itself(void) {
  in_folder();
  symlink("m", "m");
  ok("open", open("m", O_RDONLY));
  ok("create", open("m", O_CREAT | O_WRONLY, 0644));
  gone();
}

static void open_below_a_file(void) {
  in_folder();
  close(make("f"));
  ok("open", open("f/x", O_RDONLY));
  struct stat s;
  ok("stat", stat("f/x", &s));
  gone();
}

static void create_below_a_file(void) {
  in_folder();
  close(make("f"));
  ok("create", open("f/x", O_CREAT | O_WRONLY, 0644));
  gone();
}

static void mkdir_below_a_file(void) {
  in_folder();
  close(make("f"));
  ok("mkdir", mkdir("f/x", 0755));
  gone();
}

static void unlink_below_a_file(void) {
  in_folder();
  close(make("f"));
  ok("unlink", unlink("f/x"));
  gone();
}

static void rename_to_below_a_file(void) {
  in_folder();
  close(make("f"));
  close(make("g"));
  ok("rename", rename("g", "f/x"));
  gone();
}

static void fsync_of_closed(void) {
  ok("fsync", fsync(900));
}

static void fsync_of_pipe(void) {
  int p[2];
  pipe(p);
  ok("fsync", fsync(p[1]));
  ok("socket", fsync(socket(AF_INET, SOCK_STREAM, 0)));
}

static void write_to_closed(void) {
  ok("write", write(900, "x", 1));
  ok("ftruncate", ftruncate(900, 1));
  char b;
  ok("read", read(900, &b, 1));
  ok("accept", accept(900, 0, 0));
  ok("dup", dup(900));
  ok("fstat", fstat(900, (void *)said + 3000));
}

static void access_modes(void) {
  in_folder();
  make("f");
  char b[9];
  int r = open("f", O_RDONLY), w = open("f", O_WRONLY);
  res("write", write(r, "x", 1));
  res("read", read(w, b, 1));
  ok("ftruncate", ftruncate(r, 0));
  ok("seek", lseek(r, -1, SEEK_SET));
  res("pread", pread(r, b, 1, -1));
  ok("fsync", fsync(r));
  ok("read dir", read(open(".", O_RDONLY), b, 9));
  ok("flags", fcntl(w, F_GETFL) & O_ACCMODE);
  gone();
}

static void append(void) {
  in_folder();
  int f = open("f", O_CREAT | O_RDWR | O_APPEND, 0644), g = open("f", O_WRONLY);
  write(g, "abcdef", 6);
  res("pwrite", pwrite(f, "XY", 2, 0));
  struct stat s;
  fstat(f, &s);
  out("size=%ld pos=%ld ", s.st_size, lseek(f, 0, SEEK_CUR));
  write(f, "Z", 1);
  out("pos=%ld ", lseek(f, 0, SEEK_CUR));
  write(g, "g", 1);
  char b[20] = {0};
  pread(f, b, 19, 0);
  out("%s ", b);
  gone();
}

static void holes(void) {
  in_folder();
  int f = make("f");
  pwrite(f, "x", 1, 1 << 20);
  struct stat s;
  fstat(f, &s);
  out("size=%ld sparse=%d ", s.st_size, s.st_blocks * 512 < s.st_size / 2);
  res("data", lseek(f, 0, SEEK_DATA) > 0);
  ok("punch", fallocate(f, 3, 0, 4096));
  ok("alloc", posix_fallocate(f, 0, 2 << 20) ? -1 : 0);
  fstat(f, &s);
  out("size=%ld ", s.st_size);
  gone();
}

static void shared_position(void) {
  in_folder();
  int f = make("f");
  if (!fork()) {
    write(f, "child", 5);
    _exit(0);
  }
  wait(0);
  write(f, "parent", 6);
  char b[20] = {0};
  pread(f, b, 19, 0);
  out("%s ", b);
  int d = dup(f);
  lseek(d, 2, SEEK_SET);
  write(f, "-", 1);
  b[0] = 0;
  pread(f, b, 19, 0);
  out("%s ", b);
  gone();
}

static void locks_go_on_close(void) {
  in_folder();
  int f = make("f"), g;
  struct flock l = {F_WRLCK, SEEK_SET, 0, 0, 0};
  fcntl(f, F_SETLK, &l);
  g = open("f", O_RDWR);
  close(g);
  if (!fork()) {
    ok("other", fcntl(open("f", O_RDWR), F_SETLK, &l));
    _exit(0);
  }
  wait(0);
  int x = open("f", O_RDWR), y = open("f", O_RDWR);
  ok("flock", flock(x, LOCK_EX));
  ok("second", flock(y, LOCK_EX | LOCK_NB));
  gone();
}

static void inotify_tells(void) {
  in_folder();
  int n = inotify_init1(IN_NONBLOCK);
  inotify_add_watch(n, ".", IN_ALL_EVENTS & ~(IN_ACCESS | IN_OPEN | IN_CLOSE_NOWRITE));
  int f = make("a");
  write(f, "x", 1);
  close(f);
  rename("a", "b");
  chmod("b", 0600);
  unlink("b");
  if (!fork()) {
    write(make("c"), "x", 1);
    _exit(0);
  }
  wait(0);
  ms(50);
  char b[4096];
  long r = read(n, b, 4096);
  for (long i = 0; i < r;) {
    struct inotify_event *v = (void *)(b + i);
    out("%x:%s ", v->mask, v->len ? v->name : "");
    i += sizeof *v + v->len;
  }
  gone();
}

static void folder_of_removed(void) {
  in_folder();
  mkdir("d", 0755);
  chdir("d");
  rmdir("../d");
  char b[99];
  ok("getcwd", getcwd(b, 99) ? 0 : -1);
  ok("create", open("x", O_CREAT, 0644));
  chdir("..");
  gone();
}

static void unlinked_file(void) {
  in_folder();
  int f = make("f");
  unlink("f");
  write(f, "abc", 3);
  struct stat s;
  fstat(f, &s);
  out("size=%ld links=%ld ", s.st_size, s.st_nlink);
  char l[99] = {0}, p[99];
  snprintf(p, 99, "/proc/self/fd/%d", f);
  readlink(p, l, 98);
  out("%s ", strstr(l, " (deleted)") ? "deleted" : "?");
  int g = open(p, O_RDONLY);
  char b[9];
  res("reopen", read(g, b, 9));
  gone();
}

static void writev_limits(void) {
  in_folder();
  int f = make("f");
  struct iovec v[1025];
  for (int i = 0; i < 1025; i++) v[i] = (struct iovec){"x", 1};
  ok("1025", writev(f, v, 1025));
  res("1024", writev(f, v, 1024));
  res("0", writev(f, v, 0));
  res("fault", write(f, (void *)8, 4));
  gone();
}

static void disk_full_device(void) {
  res("full", write(open("/dev/full", O_WRONLY), "x", 1));
  char b[4];
  res("zero", read(open("/dev/zero", O_RDONLY), b, 4));
  res("null", read(open("/dev/null", O_RDONLY), b, 4));
}

static void in_proc(void) {
  FILE *f = fopen("/proc/self/status", "r");
  char l[999];
  int n = 0;
  while (fgets(l, 999, f))
    if (!strncmp(l, "SigCgt", 6) || !strncmp(l, "Threads", 7) || !strncmp(l, "FDSize", 6) ||
        !strncmp(l, "VmPeak", 6) || !strncmp(l, "Cpus_allowed_list", 17))
      n++;
  out("fields=%d ", n);
  int fd = open("/proc/self/mounts", O_RDONLY);
  out("mounts=%d ", read(fd, l, 999) > 0);
  fd = open("/proc/self/mountinfo", O_RDONLY);
  out("mountinfo=%d ", read(fd, l, 999) > 0);
  fd = open("/proc/self/smaps", O_RDONLY);
  out("smaps=%d ", read(fd, l, 999) > 0);
  fd = open("/proc/sys/net/core/somaxconn", O_RDONLY);
  ok("somaxconn", fd);
  fd = open("/proc/self/cmdline", O_RDONLY);
  out("cmdline=%d ", read(fd, l, 999) > 0);
  fd = open("/proc/self/oom_score_adj", O_RDWR);
  ok("oom", fd);
}

static void limits(void) {
  long n = sysconf(_SC_OPEN_MAX);
  out("open>=1024=%d ", n >= 1024);
  struct {
    long a, b;
  } r = {10, 10};
  syscall(SYS_setrlimit, 7, &r);
  int f = -1, i;
  for (i = 0; i < 20 && (f = socket(AF_INET, SOCK_STREAM, 0)) >= 0; i++)
    ;
  ok("socket", f);
  ok("pipe", pipe((int[2]){0}));
  ok("accept", accept4(900, 0, 0, 0));
}

static void cloexec(void) {
  int p[2];
  pipe2(p, O_CLOEXEC);
  out("cloexec=%d ", fcntl(p[0], F_GETFD));
  int d = dup(p[0]);
  out("dup=%d ", fcntl(d, F_GETFD));
  ok("dup2", dup2(900, 5));
  ok("dup3 same", dup3(p[0], p[0], 0));
  out("flags=%x ", fcntl(p[1], F_GETFL) & (O_ACCMODE | O_NONBLOCK));
}

static void exec_and_signals(void) {
  signal(SIGUSR1, SIG_IGN);
  on(SIGUSR2, 0);
  block(SIGHUP);
  pid_t p = fork();
  if (!p) {
    execlp("sh", "sh", "-c",
           "grep -E 'SigIgn|SigBlk' /proc/self/status | tr '\\n' ' ' > sig.txt; kill -USR2 $$; exit 3", NULL);
  }
  int s;
  waitpid(p, &s, 0);
  out("sig=%d code=%d ", WIFSIGNALED(s) ? WTERMSIG(s) : 0, WIFEXITED(s) ? WEXITSTATUS(s) : 0);
  unlink("sig.txt");
}

static void core_of_threads(void) {
  out("cpus=%s ", sysconf(_SC_NPROCESSORS_ONLN) >= 1 ? "some" : "0");
}

static void executed_when_written(void) {
  int from = open("/bin/true", O_RDONLY), to = open("program", O_CREAT | O_WRONLY | O_TRUNC, 0700), status;
  struct stat about;
  fstat(from, &about);
  for (off_t at = 0; at < about.st_size;) sendfile(to, from, &at, about.st_size);
  for (int i = 0; i < 2; i++) {
    if (!fork()) {
      execl("./program", "program", NULL);
      _exit(errno);
    }
    wait(&status);
    out("%s=%s ", i ? "closed" : "open", WEXITSTATUS(status) == ETXTBSY ? "ETXTBSY" : "ok");
    close(to);
  }
  unlink("program");
}

static void time_at_the_end_of_memory(void) {
  char *memory = mmap(0, 8192, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  munmap(memory + 4096, 4096);
  close(open("touched", O_RDWR | O_CREAT, 0644));
#ifdef SYS_utime
  ok("utime", syscall(SYS_utime, "touched", memory + 4096 - 16));
#else
  ok("utime", syscall(SYS_utimensat, AT_FDCWD, "touched", memory + 4096 - 32, 0));
#endif
  unlink("touched");
}

static int entries_of(int folder, int once) {
  char entries[64];
  int count = 0, length;
  while ((length = syscall(SYS_getdents64, folder, entries, sizeof entries)) > 0) {
    for (int at = 0; at < length; at += *(unsigned short *)(entries + at + 16)) count++;
    if (once) break;
  }
  return length < 0 ? -1 : count;
}

static void folder_read_in_part(void) {
  char name[32];
  mkdir("names", 0755);
  for (int i = 0; i < 9; i++) {
    sprintf(name, "names/a-long-name-%d", i);
    close(open(name, O_RDWR | O_CREAT, 0644));
  }
  int folder = open("names", O_RDONLY), first = entries_of(folder, 1);
  out("all=%d ", first + entries_of(dup(folder), 0));
  out("more=%d ", entries_of(folder, 0));
  lseek(folder, 0, SEEK_SET);
  out("again=%d ", entries_of(folder, 0));
  lseek(folder, 0, SEEK_SET);
  entries_of(folder, 1);
  close(folder);
  int file = open("names/a-long-name-0", O_RDONLY);
  out("same=%d ", file == folder);
  ok("file", entries_of(file, 0));
  system("rm -r names");
}

static void created_read_only(void) {
  unlink("sealed");
  int f = open("sealed", O_CREAT | O_EXCL | O_WRONLY, 0444);
  res("write", write(f, "abc", 3));
  chmod("sealed", 0);
  res("write", write(f, "def", 3));
  struct stat s;
  fstat(f, &s);
  out("size=%ld mode=%o ", (long)s.st_size, s.st_mode);
  unlink("sealed");
}

static void emptied_on_open(void) {
  mkdir("hollow", 0700);
  ok("folder", open("hollow", O_TRUNC));
  rmdir("hollow");
  struct stat a, b;
  int f = open("hollow", O_CREAT | O_WRONLY, 0600);
  fstat(f, &a);
  ms(20);
  ok("file", open("hollow", O_TRUNC | O_WRONLY));
  fstat(f, &b);
  out("newer=%d ", b.st_mtim.tv_nsec != a.st_mtim.tv_nsec);
  f = open("hollow", O_WRONLY | O_RDWR);
  res("neither", write(f, "x", 1));
  unlink("hollow");
}

static void names_of_links(void) {
  struct stat s;
  close(open("target", O_CREAT | O_WRONLY, 0600));
  symlink("target", "arrow");
  unlink("arrow");
  stat("target", &s);
  out("names=%ld ", (long)s.st_nlink);
  unlink("target");
}

static void back_in_a_folder(void) {
  mkdir("shelf", 0700);
  for (char name[] = "shelf/a"; name[6] < 'k'; name[6]++) close(open(name, O_CREAT | O_WRONLY, 0600));
  DIR *d = opendir("shelf");
  for (int i = 0; i < 5; i++) readdir(d);
  long place = telldir(d);
  char next[99];
  strcpy(next, readdir(d)->d_name);
  int rest = 0;
  while (readdir(d)) rest++;
  seekdir(d, place);
  out("rest=%d same=%d ", rest, !strcmp(next, readdir(d)->d_name));
  rewinddir(d);
  for (rest = 0; readdir(d);) rest++;
  out("all=%d ", rest);
#ifndef SYS_getdents
#define SYS_getdents SYS_getdents64
#endif
  char old[4096];
  int f = open("shelf", O_RDONLY);
  ok("old", syscall(SYS_getdents, f, old, sizeof old));
  res("end", syscall(SYS_getdents, f, old, sizeof old));
  system("rm -r shelf");
}

static void entries_before_a_bad_address(void) {
  system("mkdir list && touch list/a list/b list/c");
  char *memory = mmap(0, 8192, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  munmap(memory + 4096, 4096);
  int f = open("list", O_RDONLY);
  res("none", syscall(SYS_getdents64, f, memory + 4096, 999));
  res("two", syscall(SYS_getdents64, f, memory + 4096 - 56, 999));
  res("rest", syscall(SYS_getdents64, f, memory, 999));
  system("rm -r list");
}

static void paths_after_fchdir(void) {
  system("mkdir inner && touch inner/only-here");
  struct stat s;
  int outer = open(".", O_RDONLY), inner = open("inner", O_RDONLY);
  res("before", stat("only-here", &s));
  fchdir(inner);
  res("after", stat("only-here", &s));
  fchdir(outer);
  system("rm -r inner");
}

static void watched_changes(void) {
  int w = inotify_init1(IN_NONBLOCK), f = open("seen", O_CREAT | O_RDWR, 0600);
  inotify_add_watch(w, "seen", IN_ALL_EVENTS);
  struct timespec t[2] = {{1, 0}, {0, UTIME_OMIT}};
  char b[4096];
  ok("write", write(f, "", 0));
  res("none", read(w, b, sizeof b));
  fchmod(f, 0400);
  futimens(f, t);
  posix_fallocate(f, 0, 9);
  unlink("seen");
  close(f);
  long n = read(w, b, sizeof b);
  for (long at = 0; at < n; at += 16 + ((struct inotify_event *)(b + at))->len)
    out("%x ", ((struct inotify_event *)(b + at))->mask);
  ok("mask", inotify_add_watch(w, ".", 0));
  ok("folder", inotify_add_watch(w, "/etc/passwd", IN_OPEN | IN_ONLYDIR));
  ok("closed", inotify_add_watch(900, ".", IN_OPEN));
}

static void names_that_end_with_dots(void) {
  char here[999], whole[1100];
  mkdir("room", 0700);
  mkdir("room/box", 0700);
  sprintf(whole, "%s/room/box/.", getcwd(here, sizeof here));
  ok("rmdir", rmdir("room/box/."));
  ok("whole", rmdir(whole));
  ok("unlink", unlink(whole));
  ok("rename", rename(whole, "moved"));
  ok("made", mkdir("room/new/.", 0700));
  ok("there", access("room/box/./", F_OK));
  ok("again", rmdir("room/box/"));
  ok("above", rmdir("./room"));
}

static void proc_of_itself(void) {
  char a[99] = "", b[99] = "";
  res("self", readlink("/proc/self", a, 98) > 0);
  out("mine=%d ", atoi(a) == getpid());
  for (char *name = a; name; name = name == a ? b : 0) {
    int f = open("/proc/sys/kernel/random/uuid", O_RDONLY);
    name[read(f, name, 98)] = 0;
  }
  out("unique=%d version=%c ", !!strcmp(a, b), a[14]);
}

static const Behaviour BEHAVIOURS[] = {T(modified_later),
                                       T(time_at_the_end_of_memory),
                                       T(folder_read_in_part),
                                       T(touched),
                                       T(rename_rules),
                                       T(file_errors),
                                       T(link_to_itself),
                                       T(open_below_a_file),
                                       T(create_below_a_file),
                                       T(mkdir_below_a_file),
                                       T(unlink_below_a_file),
                                       T(rename_to_below_a_file),
                                       T(fsync_of_closed),
                                       T(fsync_of_pipe),
                                       T(write_to_closed),
                                       T(access_modes),
                                       T(append),
                                       T(holes),
                                       T(shared_position),
                                       T(locks_go_on_close),
                                       T(inotify_tells),
                                       T(folder_of_removed),
                                       T(unlinked_file),
                                       T(writev_limits),
                                       T(disk_full_device),
                                       T(in_proc),
                                       T(limits),
                                       T(cloexec),
                                       T(exec_and_signals),
                                       T(core_of_threads),
                                       T(executed_when_written),
                                       T(created_read_only),
                                       T(emptied_on_open),
                                       T(names_of_links),
                                       T(back_in_a_folder),
                                       T(entries_before_a_bad_address),
                                       T(paths_after_fchdir),
                                       T(watched_changes),
                                       T(names_that_end_with_dots),
                                       T(proc_of_itself),
                                       {0}};

int main(int count, char **arguments) {
  return run_behaviours(BEHAVIOURS, count, arguments);
}
