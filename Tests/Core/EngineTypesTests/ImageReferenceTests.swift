import EngineTypes
import Testing

@Suite struct ImageReferenceTests {
  @Test(
    "references are read as Docker reads them",
    arguments: [
      ("nginx", "docker.io/library/nginx", "nginx"), ("nginx:1.27", "docker.io/library/nginx:1.27", "nginx:1.27"),
      ("hashicorp/http-echo:latest", "docker.io/hashicorp/http-echo:latest", "hashicorp/http-echo:latest"),
      ("docker.io/library/redis", "docker.io/library/redis", "redis"),
      ("127.0.0.1:5000/stackdemo", "127.0.0.1:5000/stackdemo", "127.0.0.1:5000/stackdemo"),
      ("localhost:5000/a/b:x", "localhost:5000/a/b:x", "localhost:5000/a/b:x"),
      ("index.docker.io/library/redis:7", "docker.io/library/redis:7", "redis:7"),
      ("[::1]:5000/a", "[::1]:5000/a", "[::1]:5000/a"), ("a_b.c/d", "a_b.c/d", "a_b.c/d"),
      ("a__b/c-d.e", "docker.io/a__b/c-d.e", "a__b/c-d.e"), ("localhost/x", "localhost/x", "localhost/x"),
    ])
  func reads(text: String, canonical: String, familiar: String) throws {
    let reference = try ImageReference(text)
    #expect(reference.canonical == canonical)
    #expect(reference.familiar == familiar)
  }

  @Test("a digest is kept after the image name and tag", arguments: [256, 384, 512]) func digest(bits: Int) throws {
    let digest = "sha\(bits):" + String(repeating: "0f", count: bits / 8)
    let reference = try ImageReference("nginx:alpine@" + digest)
    #expect(reference.tag == "alpine")
    #expect(reference.digest == digest)
    #expect(reference.withDefaultTag.familiar == "nginx:alpine@" + digest)
  }

  @Test(
    "an invalid image reference is rejected",
    arguments: [
      "", "a//b", "-a", "a:", "nginx@sha256:12", "a..b", "a___b", "a:b c", "/a", "a:b/c", ":5000/a", "-a.b/c",
      "a_b:5000/c",
    ])
  func refuses(text: String) {
    #expect(throws: ImageReference.ParseError.malformed) { try ImageReference(text) }
  }

  @Test("an image reference with upper-case letters is rejected with a specific error") func upperCase() {
    #expect(throws: ImageReference.ParseError.upperCase("library/Nginx")) { try ImageReference("Nginx") }
  }
}
