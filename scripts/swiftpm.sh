# shellcheck shell=sh disable=SC2034
# How the scripts call SwiftPM. docs/internals/adr/0031-two-builds.md explains the choices.

# The native build system is used while SwiftPM has it. $SWARMLAB_BUILD_SYSTEM names another.
if [ -n "${SWARMLAB_BUILD_SYSTEM:-}" ]; then
  build_system=$SWARMLAB_BUILD_SYSTEM
elif swift build --build-system native --version >/dev/null 2>&1; then
  build_system=native
else
  build_system=swiftbuild
fi

# A plain `swift build` has other flags. If the two shared a folder, each would recompile what the other has built.
quick_scratch=.build/quick

# Whether swarmlab is tested with this Swift. Package.swift has the same rule.
case $(swift --version 2>&1) in
  *'Swift version 6.3' | *'Swift version 6.3'[!0-9]*) is_tested_swift=true ;;
  *) is_tested_swift=false ;;
esac
[ -z "${SWARMLAB_UNTESTED_SWIFT:-}" ] || is_tested_swift=false

# The flags below are internal to the compiler, or change its mode without SwiftPM's knowledge. They only save time.
if [ "$is_tested_swift" = false ]; then
  shared_flags='' quick_flags=''
  return 0
fi

# LLVM's SLP vectoriser takes up to a fifth of an optimised module's time, on the code that copies large structs.
shared_flags='-Xswiftc -Xllvm -Xswiftc -vectorize-slp=false'
# LLVM's verifier looks for bugs of the compiler, and clang leaves it out too.
shared_flags="$shared_flags -Xswiftc -Xfrontend -Xswiftc -disable-llvm-verify"

quick_flags=$shared_flags
# Without single-module emission, each file gets its own copy of the code that copies a struct.
[ "$build_system" != native ] || quick_flags="$quick_flags -Xswiftc -Xfrontend -Xswiftc -enable-single-module-llvm-emission"
quick_flags="$quick_flags -Xswiftc -gnone"
# Compiling whole modules saves minutes, but Swift Build fails if a flag asks for that.
if [ "$build_system" = native ]; then
  core_count=${SWARMLAB_BUILD_CORES:-$(getconf _NPROCESSORS_ONLN)}
  for flag in -wmo -disable-batch-mode -num-threads "$core_count"; do quick_flags="$quick_flags -Xswiftc $flag"; done
  if [ "$core_count" -ge 4 ] && swift build --use-integrated-swift-driver --version >/dev/null 2>&1; then
    # A module then waits only for the declarations of those that it imports, and not for their machine code.
    quick_flags="$quick_flags --use-integrated-swift-driver -Xswiftc -emit-module-separately-wmo"
    # SwiftPM would keep the paths of temporary lists of files in its plan.
    quick_flags="$quick_flags -Xswiftc -driver-filelist-threshold=100000"
  else
    quick_flags="$quick_flags -Xswiftc -no-emit-module-separately-wmo"
  fi
fi
