import ExperimentPlanning
import SimBase
import Testing

@Suite struct MaskedScriptTests {
  private func shown(_ script: String) -> String { MaskedScript(script, names: ["s_web", "worker1"]).text }

  @Test(arguments: [
    "docker service scale -d s_web=3 || true", "docker swarm update --dispatcher-heartbeat 2s",
    "docker service update --image=shop/web:2 --secret-add key --env-add LOG=debug s_web >/dev/null 2>&1",
    "docker service update --constraint-add 'node.role == worker' \\\n  s_web", "docker stack deploy -dc s.yml s",
    "sudo systemctl restart docker && sleep 5", "swarmlab chaos kill node-of(s_web.1)", "ping worker1",
    "curl -fsS http://localhost:80/health", "",
  ])
  func aScriptWithoutValuesIsShownAsItIsWritten(script: String) { #expect(shown(script) == script) }

  @Test(arguments: [
    "docker swarm join --token Canary worker1:2377", "docker login -u me -pCanary", "docker login --password=Canary",
    "echo Canary | docker secret create key -", "docker run -de NOTE=Canary nginx", "docker run redis -a Canary",
    "docker exec $(docker ps -q | head -1) tool Canary", "docker build --build-arg A=Canary https://Canary@git.test/a",
    "curl -H \"Authorization: Bearer Canary\" 'http://me:Canary@s_web/a?b=Canary'", "A=Canary; export B='x; Canary'",
    "cat<<END\nCanary\nEND", "docker secret create key - <<<Canary", "docker ps # Canary",
    "docker -H worker1 login -p Canary", "docker service update --label-add a=Canary --args 'x Canary' s_web",
    "sh -c 'docker login -p Canary'", "(docker login -p Canary)", "echo \"$(echo \"a; Canary\")\"", "echo 'a\nCanary",
    "for a in Canary; do tool --token=Canary; done", "docker service update --misspelt Canary s_web",
  ])
  func aValueIsHiddenWhereverItStands(script: String) { #expect(!shown(script).includes("Canary")) }
}
