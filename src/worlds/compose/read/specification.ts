/**
 * How Momus treats a key of the Compose specification. A nested object lists the keys of a map, or of each map in a list.
 * The key `*` matches any name.
 *
 * - `text`, `flag`, `value`: a string, a boolean or any scalar that is honoured
 * - `texts`: a scalar or a list of scalars that is honoured
 * - `checked`: `unsupported.ts` rejects the values that are not supported
 * - `unenforced`: a limit on resources or privileges that has no effect, which a note reports
 * - `ignored`: has no effect, which a note reports
 * - `inert`: has no effect on running containers in Docker either
 */
export type Usage =
  'text' | 'flag' | 'value' | 'texts' | 'checked' | 'unenforced' | 'ignored' | 'inert' | Keys;

export interface Keys {
  readonly [key: string]: Usage;
}

function keysWith(usage: Usage, keys: string): Keys {
  return Object.fromEntries(keys.split(/\s+/).map((key) => [key, usage]));
}

const VARIABLES: Keys = { '*': 'value' };
const CONFIG_REFERENCE: Keys = { ...keysWith('text', 'source target'), ...keysWith('value', 'uid gid mode') };

const BUILD: Keys = {
  ...keysWith('text', 'context dockerfile dockerfile_inline network target'),
  ...keysWith(VARIABLES, 'additional_contexts args ssh'),
  ...keysWith('flag', 'no_cache pull'),
  ...keysWith(
    'ignored',
    'cache_from cache_to entitlements isolation labels no_cache_filter platforms privileged provenance sbom tags ulimits',
  ),
  extra_hosts: 'texts',
  secrets: CONFIG_REFERENCE,
  shm_size: 'value',
};

const DEPLOY: Keys = {
  ...keysWith('ignored', 'endpoint_mode labels mode placement rollback_config update_config'),
  replicas: 'value',
  resources: {
    limits: 'unenforced',
    reservations: { ...keysWith('ignored', 'cpus generic_resources memory'), devices: 'checked' },
  },
  restart_policy: { condition: 'text', max_attempts: 'value', ...keysWith('ignored', 'delay window') },
};

const MOUNT: Keys = {
  ...keysWith('text', 'source target type'),
  bind: { create_host_path: 'flag', ...keysWith('ignored', 'propagation recursive selinux') },
  consistency: 'inert',
  image: 'checked',
  read_only: 'flag',
  tmpfs: keysWith('value', 'mode size'),
  volume: { labels: 'ignored', nocopy: 'flag', subpath: 'text' },
};

const NETWORK_ATTACHMENT: Keys = {
  ...keysWith(
    'ignored',
    'driver_opts gw_priority interface_name ipv6_address link_local_ips mac_address priority',
  ),
  aliases: 'texts',
  ipv4_address: 'text',
};

/** The keys of a service in long form. */
export const SERVICE: Keys = {
  ...keysWith('text', 'container_name hostname image restart stop_grace_period stop_signal user working_dir'),
  ...keysWith('flag', 'read_only stdin_open tty'),
  ...keysWith('value', 'scale shm_size'),
  ...keysWith('texts', 'command entrypoint expose extra_hosts group_add links profiles tmpfs'),
  ...keysWith(VARIABLES, 'environment sysctls'),
  ...keysWith(CONFIG_REFERENCE, 'configs secrets'),
  ...keysWith(
    'checked',
    `credential_spec devices external_links gpus isolation models network_mode platform pre_start pre_stop privileged
    provider runtime ulimits use_api_socket volumes_from`,
  ),
  ...keysWith(
    'ignored',
    `annotations attach cap_add cgroup cgroup_parent develop dns dns_opt dns_search domainname init ipc label_file labels logging
    mac_address mem_reservation mem_swappiness oom_kill_disable oom_score_adj pid pull_policy pull_refresh_after userns_mode uts`,
  ),
  ...keysWith(
    'unenforced',
    `blkio_config cap_drop cpu_count cpu_percent cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpu_shares cpus cpuset
    device_cgroup_rules mem_limit memswap_limit pids_limit security_opt storage_opt`,
  ),
  build: BUILD,
  depends_on: { '*': { condition: 'text', required: 'flag', restart: 'ignored' } },
  deploy: DEPLOY,
  env_file: { ...keysWith('text', 'format path'), required: 'flag' },
  extends: keysWith('text', 'file service'),
  healthcheck: {
    ...keysWith('text', 'interval start_interval start_period timeout'),
    disable: 'flag',
    retries: 'value',
    test: 'texts',
  },
  networks: { '*': NETWORK_ATTACHMENT },
  ports: {
    ...keysWith('value', 'published target'),
    protocol: 'text',
    ...keysWith('inert', 'app_protocol host_ip mode name'),
  },
  post_start: {
    ...keysWith('text', 'user working_dir'),
    command: 'texts',
    environment: VARIABLES,
    privileged: 'flag',
  },
  volumes: MOUNT,
};

const RESOURCE: Keys = { name: 'text', external: 'checked', labels: 'ignored' };
const FILE: Keys = { ...RESOURCE, ...keysWith('text', 'environment file'), template_driver: 'ignored' };

/** The top-level keys. Services are checked separately, and only if they run. */
export const PROJECT: Keys = {
  ...keysWith('checked', 'include services'),
  configs: { '*': { ...FILE, content: 'text' } },
  models: 'ignored',
  name: 'text',
  networks: {
    '*': {
      ...RESOURCE,
      ...keysWith('ignored', 'attachable driver driver_opts enable_ipv4 enable_ipv6 internal'),
      ipam: {
        ...keysWith('ignored', 'driver options'),
        config: { ...keysWith('text', 'gateway ip_range subnet'), aux_addresses: VARIABLES },
      },
    },
  },
  secrets: { '*': { ...FILE, ...keysWith('ignored', 'driver driver_opts') } },
  version: 'inert',
  volumes: { '*': { ...RESOURCE, driver: 'ignored', driver_opts: VARIABLES } },
};
