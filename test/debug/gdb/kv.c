// A register server with a thread per connection. Writes are corrupted from the seventh on, or crash the server if it has an argument.
#include <netinet/in.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

struct store { int writes, first_bad; char values[4096][16]; } store;
int crashes;
__thread int requests;
pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

void put(int key, int value) {
  if (++store.writes >= 7) {
    if (crashes) *(volatile int *)0 = value;
    if (!store.first_bad) store.first_bad = store.writes;
    value = -1;
  }
  snprintf(store.values[key], 16, "%d", value);
}

void *serve(void *argument) {
  int client = (long)argument, key, value, length;
  char line[64];
  while ((length = read(client, line, sizeof line - 1)) > 0) {
    line[length] = 0;
    requests++;
    pthread_mutex_lock(&lock);
    if (sscanf(line, "%d %d", &key, &value) == 2) put(key, value);
    length = sprintf(line, "%s\n", *store.values[key] ? store.values[key] : "null");
    pthread_mutex_unlock(&lock);
    write(client, line, length);
  }
  close(client);
  return NULL;
}

int main(int count, char **arguments) {
  crashes = count > 1;
  struct sockaddr_in address = {AF_INET, htons(7000)};
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(listener, (void *)&address, sizeof address) || listen(listener, 16)) return 1;
  for (pthread_t thread;; pthread_detach(thread))
    pthread_create(&thread, NULL, serve, (void *)(long)accept(listener, NULL, NULL));
}
