// Makes fsync and fdatasync do nothing for files whose path matches GLOB.
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static int sync_unless_matched(long call, int fd) {
  char link[32], path[4096];
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t length = readlink(link, path, sizeof path - 1);
  // Otherwise the mutant would silently be the original.
  if (length < 0) abort();
  path[length] = 0;
  return fnmatch(GLOB, path, 0) == 0 ? 0 : syscall(call, fd);
}

int fsync(int fd) { return sync_unless_matched(SYS_fsync, fd); }
int fdatasync(int fd) { return sync_unless_matched(SYS_fdatasync, fd); }

// Names of the same lengths, for a library whose imports were renamed.
int msynk(int fd) { return sync_unless_matched(SYS_fsync, fd); }
int mdatasynk(int fd) { return sync_unless_matched(SYS_fdatasync, fd); }
