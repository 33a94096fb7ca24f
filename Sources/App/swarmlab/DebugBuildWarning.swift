/// Warns the user about the slow, mostly unoptimised build that the `./swarmlab` script makes.
enum DebugBuildWarning {
  #if DEBUG
    static let isThisBuild: Bool = true
  #else
    static let isThisBuild: Bool = false
  #endif

  /// In a debug build, prints a hint to use the optimised build. Long-running commands call this once.
  static func printOptimisedBuildHint() {
    guard isThisBuild else { return }
    CommandLineIO.writeError(
      "swarmlab: this is the quick build. `make build` makes one that runs this several times faster.")
  }
}
