/* Preloaded into a JVM: now and then a thread stands still right after it has woken another one, or sent something, so that
   the other is faster for once. A busy machine does the same, but rarely. If TRIVET_HANDOVER names a file, only while it exists. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <unistd.h>

enum { ONE_IN = 25, MAX_MICROS = 8000 };

static __thread unsigned seed;

static void hold(void) {
  if (seed == 0) seed = (unsigned)(size_t)&seed ^ (unsigned)getpid();
  if (rand_r(&seed) % ONE_IN != 0) return;
  const char *file = getenv("TRIVET_HANDOVER");
  if (file == NULL || access(file, F_OK) == 0) usleep(rand_r(&seed) % MAX_MICROS);
}

/* An older pthread_cond_signal has the same name. */
static void *next(const char *name) {
  void *function = dlvsym(RTLD_NEXT, name, "GLIBC_2.3.2");
  return function != NULL ? function : dlsym(RTLD_NEXT, name);
}

#define HOLD_AFTER(type, name, parameters, arguments) \
  type name parameters {                              \
    static type(*real) parameters;                    \
    if (real == NULL) real = next(#name);             \
    type result = real arguments;                     \
    int error = errno;                                \
    hold();                                           \
    errno = error;                                    \
    return result;                                    \
  }

HOLD_AFTER(int, pthread_cond_signal, (pthread_cond_t * condition), (condition))
HOLD_AFTER(ssize_t, write, (int fd, const void *bytes, size_t count), (fd, bytes, count))
HOLD_AFTER(ssize_t, writev, (int fd, const struct iovec *parts, int count), (fd, parts, count))
HOLD_AFTER(ssize_t, send, (int fd, const void *bytes, size_t count, int flags), (fd, bytes, count, flags))
