// Like the libvoidstar.so that instrumented images contain outside Antithesis, this library discards everything.
#include <stddef.h>
#include <stdint.h>

void fuzz_json_data(const char *data, size_t length) {}
uint64_t fuzz_get_random(void) { return 0; }
size_t init_coverage_module(size_t edges, const char *symbols) { return edges; }
