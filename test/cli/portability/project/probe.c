// Prints everything about its surroundings that could differ between two checkouts or two users.
#define _GNU_SOURCE
#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <unistd.h>

extern char **environ;

static void show_file(const char *path) {
  struct stat s;
  char target[4096] = "";
  if (lstat(path, &s) != 0) {
    printf("%s is missing\n", path);
    return;
  }
  if (readlink(path, target, sizeof target - 1) < 0) target[0] = 0;
  printf("%s %o %d:%d %ld %ld %ld %d %s\n", path, s.st_mode, s.st_uid, s.st_gid, (long)s.st_size, (long)s.st_mtime,
         (long)s.st_nlink, access(path, W_OK), target);
}

int main(int argc, char **argv) {
  char path[4096] = "";
  printf("stack %p, user %lu, program %s\n", (void *)&argc, getauxval(AT_UID), (char *)getauxval(AT_EXECFN));
  for (int i = 0; i < argc; i++) puts(argv[i]);
  for (char **variable = environ; *variable; variable++) puts(*variable);
  if (readlink("/proc/self/exe", path, sizeof path - 1) > 0) puts(path);
  puts(getcwd(path, sizeof path));
  DIR *directory = opendir(".");
  for (struct dirent *entry; (entry = readdir(directory));)
    if (strcmp(entry->d_name, "..") != 0) show_file(entry->d_name);
  const char *others[] = {"/usr/bin", "/etc/hosts", "/node", "/tmp", "node_modules/momus", getenv("TMPDIR")};
  for (int i = 0; i < 6; i++)
    if (others[i]) show_file(others[i]);
  struct utsname kernel;
  uname(&kernel);
  printf("kernel %s\n", kernel.release);
  return 0;
}
