// The file sidecar's messages and its view of a file. `FileSidecarMessages.swift` is the lab's side.
#pragma once

#include "sidecar.h"

enum FileOperation {
  FILE_LIST,
  FILE_READ,
  FILE_WRITE,
  FILE_ADD,
  FILE_APPEND,
  FILE_SET_OWNER_AND_MODE,
  FILE_REMOVE,
  FILE_REMOVE_TREE,
  FILE_REMOVE_IF_UNCHANGED,
  FILE_RENAME,
  FILE_FIND_UNSYNCED,
  FILE_DROP_UNSYNCED,
  FILE_SYNC,
};
enum FileKind { KIND_DIRECTORY, KIND_FILE, KIND_LINK, KIND_SPECIAL, KIND_MISSING };

// In a message, the path and the link's target follow. Their sizes include a final zero.
typedef struct __attribute__((packed)) {
  uint64_t kind, mode, user, group, size, modified_nanoseconds, changed_nanoseconds, is_unlisted, path_size, target_size;
} FileStatus;

// file_tree.c. A function that returns a `long` gives a negated error number for a failure.
enum FileKind kind_of(const char *path);
long check_folders_above(char *path, bool creates_missing);
bool append_status(Buffer *reply, const char *path);
uint64_t append_listing(Buffer *reply, const char *root, uint64_t limit);
long remove_entry(const char *path);
long remove_tree(long folder, const char *name);

// unsynced_data.c
void append_unsynced_parts(Buffer *reply, const char *root, uint64_t limit);
long drop_unsynced_part(const char *path, const uint8_t *bytes);
long sync_file_system(const char *path);
