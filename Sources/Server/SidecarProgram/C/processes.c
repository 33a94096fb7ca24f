// Signals a container's program, from a container that shares its process namespace. Source: proc_pid_stat(5).
#include "linux.h"
#include "sidecar.h"

// Returns the number at the start of a text, or 0 if there is none.
static long parse_number(const char *text) {
  long number = 0;
  while (*text >= '0' && *text <= '9') number = number * 10 + (*text++ - '0');
  return number;
}

// Returns 0 if the parent is outside the namespace, as that of an exec is, or if the process has gone.
static long parent_of(long process, long proc_folder) {
  char path[32] = "000000000000000000000000/stat";
  char *start = path + 24;
  for (long rest = process; rest > 0; rest /= 10) *--start = (char)('0' + rest % 10);
  char status[128] = {0};
  long file = CALL(SYS_OPENAT, proc_folder, start, O_RDONLY);
  long end = CALL(SYS_READ, file, status, sizeof status - 8);
  CALL(SYS_CLOSE, file);
  // The program's name is in brackets, and may contain some. A letter for the state follows, and then the parent.
  while (end > 0 && status[end] != ')') end--;
  return end > 0 ? parse_number(status + end + sizeof ") S") : 0;
}

static bool is_descendant_of_init(long process, long proc_folder) {
  while (process > 1) process = parent_of(process, proc_folder);
  return process == 1;
}

// The first process itself can be stopped only from outside its namespace, so the engine signals that one.
void signal_descendants_of_init(int signal) {
  long folder = CALL(SYS_OPENAT, AT_FDCWD, "/proc", O_RDONLY);
  // The reads are small, so that the listing includes a child that was forked just before its parent stopped.
  _Alignas(struct linux_dirent64) char entries[sizeof(struct linux_dirent64) + 32];
  long size;
  while ((size = CALL(SYS_GETDENTS64, folder, entries, sizeof entries)) > 0) {
    for (long offset = 0; offset < size;) {
      const struct linux_dirent64 *entry = (const struct linux_dirent64 *)(entries + offset);
      long process = parse_number(entry->name);
      if (process > 1 && is_descendant_of_init(process, folder)) CALL(SYS_KILL, process, signal);
      offset += entry->size;
    }
  }
  CALL(SYS_CLOSE, folder);
}
