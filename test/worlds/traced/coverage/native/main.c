#include <dlfcn.h>

int serve(int count);

int main(int count, char **arguments) {
#ifdef PLUGIN
  int (*serve)(int) = dlsym(dlopen(PLUGIN, RTLD_NOW), "serve");
#endif
  return serve(count);
}
