import ClusterControl
import EngineTypes
import LabFiles
import OSSupport
import SimBase

/// The part of a report that compares the user's real programs with their description.
package struct RealProgramReport {
  package struct Section {
    /// The value of the CSV column `kind`.
    package let kind: String
    package let title: String
    package let lines: [String]

    package init(kind: String, title: String, lines: [String]) {
      self.kind = kind
      self.title = title
      self.lines = lines
    }
  }

  /// The sections that have lines. The first one lists the differences.
  var sections: [Section]
  /// An object for each variant.
  package var json: JSON
  /// The plans' assumptions that hold only for simulated programs.
  var inapplicableAssumptions: Set<String>

  package init(sections: [Section], json: JSON, inapplicableAssumptions: Set<String>) {
    self.sections = sections
    self.json = json
    self.inapplicableAssumptions = inapplicableAssumptions
  }

  var csvLines: [String] {
    sections.flatMap { section in section.lines.map { "real programs,,\(section.kind),\($0.csvCell),,,,,," } }
  }
}
