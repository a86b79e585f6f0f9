// delay TUN_A TUN_B ONE_WAY_MS LOSS_PERCENT
// Creates two TUN devices, and passes each packet to the other one after a delay, or drops it.
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/if.h>
#include <linux/if_tun.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

typedef struct packet { struct packet *next; long due; int to, size; char bytes[]; } packet;

static long now(void) {
  struct timespec t;
  clock_gettime(CLOCK_MONOTONIC, &t);
  return t.tv_sec * 1000000000L + t.tv_nsec;
}

static int tun(const char *name) {
  struct ifreq request = {.ifr_flags = IFF_TUN | IFF_NO_PI};
  int fd = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
  strncpy(request.ifr_name, name, IFNAMSIZ - 1);
  if (fd < 0 || ioctl(fd, TUNSETIFF, &request) < 0) { perror(name); exit(1); }
  return fd;
}

int main(int argc, char **argv) {
  if (argc != 5) return 2;
  struct pollfd ends[2] = {{tun(argv[1]), POLLIN, 0}, {tun(argv[2]), POLLIN, 0}};
  long delay = atof(argv[3]) * 1e6;
  double loss = atof(argv[4]) / 100;
  packet *first = NULL, *last = NULL;
  static char buffer[65536];
  for (;;) {
    long wait = first ? first->due - now() : 1000000000L;
    if (wait < 0) wait = 0;
    ppoll(ends, 2, &(struct timespec){wait / 1000000000L, wait % 1000000000L}, NULL);
    for (int i = 0, size; i < 2; i++) {
      if (ends[i].revents & POLLERR) return 0;  // the namespace is gone
      while ((size = read(ends[i].fd, buffer, sizeof buffer)) > 0) {
        if (drand48() < loss) continue;
        packet *p = malloc(sizeof *p + size);
        *p = (packet){NULL, now() + delay, ends[1 - i].fd, size};
        memcpy(p->bytes, buffer, size);
        last = first ? (last->next = p) : (first = p);
      }
    }
    while (first && first->due <= now()) {
      packet *p = first;
      first = p->next;
      (void)!write(p->to, p->bytes, p->size);
      free(p);
    }
  }
}
