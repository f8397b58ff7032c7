// libfaketau.so exists only in the stand-in's image, as cvc5 does in Tau's.
#include <string.h>

// start_time returns how long the real binary takes to start on a spec (docs/trust/tau-binary.md). The
// working directory of a process is named after its spec.
const char *start_time(const char *directory) {
  static const char *const times[][2] = {
      {"/tau-01_", "200ms"},  {"/tau-02_", "200ms"},  {"/tau-03_", "1300ms"}, {"/tau-04_", "900ms"},
      {"/tau-05_", "3700ms"}, {"/tau-06_", "3500ms"}, {"/tau-07_", "400ms"},  {"/tau-08_", "400ms"},
  };
  for (size_t i = 0; i < sizeof times / sizeof *times; i++) {
    if (strstr(directory, times[i][0])) return times[i][1];
  }
  return "1400ms"; // the kernel
}
