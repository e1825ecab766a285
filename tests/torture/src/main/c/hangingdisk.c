/*
 * Preloaded into a node. While the file exists that TRIVET_HANGINGDISK names, its first letter says what the disk does:
 *   none  no fsync and no fdatasync returns
 *   e     neither does a write to standard error
 *   r     no read of a table file returns
 *   s     each sync takes half a second
 *   v     each sync takes three seconds
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { POLL_MICROS = 10000, SLOW_MICROS = 500000, OFF = -1, SYNCS = 0, ERRORS = 'e', READS = 'r', SLOW = 's', VERY_SLOW = 'v' };

static int mode(void) {
  const char *name = getenv("TRIVET_HANGINGDISK");
  int before = errno;
  int file = name == NULL ? -1 : open(name, O_RDONLY | O_CLOEXEC);
  char letter = SYNCS;
  if (file >= 0) {
    if (read(file, &letter, 1) != 1) letter = SYNCS;
    close(file);
  }
  errno = before;
  return file < 0 ? OFF : letter;
}

static int when_awake(const char *name, int fd) {
  int now;
  while ((now = mode()) == SYNCS || now == ERRORS) usleep(POLL_MICROS);
  if (now == SLOW) usleep(SLOW_MICROS);
  if (now == VERY_SLOW) sleep(3);
  return ((int (*)(int))dlsym(RTLD_NEXT, name))(fd);
}

int fsync(int fd) { return when_awake("fsync", fd); }

int fdatasync(int fd) { return when_awake("fdatasync", fd); }

ssize_t write(int fd, const void *bytes, size_t count) {
  static ssize_t (*real)(int, const void *, size_t);
  if (real == NULL) real = dlsym(RTLD_NEXT, "write");
  while (fd == STDERR_FILENO && mode() == ERRORS) usleep(POLL_MICROS);
  return real(fd, bytes, count);
}

static int is_table(int fd) {
  char link[32], path[4096];
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t length = readlink(link, path, sizeof path);
  return length > 5 && (memcmp(path + length - 4, ".sst", 4) == 0 || memcmp(path + length - 5, ".blob", 5) == 0);
}

ssize_t pread(int fd, void *bytes, size_t count, off_t offset) {
  static ssize_t (*real)(int, void *, size_t, off_t);
  if (real == NULL) real = dlsym(RTLD_NEXT, "pread");
  while (mode() == READS && is_table(fd)) usleep(POLL_MICROS);
  return real(fd, bytes, count, offset);
}
