import Engine
import SwarmModel

/// The plugins that simulated engines report.
public enum BuiltInPlugins {
  /// The built-in network drivers.
  public static let networkDrivers = ["bridge", "host", "ipvlan", "macvlan", "null", "overlay"]

  /// Returns the plugins of an engine with these volume drivers, in the order that Docker reports them.
  public static func all(withVolumeDrivers drivers: [String]) -> [EnginePlugin] {
    drivers.count == 1 ? plugins : plugins.dropLast() + drivers.map { EnginePlugin(type: "Volume", name: $0) }
  }

  /// The built-in plugins. An engine with no installed plugins reports exactly this list, so most nodes can use the
  /// same array.
  public static let plugins: [EnginePlugin] =
    Engine.logDrivers.map { EnginePlugin(type: "Log", name: $0) }
    + networkDrivers.map { EnginePlugin(type: "Network", name: $0) }
    + [EnginePlugin(type: "Volume", name: "local")]
}
