// Reports a false assertion as an SDK does. With LINKED it is linked against the library; otherwise it loads the file that its argument names.
#include <dlfcn.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

static const char ASSERTION[] =
    "{\"antithesis_assert\": {\"hit\": true, \"must_hit\": true, \"assert_type\": \"always\", \"display_type\": \"Always\","
    " \"message\": \"sums are right\", \"id\": \"sums are right\", \"condition\": false}}";

#ifdef LINKED
void fuzz_json_data(const char *, size_t);
uint64_t fuzz_get_random(void);
size_t init_coverage_module(size_t, const char *);
#endif

int main(int argc, char **argv) {
#ifndef LINKED
  void *library = dlopen(argv[1], RTLD_NOW);
  void (*fuzz_json_data)(const char *, size_t) = dlsym(library, "fuzz_json_data");
  uint64_t (*fuzz_get_random)(void) = dlsym(library, "fuzz_get_random");
  size_t (*init_coverage_module)(size_t, const char *) = dlsym(library, "init_coverage_module");
#endif
  if (init_coverage_module(7, "") != 7 || fuzz_get_random() == fuzz_get_random()) return 1;
  fuzz_json_data(ASSERTION, strlen(ASSERTION));
  return 0;
}
