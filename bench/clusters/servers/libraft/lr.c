/* A small store on libraft. Usage: lr ADDRESS DIR [setting=value ...] [FOUNDER ...]
 * Requests and replies are lines on port 8080. Reads go through the log. */
#include <fcntl.h>
#include <raft.h>
#include <raft/uv.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#define LIMIT 20000
static struct { unsigned long long hash; long n; struct { long key, value; } at[LIMIT]; } state; /* A key of -1 marks an element of the set. */
static struct raft r;
static char result[LIMIT * 8];
struct client { uv_tcp_t tcp; int refs, used; char line[256]; };
struct request { union { struct raft_apply apply; struct raft_change change; struct raft_transfer transfer; }; struct client *client; };

static int apply(struct raft_fsm *fsm, const struct raft_buffer *buf, void **out) {
  char f; long key, a, b, i;
  sscanf(buf->base, "%c %ld %ld %ld", &f, &key, &a, &b);
  for (char *p = buf->base; *p; p++) state.hash = (state.hash ^ *p) * 1099511628211ull;
  printf("applied %llu %s hash %llx\n", r.last_applied + 1, (char *)buf->base, state.hash);
  for (i = 0; i < state.n && (key < 0 || state.at[i].key != key); i++) {}
  long old = i < state.n ? state.at[i].value : -1;
  char *end = stpcpy(result, "ok");
  if (f == 'r') sprintf(end, " %ld", old);
  else if (f == 's') for (i = 0; i < state.n; i++) end += sprintf(end, " %ld", state.at[i].value);
  else if (f == 'c' && old != a) strcpy(result, "no mismatch");
  else { state.at[i].key = key; state.at[i].value = f == 'c' ? b : a; if (i == state.n) state.n++; }
  *out = result;
  return 0;
}
static int snapshot(struct raft_fsm *fsm, struct raft_buffer *bufs[], unsigned *n) {
  *n = 1; *bufs = raft_malloc(sizeof **bufs);
  (*bufs)->len = 16 + 16 * state.n;
  (*bufs)->base = memcpy(raft_malloc((*bufs)->len), &state, (*bufs)->len);
  return 0;
}
static int restore(struct raft_fsm *fsm, struct raft_buffer *buf) {
  memcpy(&state, buf->base, buf->len); raft_free(buf->base);
  printf("restored a snapshot, hash %llx\n", state.hash);
  return 0;
}
static void release(struct client *c) { if (--c->refs == 0) free(c); }
static void closed(uv_handle_t *h) { release((struct client *)h); }
static void written(uv_write_t *w, int status) { free(w); }
static void reply(struct request *q, const char *kind, const char *text) {
  if (!uv_is_closing((uv_handle_t *)q->client)) {
    uv_write_t *w = malloc(sizeof *w + strlen(kind) + strlen(text) + 2);
    uv_buf_t buf = uv_buf_init((char *)(w + 1), sprintf((char *)(w + 1), "%s%s\n", kind, text));
    if (uv_write(w, (uv_stream_t *)q->client, &buf, 1, written)) free(w);
  }
  release(q->client); free(q);
}
static void applied(struct raft_apply *q, int status, void *out) { reply((void *)q, status ? "unknown " : "", status ? raft_strerror(status) : out); }
static void changed(struct raft_change *q, int status) { reply((void *)q, status ? "unknown " : "ok", status ? raft_strerror(status) : ""); }
static void transferred(struct raft_transfer *q) { reply((void *)q, "ok", ""); }
static void serve(struct client *c, char *line) {
  struct request *q = calloc(1, sizeof *q);
  char text[1024], address[64]; const char *leader; raft_id id; int rv;
  q->client = c; c->refs++;
  raft_leader(&r, &id, &leader);
  if (!strcmp(line, "status")) {
    char *end = text + sprintf(text, "%llu %d %s", r.id, raft_state(&r) == RAFT_LEADER, id ? leader : "-");
    for (unsigned i = 0; i < r.configuration.n; i++) end += sprintf(end, " %llu/%s/%d", r.configuration.servers[i].id, r.configuration.servers[i].address, r.configuration.servers[i].role == RAFT_VOTER);
    return reply(q, "ok ", text);
  }
  if (raft_state(&r) != RAFT_LEADER) return reply(q, id ? "moved " : "no ", id ? leader : "no-leader");
  if (sscanf(line, "join %llu %63s", &id, address) == 2) rv = raft_add(&r, &q->change, id, address, changed);
  else if (sscanf(line, "promote %llu", &id) == 1) rv = raft_assign(&r, &q->change, id, RAFT_VOTER, changed);
  else if (sscanf(line, "leave %llu", &id) == 1) rv = raft_remove(&r, &q->change, id, changed);
  else if (!strcmp(line, "transfer")) rv = raft_transfer(&r, &q->transfer, 0, transferred);
  else {
    struct raft_buffer buf = { .len = (strlen(line) + 8) & ~7 };
    buf.base = strcpy(raft_calloc(1, buf.len), line);
    if ((rv = raft_apply(&r, &q->apply, &buf, 1, applied)) == RAFT_NOTLEADER) raft_free(buf.base);
  }
  if (rv) reply(q, rv == RAFT_NOTLEADER || rv == RAFT_CANTCHANGE || rv == RAFT_BADID || rv == RAFT_BADROLE ? "no " : "unknown ", raft_strerror(rv));
}
static void allocate(uv_handle_t *h, size_t size, uv_buf_t *buf) { struct client *c = (void *)h; *buf = uv_buf_init(c->line + c->used, sizeof c->line - c->used); }
static void received(uv_stream_t *s, ssize_t n, const uv_buf_t *buf) {
  struct client *c = (void *)s;
  if (n < 0) return uv_close((uv_handle_t *)s, closed);
  if (n > 0 && c->line[(c->used += n) - 1] == '\n') { c->line[c->used - 1] = 0; c->used = 0; serve(c, c->line); }
}
static void accepted(uv_stream_t *listener, int status) {
  struct client *c = calloc(1, sizeof *c);
  c->refs = 1; uv_tcp_init(listener->loop, &c->tcp);
  if (uv_accept(listener, (void *)c) || uv_read_start((void *)c, allocate, received)) uv_close((void *)c, closed);
}
static void watch(uv_check_t *h) {
  static int was = RAFT_FOLLOWER; static raft_term term;
  if (r.state != was || (r.state == RAFT_LEADER && r.current_term != term))
    printf("became %s at term %llu, log %llu, stored %llu, commit %llu\n", (char *[]){ "unavailable", "follower", "candidate", "leader" }[r.state], r.current_term, raft_last_index(&r), r.last_stored, r.commit_index);
  was = r.state; term = r.current_term;
  if (r.state == RAFT_UNAVAILABLE) { printf("fatal: the library stopped: %s\n", raft_errmsg(&r)); exit(1); }
}
static void must(int rv, const char *what, const char *why) { if (rv) { printf("fatal: %s: %s\n", what, why); exit(1); } }
int main(int argc, char **argv) {
  static struct raft_io io; static struct raft_uv_transport transport;
  static struct raft_fsm fsm = { 1, NULL, apply, snapshot, restore };
  struct raft_configuration founders; raft_id id = 0; char self[64], address[64]; unsigned v;
  uv_loop_t *loop = uv_default_loop(); uv_tcp_t listener; uv_check_t check; struct sockaddr_in in;
  setvbuf(stdout, NULL, _IOLBF, 0); signal(SIGPIPE, SIG_IGN);
  sprintf(self, "%s:9000", argv[1]);
  raft_configuration_init(&founders);
  for (int i = 3; i < argc; i++) if (!strchr(argv[i], '=')) {
    sprintf(address, "%s:9000", argv[i]);
    raft_configuration_add(&founders, founders.n + 1, address, RAFT_VOTER);
    if (!strcmp(address, self)) id = founders.n;
  }
  /* An erased node gets a new ID. */
  must(chdir(argv[2]), "chdir", "I/O error");
  int fd = open("id", O_RDWR | O_CREAT, 0600), n = read(fd, &id, sizeof id);
  must(n < 0, "read id", "I/O error");
  if (n < (int)sizeof id || !id) {
    if (!id) { getrandom(&id, 4, 0); id += 100; }
    mkdir("raft", 0700);
    must(pwrite(fd, &id, sizeof id, 0) != sizeof id || fsync(fd) || fsync(open(".", O_RDONLY)), "write id", "I/O error");
  }
  mkdir("raft", 0700);
  raft_uv_tcp_init(&transport, loop);
  must(raft_uv_init(&io, loop, "raft", &transport), "raft_uv_init", io.errmsg);
  must(raft_init(&r, &io, &fsm, id, self), "raft_init", raft_errmsg(&r));
  raft_uv_set_segment_size(&io, 65536);
  for (int i = 3; i < argc; i++) {
    if (sscanf(argv[i], "snapshot-threshold=%u", &v)) raft_set_snapshot_threshold(&r, v);
    if (sscanf(argv[i], "snapshot-trailing=%u", &v)) raft_set_snapshot_trailing(&r, v);
    if (sscanf(argv[i], "segment-size=%u", &v)) raft_uv_set_segment_size(&io, v);
    if (sscanf(argv[i], "pre-vote=%u", &v)) raft_set_pre_vote(&r, v);
  }
  if (founders.n) { int rv = raft_bootstrap(&r, &founders); must(rv && rv != RAFT_CANTBOOTSTRAP, "raft_bootstrap", raft_errmsg(&r)); }
  must(raft_start(&r), "raft_start", raft_errmsg(&r));
  printf("started as %llu at term %llu, log %llu\n", id, r.current_term, raft_last_index(&r));
  uv_ip4_addr(argv[1], 8080, &in); uv_tcp_init(loop, &listener); uv_tcp_bind(&listener, (void *)&in, 0);
  must(uv_listen((void *)&listener, 128, accepted), "listen", "failed");
  uv_check_init(loop, &check); uv_check_start(&check, watch);
  return uv_run(loop, UV_RUN_DEFAULT);
}
