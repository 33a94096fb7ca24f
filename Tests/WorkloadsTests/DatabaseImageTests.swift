import EngineTypes
import Testing
import Workloads

@Suite struct DatabaseImageTests {
  private let library = ImagePersonaLibrary()

  private func persona(_ name: String) throws -> Persona { try library.persona(for: ImageReference(name)) }

  @Test(
    "a database declares the ports and volumes of its Dockerfile",
    arguments: [
      ("postgres:16-alpine", "5432 /var/lib/postgresql/data"), ("postgres:9.4", "5432 /var/lib/postgresql/data"),
      ("postgres:18", "5432 /var/lib/postgresql"), ("postgres", "5432 /var/lib/postgresql"),
      ("mysql:8", "3306 33060 /var/lib/mysql"), ("mariadb", "3306 /var/lib/mysql"),
      ("mongo", "27017 /data/configdb /data/db"), ("memcached", "11211"),
      ("rabbitmq", "4369 5671 5672 15691 15692 25672 /var/lib/rabbitmq"),
    ])
  func databaseDeclaresItsPortsAndVolumes(image: String, expected: String) throws {
    let config = try persona(image).config
    let declared: [String] = config.exposedPorts.map { String($0.number) } + config.volumes
    #expect(declared.joined(separator: " ") == expected)
  }

  @Test("the history of a lab of format 1 replays with the one port and volume that a database had then")
  func format1KeepsItsDatabases() throws {
    var old = library
    old.useDatabasesOfFormat1()
    #expect(try old.persona(for: ImageReference("postgres:16")).config.volumes == ["/var/lib/postgres"])
    #expect(try old.persona(for: ImageReference("memcached")).config.volumes == ["/var/lib/memcached"])
    #expect(try old.persona(for: ImageReference("mysql")).config.exposedPorts == [ContainerPort(3306)])
  }
}
