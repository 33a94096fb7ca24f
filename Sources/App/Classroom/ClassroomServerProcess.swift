import EngineTypes
import HTTP
import LabStore
import NIOCore
import NIOPosix
import OSSupport
import TLS

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// The process that serves a class until it receives SIGTERM or SIGINT.
package struct ClassroomServerProcess {
  private let folder: ClassroomFolder
  package let catalog: ClassroomLessonCatalog
  private let credentials: DockerTLSCredentials?

  package init(_ folder: ClassroomFolder, catalog: ClassroomLessonCatalog, credentials: DockerTLSCredentials?) {
    self.folder = folder
    self.catalog = catalog
    self.credentials = credentials
  }

  /// Runs the class server until it is signalled to stop, and calls `ready` once students can connect.
  /// Call it before the process has started any other thread.
  package func run(holding hold: LabLock, onReady ready: () throws -> Void) throws {
    let record = try PersistedClassroomState(reading: folder)
    var catalog = catalog
    try catalog.addBuiltInLessons()
    try folder.labs.createDirectories()
    configureEnvironmentAndSignals()
    var signals = sigset_t()
    sigemptyset(&signals)
    for number in [SIGTERM, SIGINT] { sigaddset(&signals, number) }
    pthread_sigmask(SIG_BLOCK, &signals, nil)

    let loop = MultiThreadedEventLoopGroup(numberOfThreads: 1).next()
    let listener = try loop.submit { [folder, catalog, credentials] in
      let classroom = Classroom(record, in: folder, catalog: catalog, loop: loop)
      return NIOLoopBound(try ClassroomListener(classroom, credentials: credentials), eventLoop: loop)
    }.wait()
    try loop.flatSubmit { listener.value.startListening() }.wait()
    loop.scheduleRepeatedAsyncTask(initialDelay: .seconds(3), delay: .seconds(3)) { [folder] _ in
      // Exit if the class's folder was deleted, because no command could find this process any more.
      if hold.isAbandoned { kill(getpid(), SIGTERM) }
      listener.value.classroom.rewriteClassFileIfDamaged()
      return loop.runOnSeparateThread { folder.labs.labs.forEach(StudentLab.enforceDiskLimit) }
    }
    hold.tryWriteStatus(.running)
    try ready()

    var received: Int32 = 0
    sigwait(&signals, &received)
    hold.tryWriteStatus(.stopping)
    try loop.flatSubmit { listener.value.close() }.wait()
    try folder.stopLabs()
  }

  /// Sets up the environment and signals for the lab servers, which are child processes of this executable.
  private func configureEnvironmentAndSignals() {
    setenv("SWARMLAB_HOME", folder.labs.state, 1)
    unsetenv("SWARMLAB_LAB")
    // Ignoring SIGCHLD makes the kernel reap exited lab servers.
    signal(SIGCHLD, SIG_IGN)
    signal(SIGPIPE, SIG_IGN)
    CurrentProcess.raiseDescriptorLimit()
  }
}
