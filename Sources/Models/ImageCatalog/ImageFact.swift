import EngineTypes
import SimBase

/// One statement of a record. The fields of `ImageProfile`, `ImageApplication` and `ImageModel` say what each means.
struct ImageFact: Sendable {
  let change: @Sendable (inout ImageProfile) -> Void

  // MARK: Inheritance and versions

  /// Inherits everything, as a Dockerfile's `FROM` does.
  static func from(_ name: String) -> Self {
    Self { profile in
      profile.apply(ImageCatalog.byName[existing: name].facts)
      profile.isDerived = true
      profile.model.highestRelease = nil
    }
  }

  /// Inherits only the part in an application, for the same program in another image.
  static func like(_ name: String) -> Self {
    Self { profile in
      var other = profile
      other.apply(ImageCatalog.byName[existing: name].facts)
      profile.application = other.application
      profile.application?.arePathsAssumed = true
    }
  }

  /// Inherits the part in an application, the server and its clients, for an image that speaks the same protocol.
  static func fork(of name: String) -> Self {
    let server = Self { profile in
      var other = profile
      other.apply(ImageCatalog.byName[existing: name].facts)
      profile.model.servers = other.model.servers
      profile.model.extraTools = other.model.extraTools
    }
    return all(like(name), server)
  }

  static func all(_ facts: Self...) -> Self { Self { $0.apply(facts) } }
  static func before(_ release: [Int], _ facts: Self...) -> Self {
    only(facts) { $0.version?.isBefore(release) == true }
  }
  static func since(_ release: [Int], _ facts: Self...) -> Self {
    only(facts) { $0.version?.isBefore(release) == false }
  }
  static func tags(_ patterns: String, _ facts: Self...) -> Self { only(facts) { $0.hasTag(in: patterns) } }
  static func tags(except patterns: String, _ facts: Self...) -> Self { only(facts) { !$0.hasTag(in: patterns) } }

  /// Applies facts if an argument or a `NAME=value` of the container matches one of the patterns.
  static func when(_ patterns: [String], _ facts: Self...) -> Self {
    let conditional = only(facts) { $0.settings.contains { setting in patterns.contains(where: setting.matches) } }
    return all(conditional, application { $0.conditionSettings += patterns })
  }

  /// The release for which a tag without a version stands.
  static func latest(_ release: String) -> Self {
    only([Self { $0.version = ImageVersion(tag: release) }]) { $0.tag != nil && $0.version?.major == nil }
  }

  /// The program's version follows a marker in the tag, as in `0.8.0-pg17`.
  static func version(after marker: String) -> Self {
    Self { profile in
      profile.tag = profile.tag.map { tag in tag.firstRange(of: marker).map { String(tag[$0.upperBound...]) } ?? "" }
      profile.version = profile.tag.map(ImageVersion.init)
    }
  }

  private static func only(_ facts: [Self], if holds: @escaping @Sendable (ImageProfile) -> Bool) -> Self {
    Self { if holds($0) { $0.apply(facts) } }
  }

  // MARK: The Dockerfile

  static func ports(_ ports: UInt16...) -> Self { Self { $0.config.tcpPorts = ports } }
  static func udpPorts(_ ports: UInt16...) -> Self { Self { $0.config.udpPorts = ports } }
  static func stopSignal(_ name: String?) -> Self { Self { $0.config.stopSignal = name } }
  /// The volumes that hold no data of the application.
  static func volumes(_ paths: String...) -> Self { Self { $0.config.otherVolumes = paths } }
  static func dataVolumes(_ paths: String...) -> Self {
    all(Self { $0.config.dataVolumes = paths }, state(.data, paths))
  }
  static let amd64Only = Self { $0.isOnlyForAMD64 = true }

  /// The times are in seconds.
  static func healthCheck(
    _ test: String..., interval: Int64 = 0, timeout: Int64 = 0, startPeriod: Int64 = 0, startInterval: Int64 = 0,
    retries: Int = 0
  ) -> Self {
    let check = ImageProfile.HealthCheck(
      test: test, interval: .seconds(interval), timeout: .seconds(timeout), startPeriod: .seconds(startPeriod),
      startInterval: .seconds(startInterval), retries: retries)
    return Self { $0.config.healthCheck = check }
  }

  /// Says, given the tag, whether the program is too old for Docker 29.
  static func legacyClient(_ client: @escaping @Sendable (String) -> LegacyDockerClient?) -> Self {
    Self { $0.legacyClient = client($0.tag ?? "latest") }
  }

  // MARK: The part in an application

  static func role(_ role: ImageApplication.Role) -> Self { application { $0.role = role } }
  static func data(_ paths: String...) -> Self { state(.data, paths) }
  static func cache(_ paths: String...) -> Self { state(.cache, paths) }
  /// The folders in which a program that may be stateless keeps what it writes.
  static func folders(_ paths: String...) -> Self { state(.stateless, paths) }
  static func movesData(by setting: String, usually pattern: String? = nil) -> Self {
    all(application { $0.folderSetting = setting }, application { $0.usualFolderPattern = pattern })
  }
  static func durable(when patterns: String...) -> Self { application { $0.durableSettings = patterns } }
  static func hosts(_ names: String...) -> Self { application { $0.defaultHosts = names } }
  static func startup(_ seconds: Int64) -> Self { application { $0.startup = .seconds(seconds) } }
  static func routeKeys(_ patterns: String...) -> Self { application { $0.routeKeys = patterns } }
  static func note(_ text: String) -> Self { application { $0.note = text } }
  static let oneWriter = application { $0.isSingleWriter = true }
  static let manyWriters = application { $0.isSingleWriter = false }
  static let optional = application { $0.isNeededForEveryRequest = false }
  static let needsNothing = application { $0.needsNothing = true }
  static let needsManager = application { $0.needsManager = true }
  static let readsTraefikLabels = application { $0.readsTraefikLabels = true }
  /// The record's Dockerfile and documentation were not seen to name the paths.
  static let assumedPaths = application { $0.arePathsAssumed = true }
  static let noApplication = Self { $0.application = nil }

  static func cluster(_ rule: ImageApplication.QuorumRule, when patterns: String...) -> Self {
    all(application { $0.quorumRule = rule }, application { $0.clusterSettings = patterns })
  }

  private static func state(_ state: ImageApplication.Statefulness, _ paths: [String]) -> Self {
    application { application in
      application.state = state
      application.paths = paths
      application.arePathsAssumed = false
    }
  }

  private static func application(_ change: @escaping @Sendable (inout ImageApplication) -> Void) -> Self {
    Self { profile in
      var application = profile.application ?? ImageApplication()
      change(&application)
      profile.application = application
    }
  }

  // MARK: The model in a lab

  static func layers(on base: ImageModel.Base, _ sizes: KeyValuePairs<String, UInt64> = [:]) -> Self {
    all(Self { $0.model.base = base }, Self { $0.model.layers = sizes })
  }

  static func entrypoint(_ words: String...) -> Self { Self { $0.model.entrypoint = words } }
  static func command(_ words: String...) -> Self { Self { $0.model.command = words } }
  static func env(_ variables: String...) -> Self { Self { $0.model.env = variables } }
  static func onBuild(_ instructions: String...) -> Self { Self { $0.model.triggers = instructions } }
  static func workingDirectory(_ path: String) -> Self { Self { $0.model.workingDirectory = path } }
  static func file(_ path: String, _ text: String = "") -> Self { Self { $0.model.files.append((path, text)) } }
  static func emptyFolder(_ path: String) -> Self { Self { $0.model.folders.append(path) } }
  static func program(_ names: String...) -> Self { Self { $0.model.programs = names } }
  static func script(_ script: ImageModel.Script) -> Self { Self { $0.model.script = script } }
  static func startChecks(_ checks: ImageModel.StartChecks) -> Self { Self { $0.model.startChecks = checks } }
  static func extraTools(_ names: String) -> Self { Self { $0.model.extraTools += names.words } }
  static func ownTools(_ names: String) -> Self { Self { $0.model.ownTools += names.words } }
  static func language(_ tools: String) -> Self { all(ownTools(tools), Self { $0.model.isLanguage = true }) }
  static func account(_ name: String, _ id: Int, home: String) -> Self { Self { $0.model.account = (name, id, home) } }
  static func releases(upTo release: Int...) -> Self { Self { $0.model.highestRelease = release } }
  static let codeNames = Self { $0.model.hasCodeNames = true }
  static func serves(_ kind: ImageModel.Server, on port: UInt16?) -> Self {
    Self { $0.model.servers.append((port, kind)) }
  }
  /// An experiment takes the default host of the page's database for a host that the image calls.
  static func shows(_ page: ImageFirstPage) -> Self {
    let shown = Self { $0.model.firstPage = page }
    return page.database?.defaultHost.map { all(shown, hosts($0)) } ?? shown
  }
  static func startsLike(_ commands: String...) -> Self { Self { $0.model.startCommands = commands } }
  static let noPage = Self { $0.model.firstPage = nil }
  static func stops(with code: Int32, after delay: Duration) -> Self { Self { $0.model.stop = (code, delay) } }
  static let ignoresStop = Self { $0.model.stop = nil }
  static let distribution = Self { $0.model.isDistribution = true }

  static func starts(after delay: Duration? = nil, printing output: String? = nil, logging error: String? = nil) -> Self
  {
    Self { $0.model.start = (delay, output, error) }
  }

  static func implies(_ program: String, before words: [String] = [], orAnyWord: Bool = false) -> Self {
    Self { $0.model.impliedProgram = (program, words, orAnyWord) }
  }
}

extension ImageProfile {
  fileprivate func hasTag(in patterns: String) -> Bool {
    tag.map { tag in patterns.words.contains(where: tag.matches) } ?? false
  }
}

extension String {
  var words: [String] { utf8.split { $0 <= UInt8(ascii: " ") }.map { String(decoding: $0, as: UTF8.self) } }
}
