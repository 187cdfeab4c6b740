/*
 * Counts the bytes that a program copies. Preloaded with LD_PRELOAD, it adds the size of each memcpy and memmove to
 * the 64-bit number in the file $COPIED_BYTES. Copies under 1 KiB are left out: they are the work of the JavaScript
 * engine rather than payloads.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

static void count(size_t size) {
  static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
  static uint64_t *total;

  pthread_mutex_lock(&lock);
  if (total == NULL) {
    int file = open(getenv("COPIED_BYTES"), O_RDWR);
    total = mmap(NULL, sizeof *total, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (total == MAP_FAILED) abort();
    close(file);
  }
  *total += size;
  pthread_mutex_unlock(&lock);
}

static void *copy(void *to, const void *from, size_t size) {
  static void *(*next)(void *, const void *, size_t);

  if (next == NULL) next = dlsym(RTLD_NEXT, "memmove");
  if (size >= 1024) count(size);
  return next(to, from, size);
}

void *memcpy(void *to, const void *from, size_t size) { return copy(to, from, size); }

void *memmove(void *to, const void *from, size_t size) { return copy(to, from, size); }
