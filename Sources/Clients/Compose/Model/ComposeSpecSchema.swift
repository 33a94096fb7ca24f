/// The schema of a Compose file, used both to validate files and to write them in canonical form.
///
/// The schema is declared as text. An unindented line begins a structure. Its fields follow with their types, in the
/// order that Compose writes them.
///
/// A field marked `?` is written even if it is explicitly `false` or 0. A field marked `!` is written in JSON even if
/// it is unset. `[]kind` is a list, `{}kind` is a mapping, and a capitalised type names another structure.
///
/// Source: compose-spec/compose-go `schema/compose-spec.json`, `types/types.go`.
struct ComposeSpecSchema: Sendable {
  /// A field of one of the structures, such as a service or a network, that the Compose schema defines.
  struct Field: Sendable {
    var name: String
    var kind: String
    /// Whether an explicit zero value is written instead of omitted.
    var keepsZero = false
    /// Whether JSON output includes the field even when it is unset.
    var isAlwaysInJSON = false
  }

  private var structures: [String: [Field]] = [:]

  /// The fields of the Compose schema's structure with this name.
  subscript(name: String) -> [Field] {
    guard let fields = structures[name] else { preconditionFailure("no structure \(name) in the model") }
    return fields
  }

  init(_ text: String) {
    var name = ""
    for line in text.split(separator: "\n") {
      let fields = line.split(separator: " ").map(String.init)
      guard line.hasPrefix(" "), fields.count == 2 else {
        name = fields[0]
        structures[name] = []
        continue
      }
      var field = Field(name: fields[0], kind: fields[1])
      while let mark = field.kind.last, mark == "?" || mark == "!" {
        if mark == "?" { field.keepsZero = true } else { field.isAlwaysInJSON = true }
        field.kind.removeLast()
      }
      structures[name, default: []].append(field)
    }
  }

  /// The schema of the files that Compose v2.40 accepts.
  static let compose = ComposeSpecSchema(
    """
    Project
      name text
      version text
      include any
      services {}Service
      networks {}Network
      volumes {}Volume
      secrets {}Secret
      configs {}Config
      models {}Model
    Service
      profiles texts
      annotations map
      attach truth?
      build Build
      develop Develop
      blkio_config any
      cap_add texts
      cap_drop texts
      cgroup_parent text
      cgroup word:host|private
      cpu_count whole
      cpu_percent number
      cpu_period whole
      cpu_quota whole
      cpu_rt_period whole
      cpu_rt_runtime whole
      cpus number
      cpuset text
      cpu_shares whole
      command command!
      configs []Reference
      container_name name
      credential_spec CredentialSpec
      depends_on {}Dependency
      deploy Deploy
      device_cgroup_rules texts
      devices []Device
      dns textOrTexts
      dns_opt texts
      dns_search textOrTexts
      dockerfile text
      domainname text
      entrypoint command!
      provider any
      environment environment
      env_file files
      expose textsOrNumbers
      extends any
      external_links texts
      extra_hosts hosts
      group_add textsOrNumbers
      gpus []DeviceRequest
      hostname text
      healthcheck HealthCheck
      image text
      init truth?
      ipc text
      isolation text
      labels map
      label_file textOrTexts
      links texts
      logging Logging
      log_driver text
      log_opt options
      mem_limit bytes
      mem_reservation bytes
      memswap_limit bytes
      mem_swappiness bytes
      mac_address text
      models any
      net text
      network_mode text
      networks {}Attachment
      oom_kill_disable truth
      oom_score_adj whole
      pid text
      pids_limit whole
      platform text
      ports []Port
      privileged truth
      pull_policy text
      read_only truth
      restart text
      runtime text
      scale whole?
      secrets []Reference
      security_opt texts
      shm_size bytes
      stdin_open truth
      stop_grace_period span?
      stop_signal text
      storage_opt options
      sysctls map
      tmpfs textOrTexts
      tty truth
      ulimits ulimits
      use_api_socket truth
      user text
      userns_mode text
      uts text
      volume_driver text
      volumes []Mount
      volumes_from texts
      working_dir text
      post_start []Hook
      pre_stop []Hook
    Build
      context text
      dockerfile text
      dockerfile_inline text
      entitlements texts
      args environment
      provenance any
      sbom any
      ssh any
      labels map
      cache_from texts
      cache_to texts
      no_cache truth
      additional_contexts map
      pull truth
      extra_hosts hosts
      isolation text
      network text
      target text
      secrets []Reference
      shm_size bytes
      tags texts
      ulimits ulimits
      platforms texts
      privileged truth
    Develop
      watch []Watch
    Watch
      path text
      action word:rebuild|sync|restart|sync+restart|sync+exec
      target text
      exec Hook!
      include textOrTexts
      ignore textOrTexts
      initial_sync truth
    Reference
      source text
      target text
      uid text
      gid text
      mode mode?
    CredentialSpec
      config text
      file text
      registry text
    Dependency
      condition word:service_started|service_healthy|service_completed_successfully
      restart truth
      required truth?
    Deploy
      mode text
      replicas whole?
      labels map
      update_config UpdateConfig
      rollback_config UpdateConfig
      resources Resources!
      restart_policy RestartPolicy
      placement Placement!
      endpoint_mode text
    UpdateConfig
      parallelism whole?
      delay span
      failure_action text
      monitor span
      max_failure_ratio number
      order word:start-first|stop-first
    Resources
      limits Resource
      reservations Resource
    Resource
      cpus number
      memory bytes
      pids whole
      devices []DeviceRequest
      generic_resources any
    RestartPolicy
      condition text
      delay span?
      max_attempts whole?
      window span?
    Placement
      constraints texts
      preferences any
      max_replicas_per_node whole
    DeviceRequest
      capabilities texts
      driver text
      count count
      device_ids texts
      options map
    Device
      source text
      target text
      permissions text
    HealthCheck
      test test
      timeout span?
      interval span?
      retries whole?
      start_period span?
      start_interval span?
      disable truth
    Logging
      driver text
      options options
    Attachment
      aliases texts
      driver_opts options
      gw_priority whole
      interface_name text
      ipv4_address text
      ipv6_address text
      link_local_ips texts
      mac_address text
      priority whole
    Port
      name text
      mode text
      host_ip text
      target whole
      published textOrNumber
      protocol text
      app_protocol text
    Mount
      type word:bind|volume|tmpfs|cluster|npipe|image
      source text
      target text
      read_only truth
      consistency text
      bind MountBind
      volume MountVolume
      tmpfs MountTmpfs
      image MountImage
    MountBind
      selinux word:z|Z
      propagation text
      create_host_path truth
      recursive word:enabled|disabled|writable|readonly
    MountVolume
      labels map
      nocopy truth
      subpath text
    MountTmpfs
      size bytes
      mode whole
    MountImage
      subpath text
    Hook
      command command!
      user text
      privileged truth
      working_dir text
      environment environment
    Network
      name text
      driver text
      driver_opts options
      ipam IPAM!
      external external
      internal truth
      attachable truth
      labels map
      enable_ipv4 truth?
      enable_ipv6 truth?
    IPAM
      driver text
      config []Pool
      options options
    Pool
      subnet text
      gateway text
      ip_range text
      aux_addresses options
    Volume
      name text
      driver text
      driver_opts options
      external external
      labels map
    Secret
      name text
      file text
      environment text
      external external
      labels map
      driver text
      driver_opts options
      template_driver text
    Config
      name text
      file text
      environment text
      content text
      external external
      labels map
      template_driver text
    Model
      name text
      model text
      context_size whole
      runtime_flags texts
    """)
}
