#include "CCurlCalls.h"

// The type of curl_easy_setopt and of curl_easy_getinfo.
typedef int (*variadic_function)(void *handle, int key, ...);

int swarmlab_curl_call_with_long(void *function, void *handle, int key, long value) {
  return ((variadic_function)function)(handle, key, value);
}

int swarmlab_curl_call_with_pointer(void *function, void *handle, int key, const void *value) {
  return ((variadic_function)function)(handle, key, value);
}
