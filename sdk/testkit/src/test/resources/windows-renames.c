// Preloaded, this gives rename(2) the rules of Windows: an open file can't be replaced, and a folder
// with an open file can't be renamed. An open file itself can be, because Java opens files for that.
#define _GNU_SOURCE
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

int rename(const char *from, const char *to) {
  size_t from_length = strlen(from);
  int refused = 0;
  DIR *descriptors = opendir("/proc/self/fd");
  for (struct dirent *each; descriptors && (each = readdir(descriptors));) {
    char open_file[PATH_MAX] = {0};
    if (readlinkat(dirfd(descriptors), each->d_name, open_file, sizeof open_file - 1) > 0) {
      refused |= strcmp(open_file, to) == 0;
      refused |= strncmp(open_file, from, from_length) == 0 && open_file[from_length] == '/';
    }
  }
  if (descriptors) closedir(descriptors);
  if (refused) {
    errno = EACCES;
    return -1;
  }
  return renameat(AT_FDCWD, from, AT_FDCWD, to);
}
