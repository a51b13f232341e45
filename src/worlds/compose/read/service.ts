import { existsSync, readFileSync } from 'node:fs';
import { shownFile } from '../../../core/text/place.ts';
import type { Build, ComposeService, Dependency, Healthcheck, Port } from '../project.ts';
import { readDotEnv } from './dot-env.ts';
import { pathAt } from './load-files.ts';
import { type Data, type DataMap, isList, type Place, placeOf } from './located.ts';
import { type MountOptions, mountsOf } from './mounts.ts';
import { isOnMachine, networksOf } from './networks.ts';
import { isTrue } from './refusals.ts';
import { Settings, textOf } from './settings.ts';
import { splitWords } from './words.ts';

/** A service, from its settings in their long form. */
export function readService(
  name: string,
  map: DataMap,
  place: string,
  options: MountOptions,
): ComposeService {
  const { findings } = options;
  const service = new Settings(map, findings);
  const hostname = service.text('hostname') ?? name;
  const container = service.text('container_name');
  const image = service.text('image');
  const build =
    map.build === undefined || map.build === null
      ? null
      : buildOf(service.within('build'), placeOf(map, 'build'));
  if (image === null && build === null)
    service.refuse('image', `${place}: ${name} has neither an image nor a build`);
  return {
    ...{ name, host: name, isOnMachine: isOnMachine(map), place, image, build, hostname },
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
    links: [...service.texts('links').map(linkOf), ...service.texts('extra_hosts').map(extraHost)],
    restart: restartOf(service.text('restart') ?? 'no'),
    hasInput: isTrue(map.stdin_open) || isTrue(map.tty),
    readOnly: isTrue(map.read_only),
    shmSize: service.text('shm_size'),
    sysctls: defined(service.record('sysctls')),
    ulimits: Object.keys(service.within('ulimits').map).map((limit) =>
      ulimitOf(service.within('ulimits'), limit),
    ),
  };
}

function buildOf(build: Settings, place: Place | undefined): Build {
  const path = (text: string, from: DataMap, name: string) =>
    /^(https?|ssh|git):|^git@|^[\w-]+:\/\//.test(text) ? text : pathAt(text, placeOf(from, name) ?? place);
  const contexts = build.within('additional_contexts');
  return {
    context: path(build.text('context') ?? '.', build.map, 'context'),
    dockerfile: build.text('dockerfile'),
    inline: build.text('dockerfile_inline'),
    args: build.record('args'),
    target: build.text('target'),
    contexts: Object.fromEntries(
      Object.entries(defined(contexts.record('additional_contexts'))).map(([name, text]) => [
        name,
        path(text, contexts.map, name),
      ]),
    ),
  };
}

/** A command in words; null where the image's own counts. */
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

/** Variables of its files, and over them those of the service itself; a name alone has the value that it has outside. */
function environmentOf(service: Settings, { lookup, findings }: MountOptions): Record<string, string> {
  const found: Record<string, string> = {};
  for (const file of service.each('env_file')) {
    const place = placeOf(file.map, 'path');
    const path = pathAt(file.text('path') ?? '', place);
    if (!existsSync(path)) {
      if (file.map.required === undefined || isTrue(file.map.required))
        findings.refuse(place, `${shownFile(path)}: no such file; required: false makes it optional`);
      continue;
    }
    Object.assign(
      found,
      readDotEnv(
        readFileSync(path, 'utf8'),
        shownFile(path),
        (name) => lookup(name) ?? found[name],
        (at, name) => findings.noteUnset(at, name),
      ),
    );
  }
  for (const [name, value] of Object.entries(service.record('environment'))) {
    const given = value ?? lookup(name);
    if (given !== undefined) found[name] = given;
  }
  return found;
}

function portsOf(service: Settings): Port[] {
  const published = service.each('ports').map((port): Port => {
    // Of a range the engine chooses one.
    const published = /^\d+$/.exec(port.text('published') ?? '')?.[0];
    return {
      target: port.number('target') ?? 0,
      published: published === undefined ? null : Number(published),
      protocol: port.text('protocol') ?? 'tcp',
    };
  });
  const exposed = service.texts('expose').map((text): Port => {
    const [port, protocol = 'tcp'] = text.split('/') as [string, string?];
    return { target: Number.parseInt(port, 10), published: null, protocol };
  });
  const all = [...published, ...exposed].filter(({ target }) => target > 0);
  return all.filter(({ target }, i) => all.findIndex((port) => port.target === target) === i);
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
  };
}

function testOf(check: Settings, test: Data): Healthcheck['test'] {
  if (!isList(test)) return test === null ? null : textOf(test);
  const [how, ...words] = test.map(textOf);
  if (how === 'CMD') return words;
  if (how === 'CMD-SHELL') return words.join(' ');
  check.refuse('test', 'the test of a healthcheck begins with CMD, CMD-SHELL or NONE');
  return null;
}

const UNTIL: Readonly<Record<string, Dependency['until']>> = {
  service_started: 'started',
  service_healthy: 'healthy',
  service_completed_successfully: 'completed',
};

function dependenciesOf(service: Settings): Dependency[] {
  const all = service.within('depends_on');
  return Object.keys(all.map).map((name) => {
    const condition = all.within(name).text('condition') ?? 'service_started';
    if (!Object.hasOwn(UNTIL, condition))
      all.refuse(name, `unknown condition ${condition}; use one of ${Object.keys(UNTIL).join(', ')}`);
    return { service: name, until: UNTIL[condition] ?? 'started' };
  });
}

function restartOf(policy: string): ComposeService['restart'] {
  if (/^(always|unless-stopped)$/.test(policy)) return 'always';
  return policy.startsWith('on-failure') ? 'after errors' : 'never';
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
  const one = limits.map[name];
  if (typeof one !== 'object' || one === null) return [name, textOf(one ?? 0), textOf(one ?? 0)];
  const both = limits.within(name);
  return [name, both.text('soft') ?? '0', both.text('hard') ?? '0'];
}

function defined(record: Readonly<Record<string, string | null>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(record).filter((entry): entry is [string, string] => entry[1] !== null),
  );
}
