import { ARCHITECTURE, runsHere } from '../images/manifest.ts';
import type { Findings } from './findings.ts';
import { type Data, type DataMap, entriesOf, isList, isMap, placeOf } from './located.ts';

/** `isContainer`: whether a service of the project has a container with this name. */
type Refusal = (value: Data, isContainer: (name: string) => boolean) => string | undefined;

const hook =
  (name: string): Refusal =>
  (value) =>
    isEmpty(value)
      ? undefined
      : `${name}: lifecycle hooks are not supported; make the hook part of the command`;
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
  gpus: () => "gpus: devices of this machine can't be given to a host of a test",
  cgroup: joins('cgroup: control groups'),
  ipc: joins('ipc: memory'),
  pid: joins('pid: processes'),
  uts: joins('uts: the hostname'),
  runtime: (value) =>
    /^(runc|crun)?$/.test(String(value ?? '')) ? undefined : `the runtime ${value} is not used here`,
  platform: (value) =>
    runsHere(String(value))
      ? undefined
      : `programs for ${value} don't run on this machine (linux/${ARCHITECTURE})`,
  sysctls: (value) => {
    const others = Object.keys(isMap(value) ? value : {}).filter((name) => !OF_A_HOST.test(name));
    return others.length > 0
      ? `${others.join(', ')}: this is a setting of the whole machine, not of one host`
      : undefined;
  },
  post_start: hook('post_start'),
  pre_start: hook('pre_start'),
  pre_stop: hook('pre_stop'),
  volumes_from: (value) => (isEmpty(value) ? undefined : 'volumes_from: name the volumes themselves'),
  external_links: (value) =>
    isEmpty(value) ? undefined : 'external_links: what runs outside is out of reach',
  credential_spec: () => 'credential_spec is for Windows',
  isolation: (value) => (value === 'default' ? undefined : 'isolation is for Windows'),
  models: () => 'models are run by Docker alone',
  provider: () => 'provider: services that a plugin provides are not supported',
  use_api_socket: (value) => (isTrue(value) ? `use_api_socket: ${SOCKET}` : undefined),
};

/** Why no service gets the socket of an engine. */
export const SOCKET =
  "it asks for the container engine's own socket: what it starts there would run outside of the test; leave the service out";

/** Finds what a service, in its long form, asks for that is not supported. */
export function refuse(service: DataMap, all: DataMap, findings: Findings): void {
  const isContainer = (name: string) =>
    Object.values(all).some((other) => isMap(other) && other.container_name === name);
  for (const [setting, value, place] of entriesOf(service)) {
    const why =
      Object.hasOwn(REFUSED, setting) && value !== null ? REFUSED[setting]!(value, isContainer) : undefined;
    if (why !== undefined) findings.refuse(place, why);
  }
  const { deploy } = service;
  if (!isMap(deploy)) return;
  const { resources } = deploy;
  const reserved = isMap(resources) && isMap(resources.reservations) ? resources.reservations : undefined;
  if (reserved !== undefined && !isEmpty(reserved.devices ?? null))
    findings.refuse(placeOf(reserved, 'devices'), REFUSED.devices!(reserved.devices!, isContainer)!);
}

function isEmpty(value: Data): boolean {
  return value === null || (isList(value) && value.length === 0);
}

/** Whether compose takes a value for true, also in quotes or from a variable. */
export function isTrue(value: Data | undefined): boolean {
  return /^(true|yes|on|y|t|1)$/i.test(String(value));
}
