// Calls libcurl's variadic functions, whose addresses come from dlsym. Swift cannot: on arm64 macOS, variadic
// arguments are passed differently from fixed ones.

int swarmlab_curl_call_with_long(void *function, void *handle, int key, long value);
int swarmlab_curl_call_with_pointer(void *function, void *handle, int key, const void *value);
