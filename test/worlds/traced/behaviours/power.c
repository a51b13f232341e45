// What a program was promised to be safe, before the power goes ("write") and after ("read").
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>
static void syncdir(void) {
  int d = open(".", O_RDONLY);
  fsync(d);
  close(d);
}
static const char *NAMES[] = {"fsync",
                              "o_sync",
                              "o_dsync",
                              "o_dsync_set_by_reopen",
                              "rwf_dsync",
                              "msync",
                              "tmpfile_then_link",
                              "fsync_by_other_process",
                              "fsync_of_copy_renamed",
                              "fdatasync_appended",
                              "unsynced",
                              0};
int main(int c, char **v) {
  if (c > 1 && !strcmp(v[1], "read")) {
    for (const char **n = NAMES; *n; n++) {
      char b[99] = {0};
      int f = open(*n, O_RDONLY);
      long r = f < 0 ? -1 : read(f, b, 98);
      printf("%s: %s\n", *n, f < 0 ? "no file" : r == 0 ? "empty" : b);
    }
    puts("END");
    return 0;
  }
  // All files and their names are safe first; then each gets its content.
  for (const char **n = NAMES; *n; n++)
    if (strcmp(*n, "tmpfile_then_link")) {
      int f = open(*n, O_CREAT | O_RDWR, 0644);
      fsync(f);
      close(f);
    }
  syncdir();
  int f = open("unsynced", O_WRONLY);
  write(f, "kept", 4);
  f = open("fsync", O_WRONLY);
  write(f, "kept", 4);
  fsync(f);
  f = open("o_sync", O_WRONLY | O_SYNC);
  write(f, "kept", 4);
  f = open("o_dsync", O_WRONLY | O_DSYNC);
  write(f, "kept", 4);
  f = open("o_dsync_set_by_reopen", O_WRONLY | O_DSYNC);
  pwrite(f, "kept", 4, 0);
  f = open("rwf_dsync", O_WRONLY);
  struct iovec i = {"kept", 4};
  if (pwritev2(f, &i, 1, 0, RWF_DSYNC) < 0) {
    write(f, "kept", 4);
    fdatasync(f);
  }
  f = open("msync", O_RDWR);
  ftruncate(f, 4096);
  fsync(f);
  char *m = mmap(0, 4096, 3, MAP_SHARED, f, 0);
  memcpy(m, "kept", 4);
  msync(m, 4096, MS_SYNC);
  f = open(".", O_TMPFILE | O_RDWR, 0644);
  write(f, "kept", 4);
  fsync(f);
  char p[99];
  sprintf(p, "/proc/self/fd/%d", f);
  linkat(AT_FDCWD, p, AT_FDCWD, "tmpfile_then_link", AT_SYMLINK_FOLLOW);
  syncdir();
  f = open("fsync_by_other_process", O_WRONLY);
  write(f, "kept", 4);
  if (!fork()) {
    int g = open("fsync_by_other_process", O_RDONLY);
    fsync(g);
    _exit(0);
  }
  sleep(1);
  f = open("new", O_CREAT | O_WRONLY, 0644);
  write(f, "kept", 4);
  fsync(f);
  rename("new", "fsync_of_copy_renamed");
  syncdir();
  f = open("fdatasync_appended", O_WRONLY | O_APPEND);
  write(f, "kept", 4);
  fdatasync(f);
  puts("DONE");
  fflush(stdout);
  pause();
}
