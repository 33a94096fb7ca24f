"""What `make typecheck` does: checks the modules that were edited since the last quick build, and those that use them.

Each of them is first declared, which skips the bodies of its functions and takes little time. All can then be checked
side by side. If an edit leaves a module's declarations as they were, its users need no check. The other modules, and
the compiler's flags, are those of the last quick build.
"""

import enum
import json
import os
import shutil
import subprocess
import sys
import tarfile
import threading
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
WORK = ROOT / ".build/typecheck"
# scripts/build leaves these two: a copy of SwiftPM's plan, and the sources as they were when the build began.
PLAN = ROOT / ".build/quick/debug/swarmlab.plan"
BUILT_SOURCES = ROOT / ".build/quick/debug/swarmlab.sources"

# The flags that ask the compiler's driver for outputs, each with the number of its values.
OUTPUT_FLAGS: dict[str, int] = {
    "-c": 0, "-incremental": 0, "-enable-batch-mode": 0, "-serialize-diagnostics": 0, "-parseable-output": 0,
    "-emit-objc-header": 0, "-emit-objc-header-path": 1, "-num-threads": 1, "-driver-use-frontend-path": 1,
    "-emit-module-separately-wmo": 0,
}
DECLARATIONS_ONLY: list[str] = [
    "-emit-module", "-no-emit-module-separately-wmo", "-suppress-warnings", "-no-warnings-as-errors", "-Onone",
    "-Xfrontend", "-experimental-skip-all-function-bodies",
]
CORES = threading.Semaphore(os.cpu_count() or 1)


class Declarations(enum.Enum):
    AS_BUILT = enum.auto()
    CHANGED = enum.auto()
    # They have errors, or use those of a module that has.
    BROKEN = enum.auto()


@dataclass
class Module:
    name: str
    # The path below the repository's root.
    folder: Path
    # The compiler and all its arguments but the sources in the folder.
    command: list[str]
    # Direct and indirect ones.
    dependencies: set[str]
    is_edited: bool
    # Whether a failed or partial build has replaced what the last whole one made of it.
    is_rebuilt: bool


def swift_files(folder: Path) -> list[Path]:
    return sorted(folder.rglob("*.swift"))


def read_built_sources() -> dict[Path, bytes]:
    with tarfile.open(BUILT_SOURCES) as archive:
        files = {Path(member.name): archive.extractfile(member) for member in archive if member.name.endswith(".swift")}
        return {path: file.read() for path, file in files.items() if file}


def without_outputs(flags: list[str]) -> list[str]:
    kept: list[str] = []
    remaining = iter(flags)
    for flag in remaining:
        if flag not in OUTPUT_FLAGS:
            kept.append(flag)
        for _ in range(OUTPUT_FLAGS.get(flag, 0)):
            next(remaining)
    return kept


def read_modules(built: dict[Path, bytes]) -> list[Module]:
    """Returns the modules under Sources, each after its dependencies."""
    plan = json.loads(PLAN.read_text())
    modules: list[Module] = []
    for name, (compiler, *arguments) in plan["swiftTargetScanArgs"].items():
        sources = [argument for argument in arguments if argument.endswith(".swift")]
        own = [source for source in sources if Path(source).is_relative_to(ROOT / "Sources")]
        if not own:
            continue
        flags = without_outputs([argument for argument in arguments if argument not in own])
        command = [compiler, "-I", str(WORK), *flags]
        folder = Path(*Path(own[0]).relative_to(ROOT).parts[:3])
        before = {path: text for path, text in built.items() if path.parts[:3] == folder.parts}
        now = {path.relative_to(ROOT): path.read_bytes() for path in swift_files(ROOT / folder)}
        output = PLAN.parent / f"Modules/{name}.swiftmodule"
        is_rebuilt = output.exists() and output.stat().st_mtime > PLAN.stat().st_mtime
        modules.append(Module(name, folder, command, set(plan["targetDependencyMap"][name]), before != now, is_rebuilt))
    return sorted(modules, key=lambda module: len(module.dependencies))


class Checker:
    def __init__(self, modules: list[Module], built: dict[Path, bytes], pool: ThreadPoolExecutor) -> None:
        self.built = built
        self.imported = {name for module in modules for name in module.dependencies}
        self.declarations: dict[str, Future[Declarations]] = {}
        for module in modules:
            self.declarations[module.name] = pool.submit(self.declare, module)

    def used_by(self, module: Module) -> set[Declarations]:
        """Waits until a module's dependencies are declared."""
        return {self.declarations[name].result() for name in module.dependencies if name in self.declarations}

    def declare(self, module: Module) -> Declarations:
        """Makes a module importable, unless the build's version serves. Its errors are left to `check`."""
        used = self.used_by(module)
        if Declarations.BROKEN in used:
            return Declarations.BROKEN
        may_be_as_built = Declarations.CHANGED not in used and not module.is_rebuilt
        if module.name not in self.imported or (may_be_as_built and not module.is_edited):
            return Declarations.AS_BUILT
        output = WORK / f"{module.name}.swiftmodule"
        if compile_module(module, ROOT, [*DECLARATIONS_ONLY, "-o", str(output)]).returncode:
            return Declarations.BROKEN
        if may_be_as_built and output.read_bytes() == self.declare_built_sources(module):
            output.unlink()
            return Declarations.AS_BUILT
        return Declarations.CHANGED

    def declare_built_sources(self, module: Module) -> bytes | None:
        root = WORK / "built"
        for path, text in self.built.items():
            if path.parts[:3] == module.folder.parts:
                (root / path).parent.mkdir(parents=True, exist_ok=True)
                (root / path).write_bytes(text)
        output = root / f"{module.name}.swiftmodule"
        if compile_module(module, root, [*DECLARATIONS_ONLY, "-o", str(output)]).returncode:
            return None
        return output.read_bytes()

    def check(self, module: Module) -> str:
        """Prints a module's errors, and returns its outcome."""
        used = self.used_by(module)
        if Declarations.BROKEN in used:
            return "not checked, as they use declarations with errors"
        if not module.is_edited and Declarations.CHANGED not in used:
            return "unaffected"
        result = compile_module(module, ROOT, ["-typecheck"])
        print(result.stderr, end="", file=sys.stderr, flush=True)
        return "with errors" if result.returncode else "without errors"


def compile_module(module: Module, root: Path, flags: list[str]) -> subprocess.CompletedProcess[str]:
    with CORES:
        command = [*module.command, *flags, *map(str, swift_files(root / module.folder))]
        return subprocess.run(command, capture_output=True, text=True)


def main() -> None:
    if not PLAN.exists() or not BUILT_SOURCES.exists():
        sys.exit("typecheck: it needs a quick build by SwiftPM's native build system. Run `make quick` once.")
    built = read_built_sources()
    modules = read_modules(built)
    if not modules or built[Path("Package.swift")] != (ROOT / "Package.swift").read_bytes():
        sys.exit("typecheck: Package.swift has changed or moved since the last quick build. Run `make quick`.")

    shutil.rmtree(WORK, ignore_errors=True)
    WORK.mkdir()
    # The threads wait for one another, so each task has its own. `CORES` limits the compilers.
    with ThreadPoolExecutor(2 * len(modules)) as pool:
        outcomes = list(pool.map(Checker(modules, built, pool).check, modules))
    for outcome in sorted(set(outcomes)):
        print(f"typecheck: modules {outcome}: {outcomes.count(outcome)}")
    sys.exit(0 if set(outcomes) <= {"unaffected", "without errors"} else 1)


if __name__ == "__main__":
    main()
