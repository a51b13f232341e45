// biome-ignore-all lint/suspicious/noTemplateCurlyInString: compose fills it in
import { randomOf } from '../../../../src/core/world/random.ts';
import type { Files } from './compare.ts';

/** A random project of up to three compose files, with anchors, `extends`, `include`, variables and both forms of each setting. */
export function generatedProject(seed: number): Files {
  const random = randomOf(seed);
  const pick = (...choices: readonly string[]) => choices[random.int(choices.length)]!;
  const some = (choices: readonly string[], share = 0.4) => choices.filter(() => random.chance(share));
  const list = (...items: readonly string[]) => `[${some(items).join(', ')}]`;
  const map = (...entries: readonly string[]) => `{ ${some(entries, 0.5).join(', ')} }`;
  const text = () =>
    pick(
      'plain',
      '$SET',
      '${DOT}',
      '${UNSET:-a b}',
      '${EMPTY-x}y',
      '${SET:+on}',
      '$$HOME',
      'a=b',
      '${COMPOSE_PROJECT_NAME}',
    );
  const scalar = () =>
    pick(`"${text()}"`, `'${text()}'`, '1', '1.50', '0755', '1e7', 'true', 'no', 'null', '""');
  const variables = () =>
    pick(
      list(`"A=${text()}"`, `"B=${text()}"`, 'SET', 'DOT', 'UNSET', 'FILE'),
      map(`A: ${scalar()}`, `B: ${scalar()}`, `FILE: ${scalar()}`, 'DOT: null'),
    );
  const command = () =>
    pick(`"run ${text()} 'x y'"`, `[run, "${text()}"]`, '[]', '""', 'null', '"sh -c \\"a && b\\""');
  const duration = () => pick('1s', '1m30s', '250ms', '1.5h', '"${UNSET:-5s}"');

  /** `earlier`: the services that it may depend on. */
  const settings = (earlier: readonly string[], share: number): string[] => {
    const condition = () => pick('service_started', 'service_healthy', 'service_completed_successfully');
    const all: Readonly<Record<string, () => string>> = {
      build: () =>
        pick(
          './app',
          map(
            'context: sub',
            'dockerfile: D',
            'target: t',
            `args: ${variables()}`,
            'additional_contexts: { c: ./c }',
          ),
        ),
      command,
      entrypoint: command,
      environment: variables,
      env_file: () =>
        pick('a.env', list('a.env', '{ path: b.env, format: raw }', '{ path: no.env, required: false }')),
      ports: () =>
        list(
          '80',
          '"8080:80"',
          '"127.0.0.1:81:81/udp"',
          '"90-91:92-93"',
          '{ target: 80, published: "8081" }',
          '"${PORT:-70}:71"',
        ),
      expose: () => list('80', '"82"', '83/udp'),
      volumes: () =>
        list(
          pick('data:/data', 'data:/data:ro', 'logs:/data:nocopy'),
          `./${pick('a', 'b')}:/bind:ro`,
          '/anonymous',
          '{ type: tmpfs, target: /t }',
          '{ type: volume, source: logs, target: /logs, volume: { subpath: s } }',
        ),
      tmpfs: () => pick('/run', list('/tmp', '"/x:size=1m"')),
      healthcheck: () =>
        `{ ${[`test: ${pick('a b', '[CMD, a]', '[CMD-SHELL, b]', '[NONE]')}`, ...some([`interval: ${duration()}`, `start_period: ${duration()}`, `start_interval: ${duration()}`, 'retries: 5'])].join(', ')} }`,
      depends_on: () =>
        pick(list(...earlier), map(...earlier.map((name) => `${name}: { condition: ${condition()} }`))),
      links: () => list(...earlier.map((name) => pick(name, `"${name}:alias"`))),
      networks: () => pick(list('front', 'default'), map('front: { aliases: [www] }', 'back: null')),
      secrets: () =>
        list('file', `{ source: variable, target: ${pick('t', '/etc/t')}, mode: ${pick('0400', '"0440"')} }`),
      configs: () => list('inline', '{ source: inline, target: /etc/c }'),
      extra_hosts: () => pick('["a:10.0.0.1", b=10.0.0.2]', '{ a: 10.0.0.3 }'),
      sysctls: () => pick('[net.core.somaxconn=9]', '{ net.core.somaxconn: 7, net.ipv4.tcp_syncookies: 0 }'),
      ulimits: () => map(`nofile: ${pick('9', '{ soft: 1, hard: 2 }')}`, 'memlock: -1'),
      restart: () => pick('"no"', 'always', 'unless-stopped', 'on-failure', '"on-failure:2"'),
      deploy: () =>
        map(`replicas: ${pick('1', '2', '"${UNSET:-3}"')}`, 'resources: { limits: { memory: 1g } }'),
      user: () => `"${text()}"`,
      working_dir: () => pick('/srv', '"/${SET}"'),
      read_only: () => pick('true', 'false', '"${UNSET:-true}"'),
      stop_grace_period: duration,
      labels: () => '[a=b]',
    };
    const tag = () => (random.chance(0.1) ? pick('!reset ', '!override ') : '');
    return some(Object.keys(all), share).map((key) => `${key}: ${tag()}${all[key]!()}`);
  };
  const service = (name: string, lines: readonly string[]) =>
    `  ${name}:\n${[...lines, 'x-end: 1'].map((line) => `    ${line}\n`).join('')}`;

  const names = ['db', 'api', 'web'];
  const hasInclude = random.chance(0.3);
  const main = names.map((name, i) =>
    service(name, [
      `image: "${name}:\${UNSET:-1}"`,
      ...some(
        [
          '<<: *common',
          `extends: ${i > 0 && random.chance(0.5) ? names[0] : '{ file: lib/base.yaml, service: base }'}`,
        ],
        0.25,
      ),
      ...settings(names.slice(0, i), 0.3),
    ]),
  );
  const later = `services:\n${names.map((name, i) => service(name, settings(names.slice(0, i), 0.25))).join('')}`;
  const layer = pick('none', 'file', 'file', 'document');
  const envFiles = {
    'a.env': `FILE=${text()}\nexport QUOTED="${text()}" # note\nA='${text()}'\n`,
    'b.env': `FILE="${text()}" #\n`,
  };
  return {
    'compose.yaml': [
      ...some(['name: shop\n']),
      ...(hasInclude ? ['include: [lib/part.yaml]\n'] : []),
      `x-common: &common\n  user: common\n  environment: ${variables()}\n`,
      `services:\n${main.join('')}`,
      'volumes: { data: , logs: }\nnetworks: { front: , back: }\n',
      'secrets: { file: { file: ./a.env }, variable: { environment: SET } }\nconfigs: { inline: { content: text } }\n',
      ...(layer === 'document' ? [`---\n${later}`] : []),
    ].join(''),
    ...(layer === 'file' && { 'over.yaml': later }),
    '.env': 'DOT=from-${SET}\nSET=ignored\n',
    'lib/base.yaml': `services:\n${service('base', settings([], 0.3))}`,
    'lib/part.yaml': `services:\n${service('part', ['image: part', ...settings([], 0.3)])}`,
    'lib/.env': 'FILE=lib\n',
    ...envFiles,
    'lib/a.env': envFiles['a.env'],
    'lib/b.env': envFiles['b.env'],
  };
}
