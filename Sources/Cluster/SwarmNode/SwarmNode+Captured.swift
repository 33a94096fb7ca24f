import Engine
import EngineTypes
import SimBase
import SwarmModel

extension SwarmNode {
  /// Overrides a description with what the real node of a captured swarm reported, as placement depends on it.
  func applyCapturedFacts(to description: inout NodeDescription) {
    guard let facts = engine.config.captured?.value.descriptions[hostname] else { return }
    if let name = facts["Hostname"].string { description.hostname = name }
    if let os = facts["OS"].string { description.os = os }
    if let architecture = facts["Architecture"].string { description.architecture = architecture }
    if let nanoCPUs = facts["NanoCPUs"].int { description.resources.nanoCPUs = nanoCPUs }
    for entry in facts["Plugins"].array ?? [] {
      var plugin = EnginePlugin()
      plugin.type = entry["Type"].string ?? ""
      plugin.name = entry["Name"].string ?? ""
      if !description.plugins.contains(plugin) { description.plugins.append(plugin) }
    }
  }
}
