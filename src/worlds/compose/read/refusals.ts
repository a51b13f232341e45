import { didYouMean } from '../../../core/text/did-you-mean.ts';
import { ARCHITECTURE } from '../images/manifest.ts';
import type { Findings } from './findings.ts';
import { type Data, type DataMap, entriesOf, isList, isMap, placeOf } from './located.ts';

/** Settings of services that are read; what each means, `service.ts` says. */
const READ = [
  ...['build', 'command', 'configs', 'container_name', 'depends_on', 'deploy', 'entrypoint', 'env_file'],
  ...[
    'environment',
    'expose',
    'extra_hosts',
    'group_add',
    'healthcheck',
    'hostname',
    'image',
    'links',
    'networks',
    'ports',
  ],
  ...['profiles', 'pull_policy', 'read_only', 'restart', 'scale', 'secrets', 'shm_size', 'tmpfs'],
  ...['ulimits', 'user', 'volumes', 'working_dir'],
];

/** Settings without an effect here: for operators, for limits that tests don't need, or for a terminal. */
const IDLE = [
  ...[
    'annotations',
    'attach',
    'blkio_config',
    'cap_add',
    'cap_drop',
    'cgroup_parent',
    'cpu_count',
    'cpu_percent',
  ],
  ...[
    'cpu_period',
    'cpu_quota',
    'cpu_rt_period',
    'cpu_rt_runtime',
    'cpu_shares',
    'cpus',
    'cpuset',
    'develop',
  ],
  ...['device_cgroup_rules', 'dns', 'dns_opt', 'dns_search', 'domainname', 'init', 'label_file', 'labels'],
  ...[
    'logging',
    'mac_address',
    'mem_limit',
    'mem_reservation',
    'mem_swappiness',
    'memswap_limit',
    'oom_kill_disable',
  ],
  ...['oom_score_adj', 'pids_limit', 'pull_refresh_after', 'security_opt', 'stdin_open', 'stop_grace_period'],
  ...['stop_signal', 'storage_opt', 'tty', 'userns_mode'],
];

/** `isContainer`: whether a service of the project has a container with this name. */
type Refusal = (value: Data, isContainer: (name: string) => boolean) => string | undefined;

const HOOK: Refusal = () => 'commands beside the service are not run here; make them part of its command';
const joins =
  (what: string): Refusal =>
  (value) =>
    /^(service:|container:)/.test(String(value))
      ? `${what} shared with ${value}: each service has its own here; leave it out`
      : undefined;

/** Settings of the kernel that each network, or each memory that processes share, has for itself. */
const OF_A_HOST = /^(net\.|fs\.mqueue\.|kernel\.(msg|sem|shm))/;

/** Settings that can't be carried out, each with its reason. */
const REFUSED: Readonly<Record<string, Refusal>> = {
  network_mode: (value, isContainer) => {
    const mode = String(value);
    const [, name] = /^container:(.*)$/.exec(mode) ?? [];
    return name !== undefined && !isContainer(name)
      ? `network_mode: ${mode}: only a service of this project can share its network, as in service:api`
      : undefined;
  },
  privileged: (value) =>
    isTrue(value)
      ? 'privileged: it would get full control of this machine; leave it out, or leave the service out of the test'
      : undefined,
  devices: (value) =>
    isEmpty(value) ? undefined : "devices of this machine can't be given to a host of a test",
  gpus: () => "devices of this machine can't be given to a host of a test",
  cgroup: joins('control groups'),
  ipc: joins('memory'),
  pid: joins('processes'),
  uts: joins('the hostname'),
  runtime: (value) =>
    /^(runc|crun)?$/.test(String(value ?? '')) ? undefined : `the runtime ${value} is not used here`,
  platform: (value) => {
    const [, wanted = ''] = String(value).split('/');
    return value === '' || wanted === ARCHITECTURE
      ? undefined
      : `programs for ${value} don't run on this machine (linux/${ARCHITECTURE})`;
  },
  sysctls: (value) => {
    const others = Object.keys(isMap(value) ? value : {}).filter((name) => !OF_A_HOST.test(name));
    return others.length > 0
      ? `${others.join(', ')}: this is a setting of the whole machine, not of one host`
      : undefined;
  },
  post_start: HOOK,
  pre_start: HOOK,
  pre_stop: HOOK,
  volumes_from: (value) => (isEmpty(value) ? undefined : 'volumes_from: name the volumes themselves'),
  external_links: (value) =>
    isEmpty(value) ? undefined : 'external_links: what runs outside is out of reach',
  credential_spec: () => 'credential_spec is for Windows',
  isolation: (value) => (value === 'default' ? undefined : 'isolation is for Windows'),
  models: () => 'models are run by Docker alone',
  provider: () => 'what a provider makes is outside of this machine',
  use_api_socket: (value) => (isTrue(value) ? SOCKET : undefined),
};

/** Why no service gets the socket of an engine. */
export const SOCKET =
  "it asks for the container engine's own socket: what it starts there would run outside of the test; leave the service out";

/** Finds what a service, in its long form, asks for that can't be had, and settings that don't exist. */
export function refuse(service: DataMap, all: DataMap, findings: Findings): void {
  const isContainer = (name: string) =>
    Object.values(all).some((other) => isMap(other) && other.container_name === name);
  for (const [setting, value, place] of entriesOf(service)) {
    const why =
      Object.hasOwn(REFUSED, setting) && value !== null ? REFUSED[setting]!(value, isContainer) : undefined;
    if (why !== undefined) findings.refuse(place, why);
    else if (!isKnown(setting))
      findings.refuse(
        place,
        `a service has no setting ${JSON.stringify(setting)}${didYouMean(setting, KNOWN)}`,
      );
  }
  const { deploy } = service;
  if (!isMap(deploy)) return;
  const { resources } = deploy;
  const reserved = isMap(resources) && isMap(resources.reservations) ? resources.reservations : undefined;
  if (reserved !== undefined && !isEmpty(reserved.devices ?? null))
    findings.refuse(placeOf(reserved, 'devices'), REFUSED.devices!(reserved.devices!, isContainer)!);
}

const KNOWN = [...READ, ...IDLE, ...Object.keys(REFUSED)];

function isKnown(setting: string): boolean {
  return KNOWN.includes(setting) || setting.startsWith('x-');
}

function isEmpty(value: Data): boolean {
  return value === null || (isList(value) && value.length === 0);
}

/** Whether compose takes a value for true, also in quotes or from a variable. */
export function isTrue(value: Data | undefined): boolean {
  return /^(true|yes|on|y|t|1)$/i.test(String(value));
}
