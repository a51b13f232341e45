// @module-tag slow
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: compose fills it in
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { buildFlags } from '../../../src/worlds/compose/images/prepare.ts';
import { read, refusal } from './files.ts';

test('a service with everything in its short form', () => {
  const { folder, services, name } = read(
    {
      'compose.yaml': `
name: shop
services:
  api:
    build: ./api
    command: node server.js --name "a b"
    environment:
      - PORT=80\${DIGITS:-80}
      - FROM_OUTSIDE
      - NOT_SET
    env_file: api.env
    user: node
    working_dir: /srv/
    ports: ["127.0.0.1:8080:80", "9000-9001:90-91/udp"]
    expose: [7000]
    volumes:
      - data:/data
      - ./init.sql:/init/init.sql:ro
      - /cache/
    tmpfs: /run:size=1m
    depends_on: [db]
    links: ["db:database"]
    extra_hosts: ["old.example=10.0.0.1"]
    healthcheck: { test: curl -f localhost, interval: 1m30s, timeout: 500ms, retries: 3 }
    restart: unless-stopped
  db:
    image: postgres:\${VERSION}
    entrypoint: []
volumes: { data: }
`,
      '.env': 'VERSION=15',
      'api.env': 'PORT=1\nKEY="k $VERSION"',
    },
    { env: { FROM_OUTSIDE: 'yes' } },
  );
  expect(name).toBe('shop');
  const [db, api] = services;
  expect(db).toMatchObject({ name: 'db', image: 'postgres:15', entrypoint: [], command: null, build: null });
  expect(api).toMatchObject({
    ...{ name: 'api', image: null, user: 'node', workingDir: '/srv/', restart: 'always' },
    build: { context: join(folder, 'api'), dockerfile: null },
    command: ['node', 'server.js', '--name', 'a b'],
    environment: { PORT: '8080', KEY: 'k 15', FROM_OUTSIDE: 'yes' },
    ports: [80, 90, 91, 7000].map((target) => ({ target })),
    dependsOn: [{ service: 'db', until: 'started' }],
    links: [
      ['database', 'db'],
      ['old.example', '10.0.0.1'],
    ],
    healthcheck: { test: 'curl -f localhost', interval: 90e9, timeout: 0.5e9, retries: 3 },
  });
  expect(api!.mounts).toMatchObject([
    { type: 'volume', name: 'data', target: '/data', readOnly: false },
    { type: 'bind', source: join(folder, 'init.sql'), target: '/init/init.sql', readOnly: true },
    { type: 'volume', name: null, target: '/cache' },
    { type: 'tmpfs', target: '/run', size: '1m' },
  ]);
  expect(api!.environment).not.toHaveProperty('NOT_SET');
});

test('anchors, extended services and files over others are merged as compose does', () => {
  const { services } = read(
    {
      'compose.yaml': `
x-common: &common
  image: app
  environment: { A: 1, B: 2 }
services:
  one:
    <<: *common
    command: one
    ports: ["80:80"]
  two:
    extends: { file: base/base.yaml, service: base }
    environment: [B=3]
  test: { image: x, healthcheck: { test: [CMD, a], retries: 2 } }
`,
      'base/base.yaml':
        'services: { base: { image: base, volumes: ["./data:/data"], environment: { A: 0, B: 0 } } }',
      'over.yaml': `
services:
  one:
    environment: { B: 4 }
    command: !reset null
    ports: !override ["90:90"]
  test: { healthcheck: { test: b } }
`,
    },
    {},
    ['compose.yaml', 'over.yaml'],
  );
  const [one, two, checked] = services;
  expect(one).toMatchObject({ command: null, environment: { A: '1', B: '4' }, ports: [{ target: 90 }] });
  expect(two).toMatchObject({ image: 'base', environment: { A: '0', B: '3' } });
  expect(two!.mounts).toMatchObject([{ source: expect.stringMatching(/base\/data$/) }]);
  expect(checked).toMatchObject({ image: 'x', healthcheck: { test: 'b', retries: 2 } });
});

test('a service with a terminal has an input that stays open', () => {
  const { services } = read(
    'services: { a: { image: a, tty: true }, b: { image: b, stdin_open: true }, c: { image: c } }',
  );
  expect(services.map(({ hasInput }) => hasInput)).toEqual([true, true, false]);
});

test('profiles hold services back, unless they are named', () => {
  const file = `
services:
  app: { image: a }
  tool: { image: b, profiles: [tools], depends_on: [app], privileged: true }
  other: { image: c }
`;
  const names = (options: Parameters<typeof read>[1]) => read(file, options).services.map(({ name }) => name);
  expect(names({})).toEqual(['app', 'other']);
  expect(names({ services: ['app'] })).toEqual(['app']);
  expect(refusal(file, { env: { COMPOSE_PROFILES: 'tools' } })[0]).toMatch(/^compose.yaml:4:\d+: privileged/);
  expect(refusal(file, { services: ['tol'] })).toEqual([
    'unknown service "tol" (did you mean "tool"?); choose from app, tool, other',
  ]);
});

test('configs and secrets are files', () => {
  const { services } = read(
    {
      'compose.yaml': `
services:
  app:
    image: a
    secrets: [password, { source: key, target: /etc/key, mode: 0400 }]
    configs: [settings]
secrets: { password: { file: ./password }, key: { environment: KEY } }
configs: { settings: { content: "a=\${KEY}" } }
`,
      password: 'x',
    },
    { env: { KEY: 'k' } },
  );
  expect(services[0]!.mounts).toMatchObject([
    { type: 'text', target: '/settings', text: 'a=k', mode: 0o444 },
    { type: 'bind', target: '/run/secrets/password', readOnly: true },
    { type: 'text', target: '/etc/key', text: 'k', mode: 0o400 },
  ]);
});

test('what no host can have is refused, each with its place and the reason', () => {
  expect(
    refusal(`services:
  b:
    image: b
    privileged: true
    devices: ["/dev/sda:/dev/sda"]
  d:
    image: d
    networks: { frnt: , back: { ipv4_address: 10.5.0.500 } }
    volumes:
      - /var/run/docker.sock:/var/run/docker.sock
  e:
    image: e
    network_mode: container:other
networks: { front: , back: }
`),
  ).toEqual([
    expect.stringMatching(/^compose.yaml:4:5: privileged: .* full control of this machine/),
    expect.stringMatching(/^compose.yaml:5:5: devices of this machine/),
    expect.stringMatching(
      /^compose.yaml:13:5: network_mode: container:other: only a service of this project can share its network/,
    ),
    expect.stringMatching(/^compose.yaml:10:9: .*container engine's socket/),
    expect.stringMatching(/^compose.yaml:8:17: unknown network frnt \(did you mean "front"\?\)/),
    expect.stringMatching(/^compose.yaml:8:33: ipv4_address: 10.5.0.500 is not an IPv4 address/),
  ]);
});

const IPAM = (config: string) => `networks: { default: { ipam: { config: [${config}] } }, back: }`;

test.each([
  ['{ subnet: 10.5.0.0/24 }', ['10.5.0.3', '10.5.0.4']],
  ['{ subnet: "fd00::/64" }, { subnet: 10.5.0.0/24, gateway: 10.5.0.254 }', ['10.5.0.1', '10.5.0.3']],
  [
    '{ subnet: 10.5.0.0/16, ip_range: 10.5.7.0/24, gateway: 10.5.0.1, aux_addresses: { a: 10.5.7.1 } }',
    ['10.5.7.0', '10.5.7.2'],
  ],
])('services without a static address get the free addresses of %s', (config, expected) => {
  const { services } = read(`services:
  a: { image: a, scale: 2 }
  b: { image: b, networks: { default: { ipv4_address: 10.5.0.2 }, back: { ipv4_address: 172.20.0.9 } } }
  c: { image: c, networks: [back] }
${IPAM(config)}`);
  expect(services.map(({ addresses }) => addresses.join())).toEqual([...expected, '10.5.0.2,172.20.0.9', '']);
});

test.each([
  ['scale: 2, networks: { back: { ipv4_address: 10.5.0.2 } }', '', 'both a and a-2 would have 10.5.0.2'],
  ['scale: 2', '{ subnet: 10.5.0.0/30 }', 'the subnet of the network default has no free address left'],
  ['scale: 1', '{ subnet: 10.5.0.0/33 }', 'subnet: expected a range such as 10.5.0.0/16'],
  ['post_start: [{ user: root }]', '', 'a hook needs a command'],
  ['post_start: [{ command: id, privileged: true }]', '', 'full control of this machine'],
  ['post_start: [{ command: id, usr: root }]', '', 'did you mean "user"'],
])('a service with %s %s is rejected', (settings, config, message) => {
  expect(refusal(`services: { a: { image: a, ${settings} } }\n${IPAM(config)}`)).toEqual([
    expect.stringContaining(message),
  ]);
});

test('settings of the whole machine are refused, those of a network are not', () => {
  const service = (sysctls: string) => `services: { a: { image: a, sysctls: ${sysctls} } }`;
  expect(read(service('[net.core.somaxconn=1024]')).services[0]!.sysctls).toEqual({
    'net.core.somaxconn': '1024',
  });
  expect(refusal(service('{ vm.max_map_count: 262144 }'))).toEqual([
    expect.stringContaining('vm.max_map_count: this is a setting of the whole machine'),
  ]);
});

test('names and subpaths that lead out of the folders of a run are refused', () => {
  const service = '{ type: volume, source: data, target: /data, volume: { subpath: a/../../b } }';
  expect(refusal('services: { ../a: { image: a } }\nvolumes: { ..: }')).toEqual([
    expect.stringContaining('"../a" is not a valid name'),
    expect.stringContaining('".." is not a valid name'),
  ]);
  expect(refusal(`services: { a: { image: a, volumes: [${service}] } }\nvolumes: { data: }`)).toEqual([
    expect.stringContaining('subpath: a/../../b may lead out of the volume'),
  ]);
});

test('mistakes have their place', () => {
  expect(
    refusal(`services:
  a:
    imagee: a
    command: npm run migrate && npm start
    depends_on: [c]
    env_file: no.env
    volumes: ["dta:/data"]
  b:
    image: b
    environment:
      KEY: \${KEY:?from the safe}
volumes: { data: }
`),
  ).toEqual(['compose.yaml:11:12: the variable KEY is required: from the safe']);
  expect(
    refusal(`services:
  a:
    imagee: a
    command: npm run migrate && npm start
    depends_on: [c]
    env_file: no.env
    volumes: ["dta:/data"]
volumes: { data: }
`),
  ).toEqual([
    'compose.yaml:5:18: a depends on c, which is not a service (did you mean "a"?)',
    'compose.yaml:3:5: a service has no setting "imagee" (did you mean "image"?)',
    'compose.yaml:2:3: a has neither an image nor a build',
    expect.stringMatching(
      /^compose.yaml:4:5: no shell reads the command, so compose leaves out "&& npm start"/,
    ),
    'compose.yaml:6:5: no.env: no such file; required: false makes it optional',
    'compose.yaml:7:15: unknown volume dta (did you mean "data"?); declare it under volumes:',
  ]);
});

test.each([
  ['a: 1', 'compose.yaml: the compose file has no services'],
  ['services:\n  a: "x', /^compose.yaml:2:\d+: /],
  ['services:\n  a:', 'compose.yaml:2:3: the service a is empty; give it an image or a build'],
  [
    'services:\n  a: { image: a, extends: b }',
    /^compose.yaml:2:\d+: a extends "b", which compose.yaml does not define/,
  ],
  [
    'services:\n  a: { image: a, depends_on: [b] }\n  b: { image: b, depends_on: [a] }',
    /depend on each other$/,
  ],
])('%j is refused', (text, message) => {
  expect(refusal(text)).toEqual([typeof message === 'string' ? message : expect.stringMatching(message)]);
});

test('variables that are not set are noted', () => {
  expect(read('services: { a: { image: "a:${TAG}" } }').notes).toEqual([
    expect.stringContaining('the variable TAG is not set, so it is empty'),
  ]);
});

test('variables that are not set are noted where files of variables name them, and not where they have a default', () => {
  const { notes, services } = read({
    'compose.yaml': `services:
  a:
    image: a
    env_file: app.env
    environment: { COST: '$$5', WHO: '\${WHO:-ann}' }
`,
    'app.env': '# the shop\nURL=db:${PORT}\nMODE=${MODE-fast}\n',
  });
  expect(notes).toEqual([expect.stringMatching(/app\.env:2: the variable PORT is not set, so it is empty$/)]);
  expect(services[0]!.environment).toEqual({ URL: 'db:', MODE: 'fast', COST: '$5', WHO: 'ann' });
});

test('a project names the variables that it has read from outside, so that another shell gives the same', () => {
  const file = {
    '.env': 'TAG=7',
    'compose.yaml': 'services: { a: { image: "a:${TAG}", command: "x $MODE $NO", environment: [KEY] } }',
  };
  expect(read(file, { env: { MODE: 'fast', KEY: 'k', OTHER: 'x' } }).variables).toMatchObject({
    ...{ TAG: null, MODE: 'fast', NO: null, KEY: 'k' },
  });
});

test('a service that shares the network of another is on its host', () => {
  const { services } = read(`services:
  app: { image: a, network_mode: container:the-proxy, depends_on: !override [db] }
  proxy: { image: a, network_mode: service:vpn, container_name: the-proxy }
  vpn: { image: a, hostname: gate }
  db: { image: a }
`);
  expect(services.map(({ name, host, hostname }) => [name, host, hostname])).toEqual([
    ['db', 'db', 'db'],
    ['vpn', 'vpn', 'gate'],
    ['proxy', 'vpn', 'gate'],
    ['app', 'vpn', 'gate'],
  ]);
  expect(services.at(-1)!.dependsOn.map(({ service }) => service)).toEqual(['db', 'proxy']);
  expect(refusal('services: { a: { image: a, network_mode: service:b }, bb: { image: b } }')).toEqual([
    expect.stringMatching(/a depends on b, which is not a service/),
  ]);
});

test('each replica of a service is a host, and others wait for all of them', () => {
  const { services } = read(`services:
  web: { image: a, depends_on: { worker: { condition: service_healthy } } }
  worker: { image: a, deploy: { replicas: 3 } }
`);
  expect(services.map(({ name, hostname, aliases }) => [name, hostname, ...aliases])).toEqual([
    ['worker', 'worker'],
    ['worker-2', 'worker-2', 'worker'],
    ['worker-3', 'worker-3', 'worker'],
    ['web', 'web'],
  ]);
  expect(services[3]!.dependsOn).toEqual(
    ['worker', 'worker-2', 'worker-3'].map((service) => ({ service, until: 'healthy' })),
  );
  expect(refusal('services: { a: { image: a, scale: 2 }, a-2: { image: a } }')).toEqual([
    expect.stringContaining('a-2 is also the name of a replica; rename the service'),
  ]);
  for (const many of ['1e9', 'many', '1.5'])
    expect(refusal(`services: { a: { image: a, scale: ${many} } }`)).toEqual([
      expect.stringContaining('its replicas must be a whole number from 0 to 100'),
    ]);
});

test('ignored settings are named once, with their first location', () => {
  const { warnings, notes } = read(`services:
  a: { image: a, init: true, deploy: { resources: { limits: { cpus: 1 } } }, user: 1000 }
  b: { image: b, init: true }
  off: { image: c, profiles: [p], dns: 10.0.0.1 }
`);
  expect(warnings.map((text) => text.replaceAll(/\/\S*\//g, ''))).toEqual([
    'compose.yaml:2:78: user: Docker Compose accepts only a string here; quote the value',
    'a test does not enforce these limits, so it cannot find the failures that they cause: deploy.resources.limits (compose.yaml:2:53)',
    'these settings have no effect in a test: init (compose.yaml:2:18)',
  ]);
  expect(notes).toEqual([]);
});

test('a build gets its contexts, secrets and network', () => {
  const { services, folder } = read(`services:
  a:
    build: { context: app, additional_contexts: { base: "service:b", lib: lib }, secrets: [npm], network: host, args: [UNSET] }
  b: { build: base, scale: 0 }
secrets: { npm: { environment: TOKEN } }
`);
  expect(buildFlags(services[0]!.build!, ({ name }) => `tag-${name}`)).toEqual([
    [
      ...['--build-context', 'base=docker-image://tag-b', '--build-context', `lib=${folder}/lib`],
      ...['--network=host', '--secret=id=npm,env=TOKEN', `${folder}/app`],
    ],
  ]);
});

test('an unknown nested key is rejected with a suggestion', () => {
  expect(refusal('services: { a: { image: a, healthcheck: { intervall: 1s } } }')).toEqual([
    expect.stringContaining('healthcheck has no setting "intervall" (did you mean "interval"?)'),
  ]);
});

test('an inherited build without a context uses the project directory', () => {
  const { services, folder } = read({
    'compose.yaml': 'services: { a: { extends: { file: lib/b.yaml, service: b } } }',
    'lib/b.yaml': 'services: { b: { build: { target: t } } }',
  });
  expect(services[0]!.build).toMatchObject({ context: folder, target: 't' });
});

test.each([
  ['restart: unless_stopped', 'unknown restart policy "unless_stopped" (did you mean "unless-stopped"?)'],
  ['ulimits: { nofiles: 64 }', 'unknown ulimit "nofiles" (did you mean "nofile"?)'],
  ['ulimits: { nproc: { soft: 1, hart: 2 } }', 'unknown ulimit setting "hart" (did you mean "hard"?)'],
  ['deploy: { restart_policy: { condition: on_failure } }', '(did you mean "on-failure"?)'],
  ['ports: [{ target: 1, protocol: tpc }]', 'unknown protocol "tpc" (did you mean "tcp"?)'],
  ['read_only: ture', 'read_only: Docker Compose accepts only true or false'],
  ['pre_stop: [{ command: flush }]', 'pre_stop is not supported'],
])('%s is rejected', (setting, message) => {
  const valid = 'restart: "on-failure:3", ulimits: { nofile: { soft: 1, hard: 2 } }, ports: ["53/udp"]';
  expect(read(`services: { c: { image: c, ${valid} } }`).warnings).toEqual([]);
  expect(() => read(`services: { a: { image: a, ${setting} } }`)).toThrow(message);
});
