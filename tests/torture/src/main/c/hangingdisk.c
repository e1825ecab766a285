/* Preloaded into a node: no fsync and no fdatasync returns while the file exists that TRIVET_HANGINGDISK names. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <unistd.h>

enum { POLL_MICROS = 10000 };

static int when_awake(const char *name, int fd) {
  const char *hang = getenv("TRIVET_HANGINGDISK");
  while (hang != NULL && access(hang, F_OK) == 0) usleep(POLL_MICROS);
  return ((int (*)(int))dlsym(RTLD_NEXT, name))(fd);
}

int fsync(int fd) { return when_awake("fsync", fd); }

int fdatasync(int fd) { return when_awake("fdatasync", fd); }
