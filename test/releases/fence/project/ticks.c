// Reads the cycle counter 5,000 times and exits. It has no C library, so that its system calls are the same on every machine.
void _start(void) {
#if defined(__x86_64__)
  for (int i = 0; i < 5000; i++) __asm__ volatile("rdtsc" ::: "rax", "rdx");
  __asm__ volatile("syscall" ::"a"(231), "D"(0));
#else
  for (int i = 0; i < 5000; i++) __asm__ volatile("mrs x0, cntvct_el0" ::: "x0");
  __asm__ volatile("mov x0, #0\nmov x8, #94\nsvc 0");
#endif
}
