import SimBase
import SimSockets

// Docker's example voting app: the vote page pushes votes to a Redis list, the worker moves them to the database, and
// the result page reads them. Source: dockersamples/example-voting-app.

extension WellKnownImageServers {
  static let votes: [([String], [ServerWithDefaultPort])] = [
    (["vote", "examplevotingapp_vote"], [ServerWithDefaultPort(80, .site(vote))]),
    (["result", "examplevotingapp_result"], [ServerWithDefaultPort(80, .site(result))]),
    (["worker", "examplevotingapp_worker"], [ServerWithDefaultPort(nil, .worker(voteWorker))]),
  ]

  static let vote: WebServerDefinition = {
    let page: PlaceholderTemplate = """
      <!DOCTYPE html>
      <html>
      <head><title>{env:OPTION_A|Cats} vs {env:OPTION_B|Dogs}!</title></head>
      <body>
      <h3>{env:OPTION_A|Cats} vs {env:OPTION_B|Dogs}!</h3>
      <form method="POST" action="/">
      <button name="vote" value="a">{env:OPTION_A|Cats}</button>
      <button name="vote" value="b">{env:OPTION_B|Dogs}</button>
      </form>
      <p>{vote|}(Tip: you can change your vote)</p>
      <p>Processed by container ID {hostname}</p>
      </body>
      </html>

      """
    let cookie = HTTPResponseTemplate.Header("Set-Cookie", "voter_id={cookie:voter_id?id}; Path=/")
    let reply = HTTPResponseTemplate(type: "text/html; charset=utf-8", headers: [cookie], page)
    var push = OutgoingServiceRequest.redisCall(
      named: "vote", command: "RPUSH votes '{\"voter_id\": {json:cookie:voter_id?id}, \"vote\": {json:form:vote}}'")
    push.resultTemplate = "You have voted for {html:form:vote}. "
    var line = reply
    line.line = "Received vote for {form:vote}"
    var site = WebServerDefinition(
      .flask, routes: [HTTPServerRoute("GET", "/", reply), HTTPServerRoute("POST", "/", line, calls: [push])])
    site.server = "gunicorn"
    return site
  }()

  static let voteWorker = QueueWorkerDefinition(
    checks: [
      .init(.databaseCall(named: "db", line: "COUNT votes"), success: "Connected to db", failure: "Waiting for db"),
      .init(.redisCall(named: "redis", command: "PING"), success: "Connecting to redis", failure: "Waiting for redis"),
    ],
    job: {
      // BLPOP has a timeout, so that the worker notices a Redis that disappeared without closing the connection.
      var pop = OutgoingServiceRequest.redisCall(named: "job", command: "BLPOP votes 30")
      pop.timeout = .seconds(35)
      return pop
    }(),
    work: [.databaseCall(named: "saved", line: "PUT votes {job.voter_id} {job.vote}")],
    line: "Processing vote for '{job.vote}' by '{job.voter_id}'")

  static let result: WebServerDefinition = {
    let page: PlaceholderTemplate = """
      <!DOCTYPE html>
      <html>
      <head><title>{env:OPTION_A|Cats} vs {env:OPTION_B|Dogs} -- Result</title><meta http-equiv="refresh" content="2"></head>
      <body>
      <p>{env:OPTION_A|Cats}: {a}</p>
      <p>{env:OPTION_B|Dogs}: {b}</p>
      <p>{all} votes</p>
      </body>
      </html>

      """
    let calls = [
      OutgoingServiceRequest.databaseCall(named: "a", line: "COUNT votes a"),
      .databaseCall(named: "b", line: "COUNT votes b"),
      .databaseCall(named: "all", line: "COUNT votes"),
    ]
    return WebServerDefinition(.express, routes: [HTTPServerRoute("GET", "/", .html(page), calls: calls)])
  }()
}
