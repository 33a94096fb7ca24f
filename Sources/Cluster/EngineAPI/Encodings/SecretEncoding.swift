import EngineTypes
import SimBase
import SwarmModel

extension JSONWriter {
  /// Writes a secret, always without its data. Source: moby/moby `daemon/cluster/convert/secret.go`.
  mutating func writeSecret(_ secret: Secret) {
    object { writer in
      writer.writeIDVersionAndTimestamps(secret.id, secret.meta)
      writer.object("Spec") { writer in
        writer.writeAnnotations(secret.annotations)
        writer.writeIfPresent("Driver", secret.driver) { $0.writeDriver($1) }
        writer.writeIfPresent("Templating", secret.templating) { $0.writeDriver($1) }
      }
    }
  }

  /// Writes a config, including its data. Source: moby/moby `daemon/cluster/convert/config.go`.
  mutating func writeConfig(_ config: Config) {
    object { writer in
      writer.writeIDVersionAndTimestamps(config.id, config.meta)
      writer.object("Spec") { writer in
        writer.writeAnnotations(config.annotations)
        writer.writeUnlessEmpty("Data", Base64.encode(config.data))
        writer.writeIfPresent("Templating", config.templating) { $0.writeDriver($1) }
      }
    }
  }
}
