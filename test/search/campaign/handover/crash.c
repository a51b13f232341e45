// Prints a random word, and crashes in the way that its argument names.
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

char *volatile nothing;
void (*volatile callback)(void);

void store(void) { *nothing = 1; }
int measure(void) { return strlen(nothing); }
void notify(void) { callback(); }
void check(void) { abort(); }
void verify(void) { abort(); }
void guarded(void) { *nothing = 2; }
void leaf(void) { volatile char bytes[200] = {0}; }
void recurse(void) { leaf(); recurse(); }
void on_fault(int number) { abort(); }

int main(int count, char **args) {
  unsigned char word[5] = {0};
  getrandom(word, 4, 0);
  for (int i = 0; i < 4; i++) word[i] = 'a' + word[i] % 26;
  dprintf(1, "ERROR: survived %s\nserving\nstored %s\n", word, word);
  usleep(300000);
  if (!strcmp(args[1], "store")) store();
  if (!strcmp(args[1], "measure")) measure();
  if (!strcmp(args[1], "notify")) notify();
  if (!strcmp(args[1], "check")) check();
  if (!strcmp(args[1], "verify")) verify();
  if (!strcmp(args[1], "recurse")) recurse();
  if (!strcmp(args[1], "guarded")) signal(SIGSEGV, on_fault), guarded();
  dprintf(2, "FATAL: no checkpoint\n");
  abort();
}
