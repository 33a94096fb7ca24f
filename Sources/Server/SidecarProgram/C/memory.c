// The memory functions that the compiler expects of a C library.
#include "linux.h"

// This copies from the front, so the destination may overlap the source if it lies before it.
void *memcpy(void *destination, const void *source, size_t size) {
  for (size_t index = 0; index < size; index++) ((uint8_t *)destination)[index] = ((const uint8_t *)source)[index];
  return destination;
}

void *memset(void *destination, int byte, size_t size) {
  for (size_t index = 0; index < size; index++) ((uint8_t *)destination)[index] = (uint8_t)byte;
  return destination;
}
