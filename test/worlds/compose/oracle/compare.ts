import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { UsageError } from '../../../../src/core/errors/usage-error.ts';
import type { ComposeProject, ComposeService, Mount } from '../../../../src/worlds/compose/project.ts';
import { readCompose } from '../../../../src/worlds/compose/read/read-compose.ts';
import { project } from '../../node/project.ts';

/** Files by name. `compose.yaml` is read first, and then `over.yaml` if there is one. `shell.json` holds more variables of the shell. */
export type Files = Readonly<Record<string, string>>;

/** The variables of the shell, for both readers. */
const SHELL = { HOME: process.env.HOME ?? '/', SET: 'shell', EMPTY: '' };

// biome-ignore lint/suspicious/noExplicitAny: the JSON output of Compose
type Json = any;

/** The settings that Momus honours, in one form for both readers; or the word `rejected`. */
export interface Readings {
  readonly momus: unknown;
  readonly oracle: unknown;
  /** The errors and warnings of both, to explain a difference. */
  readonly messages: string;
}

/** Reads the files with Momus and with `docker compose config`. */
export async function readWithBoth(files: Files): Promise<Readings> {
  const folder = project(files);
  const paths = ['compose.yaml', 'over.yaml']
    .filter((name) => name in files)
    .map((name) => join(folder, name));
  const env = { ...SHELL, ...JSON.parse(files['shell.json'] ?? '{}') };
  const messages: string[] = [];
  const rejected = (message: string) => {
    messages.push(message);
    return 'rejected';
  };
  const oracle = await promisify(execFile)(
    process.env.MOMUS_COMPOSE_ORACLE!,
    [...paths.flatMap((path) => ['--file', path]), 'config', '--format', 'json'],
    { env, cwd: folder },
  ).then(
    // The output escapes each `$`, so that it can be read again.
    ({ stdout }) => ofOracle(JSON.parse(stdout.replaceAll('$$', '$'))),
    (error) => rejected(`Compose: ${error.stderr}`),
  );
  let momus: unknown;
  try {
    const read = readCompose(paths, { env });
    messages.push(...read.warnings);
    momus = ofMomus(read);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    momus = rejected(`Momus: ${error.message}`);
  }
  return { momus, oracle, messages: messages.join('\n') };
}

function ofMomus({ name, services }: ComposeProject): unknown {
  const originals = services.filter(({ replicaOf }) => replicaOf === undefined);
  return {
    name,
    services: Object.fromEntries(originals.map((one) => [one.name, momusService(one, services)])),
  };
}

function momusService(service: ComposeService, all: readonly ComposeService[]): unknown {
  const {
    name,
    image,
    build,
    entrypoint,
    command,
    environment,
    user,
    workingDir,
    healthcheck,
    readOnly,
    sysctls,
    groups,
  } = service;
  const isReplica = (other: string) => all.some((one) => one.name === other && one.replicaOf !== undefined);
  return {
    ...{
      image,
      entrypoint,
      command,
      environment,
      user: user || null,
      workingDir: workingDir || null,
      healthcheck,
      readOnly,
      sysctls,
      groups,
    },
    build: build && {
      ...{
        context: build.context,
        dockerfile: build.dockerfile ?? (build.inline === null ? 'Dockerfile' : null),
      },
      ...{ inline: build.inline, args: build.args, target: build.target },
      contexts: mapValues(build.contexts, (from) =>
        typeof from === 'string' ? from : `service:${from.name}`,
      ),
    },
    replicas: 1 + all.filter(({ replicaOf }) => replicaOf === name).length,
    ports: sorted(
      service.ports.flatMap(({ target, published, protocol }) => [
        `${target}/${protocol}`,
        ...(published === null ? [] : [`${published}:${target}/${protocol}`]),
      ]),
    ),
    mounts: sorted(service.mounts.map(momusMount)),
    dependsOn: sorted(
      service.dependsOn.filter((one) => !isReplica(one.service)).map((one) => `${one.service} ${one.until}`),
    ),
    aliases: sorted(Object.values(service.networks).flat()),
    networks: Object.keys(service.networks).length,
    links: sorted(service.links.map((link) => link.join('='))),
    ulimits: sorted(service.ulimits.map((limit) => limit.join(' '))),
    restart: `${service.restart} ${service.maxRestarts}`,
    stopGracePeriod: service.stopGracePeriod,
  };
}

function momusMount(mount: Mount): string {
  const target = mount.target.replace(/(.)\/+$/, '$1');
  if (mount.type === 'text') return `text ${target} ${mount.mode}`;
  if (mount.type === 'tmpfs') return `tmpfs ${target}`;
  if (mount.type === 'bind') return `bind ${mount.source} ${target} ${mount.readOnly}`;
  return `volume ${mount.name} ${target} ${mount.readOnly} ${mount.noCopy} ${mount.subpath}`;
}

function ofOracle(config: Json): unknown {
  const running = Object.entries<Json>(config.services).filter(([, service]) => replicasOf(service) > 0);
  const names = running.map(([name]) => name);
  if (names.length === 0) return 'rejected';
  return {
    name: config.name,
    services: Object.fromEntries(running.map(([name, one]) => [name, oracleService(one, config, names)])),
  };
}

function replicasOf({ deploy, scale }: Json): number {
  return deploy?.replicas ?? scale ?? 1;
}

const UNTIL: Json = {
  service_started: 'started',
  service_healthy: 'healthy',
  service_completed_successfully: 'completed',
};

function oracleService(service: Json, config: Json, running: readonly string[]): unknown {
  const {
    build,
    ports = [],
    expose = [],
    networks = {},
    links = [],
    extra_hosts = [],
    ulimits = {},
  } = service;
  const policy = service.deploy?.restart_policy;
  const [restart, attempts] = policy
    ? [policy.condition ?? 'any', policy.max_attempts]
    : (service.restart ?? 'no').split(':');
  return {
    ...{
      image: service.image ?? null,
      entrypoint: service.entrypoint ?? null,
      command: service.command ?? null,
    },
    environment: Object.fromEntries(
      Object.entries(service.environment ?? {}).filter(([, value]) => value !== null),
    ),
    ...{
      user: service.user ?? null,
      workingDir: service.working_dir ?? null,
      readOnly: service.read_only ?? false,
    },
    ...{
      healthcheck: oracleHealth(service.healthcheck),
      sysctls: service.sysctls ?? {},
      groups: service.group_add ?? [],
    },
    build: build
      ? {
          ...{
            context: build.context,
            dockerfile: build.dockerfile ?? null,
            inline: build.dockerfile_inline ?? null,
          },
          ...{
            args: build.args ?? {},
            target: build.target ?? null,
            contexts: build.additional_contexts ?? {},
          },
        }
      : null,
    replicas: replicasOf(service),
    ports: sorted([
      ...ports.flatMap(({ target, published = '', protocol }: Json) => [
        `${target}/${protocol}`,
        ...(/^\d+$/.test(published) ? [`${published}:${target}/${protocol}`] : []),
      ]),
      ...expose.flatMap(exposed),
    ]),
    mounts: sorted(oracleMounts(service, config)),
    dependsOn: sorted(
      Object.entries<Json>(service.depends_on ?? {})
        .filter(([name]) => running.includes(name))
        .map(([name, { condition }]) => `${name} ${UNTIL[condition]}`),
    ),
    aliases: sorted(Object.values<Json>(networks).flatMap((network) => network?.aliases ?? [])),
    networks:
      service.network_mode === undefined
        ? Object.keys(networks).length
        : Number(service.network_mode !== 'none'),
    links: sorted([
      ...links.map((link: string) => `${link.split(':').at(-1)}=${link.split(':')[0]}`),
      ...extra_hosts,
    ]),
    ulimits: sorted(
      Object.entries<Json>(ulimits).map(
        ([name, limit]) =>
          `${name} ${typeof limit === 'number' ? `${limit} ${limit}` : `${limit.soft ?? 0} ${limit.hard ?? 0}`}`,
      ),
    ),
    restart:
      restart === 'on-failure'
        ? `after errors ${attempts ?? null}`
        : `${/^(no|none)$/.test(restart) ? 'never' : 'always'} null`,
    stopGracePeriod: nanos(service.stop_grace_period),
  };
}

function exposed(text: string): string[] {
  const [range = '', protocol = 'tcp'] = text.split('/');
  const [first = 0, last = first] = range.split('-').map(Number);
  return Array.from({ length: last - first + 1 }, (_, i) => `${first + i}/${protocol}`);
}

function oracleMounts(service: Json, config: Json): string[] {
  const granted = (part: string, directory: string) =>
    (service[part] ?? []).map(({ source, target = source, mode = '0444' }: Json) => {
      const path = target.startsWith('/') ? target : `${directory}/${target}`;
      const { file } = config[part][source];
      return file === undefined ? `text ${path} ${Number.parseInt(mode, 8)}` : `bind ${file} ${path} true`;
    });
  return [
    ...(service.volumes ?? []).map(
      ({ type, source = null, target, read_only = false, volume = {} }: Json) => {
        if (type === 'tmpfs') return `tmpfs ${target}`;
        if (type === 'bind') return `bind ${source} ${target} ${read_only}`;
        const { nocopy = false, subpath = '' } = volume;
        return `volume ${source} ${target} ${read_only} ${nocopy || subpath !== ''} ${subpath}`;
      },
    ),
    ...(service.tmpfs ?? []).map((text: string) => `tmpfs ${text.split(':')[0]}`),
    ...granted('configs', ''),
    ...granted('secrets', '/run/secrets'),
  ];
}

function oracleHealth(check: Json): unknown {
  if (check === undefined) return null;
  const [how, ...words] = check.test ?? [];
  if (check.disable || how === 'NONE') return 'none';
  return {
    test: how === undefined ? null : how === 'CMD' ? words : words[0],
    ...{ interval: nanos(check.interval), timeout: nanos(check.timeout), retries: check.retries ?? null },
    ...{ startPeriod: nanos(check.start_period), startInterval: nanos(check.start_interval) },
  };
}

const UNITS: Json = { h: 3600e9, m: 60e9, s: 1e9, ms: 1e6, µs: 1e3, ns: 1 };

function nanos(text: string | undefined): number | null {
  if (text === undefined) return null;
  return [...text.matchAll(/([\d.]+)([^\d.]+)/g)].reduce(
    (sum, [, count, unit]) => sum + Math.round(Number(count) * UNITS[unit!]),
    0,
  );
}

function sorted(texts: readonly string[]): string[] {
  return [...new Set(texts)].sort();
}

function mapValues<A, B>(record: Readonly<Record<string, A>>, change: (value: A) => B): Record<string, B> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, change(value)]));
}
