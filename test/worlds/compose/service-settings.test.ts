// biome-ignore-all lint/suspicious/noTemplateCurlyInString: compose fills it in
import { expect, test } from 'vitest';
import { read } from './files.ts';

test.each<[string, string, object]>([
  ['stop_grace_period: 1s', '', { stopGracePeriod: 1e9 }],
  ['restart: "on-failure:3"', '', { restart: 'after errors', maxRestarts: 3 }],
  ['deploy: { restart_policy: { condition: any } }', '', { restart: 'always' }],
  ['healthcheck: { test: [CMD, a], start_interval: 1s }', '', { healthcheck: { startInterval: 1e9 } }],
  ['env_file: [{ path: a.env, format: raw }]', '', { environment: { A: '"x"', B: '$C' } }],
  ['env_file: a.env, environment: [C=c]', '', { environment: { A: 'x', B: 'c' } }],
  ['command: [a, !reset b]', '', { command: ['a'] }],
  ['configs: [{ source: c, mode: "440" }]', 'configs: { c: { content: x } }', { mounts: [{ mode: 0o440 }] }],
  [
    'depends_on: { b: { condition: service_started, required: false } }',
    '  b: { image: b, profiles: [p] }',
    { dependsOn: [] },
  ],
  ['user: "${COMPOSE_PROJECT_NAME:-none}"', 'name: shop', { user: 'shop' }],
  ['user: "${X:-{}"', '', { user: '{' }],
])('%s is read as Docker Compose reads it', (settings, rest, expected) => {
  const { services } = read({
    'compose.yaml': `services:\n  a: { image: a, ${settings} }\n${rest}`,
    'a.env': 'A="x"\nB=$C\n',
  });
  expect(services.find(({ name }) => name === 'a')).toMatchObject(expected);
});
