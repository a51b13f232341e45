// biome-ignore-all lint/suspicious/noTemplateCurlyInString: compose fills it in
import type { Files } from './compare.ts';

/** A file with the service `a`, followed by further top-level lines. */
const one = (settings: string, more = '') => `services:\n  a: { image: x, ${settings} }\n${more}`;
const over = (base: string, later: string, more = ''): Files => ({
  'compose.yaml': one(base, more),
  'over.yaml': `services:\n  a: { ${later} }\n`,
});
const B = '  b: { image: x }\n';

const INCLUDED = `services:
  b:
    image: x
    command: [a]
    entrypoint: [e]
    environment: { V: "\${V:-none}" }
    env_file: e
    extra_hosts: ["a:1.2.3.4"]
    group_add: [a]
    healthcheck: { test: [CMD, a] }
    ports: [80]
    tmpfs: /t
    volumes: ["./d:/d", /anonymous]
`;

const withShell = (variables: Record<string, string>): Files => ({
  'compose.yaml': one('environment: { V: "${V:-none}", W: "${W:-none}" }'),
  'shell.json': JSON.stringify(variables),
  '.env': 'V=dot\nW=dot',
  '1.env': 'V=1',
  's/2.env': 'V=2-$V',
});

/** Small projects that each probe one rule of the Compose specification. */
export const PROBES: Readonly<Record<string, string | Files>> = {
  'the project name as a variable': one('command: "${COMPOSE_PROJECT_NAME}"', 'name: shop'),
  'the project name from the directory': one('command: "${COMPOSE_PROJECT_NAME}"'),
  'the project name from .env': {
    'compose.yaml': one('user: $COMPOSE_PROJECT_NAME', 'name: shop'),
    '.env': 'COMPOSE_PROJECT_NAME=other',
  },
  'an interpolated project name': one('user: $COMPOSE_PROJECT_NAME', 'name: Shop-${SET}'),
  'build arguments': {
    'compose.yaml': one('build: { context: ., args: [VERSION, SET, UNSET, A=1] }'),
    '.env': 'VERSION=3',
  },
  'additional contexts': one(
    'build: { additional_contexts: { s: ../shared, i: "docker-image://alpine", b: "service:b" } }',
    '  b: { build: ./b, scale: 0 }',
  ),
  'a context of an unknown service': one('build: { additional_contexts: ["b=service:b"] }'),
  'a remote context': one('build: "https://example.com/a.git#main:sub"'),
  'two Dockerfiles': one('build: { dockerfile: a, dockerfile_inline: "FROM x" }'),
  'a raw env file': {
    'compose.yaml': one('env_file: [{ path: e, format: raw }]'),
    e: 'PW=pa$sword\nQ="x"\n  H=a #b \n#c\nSET\nUNSET\n',
  },
  'an unknown env file format': { 'compose.yaml': one('env_file: [{ path: e, format: ini }]'), e: 'A=1' },
  'env files that refer to other variables': {
    'compose.yaml': one('env_file: [e, f], environment: [OWN=1, GONE]'),
    e: 'A=$OWN\nSET=file\nGONE=1\nB=$SET',
    f: 'C=$A$B\nA=2\nD=$A',
  },
  'a variable that .env defines twice': {
    'compose.yaml': one('environment: [A, B]'),
    '.env': 'A=1\nA=2\nB=$A',
  },
  'CRLF and a BOM in .env': { 'compose.yaml': one('environment: [A, B]'), '.env': '\uFEFFA=1\r\nB="2"\r\n' },
  'the variables of an included project': {
    'compose.yaml': 'include: [lib/c.yaml]',
    'lib/c.yaml':
      'services:\n  b: { image: x, environment: [PW, "Q=${PW}"], env_file: e, volumes: ["./d:/d"] }\n  c: { build: { args: [PW] }, environment: { PW: } }',
    'lib/.env': 'PW=secret',
    'lib/e': 'R=${PW}',
  },
  'an include with its own directory and variables': {
    'compose.yaml': 'include: [{ path: [lib/c.yaml, lib/d.yaml], project_directory: sub, env_file: vars }]',
    'lib/c.yaml': 'name: lib\nservices: { b: { build: ., user: $U } }',
    'lib/d.yaml': 'services: { b: { command: $COMPOSE_PROJECT_NAME } }',
    'sub/file': '',
    vars: 'U=ann',
  },
  'a missing env file of an include': {
    'compose.yaml': 'include: [{ path: c.yaml, env_file: no }]',
    'c.yaml': one('user: a'),
  },
  'a service that changes an included service': {
    'compose.yaml': 'include: [c.yaml]\nservices: { a: { user: b }, c: { extends: a } }',
    'c.yaml': one('command: c'),
  },
  links: one('links: [b, "c:other"]', `${B}  c: { image: x }`),
  'a link to an unknown service': one('links: [b]'),
  'several documents': 'services:\n  a: { image: x }\n---\nservices:\n  a: { user: b }\n',
  'an unindented flow list': 'services:\n  a:\n    image: x\n    command: [\n    "a",\n\n  b\n]\n',
  'an unindented quoted string':
    'services:\n  a:\n    image: x\n    command: "a\n    b\n\n  c"\n    user: \'d\n    e\'\n',
  'an unclosed list': 'services:\n  a:\n    command: [a,\n    image: x\n',
  'an undefined alias': one('user: *nobody'),
  'a duplicate key': one('user: a, user: b'),
  'merge keys':
    'x-a: &a { image: a, user: a }\nx-b: &b { image: b, command: b }\nservices:\n  a: { <<: [*a, *b], user: c }',
  'a reset beside a merge key':
    'x-a: &a { image: a, user: a }\nservices:\n  a: { <<: *a, user: !reset null }',
  'a platform alias': one(`platform: linux/${process.arch === 'x64' ? 'x86_64' : 'aarch64'}`),
  'a platform without an architecture': one('platform: linux'),
  'a reset service': { 'compose.yaml': one('user: a', B), 'over.yaml': 'services:\n  b: !reset null' },
  'an empty service in a later file': { 'compose.yaml': one('user: a'), 'over.yaml': 'services:\n  a:' },
  'a reset variable': over('environment: [A=1, B=2]', 'environment: { A: !reset null }'),
  'a reset variable in a map': over('environment: { A: 1, B: 2 }', 'environment: { A: !reset null }'),
  'a reset without an earlier value': one('environment: { A: !reset x, B: 1 }, ports: !reset ["1:1"]'),
  'an overridden map': over('environment: { A: 1 }', 'environment: !override { B: 2 }'),
  'a variable without a value in a later file': over(
    'environment: { A: 1, SET: 2 }',
    'environment: [A, SET]',
  ),
  'a null command in a later file': over('command: a, user: b', 'command: null, user: null'),
  'variables named like settings': over('environment: { test: a, command: b }', 'environment: { test: c }'),
  'services named like settings': {
    'compose.yaml': 'services: { command: { image: x } }',
    'over.yaml': 'services: { command: { user: b } }',
  },
  'short dependencies over long ones': over(
    'depends_on: { b: { condition: service_healthy } }',
    'depends_on: [b]',
    B,
  ),
  'merged ulimits': over(
    'ulimits: { nofile: { soft: 1, hard: 2 }, nproc: 3 }',
    'ulimits: { nofile: { soft: 4, hard: 5 } }',
  ),
  'merged ports': over(
    'ports: ["80:80", "127.0.0.1:81:81"]',
    'ports: [{ target: 80, published: 80 }, "82:81"]',
  ),
  'an optional dependency in a profile': one(
    'depends_on: { b: { condition: service_started, required: false } }',
    '  b: { image: x, profiles: [p] }',
  ),
  'a dependency without replicas': one('depends_on: [b]', '  b: { image: x, deploy: { replicas: 0 } }'),
  'profiles from .env': { 'compose.yaml': one('profiles: [q]', B), '.env': 'COMPOSE_PROFILES=p, q' },
  numbers: one(
    'environment: { A: 1.0, B: 1.10, C: 1e3, D: 1000000.0, E: 0x1F, F: 0o17, G: 017, H: 08, I: 1_000, J: 0b11, K: +1, L: .5, M: 0.00001, N: 12345678901234567890, O: 123456789012345678901234, P: 1.2.3, Q: 1:30, R: -017, S: 1. }',
  ),
  booleans: one(
    'environment: { A: true, B: True, C: yes, D: off, E: ~, F: "1.0", G: !!str 010 }, read_only: "true"',
  ),
  'a date': one(
    'environment: { A: 2024-01-02, B: 2024-01-02T03:04:05.60Z, C: 2024-01-02T03:04:05, D: 2024-01-02 03:04:05, E: 2024-01-02T03:04:05-05:00, F: 2024-13-01 }',
  ),
  'a map as a variable': one('environment: { A: { b: c } }'),
  'a map in a list of variables': one('environment: [A: b]'),
  'one port for TCP and UDP': one('ports: ["53:53/udp", "53:53/tcp", "54:53"]'),
  'port forms': one(
    'ports: [80, "8000-8001:90-91", "9000-9005:92", "[::1]:93:93", "127.0.0.1::94", ":95", "96/UDP"], expose: [1, "2-4/udp"]',
  ),
  'uneven port ranges': one('ports: ["1-3:1-2"]'),
  'a port out of range': one('ports: ["70000:80"]'),
  'volume forms': one(
    'volumes: ["vv:/a:nocopy", "vv:/b/:ro,z", "~/c:/c", "/d", "./e/:/e:cached", "/f/../g:/g"]',
    'volumes: { vv: }',
  ),
  'two volumes at one target': one('volumes: ["./a:/a", "./b:/a"]'),
  'modes of secrets': one(
    'secrets: [{ source: s, mode: 0440 }, { source: s, target: t, mode: "400" }]',
    'secrets: { s: { environment: SET } }',
  ),
  'health check forms': one(
    'healthcheck: { test: [CMD-SHELL, a, b], interval: 1.5s, start_interval: 1m2s, start_period: 1h, retries: "2" }',
  ),
  'an empty health check': one('healthcheck: { test: [], timeout: 0s }'),
  'restart policies': one(
    'restart: "on-failure:3"',
    '  b: { image: x, restart: "no", deploy: { restart_policy: { condition: any } } }',
  ),
  'extra hosts': one('extra_hosts: ["a:1.2.3.4", "b=::1", "c:[::2]", "d:host-gateway"]'),
  'nested defaults': one(
    'command: ["${UNSET:-${EMPTY:-$SET}}", "${UNSET:-{a}}", "${SET:-a}}", "${UNSET:-$$}", "${UNSET:-a} ${UNSET:-b}"]',
  ),
  'an unknown top-level key': one('user: a', 'volume: {}'),
  'an unknown nested key': one('healthcheck: { intervall: 1s }'),
  'an unknown key of a volume': one('user: a', 'volumes: { v: { extern: true } }'),
  'extensions everywhere': one(
    'x-a: 1, healthcheck: { x-b: 1, retries: 1 }',
    'x-c: 1\nvolumes: { v: { x-d: 1 } }',
  ),
  'extends from another directory': {
    'compose.yaml': one('extends: { file: lib/b.yaml, service: b }, ports: !reset []'),
    'lib/b.yaml':
      'services: { b: { extends: c, env_file: e, ports: [1] }, c: { build: ., volumes: ["./d:/d"] } }',
    'lib/e': 'A=1',
  },
  'the default context of an inherited build': {
    'compose.yaml': one('extends: { file: lib/b.yaml, service: b }'),
    'lib/b.yaml': 'services: { b: { build: { target: t } } }',
  },
  'the default context of an included build': {
    'compose.yaml': 'include: [lib/b.yaml]\nservices: { a: { build: { dockerfile: D } }, c: { extends: a } }',
    'lib/b.yaml': one('build: { target: t }'),
  },
  'unbalanced braces in defaults': one(
    'command: ["${UNSET:-{}", "${SET:-{}", "${SET:-{}} ${UNSET:-{}} e", "${SET:-{{a}}} z", "${UNSET:-{{a}}}", "${UNSET:-${UNSET:-{}}x"]',
  ),
  'a default with a line break': one('command: ["${UNSET:-a\\nb}"]'),
  'ports with empty parts': one('ports: [":80:80", "::81", ":82", "83:83/"]'),
  'a file that is included twice': {
    'compose.yaml': 'include: [lib/b.yaml, lib/b.yaml]',
    'lib/b.yaml': INCLUDED,
    'lib/e': 'E=1',
  },
  'a variable without a value in a file that is included twice': {
    'compose.yaml': 'include: [lib/b.yaml, lib/b.yaml]',
    'lib/b.yaml': one('environment: { V: }'),
    'lib/.env': 'V=lib',
  },
  'a file that two included files include': {
    'compose.yaml': 'include: [x/c.yaml, y/c.yaml]',
    'x/c.yaml': 'include: [../lib/b.yaml]',
    'x/.env': 'V=x',
    'y/c.yaml': 'include: [../lib/b.yaml]',
    'y/.env': 'V=y',
    'lib/b.yaml': INCLUDED,
    'lib/e': 'E=1',
  },
  'a file that is included twice with other variables': {
    'compose.yaml': 'include: [{ path: lib/b.yaml, env_file: 1.env }, { path: lib/b.yaml, env_file: 2.env }]',
    '1.env': 'V=1',
    '2.env': 'V=2',
    'lib/b.yaml': INCLUDED,
    'lib/e': 'E=1',
  },
  'files of variables with the same name in two directories': {
    'compose.yaml':
      'include: [lib/i.yaml]\nservices: { a: { extends: { file: lib/b.yaml, service: b } }, c: { extends: a, env_file: a.env }, i: { env_file: a.env } }',
    'lib/b.yaml': 'services: { b: { image: x, env_file: [a.env, b.env] } }',
    'lib/i.yaml': 'services: { i: { image: x, env_file: [a.env, b.env] } }',
    'a.env': 'V=top',
    'lib/a.env': 'V=a\nA=a',
    'lib/b.env': 'V=b',
  },
  COMPOSE_ENV_FILES: withShell({ COMPOSE_ENV_FILES: '1.env,s/2.env,' }),
  'COMPOSE_ENV_FILES with a missing file': withShell({ COMPOSE_ENV_FILES: 'no.env' }),
  COMPOSE_DISABLE_ENV_FILE: withShell({ COMPOSE_DISABLE_ENV_FILE: 'true' }),
};
