// Answers the lab's requests for the files in its volumes (ADR 44). `FileSidecarRequest` says what each one does.
#include "files.h"
#include "linux.h"

enum { READ_SIZE = 1 << 16 };

typedef struct {
  enum FileOperation operation;
  FileStatus file;
  char *path;
  const char *target;
  const uint8_t *bytes;
  size_t size;
} Request;

// In a reply, the statuses and the bytes that were read follow.
typedef struct {
  uint64_t error, file_count;
} ReplyHeader;

static long append_contents(Buffer *reply, const char *path, uint64_t limit) {
  long file = CALL(SYS_OPENAT, AT_FDCWD, path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
  if (file < 0) return file;
  size_t start = reply->size;
  long count;
  do {
    count = CALL(SYS_READ, file, reserve_bytes(reply, READ_SIZE), READ_SIZE);
    if (count > 0) reply->size += (size_t)count;
    if (reply->size - start > limit) count = -EFBIG;
  } while (count > 0);
  CALL(SYS_CLOSE, file);
  return count;
}

// The mode comes second, because a change of owner clears its set-user-ID bit.
static long set_owner_and_mode(const Request *request) {
  long result = CALL(SYS_FCHOWNAT, AT_FDCWD, request->path, request->file.user, request->file.group, AT_SYMLINK_NOFOLLOW);
  if (result < 0 || kind_of(request->path) == KIND_LINK) return result;
  return CALL(SYS_FCHMODAT, AT_FDCWD, request->path, request->file.mode);
}

static long write_contents(const Request *request, int flags) {
  long file = CALL(SYS_OPENAT, AT_FDCWD, request->path, O_WRONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK | flags, 0600);
  if (file < 0) return file;
  long result = write_all(file, request->bytes, request->size);
  CALL(SYS_CLOSE, file);
  return result;
}

static long replace(const Request *request) {
  bool is_kept = kind_of(request->path) == request->file.kind && request->file.kind != KIND_LINK;
  long result = is_kept ? 0 : remove_tree(AT_FDCWD, request->path);
  if (result < 0) return result;
  switch (request->file.kind) {
  case KIND_DIRECTORY:
    return is_kept ? 0 : CALL(SYS_MKDIRAT, AT_FDCWD, request->path, 0700);
  case KIND_LINK:
    return CALL(SYS_SYMLINKAT, request->target, AT_FDCWD, request->path);
  default:
    return write_contents(request, O_TRUNC);
  }
}

// The functions from here on return the number of statuses that they have appended, or a negated error number.

static long write_entry(const Request *request, Buffer *reply) {
  long result = check_folders_above(request->path, true);
  if (result == 0) result = request->operation == FILE_APPEND ? write_contents(request, O_APPEND) : replace(request);
  if (result == 0) result = set_owner_and_mode(request);
  return result < 0 ? result : append_status(reply, request->path);
}

// The path exists, so it is within `PATH_MAX`.
static long write_beside_existing_entry(Request request, Buffer *reply) {
  static const char suffix[] = ".orig";
  char path[PATH_MAX + sizeof suffix];
  char *end = path;
  for (const char *letter = request.path; *letter; letter++) *end++ = *letter;
  memcpy(end, suffix, sizeof suffix);
  request.path = path;
  return write_entry(&request, reply);
}

static long perform(const Request *request, Buffer *reply) {
  enum FileKind kind = check_folders_above(request->path, false) == 0 ? kind_of(request->path) : KIND_MISSING;
  bool exists = kind != KIND_MISSING;
  switch (request->operation) {
  case FILE_LIST:
    return exists ? (long)append_listing(reply, request->path, request->file.size) : 0;
  case FILE_READ: {
    if (kind != KIND_FILE || !append_status(reply, request->path)) return -ENOENT;
    long result = append_contents(reply, request->path, request->file.size);
    return result < 0 ? result : 1;
  }
  case FILE_REMOVE:
    return exists ? remove_tree(AT_FDCWD, request->path) : 0;
  case FILE_SET_OWNER_AND_MODE:
    return exists ? set_owner_and_mode(request) : 0;
  case FILE_ADD:
    if (exists) return request->file.kind == KIND_DIRECTORY ? 0 : write_beside_existing_entry(*request, reply);
    return write_entry(request, reply);
  case FILE_WRITE:
  case FILE_APPEND:
    return write_entry(request, reply);
  }
}

// A request is a byte for the operation, a status, and the bytes to write.
void answer_file_request(uint8_t *payload, size_t size) {
  Request request = {.operation = payload[0], .file = *(const FileStatus *)(payload + 1)};
  request.path = (char *)payload + 1 + sizeof(FileStatus);
  request.target = request.path + request.file.path_size;
  request.bytes = (const uint8_t *)request.target + request.file.target_size;
  request.size = (size_t)(payload + size - request.bytes);

  Buffer reply = {0};
  ReplyHeader header = {0};
  append_bytes(&reply, &header, sizeof header);
  long result = perform(&request, &reply);
  if (result < 0) {
    header.error = (uint64_t)-result;
    reply.size = sizeof header;
  } else {
    header.file_count = (uint64_t)result;
  }
  memcpy(reply.bytes, &header, sizeof header);
  write_frame(FRAME_FILE_REQUEST, reply.bytes, reply.size);
  release_buffer(&reply);
}
