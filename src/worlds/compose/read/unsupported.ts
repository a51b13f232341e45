import { ARCHITECTURE, isSupportedPlatform } from '../images/manifest.ts';
import type { Findings } from './findings.ts';
import { type Data, type DataMap, entriesOf, isList, isMap, positionOf } from './located.ts';

/**
 * Returns why a value is unsupported, or undefined if it is fine. `isContainer` checks a container name against the
 * project.
 */
type SupportCheck = (value: Data, isContainer: (name: string) => boolean) => string | undefined;

const rejectSharedNamespace =
  (what: string): SupportCheck =>
  (value) =>
    /^(service:|container:)/.test(String(value))
      ? `${what} shared with ${value}: not supported in a test; remove the setting`
      : undefined;

/** The sysctls that are scoped to a network or IPC namespace. */
const NAMESPACED_SYSCTL = /^(net\.|fs\.mqueue\.|kernel\.(msg|sem|shm))/;

/** The settings that can be unsupported, each with its check. */
const SUPPORT_CHECKS: Readonly<Record<string, SupportCheck>> = {
  network_mode: (value, isContainer) => {
    const mode = String(value);
    const [, name] = /^container:(.*)$/.exec(mode) ?? [];
    return name !== undefined && !isContainer(name)
      ? `network_mode: ${mode}: only a service of this project can share its network, as in service:api`
      : undefined;
  },
  privileged: (value) => (isTrue(value) ? PRIVILEGED_ERROR : undefined),
  devices: (value) =>
    isEmpty(value) ? undefined : 'devices of this machine are not available to the hosts of a test',
  gpus: () => 'gpus: devices of this machine are not available to the hosts of a test',
  cgroup: rejectSharedNamespace('cgroup: control groups'),
  ipc: rejectSharedNamespace('ipc: memory'),
  pid: rejectSharedNamespace('pid: processes'),
  uts: rejectSharedNamespace('uts: the hostname'),
  runtime: (value) =>
    /^(runc|crun)?$/.test(String(value ?? '')) ? undefined : `the runtime ${value} is not supported`,
  platform: (value) =>
    isSupportedPlatform(String(value))
      ? undefined
      : `programs for ${value} don't run on this machine (linux/${ARCHITECTURE})`,
  sysctls: (value) => {
    const hostWide = Object.keys(isMap(value) ? value : {}).filter((name) => !NAMESPACED_SYSCTL.test(name));
    return hostWide.length > 0
      ? `${hostWide.join(', ')}: this is a setting of the whole machine, not of one host`
      : undefined;
  },
  pre_start: (value) =>
    isEmpty(value)
      ? undefined
      : 'pre_start is not supported; run each step as a service, and wait for it with service_completed_successfully',
  pre_stop: (value) =>
    isEmpty(value)
      ? undefined
      : 'pre_stop is not supported; to test the service without this hook, remove it in a second file with pre_stop: !reset null',
  volumes_from: (value) =>
    isEmpty(value) ? undefined : 'volumes_from is not supported; list the volumes under volumes:',
  external_links: (value) =>
    isEmpty(value)
      ? undefined
      : 'external_links is not supported: services cannot reach containers outside the test',
  credential_spec: () => 'credential_spec applies only to Windows containers',
  isolation: (value) => (value === 'default' ? undefined : 'isolation applies only to Windows containers'),
  models: () => 'models is not supported: only Docker can run them',
  provider: () => 'provider: services that a plugin provides are not supported',
  use_api_socket: (value) => (isTrue(value) ? `use_api_socket: ${ENGINE_SOCKET_ERROR}` : undefined),
};

/** The message that explains why no service or hook is privileged. */
export const PRIVILEGED_ERROR =
  'privileged: it would get full control of this machine; leave it out, or leave the service out of the test';

/** The message that explains why no service gets an engine's socket. */
export const ENGINE_SOCKET_ERROR =
  "it needs the container engine's socket, and containers started through it would run outside the test; leave the service out";

/** Reports the unsupported settings of a service in long form. */
export function reportUnsupported(service: DataMap, all: DataMap, findings: Findings): void {
  const isContainer = (name: string) =>
    Object.values(all).some((other) => isMap(other) && other.container_name === name);
  for (const [setting, value, place] of entriesOf(service)) {
    const why =
      Object.hasOwn(SUPPORT_CHECKS, setting) && value !== null
        ? SUPPORT_CHECKS[setting]!(value, isContainer)
        : undefined;
    if (why !== undefined) findings.refuse(place, why);
  }
  const { deploy } = service;
  if (!isMap(deploy)) return;
  const { resources } = deploy;
  const reserved = isMap(resources) && isMap(resources.reservations) ? resources.reservations : undefined;
  if (reserved !== undefined && !isEmpty(reserved.devices ?? null))
    findings.refuse(
      positionOf(reserved, 'devices'),
      SUPPORT_CHECKS.devices!(reserved.devices!, isContainer)!,
    );
}

function isEmpty(value: Data): boolean {
  return value === null || (isList(value) && value.length === 0);
}

/** Whether Compose treats a value as true, even if it is quoted or comes from a variable. */
export function isTrue(value: Data | undefined): boolean {
  return /^(true|yes|on|y|t|1)$/i.test(String(value));
}
