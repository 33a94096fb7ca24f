#!/bin/sh
# compile.sh CLANG SOURCE_FOLDER OUTPUT_FOLDER: compiles the sidecar for both architectures, and writes a Swift file with
# their bytes. A toolchain without lld gives none, so that simulated labs still build.
set -eu
clang=$1
sources=$2
output=$3

for target in amd64=x86_64 arm64=aarch64; do
  program=$output/sidecar-${target%=*}
  if ! "$clang" --target="${target#*=}-linux-none" -O2 -ffreestanding -fno-stack-protector -fno-pic \
    -fno-asynchronous-unwind-tables -nostdlib -static -fuse-ld=lld -Wl,-s -o "$program" "$sources"/*.c; then
    echo "warning: the sidecar did not compile, so this build cannot run real containers" >&2
    : >"$program"
  fi
  echo "let ${target%=*}Program: [UInt8] = ["
  od -An -v -tu1 "$program" | sed 's/[0-9][0-9]*/&,/g'
  echo "]"
done >"$output/Programs.swift"
