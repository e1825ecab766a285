/*
 * Preloaded into a node. While the file exists that TRIVET_FAILINGREADS names, with the text "ERRNO SUFFIX", each pread of a file whose
 * name ends with SUFFIX fails with ERRNO. With "ERRNO SUFFIX direct" only reads past the page cache fail. Each failure appends a line to
 * the file. TRIVET_BLOCK_BYTES is the block size that all file systems report, if it is set.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>
#include <unistd.h>

static int has_suffix(int fd, const char *suffix) {
  char link[32], path[4096];
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t length = readlink(link, path, sizeof path), wanted = strlen(suffix);
  return length >= wanted && memcmp(path + length - wanted, suffix, wanted) == 0;
}

/* 0 if the read is to succeed. */
static int error_of(int fd) {
  const char *name = getenv("TRIVET_FAILINGREADS");
  int file = name == NULL ? -1 : open(name, O_RDWR | O_APPEND | O_CLOEXEC);
  if (file < 0) return 0;
  char text[64] = "", suffix[32] = "";
  int error = 0;
  int fails = read(file, text, sizeof text - 1) > 0 && sscanf(text, "%d %31s", &error, suffix) == 2 && has_suffix(fd, suffix) &&
              (strstr(text, " direct") == NULL || (fcntl(fd, F_GETFL) & O_DIRECT)) && write(file, "\nfailed", 7) == 7;
  close(file);
  return fails ? error : 0;
}

ssize_t pread(int fd, void *bytes, size_t count, off_t offset) {
  static ssize_t (*real)(int, void *, size_t, off_t);
  if (real == NULL) real = dlsym(RTLD_NEXT, "pread");
  int error = error_of(fd);
  if (error == 0) return real(fd, bytes, count, offset);
  errno = error;
  return -1;
}

ssize_t pread64(int fd, void *bytes, size_t count, off64_t offset) { return pread(fd, bytes, count, offset); }

static int with_block_size(const char *name, int fd, struct statvfs64 *about) {
  int result = ((int (*)(int, struct statvfs64 *))dlsym(RTLD_NEXT, name))(fd, about);
  const char *bytes = getenv("TRIVET_BLOCK_BYTES");
  if (result == 0 && bytes != NULL) about->f_bsize = about->f_frsize = atol(bytes);
  return result;
}

int fstatvfs64(int fd, struct statvfs64 *about) { return with_block_size("fstatvfs64", fd, about); }
