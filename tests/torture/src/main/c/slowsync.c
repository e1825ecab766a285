/*
 * slowsync MICROSECONDS COMMAND…: becomes the command, each of whose fsync and fdatasync calls starts that much later.
 *
 * A preloaded library would miss programs in Go, which bypass the C library. So a seccomp filter holds each call until a child process
 * lets it continue; see seccomp_unotify(2). Needs Linux 5.5, and no privileges.
 */
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

static int listener;
static useconds_t delay;

static int hold_syncs(void) {
  struct sock_filter filter[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 2, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
  };
  struct sock_fprog program = {sizeof filter / sizeof *filter, filter};
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return -1;
  return syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &program);
}

/* Here and below, ENOENT means that a signal has interrupted the call. */
static void *continue_later(void *id) {
  struct seccomp_notif_resp response = {.id = (uintptr_t)id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
  usleep(delay);
  if (ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response) != 0 && errno != ENOENT) err(1, "cannot continue a sync");
  return NULL;
}

/* Each call gets a thread, so that concurrent syncs do not wait for each other. */
static void supervise(pid_t command) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  prctl(PR_SET_TIMERSLACK, 1);
  /* A disk does not wait for a CPU. Where the priority is refused, syncs are late on a busy machine. */
  sched_setscheduler(0, SCHED_FIFO, &(struct sched_param){.sched_priority = 1});
  while (getppid() == command) {
    struct seccomp_notif call = {0};
    pthread_t thread;
    if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) == 0) {
      if ((errno = pthread_create(&thread, NULL, continue_later, (void *)(uintptr_t)call.id)) != 0) err(1, "cannot start a thread");
      pthread_detach(thread);
    } else if (errno != ENOENT && errno != EINTR) {
      err(1, "cannot receive a sync");
    }
  }
}

int main(int count, char **arguments) {
  if (count < 3) errx(2, "usage: slowsync MICROSECONDS COMMAND...");
  delay = atol(arguments[1]);
  if ((listener = hold_syncs()) < 0) err(1, "cannot install a seccomp filter");
  pid_t command = getpid(), supervisor = fork();
  if (supervisor < 0) err(1, "cannot fork");
  if (supervisor == 0) {
    supervise(command);
    return 0;
  }
  execvp(arguments[2], arguments + 2);
  err(127, "%s", arguments[2]);
}
