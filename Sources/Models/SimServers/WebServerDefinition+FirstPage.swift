import ImageCatalog
import SimBase
import SimSockets

/// Makes a site of an application's record in the catalogue.
extension WebServerDefinition {
  /// Returns nil if the container has files that replace the application's first page. A database is taken to answer
  /// if its host name `mayBeOutside` the lab.
  public init?(
    showing page: ImageFirstPage, in container: ProgramEnvironment, mayBeOutside: (String) -> Bool = { _ in false }
  ) {
    if let folder = page.replacingFolder, container.list(folder)?.isEmpty == false { return nil }
    let isLoginUnchecked: Bool = page.database != nil && page.database?.login == nil
    let text = page.text + (isLoginUnchecked ? " The lab has not checked the login to its database." : "")
    var first = HTTPResponseTemplate(page.status, showing: ModelPage(heading: page.title, text: text))
    if let line = page.plainAnswer {
      first.type = "text/plain; charset=utf-8"
      first.body = PlaceholderTemplate(line)
      first.modelPage?.isOnlyForBrowsers = true
    }
    var routes = page.otherAnswers.map { path, text in
      HTTPServerRoute("GET", URLPathPattern(path), text.hasPrefix("{") ? .json(.init(text)) : .init(200, .init(text)))
    }
    routes.append(HTTPServerRoute(nil, "/", first))
    routes.append(HTTPServerRoute(nil, "/*", page.plainAnswer == nil ? .standIn : first))
    self.init(.go, routes: routes)
    placeholderTitle = page.title
    if let database = page.database, let address = database.address(in: container, mayBeOutside: mayBeOutside) {
      depend(on: database, at: address, in: container)
    }
  }

  private mutating func depend(
    on database: ImageFirstPage.Database, at address: String, in container: ProgramEnvironment
  ) {
    let login: String? = database.login.map { login in
      DatabaseAccounts.login(
        user: container.variableOrFile(login.userVariable) ?? login.defaultUser,
        password: container.variableOrFile(login.passwordVariable) ?? "")
    }
    let call = OutgoingServiceRequest.connection(named: "database", to: address, greeting: login ?? "")
    switch database.failure {
    case .page(let title):
      let text =
        "The application cannot connect to its database at \(address), or cannot log in, and answers as the real one does."
      for index in routes.indices {
        routes[index].calls = [call]
        routes[index].failure = HTTPResponseTemplate(500, showing: ModelPage(heading: title, text: text))
      }
    case .exitAtStart(let code, let message):
      start = StartSteps(need: StartSteps.Need(call: call, message: message, exitCode: code))
    }
  }
}

extension ImageFirstPage.Database {
  /// Returns `HOST:PORT`; nil if the container needs no database, or if the lab cannot know whether it is reached.
  fileprivate func address(in container: ProgramEnvironment, mayBeOutside: (String) -> Bool) -> String? {
    guard container.environment.contains(where: { $0.hasPrefix(configuredBy) }),
      ownSettingsFile.flatMap(container.read) == nil
    else { return nil }
    let parts = (container.variableOrFile(hostVariable) ?? defaultHost ?? "").split(separator: ":")
    guard let host = parts.first else { return nil }
    // A full name or an address may belong to a database outside the lab.
    let isLoopback: Bool = IPv4Address(String(host))?.isLoopback == true
    if !isLoopback, host.trimmingPrefix("tasks.").contains(".") || mayBeOutside(String(host)) { return nil }
    let port = parts.dropFirst().first.map(String.init) ?? portVariable.flatMap(container.environmentVariable)
    return "\(host):\(port.flatMap { UInt16($0) } ?? defaultPort)"
  }
}
