/*
 * Simulates power cuts. Preloaded with LD_PRELOAD, it keeps the synced state of the folder $POWER_FOLDER in $POWER_DISK.
 * Writes that it does not intercept (mmap, writev, O_TRUNC) count as lost, so mistakes never favour the program.
 *
 * - A file is identified by inode and creation time, which survives a rename and detects a reused inode. Its shadow
 *   $POWER_DISK/INODE-TIME has its content as of its last fsync or fdatasync.
 * - A new, renamed or removed name is durable only when its folder is synced. That is stricter than most file systems.
 *   A folder's shadow has a hard link to the shadow of each file, and a symbolic link to that of each subfolder.
 *   A file whose name was synced, but not its content, is empty. A file must be open for reading to be synced.
 * - A sync counts when it returns. A kill during a sync may leave a part. Other writes wait meanwhile, so the synced
 *   state is exact. $POWER_SYNC_MS makes each sync slower.
 * - While the file $POWER_FAILS exists, syncs fail as on Linux: the data stays readable, but no later sync writes it.
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define NEXT(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))

struct file {
  char key[64]; /* the name of its shadow */
  int is_folder;
  int64_t size;
};

/* The range that covers all writes since the last sync. Unwritten bytes inside it equal those of the shadow. */
struct unsynced {
  char key[64];
  int64_t from, to;
};

static pthread_mutex_t one_at_a_time = PTHREAD_MUTEX_INITIALIZER;
static struct unsynced unsynced[1024];

static void must(int is_so, const char *what) {
  if (is_so) return;
  fprintf(stderr, "unsynced-writes: %s: %s\n", what, strerror(errno));
  abort();
}

static int disk(void) {
  static int folder = -1;
  if (folder < 0) folder = open(getenv("POWER_DISK"), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  must(folder >= 0, "POWER_DISK");
  return folder;
}

static int identify(int folder, const char *name, struct file *file) {
  struct statx about;
  int flags = AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW;
  if (statx(folder, name, flags, STATX_BASIC_STATS | STATX_BTIME, &about) != 0) return 0;
  file->is_folder = S_ISDIR(about.stx_mode);
  file->size = about.stx_size;
  snprintf(file->key, sizeof file->key, "%llu-%lld%09u", (unsigned long long)about.stx_ino,
           (long long)about.stx_btime.tv_sec, about.stx_btime.tv_nsec);
  return file->is_folder || S_ISREG(about.stx_mode);
}

/* Whether it is a file or folder within $POWER_FOLDER. */
static int is_watched(int fd, struct file *file) {
  const char *root = getenv("POWER_FOLDER");
  char link[64], path[4096];
  if (root == NULL || !identify(fd, "", file)) return 0;
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t length = readlink(link, path, sizeof path - 1);
  if (length < 0) return 0;
  path[length] = 0;
  size_t depth = strlen(root);
  return strncmp(path, root, depth) == 0 && (path[depth] == '/' || path[depth] == 0);
}

static void note(const struct file *file, int64_t from, int64_t to) {
  struct unsynced *free_one = NULL;
  for (struct unsynced *one = unsynced; one < unsynced + 1024; one++) {
    if (one->from == one->to) {
      if (free_one == NULL) free_one = one;
    } else if (strcmp(one->key, file->key) == 0) {
      if (from < one->from) one->from = from;
      if (to > one->to) one->to = to;
      return;
    }
  }
  must(free_one != NULL, "too many files");
  strcpy(free_one->key, file->key);
  free_one->from = from;
  free_one->to = to;
}

static void keep_content(int fd, const char *key) {
  char buffer[65536];
  struct file file;
  int shadow = openat(disk(), key, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  must(shadow >= 0 && identify(fd, "", &file), "the shadow of a file");
  for (struct unsynced *one = unsynced; one < unsynced + 1024; one++) {
    if (one->from == one->to || strcmp(one->key, key) != 0) continue;
    int64_t end = one->to < file.size ? one->to : file.size;
    for (int64_t at = one->from; at < end;) {
      ssize_t length = pread(fd, buffer, end - at < (int64_t)sizeof buffer ? (size_t)(end - at) : sizeof buffer, at);
      must(length > 0 && NEXT(pwrite)(shadow, buffer, length, at) == length, "copying what was synced");
      at += length;
    }
    one->from = one->to = 0;
  }
  must(NEXT(ftruncate)(shadow, file.size) == 0 && close(shadow) == 0, "the length of a file");
}

/* Puts the name into the folder's shadow in one step: a kill in between leaves the old one or the new one. */
static void keep_name(int folder, int shadow, const char *name) {
  struct file file;
  char target[80];
  if (!identify(folder, name, &file)) return; /* gone since, or no file */
  unlinkat(shadow, ".new", 0);
  if (file.is_folder) {
    mkdirat(disk(), file.key, 0700);
    snprintf(target, sizeof target, "../%s", file.key);
    must(symlinkat(target, shadow, ".new") == 0, "the name of a directory");
  } else {
    int made = openat(disk(), file.key, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    must(made >= 0 && close(made) == 0 && linkat(disk(), file.key, shadow, ".new", 0) == 0, "the name of a file");
  }
  must(renameat(shadow, ".new", shadow, name) == 0, "renaming");
  unlinkat(shadow, ".new", 0); /* stays when it is the same file */
}

static DIR *names_of(int folder) {
  DIR *names = fdopendir(openat(folder, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  must(names != NULL, "the names in a directory");
  return names;
}

static void keep_names(int folder, const char *key) {
  struct dirent *entry;
  mkdirat(disk(), key, 0700);
  int shadow = openat(disk(), key, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  must(shadow >= 0, "the shadow of a directory");
  DIR *names = names_of(folder);
  while ((entry = readdir(names)) != NULL)
    if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0) keep_name(folder, shadow, entry->d_name);
  closedir(names);
  names = names_of(shadow);
  while ((entry = readdir(names)) != NULL)
    if (faccessat(folder, entry->d_name, F_OK, AT_SYMLINK_NOFOLLOW) != 0) unlinkat(shadow, entry->d_name, 0);
  closedir(names);
  close(shadow);
}

static int fail_and_forget(const char *key) {
  pthread_mutex_lock(&one_at_a_time);
  for (struct unsynced *one = unsynced; one < unsynced + 1024; one++)
    if (strcmp(one->key, key) == 0) one->from = one->to = 0;
  pthread_mutex_unlock(&one_at_a_time);
  errno = EIO;
  return -1;
}

static int sync_and_keep(int fd, int (*sync_it)(int)) {
  struct file file;
  if (!is_watched(fd, &file)) return sync_it(fd);
  const char *fails = getenv("POWER_FAILS");
  if (fails != NULL && access(fails, F_OK) == 0) return fail_and_forget(file.key);
  const char *longer = getenv("POWER_SYNC_MS");
  if (longer != NULL) usleep(1000 * atoi(longer));
  pthread_mutex_lock(&one_at_a_time);
  int result = sync_it(fd);
  if (result == 0 && file.is_folder) keep_names(fd, file.key);
  if (result == 0 && !file.is_folder) keep_content(fd, file.key);
  pthread_mutex_unlock(&one_at_a_time);
  return result;
}

/* `offset` is the start of the write, or -1 for the current file position. */
#define WRITE_AND_NOTE(fd, offset, call)                                           \
  struct file file;                                                                \
  if (!is_watched(fd, &file)) return call; /* a socket, say, that may wait long */ \
  pthread_mutex_lock(&one_at_a_time);                                              \
  ssize_t written = call;                                                          \
  if (written > 0) {                                                               \
    int64_t from = (offset) >= 0 ? (offset) : lseek(fd, 0, SEEK_CUR) - written;    \
    note(&file, from, from + written);                                             \
  }                                                                                \
  pthread_mutex_unlock(&one_at_a_time);                                            \
  return written

/* After a truncation all bytes beyond the new end count as changed, even if the file grows again. */
#define TRUNCATE_AND_NOTE(fd, length, call)      \
  struct file file;                              \
  if (!is_watched(fd, &file)) return call;       \
  pthread_mutex_lock(&one_at_a_time);            \
  int result = call;                             \
  if (result == 0) note(&file, length, INT64_MAX); \
  pthread_mutex_unlock(&one_at_a_time);          \
  return result

ssize_t write(int fd, const void *bytes, size_t count) { WRITE_AND_NOTE(fd, -1, NEXT(write)(fd, bytes, count)); }
ssize_t pwrite(int fd, const void *bytes, size_t count, off_t at) {
  WRITE_AND_NOTE(fd, at, NEXT(pwrite)(fd, bytes, count, at));
}
int ftruncate(int fd, off_t length) { TRUNCATE_AND_NOTE(fd, length, NEXT(ftruncate)(fd, length)); }
#ifdef __GLIBC__
ssize_t pwrite64(int fd, const void *bytes, size_t count, off64_t at) {
  WRITE_AND_NOTE(fd, at, NEXT(pwrite64)(fd, bytes, count, at));
}
int ftruncate64(int fd, off64_t length) { TRUNCATE_AND_NOTE(fd, length, NEXT(ftruncate64)(fd, length)); }
#endif
int fsync(int fd) { return sync_and_keep(fd, NEXT(fsync)); }
int fdatasync(int fd) { return sync_and_keep(fd, NEXT(fdatasync)); }
