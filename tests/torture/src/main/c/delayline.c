/* delayline TUN DEVICE MICROSECONDS: sends each IPv4 packet that is routed to TUN through DEVICE, so much later, in order. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <netinet/ip.h>
#include <poll.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

enum { MTU = 1500, SLOTS = 4096, MICROS = 1000000 };

static struct packet {
  long long due;
  ssize_t length;
  union {
    struct iphdr header;
    char bytes[MTU];
  };
} line[SLOTS];

static long long now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * (long long)MICROS + time.tv_nsec / 1000;
}

static int checked(int result, const char *what) {
  if (result < 0) {
    perror(what);
    exit(1);
  }
  return result;
}

int main(int count, char **words) {
  if (count != 4) return 2;
  long long delay = atoll(words[3]);
  struct ifreq tun = {.ifr_flags = IFF_TUN | IFF_NO_PI};
  snprintf(tun.ifr_name, IFNAMSIZ, "%s", words[1]);
  int in = checked(open("/dev/net/tun", O_RDWR | O_NONBLOCK), "/dev/net/tun");
  checked(ioctl(in, TUNSETIFF, &tun), words[1]);
  int out = checked(socket(AF_INET, SOCK_RAW, IPPROTO_RAW), "socket");
  checked(setsockopt(out, SOL_SOCKET, SO_BINDTODEVICE, words[2], strlen(words[2])), words[2]);
  checked(daemon(0, 0), "daemon"); /* the command ends when the line works */

  /* A network does not wait for a CPU. Where the priority is refused, packets are late on a busy machine. */
  sched_setscheduler(0, SCHED_FIFO, &(struct sched_param){.sched_priority = 1});
  prctl(PR_SET_TIMERSLACK, 1);

  for (size_t sent = 0, taken = 0;;) {
    while (taken - sent < SLOTS) {
      struct packet *next = &line[taken % SLOTS];
      if ((next->length = read(in, next->bytes, MTU)) <= 0) break;
      next->due = now() + delay;
      if (next->header.version == 4) taken++;
    }
    for (; sent < taken && line[sent % SLOTS].due <= now(); sent++) {
      struct packet *first = &line[sent % SLOTS];
      struct sockaddr_in to = {.sin_family = AF_INET, .sin_addr.s_addr = first->header.daddr};
      sendto(out, first->bytes, first->length, MSG_DONTWAIT, (struct sockaddr *)&to, sizeof to); /* or it is lost */
    }
    long long left = sent < taken ? line[sent % SLOTS].due - now() : MICROS;
    if (left < 0) continue;
    struct timespec wait = {left / MICROS, left % MICROS * 1000};
    struct pollfd more = {.fd = in, .events = taken - sent < SLOTS ? POLLIN : 0};
    ppoll(&more, 1, &wait, NULL);
    if (more.revents & POLLERR) return 0; /* the device is gone */
  }
}
