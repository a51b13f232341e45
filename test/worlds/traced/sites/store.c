// Counts in a file. With "in-place", every 25th update rewrites the file without a temporary copy. It does not start if the file is empty.
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

__attribute__((noinline)) int save(const char *path, int count) {
  int file = open(path, O_WRONLY | O_CREAT | O_TRUNC, 0644);
  int failed = file < 0 || write(file, &count, sizeof count) < 0 || fsync(file) < 0;
  if (failed && errno == EIO) printf("EIO\n");
  close(file);
  return failed;
}

__attribute__((noinline)) void replace(int count) {
  if (!save("count.tmp", count)) rename("count.tmp", "count");
  usleep(1);
}

__attribute__((noinline)) void compact(int count) {
  save("count", count);
  usleep(1);
}

void *tick(void *unused) {
  for (;;) {
    usleep(50000);
    printf("tick\n");
  }
}

int main(int argc, char **argv) {
  int count = 0, file = open("count", O_RDONLY);
  if (file >= 0 && read(file, &count, sizeof count) != sizeof count) return 1;
  pthread_t ticker;
  pthread_create(&ticker, NULL, tick, NULL);
  setlinebuf(stdout);
  for (;; usleep(10000))
    if (++count % 25 == 0 && !strcmp(argv[1], "in-place")) compact(count);
    else replace(count);
}
