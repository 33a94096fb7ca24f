import SimBase
import SwarmModel
import SwarmStore

/// Reads services such as `api example/api DB_HOST=db; db postgres:16 data:/var/lib/postgresql/data`.
///
/// Each has a name and an image, and then variables, volumes, arguments, `+SECRET` at `/run/secrets/key`, and `@NETWORK`
/// in place of the default one. `?URL` is what its health check calls.
func specs(_ text: String) -> [ServiceSpec] {
  text.split(separator: ";").map { line in
    let words = line.split(separator: " ").map(String.init)
    var container = ContainerSpec()
    var network = NetworkAttachmentConfig()
    container.image = words[1]
    network.target = "default"
    for word in words.dropFirst(2) {
      if word.hasPrefix("@") {
        network.target = word
      } else if word.hasPrefix("?") {
        container.healthcheck = HealthConfig()
        container.healthcheck?.test = ["CMD", "curl", String(word.dropFirst())]
      } else if word.hasPrefix("+") {
        var secret = SecretReference()
        secret.secretName = word
        secret.file = SecretOrConfigFileTarget()
        secret.file?.name = "key"
        container.secrets.append(secret)
      } else if word.contains(/^[A-Z_]+=/) {
        container.env.append(word)
      } else if let match = word.wholeMatch(of: /(\w+):(\/.*)/) {
        var mount = Mount()
        (mount.kind, mount.source, mount.target) = (.volume, String(match.1), String(match.2))
        container.mounts.append(mount)
      } else {
        container.args.append(word)
      }
    }
    var spec = ServiceSpec()
    spec.annotations.name = words[0]
    spec.task.runtime = .container(container)
    spec.task.networks = [network]
    return spec
  }
}

func store(_ text: String) -> Store {
  var store = Store()
  for (index, spec) in specs(text).enumerated() {
    var service = Service()
    service.id = ServiceID(raw: UInt128(index + 1))
    service.spec = Shared(spec)
    _ = store.apply(.putService(Shared(service)))
  }
  return store
}
