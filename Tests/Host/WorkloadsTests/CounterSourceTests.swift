import Testing

@testable import Workloads

@Suite struct CounterSourceTests {
  private func source(_ view: String, redis: String = "host='db'") -> String {
    "import redis\r\nr = redis.Redis(\(redis))\r\n# it's a counter\r\n@app.route('/')\r\ndef f():\r\n  n = r.incr(\"seen\")\r\n  \(view)\r\n"
  }

  @Test(
    "a hit counter app's response is extracted from its source code",
    arguments: [
      (#"return 'Hi! {} times.\n'.format(n)"#, "Hi! {visits} times.\n"),
      (#"return f"It's 안녕 {n}""#, "It's 안녕 {visits}"),
      (#"return '%s saw %d' % (socket.gethostname(), n)"#, "{hostname} saw {visits}"),
      (
        "html = \"<h3>Bye {name}!</h3>\" \\\n  \"{hostname} {visits}\"",
        "<h3>Bye {env:NAME|World}!</h3>{hostname} {visits}"
      ),
    ])
  func page(view: String, page: String) throws {
    let counter = try #require(VisitCounterAppSettings(source(view)))
    #expect([counter.page, counter.key, counter.host] == [page, "seen", "db"])
  }

  @Test("a hit counter app's Redis host may come from an environment variable") func host() {
    #expect(
      VisitCounterAppSettings(source("return f'{n}'", redis: "host=os.getenv('KV', 'kv')"))?.host == "{env:KV|kv}")
  }

  @Test("a program with extra routes or values is not recognised as a hit counter app") func others() {
    #expect(VisitCounterAppSettings(source("return f'{n}'\n@app.route('/health')")) == nil)
    #expect(VisitCounterAppSettings(source("return f'{n} of {total}'")) == nil)
  }
}
