#!/bin/sh
# compile.sh CLANG SOURCE_FOLDER OUTPUT_FOLDER: compiles the sidecar for both architectures, and writes a Swift file with
# their bytes. A toolchain without lld gives none, so that simulated labs still build. Any other error fails the build.
set -eu
clang=$1
sources=$2
output=$3

# build_program TARGET PROGRAM ARGUMENT...
build_program() {
  triple=$1-linux-none program=$2
  shift 2
  "$clang" --target="$triple" -O2 -ffreestanding -fno-stack-protector -fno-pic -fno-asynchronous-unwind-tables \
    -nostdlib -static -fuse-ld=lld -Wl,-s -o "$program" "$@"
}

can_link() { echo 'void _start(void) {}' | build_program "$1" "$output/probe" -x c - 2>/dev/null; }

for target in amd64=x86_64 arm64=aarch64; do
  program=$output/sidecar-${target%=*}
  if can_link "${target#*=}"; then
    build_program "${target#*=}" "$program" "$sources"/*.c
  else
    "$clang" --target="${target#*=}-linux-none" -ffreestanding -fsyntax-only "$sources"/*.c
    echo "warning: clang cannot link with lld here, so this build cannot run real containers on ${target%=*}" >&2
    : >"$program"
  fi
  # Swift takes seconds to compile an array of that many numbers, so they are text.
  echo "let ${target%=*}Program: String = \"$(od -An -v -tu1 "$program" | tr -s ' \n' ' ')\""
done >"$output/Programs.new"
mv "$output/Programs.new" "$output/Programs.swift"
