import EngineTypes
import Testing

@Suite struct EngineVersionTests {
  @Test(
    "a version gets the nearest simulated one, with a note unless it is that one",
    arguments: [
      ("29", EngineVersion.v29, false), ("v28.5.2", .v28, false), ("5:29.7.2-1~debian.13", .v29, false),
      ("29.1", .v29, true), ("31", .v29, true), ("20.10.24+dfsg1", .v28, true), ("28.5.1", .v28, true),
    ])
  func nearest(text: String, version: EngineVersion, hasNote: Bool) {
    #expect(EngineVersion(nearestTo: text) == version)
    #expect((version.substitutionNote(for: text) != nil) == hasNote)
  }

  @Test("other text is no version", arguments: ["", "v", "new", "29.", "-29", "29.x", "99999999999999999999"])
  func invalid(text: String) { #expect(EngineVersion(nearestTo: text) == nil) }

  @Test(
    "releases before the fix are legacy clients",
    arguments: [
      "traefik:v3.1", "traefik:3.6.0", "traefik:v2.11.30", "traefik:v2.10", "traefik:1.7-alpine", "traefik:comte",
      "mirror.example/library/traefik:v3.5.6", "portainer/portainer-ce:2.33.4", "portainer/portainer-ee:2.35.0-alpine",
      "portainer/portainer", "containrrr/watchtower",
    ])
  func legacy(image: String) throws { #expect(LegacyDockerClient(image: try ImageReference(image)) != nil) }

  @Test(
    "fixed releases, and the floating tags that lead to them, are not",
    arguments: [
      "traefik", "traefik:v3", "traefik:v3.6", "traefik:v3.6.1", "traefik:v3.10", "traefik:2", "traefik:v2.11",
      "traefik:v2.11.31", "traefik:mimolette", "traefik/whoami:v1.10", "portainer/portainer-ce:lts",
      "portainer/portainer-ce:2.33.5", "portainer/portainer-ce:2.36.0", "nickfedor/watchtower",
    ])
  func current(image: String) throws { #expect(LegacyDockerClient(image: try ImageReference(image)) == nil) }
}
