// Reads and writes the frames of `StreamFrameCodec`: a kind, three zeros, a big-endian size of four bytes, and a payload.
#include "linux.h"
#include "sidecar.h"

enum { HEADER_SIZE = 8, READ_SIZE = 1 << 18, KEPT_CAPACITY = 1 << 20 };

static Buffer input;

// Returns 0, or a negated error number.
long write_all(long file, const uint8_t *bytes, size_t size) {
  for (size_t written = 0; written < size;) {
    long count = CALL(SYS_WRITE, file, bytes + written, size - written);
    if (count < 0 && count != -EINTR) return count;
    if (count > 0) written += (size_t)count;
  }
  return 0;
}

void write_frame(enum FrameKind kind, const void *payload, size_t size) {
  // One write for both parts, because the engine passes each write on separately.
  uint32_t header[2] = {kind, __builtin_bswap32((uint32_t)size)};
  struct iovec parts[2] = {{header, HEADER_SIZE}, {payload, size}};
  long count = CALL(SYS_WRITEV, 1, parts, 2);
  size_t written = count > 0 ? (size_t)count : 0;
  for (struct iovec *part = parts; part < parts + 2; part++) {
    if (written < part->size) write_all(1, (const uint8_t *)part->bytes + written, part->size - written);
    written = written < part->size ? 0 : written - part->size;
  }
}

// Reads once, and handles each frame that is then complete. Returns false at the end of the input.
bool read_frames(void (*handle)(enum FrameKind kind, uint8_t *payload, size_t size)) {
  long count = CALL(SYS_READ, 0, reserve_bytes(&input, READ_SIZE), READ_SIZE);
  if (count <= 0) return count == -EINTR;
  input.size += (size_t)count;
  size_t start = 0;
  while (start + HEADER_SIZE <= input.size) {
    uint32_t header[2];
    memcpy(header, input.bytes + start, HEADER_SIZE);
    size_t size = __builtin_bswap32(header[1]);
    if (start + HEADER_SIZE + size > input.size) break;
    handle(input.bytes[start], input.bytes + start + HEADER_SIZE, size);
    start += HEADER_SIZE + size;
  }
  input.size -= start;
  if (start > 0) memcpy(input.bytes, input.bytes + start, input.size);
  if (input.size == 0 && input.capacity > KEPT_CAPACITY) release_buffer(&input);
  return true;
}
