// An echo server that keeps unsynced files mapped and open, and aborts if one is not as it left it.
#include <assert.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

static char text[1 << 16];

// Like a library that is unpacked and loaded: the first page is relocated, and the second stays that of the file.
static char *load(const char *path) {
  int fd = open(path, O_RDWR | O_CREAT | O_TRUNC, 0600);
  write(fd, memset(text, 'f', 8192), 8192);
  char *pages = mmap(0, 8192, PROT_READ | PROT_WRITE, MAP_PRIVATE, fd, 0);
  pages[0] = 'r';
  mprotect(pages, 8192, PROT_READ);
  close(fd);
  return pages;
}

static int is_mapped(const char *line_end) {
  FILE *maps = fopen("/proc/self/maps", "r");
  text[fread(text, 1, sizeof text - 1, maps)] = 0;
  fclose(maps);
  return strstr(text, line_end) != 0;
}

int main(void) {
  // The first start makes enough calls to be worth a snapshot.
  if (mkdir("started", 0700) == 0) {
    sync();
    for (int i = 0; i < 3000; i++) kill(getpid(), 0);
  }
  char *unlinked = load("/tmp/unlinked.so"), *named = load("/tmp/named.so");
  unlink("/tmp/unlinked.so");
  // Three descriptors in two processes share the offset of the log.
  int log = open("/tmp/log", O_WRONLY | O_CREAT | O_TRUNC, 0600), copy = dup(log), ping[2], pong[2];
  pipe(ping);
  pipe(pong);
  if (!fork())
    for (char byte; read(ping[0], &byte, 1) == 1; write(pong[1], &byte, 1)) write(log, &byte, 1);
  int server = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(80)};
  setsockopt(server, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (bind(server, (struct sockaddr *)&address, sizeof address) || listen(server, 64)) return 1;
  for (int requests = 1;; requests++) {
    int client = accept(server, 0, 0);
    assert(unlinked[0] == 'r' && unlinked[4096] == 'f' && named[0] == 'r' && named[4096] == 'f');
    assert(is_mapped("/named.so\n"));
    write(ping[1], "x", 1);
    read(pong[0], text, 1);
    assert(lseek(copy, 0, SEEK_CUR) == requests);
    sprintf(text, "/proc/self/fd/%d", copy);
    assert(readlink(text, text + 99, 99) == strlen("/tmp/log"));
    send(client, text, read(client, text, sizeof text), MSG_NOSIGNAL);
    close(client);
  }
}
