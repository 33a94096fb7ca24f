import Engine
import SwarmModel

/// Which Docker the lab's engines say they are.
public enum EngineVersion {
  /// The engine's version.
  public static let current = "28.5.2"

  /// Network drivers.
  public static let networkDrivers = ["bridge", "host", "ipvlan", "macvlan", "null", "overlay"]

  /// The plugins of an engine with these drivers of volumes, sorted as it reports them.
  public static func plugins(withVolumes drivers: [String]) -> [EnginePlugin] {
    drivers.count == 1 ? plugins : plugins.dropLast() + drivers.map { EnginePlugin(type: "Volume", name: $0) }
  }

  /// The plugins of an engine without any installed; most nodes share this list.
  public static let plugins: [EnginePlugin] =
    Engine.logDrivers.map { EnginePlugin(type: "Log", name: $0) }
    + networkDrivers.map { EnginePlugin(type: "Network", name: $0) }
    + [EnginePlugin(type: "Volume", name: "local")]
}
