// Kernel AIO: io_setup(2), io_submit(2), io_getevents(2), io_cancel(2) and io_destroy(2).
#include "behaviours.h"
#include <linux/aio_abi.h>
#include <sys/timerfd.h>

static aio_context_t context;
static struct io_event events[4];

static int start(int flags) {
  syscall(SYS_io_setup, 8, &context);
  int fd = open("aio.data", O_CREAT | O_TRUNC | flags, 0600);
  unlink("aio.data");
  return fd;
}
static struct iocb request(int opcode, int fd, const void *buffer, long length, long offset) {
  return (struct iocb){.aio_lio_opcode = opcode, .aio_fildes = fd, .aio_buf = (long)buffer, .aio_nbytes = length, .aio_offset = offset};
}
static long submit(struct iocb *block) {
  return syscall(SYS_io_submit, context, 1, &block);
}
static long fetch(long min, long max, int millis) {
  struct timespec timeout = {millis / 1000, millis % 1000 * 1000000L};
  return syscall(SYS_io_getevents, context, min, max, events, millis < 0 ? 0 : &timeout);
}
// Prints the error of the submission, or the result of the request.
static void perform(const char *what, struct iocb block) {
  if (submit(&block) < 0) return res(what, -1);
  fetch(1, 1, -1);
  if (events[0].res < 0) out("%s=later:%s ", what, strerrorname_np(-events[0].res));
  else res(what, events[0].res);
}

static void contexts(void) {
  aio_context_t used = 1;
  res("none", syscall(SYS_io_setup, 0, &context));
  res("used", syscall(SYS_io_setup, 1, &used));
  res("address", syscall(SYS_io_setup, 1, 8));
  res("setup", syscall(SYS_io_setup, 1, &context));
  out("readable=%d ", ((volatile int *)context)[7] >= 0);
  res("empty", fetch(0, 1, -1));
  res("range", fetch(2, 1, 0));
  if (!fork()) _exit(fetch(0, 1, 0) < 0 ? errno : 0);
  int status;
  wait(&status);
  out("child=%s ", strerrorname_np(WEXITSTATUS(status)));
  res("destroy", syscall(SYS_io_destroy, context));
  res("again", syscall(SYS_io_destroy, context));
  res("fetch", fetch(0, 1, 0));
}

static void transfers(void) {
  int fd = start(O_RDWR);
  char text[16] = "", head[4] = "", tail[8] = "";
  struct iovec from[] = {{"wo", 2}, {"rld", 3}}, into[] = {{head, 3}, {tail, 7}};
  perform("write", request(IOCB_CMD_PWRITE, fd, "hello", 5, 0));
  perform("writev", request(IOCB_CMD_PWRITEV, fd, from, 2, 5));
  perform("read", request(IOCB_CMD_PREAD, fd, text, 15, 1));
  perform("readv", request(IOCB_CMD_PREADV, fd, into, 2, 0));
  perform("end", request(IOCB_CMD_PREAD, fd, text, 15, 99));
  struct iocb append = request(IOCB_CMD_PWRITE, fd, "!", 1, 0);
  append.aio_rw_flags = RWF_APPEND | RWF_DSYNC;
  perform("append", append);
  perform("fsync", request(IOCB_CMD_FSYNC, fd, 0, 0, 0));
  perform("fdsync", request(IOCB_CMD_FDSYNC, fd, 0, 0, 0));
  perform("directory", request(IOCB_CMD_FSYNC, open(".", O_RDONLY), 0, 0, 0));
  out("%s %s %s ", text, head, tail);
  res("position", lseek(fd, 0, SEEK_CUR));
  res("size", lseek(fd, 0, SEEK_END));
}

static void invalid_requests(void) {
  int fd = start(O_WRONLY);
  char byte;
  perform("closed", request(IOCB_CMD_PWRITE, 99, "x", 1, 0));
  perform("mode", request(IOCB_CMD_PREAD, fd, &byte, 1, 0));
  perform("opcode", request(77, fd, "x", 1, 0));
  perform("offset", request(IOCB_CMD_PWRITE, fd, "x", 1, -2));
  perform("buffer", request(IOCB_CMD_PWRITE, fd, (void *)8, 1, 0));
  perform("sync", request(IOCB_CMD_FSYNC, fd, 0, 1, 0));
  struct iocb good = request(IOCB_CMD_PWRITE, fd, "x", 1, 0), bad = good, *both[] = {&good, &bad};
  bad.aio_rw_flags = 1 << 20;
  perform("flags", bad);
  res("partial", syscall(SYS_io_submit, context, 2, both));
  res("pointer", submit((void *)8));
  res("nothing", syscall(SYS_io_submit, context, 0, 0));
}

static void completion_counter(void) {
  int fd = start(O_RDWR | O_DSYNC), counter = eventfd(0, 0);
  struct iocb block = request(IOCB_CMD_PWRITE, fd, "x", 1, 0);
  block.aio_data = 0xfedcba9876543210;
  block.aio_flags = IOCB_FLAG_RESFD;
  block.aio_resfd = fd;
  res("file", submit(&block));
  block.aio_resfd = counter;
  res("submit", submit(&block));
  close(fd);
  eventfd_t count;
  eventfd_read(counter, &count);
  res("count", count);
  res("fetch", fetch(1, 4, 0));
  out("data=%llx same=%d result=%lld ", events[0].data, events[0].obj == (long)&block, events[0].res);
}

static void waits_for_events(void) {
  struct iocb block = request(IOCB_CMD_FSYNC, start(O_RDWR), 0, 0, 0);
  double began = now();
  res("timeout", fetch(1, 1, 50));
  out("waited=%d ", now() - began >= 0.05);
  on(SIGUSR1, SA_RESTART);
  later(SIGUSR1, 200);
  res("signal", fetch(1, 1, -1));
  submit(&block);
  submit(&block);
  res("two", fetch(2, 4, -1));
  submit(&block);
  res("destroy", syscall(SYS_io_destroy, context));
}

static void polls(void) {
  int ends[2];
  start(O_RDWR);
  pipe(ends);
  struct iocb block = request(IOCB_CMD_POLL, ends[0], (void *)POLLIN, 0, 0);
  submit(&block);
  res("early", fetch(1, 1, 10));
  res("cancel", syscall(SYS_io_cancel, context, &block, events));
  res("cancelled", fetch(1, 1, -1));
  res("again", syscall(SYS_io_cancel, context, &block, events));
  submit(&block);
  write(ends[1], "x", 1);
  res("ready", fetch(1, 1, -1));
  res("readable", events[0].res & POLLIN);
}

// The context's ID is the address of its ring. The number of slots depends on the number of CPUs.
struct ring {
  unsigned id, slots, head, tail, magic, compatible, incompatible, header_length;
  struct io_event events[];
};

static void ring_header(void) {
  struct iocb block = request(IOCB_CMD_PWRITE, start(O_RDWR), "xy", 2, 0);
  volatile struct ring *ring = (void *)context;
  out("id=%u magic=%x features=%u,%u length=%u ", ring->id, ring->magic, ring->compatible, ring->incompatible, ring->header_length);
  out("pages=%d ", (ring->slots + 1) % 128 == 0);
  submit(&block);
  submit(&block);
  out("submitted=%u,%u ", ring->head, ring->tail);
  fetch(1, 1, 0);
  out("fetched=%u,%u ", ring->head, ring->tail);
  aio_context_t second = 0, third = 0;
  syscall(SYS_io_setup, 1, &second);
  syscall(SYS_io_destroy, context);
  syscall(SYS_io_setup, 1, &third);
  out("ids=%u,%u ", ((struct ring *)second)->id, ((struct ring *)third)->id);
}

// Alternates between reaping in user space and io_getevents(2), until the ring has wrapped around.
static void reaps_from_ring(void) {
  struct iocb block = request(IOCB_CMD_PWRITE, start(O_RDWR), "xy", 2, 0);
  volatile struct ring *ring = (void *)context;
  int wrong = 0;
  for (unsigned i = 0; i < ring->slots + 9; i++) {
    block.aio_data = i;
    wrong += submit(&block) != 1;
    if (i % 5 == 0) fetch(1, 1, 0);
    else {
      events[0] = ring->events[ring->head];
      ring->head = (ring->head + 1) % ring->slots;
    }
    wrong += events[0].data != i || events[0].res != 2 || events[0].obj != (long)&block;
  }
  out("wrong=%d head=%u tail=%u ", wrong, ring->head, ring->tail);
  res("left", fetch(0, 4, 0));
  while (submit(&block) == 1) {}
  res("full", submit(&block));
  ring->head = ring->tail;
  res("reaped", submit(&block));
}

// Seastar spins on the header until the poll of a timer completes.
static void spins_on_ring(void) {
  start(O_RDWR);
  volatile struct ring *ring = (void *)context;
  int timer = timerfd_create(CLOCK_MONOTONIC, 0);
  struct iocb block = request(IOCB_CMD_POLL, timer, (void *)POLLIN, 0, 0);
  timerfd_settime(timer, 0, &(struct itimerspec){.it_value.tv_nsec = 500000}, 0);
  submit(&block);
  while (ring->head == ring->tail) {}
  out("tail=%u readable=%lld ", ring->tail, ring->events[0].res & POLLIN);
}

static const Behaviour BEHAVIOURS[] = {T(contexts), T(transfers), T(invalid_requests), T(completion_counter), T(waits_for_events), T(polls),
                                      T(ring_header), T(reaps_from_ring), T(spins_on_ring), {0}};

int main(int count, char **arguments) {
  return run_behaviours(BEHAVIOURS, count, arguments);
}
