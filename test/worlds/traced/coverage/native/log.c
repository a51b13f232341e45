// A comment at the end of a line says whether `serve(1)` runs it.
#include <stdio.h>
#include <string.h>

static volatile int state;

static inline void append(int entry) {
  printf("append %d\n", entry); // ran
  if (entry > 100)
    perror("full"); // never
  fflush(stdout); // ran
}

static inline void repair(int entry) {
  printf("repair %d\n", entry); // never
  state = entry;
  fflush(stderr); // never
}

// The optimizer computes the only call that runs, and keeps a copy that never runs.
int quorum(int nodes) {
  if (nodes < 1) return 0;
  return nodes / 2 + 1;
}

// It has a jump table.
__attribute__((noinline)) void handle(int request) {
  switch (request) {
  case 0: puts("get"); break; // never
  case 1: state = 7; break; // ran
  case 2: state += 3; break; // never
  case 3: state ^= 5; break; // ran
  case 4: state *= 9; break; // never
  case 5: state |= 64; break; // never
  }
}

// The data decodes as instructions, so only the control flow shows that it is data.
__attribute__((noinline)) int is_intact(void) {
  const char *data = "PPPPPPPPPPPPPPPPPPPP\xc3PPP";
  const char *copy = data;
#ifdef __x86_64__
  __asm__("jmp 2f; nop; 1: .fill 20, 1, 0x50; .byte 0xc3, 0x50, 0x50, 0x50; 2: lea 1b(%%rip), %0" : "=r"(copy));
#endif
  return memcmp(copy, data, 24) == 0;
}

void compact(void) {
  puts("compact"); // never
  state = 0;
  fflush(stdin); // never
}

int serve(int count) {
  append(count + quorum(3));
  if (count > 5) repair(count);
  handle(count);
  handle(count + 2);
  return !is_intact();
}
