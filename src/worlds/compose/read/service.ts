import { signalNamed } from '../host/signals.ts';
import type { ComposeService, Dependency, Healthcheck, Hook, Port } from '../project.ts';
import { buildOf } from './build.ts';
import type { ServiceContext } from './context.ts';
import { environmentOf, resolvedVariables } from './environment.ts';
import { type Data, type DataMap, isList } from './located.ts';
import { mountsOf } from './mounts.ts';
import { networksOf, usesHostNetwork } from './networks.ts';
import { rangeOf } from './port-text.ts';
import { Settings, textOf } from './settings.ts';
import { isTrue, PRIVILEGED_ERROR } from './unsupported.ts';
import { splitWords } from './words.ts';

/** Reads a service from its settings in long form. */
export function readService(
  name: string,
  map: DataMap,
  place: string,
  options: ServiceContext,
): ComposeService {
  const { findings } = options;
  const service = new Settings(map, findings);
  const hostname = service.text('hostname') || name;
  const container = service.text('container_name') || null;
  const image = service.text('image') || null;
  const build = buildOf(service, options, [name]);
  if (image === null && build === null)
    service.refuse('image', `${place}: ${name} has neither an image nor a build`);
  return {
    name,
    host: name,
    isOnMachine: usesHostNetwork(map),
    place,
    image,
    build,
    hostname,
    entrypoint: wordsAt(service, 'entrypoint'),
    command: wordsAt(service, 'command'),
    environment: environmentOf(service, options),
    user: service.text('user'),
    groups: service.texts('group_add'),
    workingDir: service.text('working_dir'),
    mounts: mountsOf(service, options),
    ports: portsOf(service),
    healthcheck: healthcheckOf(service.within('healthcheck')),
    dependsOn: dependenciesOf(service),
    aliases: [...new Set([container ?? name, hostname])].filter((alias) => alias !== name),
    networks: networksOf(service, options),
    addresses: [],
    postStart: service.each('post_start').map((hook) => hookOf(hook, options)),
    links: [...service.texts('links').map(linkOf), ...service.texts('extra_hosts').map(extraHost)],
    ...restartOf(service),
    stopSignal: stopSignalOf(service),
    stopGracePeriod: service.duration('stop_grace_period'),
    hasInput: isTrue(map.stdin_open) || isTrue(map.tty),
    readOnly: isTrue(map.read_only),
    shmSize: service.text('shm_size'),
    sysctls: withoutNulls(service.record('sysctls')),
    ulimits: Object.keys(service.within('ulimits').map).map((limit) =>
      ulimitOf(service.within('ulimits'), limit),
    ),
  };
}

/** Reads a command as a list of words. Returns null to use the image's default. */
function wordsAt(service: Settings, name: string): readonly string[] | null {
  const value: Data = service.map[name] ?? null;
  if (value === null) return null;
  if (isList(value)) return value.map(textOf);
  try {
    const { words, dropped } = splitWords(textOf(value));
    if (dropped !== '')
      service.refuse(
        name,
        `no shell reads the ${name}, so compose leaves out ${JSON.stringify(dropped)}; write ["sh", "-c", "..."]`,
      );
    return words;
  } catch (error) {
    service.refuse(name, `${name}: ${(error as Error).message}`);
    return null;
  }
}

function hookOf(hook: Settings, options: ServiceContext): Hook {
  const command = wordsAt(hook, 'command') ?? [];
  if (command.length === 0) hook.refuse(Object.keys(hook.map)[0] ?? '', 'post_start: a hook needs a command');
  if (isTrue(hook.map.privileged)) hook.refuse('privileged', PRIVILEGED_ERROR);
  const variables = [...resolvedVariables(hook, 'environment', options)];
  return {
    command,
    user: hook.text('user') || null,
    workingDir: hook.text('working_dir') || null,
    environment: withoutNulls(Object.fromEntries(variables.map(([name, value]) => [name, value ?? null]))),
  };
}

function portsOf(service: Settings): Port[] {
  const published = service.each('ports').map((port): Port => {
    // For a range, the engine chooses the port.
    const published = /^\d+$/.exec(port.text('published') ?? '')?.[0];
    return {
      target: port.number('target') ?? 0,
      published: published === undefined ? null : Number(published),
      protocol: port.text('protocol')?.toLowerCase() ?? 'tcp',
    };
  });
  const exposed = service.texts('expose').flatMap((text): Port[] => {
    const [range, protocol = 'tcp'] = text.split('/') as [string, string?];
    const [first, last] = rangeOf(range.split(':')[0]!);
    const length = Math.min(last, 0xffff) - first + 1;
    return Array.from({ length }, (_, i) => ({ target: first + i, published: null, protocol }));
  });
  const keyOf = (port: Port) => `${port.target}/${port.protocol}`;
  const seen = new Set<string>();
  return [...published, ...exposed].filter((port) => {
    const isNew = !seen.has(keyOf(port)) || port.published !== null;
    seen.add(keyOf(port));
    return isNew && port.target > 0;
  });
}

function healthcheckOf(check: Settings): Healthcheck | 'none' | null {
  if (Object.keys(check.map).length === 0) return null;
  const { test = null } = check.map;
  if (isTrue(check.map.disable) || (isList(test) && test[0] === 'NONE')) return 'none';
  return {
    test: testOf(check, test),
    interval: check.duration('interval'),
    timeout: check.duration('timeout'),
    retries: check.number('retries'),
    startPeriod: check.duration('start_period'),
    startInterval: check.duration('start_interval'),
  };
}

function testOf(check: Settings, test: Data): Healthcheck['test'] {
  if (!isList(test)) return test === null ? null : textOf(test);
  const [form, ...words] = test.map(textOf);
  if (form === 'CMD') return words;
  // Docker passes further words to the shell as its positional parameters.
  if (form === 'CMD-SHELL') return words[0] ?? '';
  if (form === undefined) return null;
  check.refuse('test', 'the test of a healthcheck begins with CMD, CMD-SHELL or NONE');
  return null;
}

const CONDITIONS: Readonly<Record<string, Dependency['until']>> = {
  service_started: 'started',
  service_healthy: 'healthy',
  service_completed_successfully: 'completed',
};

function dependenciesOf(service: Settings): Dependency[] {
  const all = service.within('depends_on');
  return Object.keys(all.map).map((name) => {
    const condition = all.within(name).text('condition') ?? 'service_started';
    if (!Object.hasOwn(CONDITIONS, condition))
      all.refuse(name, `unknown condition ${condition}; use one of ${Object.keys(CONDITIONS).join(', ')}`);
    return { service: name, until: CONDITIONS[condition] ?? 'started' };
  });
}

/** Reads the restart policy. `deploy.restart_policy` takes precedence over `restart`. */
function restartOf(service: Settings): Pick<ComposeService, 'restart' | 'maxRestarts'> {
  const policy = service.within('deploy').within('restart_policy');
  const hasPolicy = Object.keys(policy.map).length > 0;
  const [name, attempts] = hasPolicy
    ? [policy.text('condition') ?? 'any', policy.text('max_attempts')]
    : (service.text('restart') ?? 'no').split(':');
  if (name === 'on-failure') return { restart: 'after errors', maxRestarts: Number(attempts) || null };
  return { restart: /^(always|unless-stopped|any)$/.test(name!) ? 'always' : 'never', maxRestarts: null };
}

function stopSignalOf(service: Settings): number | null {
  const name = service.text('stop_signal');
  const signal = name ? signalNamed(name) : null;
  if (name && signal === null) service.refuse('stop_signal', `stop_signal: unknown signal ${name}`);
  return signal;
}

function linkOf(text: string): [string, string] {
  const [service, alias = service] = text.split(':') as [string, string?];
  return [alias, service];
}

function extraHost(text: string): [string, string] {
  const [, name, address] = /^([^:=]+)[:=](.*)$/.exec(text) ?? [];
  return [name ?? text, (address ?? '').replace(/^\[|\]$/g, '')];
}

function ulimitOf(limits: Settings, name: string): [string, string, string] {
  const limit = limits.map[name];
  if (typeof limit !== 'object' || limit === null) return [name, textOf(limit ?? 0), textOf(limit ?? 0)];
  const softAndHard = limits.within(name);
  return [name, softAndHard.text('soft') ?? '0', softAndHard.text('hard') ?? '0'];
}

function withoutNulls(record: Readonly<Record<string, string | null>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(record).filter((entry): entry is [string, string] => entry[1] !== null),
  );
}
