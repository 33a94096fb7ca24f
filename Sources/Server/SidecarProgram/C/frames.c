// Reads and writes the frames of `StreamFrameCodec`: a kind, three zeros, a big-endian size of four bytes, and a payload.
#include "linux.h"
#include "sidecar.h"

enum { HEADER_SIZE = 8, MAX_FRAME_SIZE = 1 << 18 };

static uint8_t input[MAX_FRAME_SIZE];
static size_t input_size;

void write_frame(enum FrameKind kind, const void *payload, size_t size) {
  // One write for both parts, because the engine passes each write on separately.
  static uint8_t frame[MAX_FRAME_SIZE];
  uint32_t header[2] = {kind, __builtin_bswap32((uint32_t)size)};
  memcpy(frame, header, HEADER_SIZE);
  memcpy(frame + HEADER_SIZE, payload, size);
  for (size_t written = 0; written < HEADER_SIZE + size;) {
    long count = CALL(SYS_WRITE, 1, frame + written, HEADER_SIZE + size - written);
    if (count < 0 && count != -EINTR) return;
    if (count > 0) written += (size_t)count;
  }
}

// Reads once, and handles each frame that is then complete. Returns false at the end of the input.
bool read_frames(void (*handle)(enum FrameKind kind, uint8_t *payload, size_t size)) {
  long count = CALL(SYS_READ, 0, input + input_size, sizeof input - input_size);
  if (count <= 0) return count == -EINTR;
  input_size += (size_t)count;
  size_t start = 0;
  while (start + HEADER_SIZE <= input_size) {
    uint32_t header[2];
    memcpy(header, input + start, HEADER_SIZE);
    size_t size = __builtin_bswap32(header[1]);
    if (start + HEADER_SIZE + size > input_size) break;
    handle(input[start], input + start + HEADER_SIZE, size);
    start += HEADER_SIZE + size;
  }
  input_size -= start;
  if (start > 0) memcpy(input, input + start, input_size);
  return true;
}
