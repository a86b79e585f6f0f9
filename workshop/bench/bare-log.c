// The floor: the least that a synced, replicated log must do. All partitions share one sequence of files.
// It checks each batch's CRC, copies the batch into a group, writes groups with O_DIRECT and O_DSYNC, passes requests
// on to its followers, and responds when all have synced. It has no index, offsets or consumers.
//
//   gcc -O2 -msse4.2 -o bare-log bare-log.c -lpthread
//   bare-log PORT FOLDER [FOLLOWER_PORT...]      a node accepts clients on PORT, and its leaders on PORT + 1
//
// It trusts its input, which is that of the benchmark's load generator: Produce v9 for one topic, CreateTopics v7,
// which does nothing, and DeleteTopics v5, which deletes all records.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <nmmintrin.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

enum { GROUP_BYTES = 4 << 20, INPUT_BYTES = 4 << 20, FILE_BYTES = 1 << 30, FILES_MAX = 16 };
enum { WRITES_MAX = 2, SLOTS = WRITES_MAX + 1, PENDING_MAX = 1 << 14, PEERS_MAX = 4096 };
enum { PRODUCE = 0, DELETE_TOPICS = 20 };
enum kind { CLIENT, LEADER, FOLLOWER, CLIENT_LISTENER, LEADER_LISTENER, WAKE };

// A request that waits for `groups` durable groups, and for `forwarded` responses of each follower.
typedef struct {
  uint64_t groups, forwarded;
  int partitions, topic_bytes;
} pending;

typedef struct {
  int fd, blocked;
  enum kind kind;
  uint8_t *in, *out;
  size_t read, unsent, capacity;
  pending *queue;
  unsigned head, tail;
  uint64_t responses;
} peer;

typedef struct {
  uint8_t *bytes;
  size_t size;
  int fd;
  off_t position;
  sem_t ready;
  atomic_int done;
} group;

static peer *peers[PEERS_MAX], *followers[2];
static group groups[SLOTS];
static int poller, wake, peer_count, follower_count, files[FILES_MAX], oldest_file, file_count;
static uint64_t filling, durable, forwarded;
static off_t position;

static void die(const char *what) {
  perror(what);
  exit(1);
}

static int get16(const uint8_t *p) { return p[0] << 8 | p[1]; }
static uint32_t get32(const uint8_t *p) { return (uint32_t)get16(p) << 16 | get16(p + 2); }
static void *pages(size_t n) { return mmap(0, n, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0); }

// Reads the length of a compact array, string or byte sequence, and advances the cursor.
static size_t get_length(const uint8_t **cursor) {
  size_t value = 0;
  for (int shift = 0;; shift += 7) {
    value |= (size_t)(**cursor & 127) << shift;
    if (*(*cursor)++ < 128) return value - 1;
  }
}

static uint32_t crc(const uint8_t *p, size_t n) {
  uint64_t sum = 0xffffffff, word;
  for (; n >= 8; n -= 8, p += 8) {
    memcpy(&word, p, 8);
    sum = _mm_crc32_u64(sum, word);
  }
  while (n--) sum = _mm_crc32_u8(sum, *p++);
  return ~sum;
}

static peer *add(int fd, enum kind kind) {
  peer *p = malloc(sizeof *p);
  *p = (peer){.fd = fd, .kind = kind, .in = pages(INPUT_BYTES), .queue = pages(PENDING_MAX * sizeof(pending))};
  fcntl(fd, F_SETFL, O_NONBLOCK);
  setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
  epoll_ctl(poller, EPOLL_CTL_ADD, fd, &(struct epoll_event){EPOLLIN, {.ptr = p}});
  if (kind == CLIENT || kind == LEADER) peers[peer_count++] = p;
  return p;
}

static uint8_t *reserve(peer *p, size_t n) {
  if (p->unsent + n > p->capacity) p->out = realloc(p->out, p->capacity = 2 * (p->unsent + n));
  p->unsent += n;
  return p->out + p->unsent - n;
}

static void flush(peer *p) {
  ssize_t n = p->unsent ? send(p->fd, p->out, p->unsent, MSG_NOSIGNAL) : 0;
  if (n > 0) memmove(p->out, p->out + n, p->unsent -= n);
  if (p->blocked == (p->unsent > 0)) return;
  p->blocked = p->unsent > 0;
  epoll_ctl(poller, EPOLL_CTL_MOD, p->fd, &(struct epoll_event){EPOLLIN | (p->blocked ? EPOLLOUT : 0), {.ptr = p}});
}

// Long runs go out from the receive buffer; short ones are gathered until the end of the turn.
static void forward(peer *p, const uint8_t *bytes, size_t size) {
  ssize_t n = p->unsent || size < 8192 ? 0 : send(p->fd, bytes, size, MSG_NOSIGNAL);
  if (n < 0) n = 0;
  memcpy(reserve(p, size - n), bytes + n, size - n);
}

static void store(group *g) {
  if (pwrite(g->fd, g->bytes, g->size, g->position) != (ssize_t)g->size) die("write");
  g->done = 1;
}

static void *writer(void *slot) {
  for (group *g = slot;;) {
    sem_wait(&g->ready);
    store(g);
    eventfd_write(wake, 1);
  }
  return 0;
}

static void collect(void) {
  for (group *g; durable < filling && (g = &groups[durable % SLOTS])->done; durable++) g->done = g->size = 0;
}

static void await_writes(uint64_t left) {
  for (eventfd_t count; filling - durable > left; collect())
    if (eventfd_read(wake, &count)) usleep(50);
}

// Deletes all but the newest `kept` files, and begins another.
static void next_file(int kept) {
  char name[32];
  for (; file_count - oldest_file > kept; oldest_file++) {
    sprintf(name, "%d.log", oldest_file);
    unlink(name);
    close(files[oldest_file % FILES_MAX]);
  }
  sprintf(name, "%d.log", file_count);
  int fd = files[file_count++ % FILES_MAX] = open(name, O_CREAT | O_WRONLY | O_DIRECT | O_DSYNC, 0644);
  if (fd < 0 || fallocate(fd, 0, 0, FILE_BYTES)) die(name);
  position = 0;
}

// A second write starts only with 64 KiB, so that small groups don't spend the device's operations.
// A small lone group is written on this thread, which saves two wake-ups.
static void submit(int is_full) {
  group *g = &groups[filling % SLOTS];
  collect();
  uint64_t writes = filling - durable;
  if (!g->size || (!is_full && writes && (writes == WRITES_MAX || g->size < 65536))) return;
  await_writes(WRITES_MAX - 1);
  g->size = (g->size + 4095) & ~4095;
  if (position + g->size > FILE_BYTES) next_file(FILES_MAX - 1);
  g->fd = files[(file_count - 1) % FILES_MAX];
  g->position = position;
  position += g->size;
  if (filling++ == durable && g->size <= 16384) {
    store(g);
    collect();
  } else {
    sem_post(&g->ready);
  }
}

static pending produce(const uint8_t *q, size_t size) {
  if (groups[filling % SLOTS].size + size > GROUP_BYTES) submit(1);
  group *g = &groups[filling % SLOTS];
  // The header, a null transactional id, acks, the timeout and the number of topics.
  q += 14 + get16(q + 12) + 1 + 1 + 2 + 4 + 1;
  int topic_bytes = get_length(&q);
  q += topic_bytes;
  int partitions = get_length(&q);
  for (int i = 0; i < partitions; i++) {
    const uint8_t *batch = q + 4;
    size_t batch_bytes = get_length(&batch), entry_bytes = batch - q + batch_bytes + 1;
    if (crc(batch + 21, batch_bytes - 21) != get32(batch + 17)) die("checksum");
    memcpy(g->bytes + g->size, q, entry_bytes);
    g->size += entry_bytes;
    q += entry_bytes;
  }
  return (pending){filling + 1, 0, partitions, topic_bytes};
}

static void handle(peer *p, const uint8_t *request, size_t size) {
  int key = get16(request + 4);
  pending waiting = key == PRODUCE ? produce(request, size) : (pending){0};
  if (key == DELETE_TOPICS) {
    await_writes(0);
    next_file(0);
  }
  if (p->kind == CLIENT) waiting.forwarded = ++forwarded;
  p->queue[p->tail++ % PENDING_MAX] = waiting;
}

static void receive(peer *p) {
  ssize_t n = read(p->fd, p->in + p->read, INPUT_BYTES - p->read);
  if (n == 0 || (n < 0 && errno != EAGAIN)) {
    close(p->fd);
    p->fd = -1;
    return;
  }
  if (n > 0) p->read += n;
  size_t at = 0;
  for (size_t size; p->read - at >= 4 && p->read - at >= (size = 4 + get32(p->in + at)); at += size) {
    if (p->kind == FOLLOWER) p->responses++;
    else handle(p, p->in + at, size);
  }
  for (int i = 0; p->kind == CLIENT && at && i < follower_count; i++) forward(followers[i], p->in, at);
  if (at) memmove(p->in, p->in + at, p->read -= at);
}

// A success in which everything but the lengths is zero. Other responses than Produce's list no topic.
static void put_response(peer *p, const pending *r) {
  int count = r->partitions + 1, count_bytes = count < 128 ? 1 : 2;
  size_t size = r->partitions ? 17 + r->topic_bytes + count_bytes + 33 * r->partitions : 15;
  uint8_t *out = memset(reserve(p, size), 0, size);
  memcpy(out, &(uint32_t){htonl(size - 4)}, 4);
  if (!r->partitions) {
    out[13] = 1;
    return;
  }
  out[9] = 2;
  out[10] = r->topic_bytes + 1;
  out += 11 + r->topic_bytes;
  if (count_bytes == 2) *out++ = count | 128;
  *out++ = count_bytes == 2 ? count >> 7 : count;
  for (int i = 0; i < r->partitions; i++) out[33 * i + 30] = 1;
}

static void respond(void) {
  uint64_t copied = forwarded;
  for (int i = 0; i < follower_count; i++)
    if (followers[i]->responses < copied) copied = followers[i]->responses;
  for (int i = 0; i < peer_count; i++) {
    peer *p = peers[i];
    if (p->fd < 0) {
      munmap(p->in, INPUT_BYTES);
      peers[i--] = peers[--peer_count];
      continue;
    }
    for (; p->head != p->tail; p->head++) {
      pending *r = &p->queue[p->head % PENDING_MAX];
      if (r->groups > durable || r->forwarded > copied) break;
      put_response(p, r);
    }
    flush(p);
  }
}

static int tcp(int port, int listens) {
  struct sockaddr_in address = {AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {0}};
  int fd = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (listens && (bind(fd, (void *)&address, sizeof address) || listen(fd, 1024))) die("listen");
  while (!listens && connect(fd, (void *)&address, sizeof address)) usleep(50000);
  return fd;
}

int main(int count, char **args) {
  mkdir(args[2], 0755);
  if (chdir(args[2])) die(args[2]);
  poller = epoll_create1(0);
  for (group *g = groups; g < groups + SLOTS; g++) {
    g->bytes = aligned_alloc(2 << 20, GROUP_BYTES);
    madvise(g->bytes, GROUP_BYTES, MADV_HUGEPAGE);
    sem_init(&g->ready, 0, 0);
    pthread_create(&(pthread_t){0}, 0, writer, g);
  }
  next_file(0);
  add(wake = eventfd(0, 0), WAKE);
  add(tcp(atoi(args[1]), 1), CLIENT_LISTENER);
  add(tcp(atoi(args[1]) + 1, 1), LEADER_LISTENER);
  for (int i = 3; i < count; i++) followers[follower_count++] = add(tcp(atoi(args[i]) + 1, 0), FOLLOWER);
  for (struct epoll_event events[256];;) {
    for (int i = 0, n = epoll_wait(poller, events, 256, -1); i < n; i++) {
      peer *p = events[i].data.ptr;
      if (p->kind == WAKE) eventfd_read(wake, &(eventfd_t){0});
      else if (p->kind == CLIENT_LISTENER) add(accept(p->fd, 0, 0), CLIENT);
      else if (p->kind == LEADER_LISTENER) add(accept(p->fd, 0, 0), LEADER);
      else if (events[i].events & ~EPOLLOUT) receive(p);
    }
    for (int i = 0; i < follower_count; i++) flush(followers[i]);
    submit(0);
    respond();
  }
}
