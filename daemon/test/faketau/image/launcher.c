// The stand-in's /usr/bin/tau. It is linked dynamically, like the real binary, and executes the
// static Go double. Linking the double itself with cgo would recompile Go's standard library.
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

const char *start_time(const char *directory);

int main(int argc, char **argv) {
  char directory[PATH_MAX], program[PATH_MAX];
  if (argc < 1 || !getcwd(directory, sizeof directory)) return 2;
  setenv("TAU_DOUBLE_START", start_time(directory), 0);
  snprintf(program, sizeof program, "%s/../libexec/tau", dirname(argv[0]));
  argv[0] = program;
  execv(program, argv);
  perror(program);
  return 2;
}
