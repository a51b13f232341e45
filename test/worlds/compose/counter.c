// Responds to each connection on port 80 with the next number. It saves every Nth number in /count, N being its argument.
#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

int main(int argc, char **argv) {
  int every = atoi(argv[1]), count = 0, on = 1;
  FILE *saved = fopen("/count", "r");
  if (saved && fscanf(saved, "%d", &count) != 1) return 1;
  signal(SIGPIPE, SIG_IGN);
  int server = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(80)};
  setsockopt(server, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (bind(server, (struct sockaddr *)&address, sizeof address) || listen(server, 64)) return 1;
  for (;;) {
    int client = accept(server, NULL, NULL);
    if (++count % every == 0) {
      FILE *next = fopen("/count.next", "w");
      fprintf(next, "%d", count);
      fclose(next);
      rename("/count.next", "/count");
    }
    dprintf(client, "%d\n", count);
    close(client);
  }
}
