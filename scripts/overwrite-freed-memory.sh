# shellcheck shell=sh
# Makes the allocator overwrite freed memory, so that a program that reads it fails every time. Tests source this file.

# The byte matters: 165 has missed a fault that 85 found, and so have the address and thread sanitizers.
export MALLOC_PERTURB_=85
# glibc does not overwrite the blocks that it keeps in a thread's cache.
export GLIBC_TUNABLES=glibc.malloc.tcache_count=0
# The same on macOS.
export MallocScribble=1
