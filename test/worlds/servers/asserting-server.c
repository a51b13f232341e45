// Syncs a file for each connection. The first argument selects the reaction to a disk error or to SIGTERM.
#include <assert.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#define MODE(name) (strcmp(argv[1], name) == 0)

static int file, outcome;

static void *work(void *unused) {
  static char block[8192];
  outcome = write(file, block, sizeof block) != sizeof block || fsync(file) != 0;
  return unused;
}

int main(int argc, char **argv) {
  if (MODE("hangs")) signal(SIGTERM, SIG_IGN);
  chdir(argv[2]);
  file = open("journal", O_WRONLY | O_CREAT | O_APPEND, 0600);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
  int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1, rc = 0;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  bind(listener, (struct sockaddr *)&address, sizeof address);
  listen(listener, 64);
  for (char byte;;) {
    int client = accept(listener, NULL, NULL);
    read(client, &byte, 1);
    int pending = rc;
    if (MODE("stored")) assert(rc == 0);
    if (MODE("later")) assert(pending == 0);
    if (MODE("handed")) {
      pthread_t worker;
      pthread_create(&worker, NULL, work, NULL);
      pthread_join(worker, NULL);
    } else work(NULL);
    rc = outcome;
    if (MODE("unusual")) assert(outcome == 0);
    if (!MODE("later") && !MODE("stored")) assert(rc == 0);
    send(client, ".", 1, MSG_NOSIGNAL);
    close(client);
  }
}
