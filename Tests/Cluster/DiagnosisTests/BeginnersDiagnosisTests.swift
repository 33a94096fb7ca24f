import Causes
import Diagnosis
import EngineTypes
import SimBase
import Testing

@testable import Explain

/// The answers of `explain` that beginners depend on: the version that has failed, the real cause, and no false alarm.
@Suite struct BeginnersDiagnosisTests {
  private func text(of explanation: Explanation) -> String { explanation.json.text }

  @Test(
    "a rollback is blamed on the version that has failed",
    arguments: [
      ("--limit-memory 6M", "limit of 6 MiB"), ("--health-cmd 'test -f /ready'", "`test -f /ready` fails"),
    ])
  func rollback(change: String, cause: String) throws {
    let lab = try BrokenLab(
      workers: 0,
      script: """
        web --update-failure-action rollback --limit-memory 512M --health-cmd true --health-interval 2s \
        --stop-grace-period 1s busybox sh -c 'head -c 8m /dev/zero | tail >/dev/null || exit 137; exec sleep 1d'
        pass 10s
        docker service update -d \(change) web
        """)
    #expect(text(of: try lab.explain("web")).includes(cause))
  }

  @Test("a service that its health check has stopped with code 0 has not finished")
  func stoppedForHealth() throws {
    let options: String = "--restart-condition on-failure --health-cmd false --health-interval 3s --health-retries 2"
    let lab = try BrokenLab(
      workers: 0,
      script: """
        web \(options) busybox sh -c 'trap "exit 0" TERM; while :; do sleep 1; done'
        create once \(options) busybox sleep 4
        """)
    #expect(try lab.explain("web").kinds == [.unhealthy])
    #expect(try lab.explain("once").kinds.isEmpty)
  }

  @Test("a proxy's wrong port is named, and an unused port 443 is no problem")
  func proxyPorts() throws {
    let lab = try BrokenLab(
      workers: 0,
      script: """
        docker network create -d overlay back; create app --network back hashicorp/http-echo -text hi
        echo 'server { location / { proxy_pass http://app; } }' | docker config create site -
        web --network back -p 80:80 --config src=site,target=/etc/nginx/conf.d/default.conf nginx
        create plain -p 81:80 -p 443:443 nginx; create blog -p 82:80 -e WORDPRESS_DB_HOST=127.0.0.1 wordpress
        """)
    #expect(text(of: try lab.explain("web")).includes("port 80 of app, which listens on 5678"))
    #expect(text(of: try lab.explain("blog")).includes("calls port 3306 of localhost"))
    #expect(try lab.explain("plain").kinds.isEmpty)
  }

  @Test("a program that has given up on its database is started again")
  func startedTooEarly() throws {
    let lab = try BrokenLab(
      workers: 0,
      script: """
        docker network create -d overlay back
        web --network back -p 80:80 --stop-grace-period 1s busybox sh -c 'nc -z db 6379 && exec httpd -f; sleep 1d'
        pass 10s
        create db --network back redis
        pass 6m
        """)
    let explanation: Explanation = try lab.explain("web")
    #expect(text(of: explanation).includes("could not reach db as it started"))
    #expect(explanation.cureText == "docker service update --detach --force web")
  }

  @Test("replicas that have gathered at a bind source are a risk, which no empty folder cures")
  func gatheredReplicas() throws {
    var lab = try BrokenLab(
      workers: 1,
      script: "mkdir /site; web --replicas 2 --mount type=bind,src=/site,dst=/usr/share/nginx/html nginx\npass 1m")
    let explanation: Explanation = try lab.explain("web")
    #expect(explanation.kinds == [.missingBindSource])
    #expect(text(of: explanation).includes("--project"))
    #expect(!text(of: explanation).includes("mkdir"))
    try lab.run("worker1# mkdir /site")
    #expect(try lab.explain("web").kinds.isEmpty)
  }

  @Test("a Redis with a log misses its volume, and Postgres 18 its mount path")
  func dataFolders() throws {
    let lab = try BrokenLab(
      workers: 1,
      script: """
        web --constraint node.role==manager --mount src=keys,dst=/data redis:7 redis-server --appendonly yes
        create db --mount src=rows,dst=/var/lib/postgresql/data -e POSTGRES_PASSWORD=x postgres:18
        pass 15s
        docker service update -d --constraint-rm node.role==manager --constraint-add node.role==worker web
        """)
    #expect(try lab.explain("web").kinds == [.emptyVolume])
    #expect(text(of: try lab.explain("db")).includes("Mount the volume at /var/lib/postgresql instead"))
  }

  @Test("a private image gets the login as a remedy, and a misspelt one does not")
  func failedPulls() throws {
    let lab = try BrokenLab(
      workers: 1,
      script: BeginnersMistakeTests.privateRegistry + """

        docker logout 127.0.0.1:5000; web --constraint node.role==worker 127.0.0.1:5000/wrong; create typo mongodb
        """)
    #expect(text(of: try lab.explain("web")).includes("Run `docker login 127.0.0.1:5000`"))
    let typo: String = text(of: try lab.explain("typo"))
    #expect(typo.includes("Did you mean mongo?") && typo.includes("images lock") && !typo.includes("registry-auth"))
  }
}
