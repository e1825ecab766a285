/*
 * Preloaded into a JVM. Calls FileSteps.before and FileSteps.after around each operation on a file below TRIVET_FILESTEPS, on the
 * thread that does it, also if that is one of RocksDB's. If "before" returns an error number, the operation fails with it undone.
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <jni.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

/* The wrapped functions take only integers and pointers, which 64-bit Linux passes alike. */
typedef long (*function)(long, long, long, long, long, long);

static JavaVM *jvm;
static jclass steps;
static jmethodID before, after;
static const char *_Atomic root;
static __thread int is_inside;

JNIEXPORT void JNICALL Java_io_trivet_server_steps_FileSteps_intercept(JNIEnv *env, jclass class) {
  (*env)->GetJavaVM(env, &jvm);
  steps = (*env)->NewGlobalRef(env, class);
  before = (*env)->GetStaticMethodID(env, class, "before", "(Ljava/lang/String;Ljava/lang/String;)I");
  after = (*env)->GetStaticMethodID(env, class, "after", "()V");
  root = getenv("TRIVET_FILESTEPS");
}

JNIEXPORT void JNICALL Java_io_trivet_server_steps_FileSteps_exit(JNIEnv *env, jclass class, jint code) { _exit(code); }

/* Whether a name in a directory, or without a name the descriptor itself, is below the root. */
static int is_ours(int fd, const char *name, char *path) {
  ssize_t length = 0;
  if (name == NULL || *name != '/') {
    char link[32];
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    if (fd < 0 || (length = readlink(link, path, PATH_MAX - 2)) < 0) return 0;
    if (name != NULL && *name != 0) path[length++] = '/';
  }
  snprintf(path + length, PATH_MAX - length, "%s", name == NULL ? "" : name);
  return strncmp(path, root, strlen(root)) == 0;
}

static void require_no_exception(JNIEnv *env) {
  if (!(*env)->ExceptionCheck(env)) return;
  (*env)->ExceptionDescribe(env);
  _exit(1);
}

static long step(const char *operation, int fd, const char *name, long failure, function real, const long *a) {
  char path[PATH_MAX];
  int error = errno;
  int passes = root == NULL || is_inside || !is_ours(fd, name, path);
  errno = error;
  if (passes) return real(a[0], a[1], a[2], a[3], a[4], a[5]);

  is_inside = 1;
  JNIEnv *env;
  int is_native = (*jvm)->GetEnv(jvm, (void **)&env, JNI_VERSION_1_8) != JNI_OK;
  if (is_native && (*jvm)->AttachCurrentThreadAsDaemon(jvm, (void **)&env, NULL) != JNI_OK) _exit(1);
  jthrowable pending = (*env)->ExceptionOccurred(env);
  (*env)->ExceptionClear(env);
  (*env)->PushLocalFrame(env, 2);
  int injected =
      (*env)->CallStaticIntMethod(env, steps, before, (*env)->NewStringUTF(env, operation), (*env)->NewStringUTF(env, path));
  require_no_exception(env);
  errno = error;
  long result = injected ? failure : real(a[0], a[1], a[2], a[3], a[4], a[5]);
  error = injected ? injected : errno;
  (*env)->CallStaticVoidMethod(env, steps, after);
  require_no_exception(env);
  (*env)->PopLocalFrame(env, NULL);
  if (pending != NULL) (*env)->Throw(env, pending);
  if (is_native) (*jvm)->DetachCurrentThread(jvm);
  is_inside = 0;
  errno = error;
  return result;
}

#define DEFINE(symbol, operation, fd, name, failure, found)                          \
  long wrap_##symbol(long, long, long, long, long, long) __asm__(#symbol);           \
  long wrap_##symbol(long a, long b, long c, long d, long e, long f) {               \
    static function real;                                                            \
    if (real == NULL) real = (function)(found);                                      \
    return step(operation, (int)(fd), (const char *)(name), failure, real, (long[]){a, b, c, d, e, f}); \
  }
#define WRAP(symbol, operation, fd, name, failure) DEFINE(symbol, operation, fd, name, failure, dlsym(RTLD_NEXT, #symbol))
#define BY_NAME(symbol, operation) WRAP(symbol, operation, -1, a, -1)
#define BY_FD(symbol, operation) WRAP(symbol, operation, a, NULL, -1)
#define AT(symbol, operation) WRAP(symbol, operation, a, b, -1)
#define OPENING(flags) ((flags) & (O_CREAT | O_TRUNC) ? "create" : "open")

BY_NAME(open, OPENING(b))
BY_NAME(open64, OPENING(b))
BY_NAME(__open_2, OPENING(b))
AT(openat, OPENING(c))
AT(openat64, OPENING(c))
BY_FD(read, "read")
BY_FD(readv, "read")
BY_FD(pread, "read")
BY_FD(pread64, "read")
WRAP(fread_unlocked, "read", fileno((FILE *)d), NULL, 0)
WRAP(opendir, "list", -1, a, 0)
WRAP(readdir, "list", dirfd((DIR *)a), NULL, 0)
WRAP(readdir64, "list", dirfd((DIR *)a), NULL, 0)
BY_FD(write, "write")
BY_FD(writev, "write")
BY_FD(pwrite, "write")
BY_FD(pwrite64, "write")
BY_FD(sendfile64, "write")
WRAP(copy_file_range, "write", c, NULL, -1)
BY_FD(ftruncate, "resize")
BY_FD(ftruncate64, "resize")
BY_FD(fallocate, "resize")
BY_FD(fsync, "sync")
BY_FD(fdatasync, "sync")
BY_NAME(mkdir, "mkdir")
BY_NAME(rename, "rename")
WRAP(link, "link", -1, b, -1)
BY_NAME(unlink, "delete")
AT(unlinkat, "delete")
BY_NAME(remove, "delete")
BY_NAME(rmdir, "delete")
BY_NAME(access, "stat")
BY_NAME(stat64, "stat")
BY_NAME(lstat64, "stat")
BY_FD(fstat64, "stat")
AT(statx, "stat")
BY_NAME(statvfs, "statfs")
BY_NAME(statvfs64, "statfs")

/* Programs built for a glibc before 2.33 call these, which dlsym no longer finds. */
static long old_stat(long version, long name, long status) { return syscall(SYS_newfstatat, AT_FDCWD, name, status, 0); }
static long old_lstat(long version, long name, long status) {
  return syscall(SYS_newfstatat, AT_FDCWD, name, status, AT_SYMLINK_NOFOLLOW);
}
static long old_fstat(long version, long fd, long status) { return syscall(SYS_fstat, fd, status); }

DEFINE(__xstat, "stat", -1, b, -1, old_stat)
DEFINE(__xstat64, "stat", -1, b, -1, old_stat)
DEFINE(__lxstat64, "stat", -1, b, -1, old_lstat)
DEFINE(__fxstat, "stat", b, NULL, -1, old_fstat)
DEFINE(__fxstat64, "stat", b, NULL, -1, old_fstat)
