import Testing

@Suite struct YAMLSpellingTests {
  @Test("personas and front matter take each of YAML's spellings of true, false and null") func labs() throws {
    let found = try Command().script(
      """
      for words in 'True Null' 'TRUE NULL' 'False ~' 'FALSE null'; do
        set -- $words
        printf 'image: shop\\nat-hand: %s\\nhealth: {test: "true", interval: %s}\\n' "$1" "$2" >shop.yml
        printf -- '---\\nnodes: 1\\nseed: %s\\npersonas: %s\\n---\\n' "$2" "$2" >a.lab.md
        printf '```console\\n$ docker images --format "{{.Repository}}"\\nshop\\n```\\n' >>a.lab.md
        swarmlab lab run --personas shop.yml a.lab.md >said 2>errors && echo has || echo lacks; cat errors
      done
      """
    ).lines
    #expect(found == ["has", "has", "lacks", "lacks"])
  }

  @Test("a null in an experiment's file leaves the default") func experiment() throws {
    try Command().script(
      """
      printf 'services:\\n  web: {image: nginx}\\n' >stack.yml
      printf 'stacks: stack.yml\\nseeds: 1\\nfor: 1s\\npersonas: Null\\nrate: NULL\\ncluster: {cpus: ~}\\n' >a.yml
      printf 'scenarios: [{steps: kill worker1, for: null}]\\n' >>a.yml
      swarmlab experiment a.yml
      """)
  }
}
