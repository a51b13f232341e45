// Prints what a program sees of each source of chance, a line for each: "name: what was seen".
// chance.test.ts runs it with all of them closed, and with one left open.
#define _GNU_SOURCE
#include <alloca.h>
#include <dirent.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/time.h>
#include <sys/utsname.h>
#include <sys/vfs.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static void bytes(const char *name, const unsigned char *seen) {
  printf("%s: ", name);
  for (int i = 0; i < 16; i++) printf("%02x", seen[i]);
  printf("\n");
}

static void line(const char *path) {
  char text[256] = "";
  FILE *file = fopen(path, "r");
  if (file && fgets(text, sizeof text, file)) text[strcspn(text, "\n")] = 0;
  if (file) fclose(file);
  printf("%s: %s\n", path, text);
}

static void time_of(const char *name, struct timespec time) {
  printf("%s: %ld.%09ld\n", name, time.tv_sec, time.tv_nsec);
}

static void clocks(void) {
  struct timespec time;
  struct rusage usage;
  clock_gettime(CLOCK_REALTIME, &time);
  time_of("memory clock", time);
  syscall(SYS_clock_gettime, CLOCK_REALTIME, &time);
  time_of("clock", time);
  clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time);
  time_of("processor time", time);
  getrusage(RUSAGE_SELF, &usage);
  printf("usage: %ld %ld\n", usage.ru_minflt, usage.ru_maxrss);
}

#ifdef __aarch64__
static void processor(void) {
  unsigned long ticks, frequency, drawn = 0;
  // Programs may ask for the counter, and don't get it.
  prctl(PR_SET_TSC, PR_TSC_ENABLE);
  __asm__ volatile("mrs %0, cntvct_el0; mrs %1, cntfrq_el0" : "=r"(ticks), "=r"(frequency));
  printf("ticks: %lu\nmore ticks: %f\n", ticks, 1e9 * ticks / frequency);
  if (getauxval(AT_HWCAP2) & HWCAP2_RNG) __asm__ volatile("0: mrs %0, s3_3_c2_c4_0; b.eq 0b" : "=r"(drawn) : : "cc");
  printf("drawn: %lx\n", drawn);
  __asm__ volatile("mov x17, 8; mov x16, 0; hint 8; mov %0, x17" : "=r"(drawn) : : "x16", "x17");  // pacia1716
  printf("signed: %lx\n", drawn);
}
#else
#include <immintrin.h>

__attribute__((target("rdrnd"))) static void processor(void) {
  unsigned low, high, core;
  unsigned long long drawn;
  // Programs may ask for the counter, and don't get it.
  prctl(PR_SET_TSC, PR_TSC_ENABLE);
  printf("ticks: %llu\n", __rdtsc());
  __asm__ volatile("rdtscp" : "=a"(low), "=d"(high), "=c"(core));
  printf("more ticks: %u %u\n", low, core);
  while (!_rdrand64_step(&drawn))
    ;
  printf("drawn: %llx\n", drawn);
}
#endif

static void chance(void) {
  unsigned char drawn[16];
  int file = open("/dev/urandom", O_RDONLY);
  read(file, drawn, sizeof drawn);
  close(file);
  bytes("urandom", drawn);
  syscall(SYS_getrandom, drawn, sizeof drawn, 0);
  bytes("getrandom", drawn);
  bytes("AT_RANDOM", (void *)getauxval(AT_RANDOM));
}

// Bytes that nobody has written here: what ran before has left them.
static void leftovers(void) {
  unsigned char *stack = alloca(8192);
  unsigned long sum = 0;
  __asm__ volatile("" : : "r"(stack) : "memory");
  for (int i = 0; i < 8192; i++) sum = sum * 31 + stack[i];
  printf("leftovers: %lx\n", sum);
}

static void addresses(void) {
  int here;
  printf("addresses: %p %p %p %p %lx\n", addresses, &here, malloc(100), malloc(1 << 20),
         getauxval(AT_SYSINFO_EHDR));
}

static void numbers(void) {
  printf("process: %d\n", getpid());
  printf("thread: %ld\n", syscall(SYS_gettid));
}

static char order[256];
static int turns;

static void *take_turns(void *name) {
  for (int i = 0; i < 40; i++) {
    order[turns++] = *(char *)name;
    syscall(SYS_getppid);
  }
  return NULL;
}

static void threads(void) {
  pthread_t all[3];
  for (int i = 0; i < 3; i++) pthread_create(&all[i], NULL, take_turns, "abc" + i);
  for (int i = 0; i < 3; i++) pthread_join(all[i], NULL);
  printf("threads: %s\n", order);
}

static volatile sig_atomic_t rings;
static void ring(int number) {
  rings++;
}

static void signals(void) {
  int calls = 0;
  signal(SIGALRM, ring);
  setitimer(ITIMER_REAL, &(struct itimerval){{0, 50}, {0, 50}}, NULL);
  printf("signals: after");
  for (int seen = 0; seen < 8; calls++) {
    syscall(SYS_getppid);
    if (rings > seen) printf(" %d", calls), seen = rings;
  }
  setitimer(ITIMER_REAL, &(struct itimerval){0}, NULL);
  printf(" calls\n");
}

static void files(void) {
  struct stat about;
  struct statfs disk;
  struct dirent *entry;
  char link[64] = "", path[64];
  int ends[2];
  DIR *folder = opendir("folder");
  close(open("new", O_CREAT | O_WRONLY, 0666));
  stat("new", &about);
  printf("inode: %lu\n", about.st_ino);
  time_of("modified", about.st_mtim);
  printf("owner: %d %o\n", about.st_uid, about.st_mode);
  pipe(ends);
  sprintf(path, "/proc/self/fd/%d", ends[0]);
  readlink(path, link, sizeof link - 1);
  printf("pipe: %s\n", link);
  statfs(".", &disk);
  printf("room: %lu of %lu\n", disk.f_bfree, disk.f_blocks);
  printf("folder:");
  while ((entry = readdir(folder))) printf(" %s", entry->d_name);
  printf("\n");
}

static void machine(void) {
  struct sysinfo info;
  struct utsname name;
  cpu_set_t cores;
  CPU_ZERO(&cores);
  sched_getaffinity(0, sizeof cores, &cores);
  printf("cores: %d, on %d\n", CPU_COUNT(&cores), sched_getcpu());
  sysinfo(&info);
  printf("sysinfo: up %ld, %lu free, load %lu\n", info.uptime, info.freeram, info.loads[0]);
  uname(&name);
  printf("host: %s\n", name.nodename);
  line("/proc/stat");
  line("/proc/uptime");
  line("/proc/self/stat");
  line("/proc/sys/kernel/random/uuid");
}

static void inheritance(void) {
  printf("file: %s\n", (char *)getauxval(AT_EXECFN));
  printf("environment:");
  for (char **variable = environ; *variable; variable++) printf(" %s", *variable);
  printf("\n");
}

int main(void) {
  leftovers();
  clocks();
  processor();
  chance();
  addresses();
  numbers();
  threads();
  signals();
  files();
  machine();
  inheritance();
  return 0;
}
