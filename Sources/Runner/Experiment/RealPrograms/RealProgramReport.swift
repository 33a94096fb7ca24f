import ClusterControl
import EngineTypes
import LabFiles
import OSSupport
import SimBase

/// The part of a report that compares the user's real programs with their description.
struct RealProgramReport {
  struct Section {
    /// The value of the CSV column `kind`.
    let kind: String
    let title: String
    let lines: [String]
  }

  /// The sections that have lines. The first one lists the differences.
  var sections: [Section] = []
  /// An object for each variant.
  var json: JSON = []
  /// The plans' assumptions that hold only for simulated programs.
  var inapplicableAssumptions: Set<String> = []

  var csvLines: [String] {
    sections.flatMap { section in section.lines.map { "real programs,,\(section.kind),\($0.csvCell),,,,,," } }
  }
}
