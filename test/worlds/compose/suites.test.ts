// @module-tag slow
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { momus } from '../../cli/momus.ts';
import { GCC } from '../../suite/requirements.ts';
import { keepProjects, project } from '../node/project.ts';
import { loadBox } from './box.ts';

keepProjects();

const can = (await whyNoVirtualTime()) === undefined && GCC.isMet();

const IMAGE = 'momus-test-self-driving:1';

const assertion = (message: string, hit: boolean, condition: string) =>
  `'{"antithesis_assert":{"hit":${hit},"must_hit":true,"assert_type":"always","message":"${message}","condition":'${condition}'}}'`;

const FILES = {
  // It ends after four seconds, long before a service without ports counts as ready.
  workload: `#!/bin/bash
[ -n "$ANTITHESIS_OUTPUT_DIR" ] || exec sleep 10000
echo '{"antithesis_setup":{"status":"complete"}}' >"$ANTITHESIS_OUTPUT_DIR/sdk.json"
for i in 1 2 3 4; do
  sleep 1
  read -r number </dev/tcp/172.28.0.9/80 && holds=true || holds=false
  echo ${assertion('the server responds', true, '$holds')} >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
done`,
  idle: `#!/bin/bash
echo '{"antithesis_setup":{"status":"complete"}}' >"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
exec sleep 10000`,
  // Fakes the scanner of the Python SDK, which writes a declaration for each assertion in its files.
  scanner: `#!/bin/bash
[ "$*" = '-m antithesis.catalog -o /dev/momus /opt/antithesis/catalog/src/app.py' ] && echo ${assertion('in app.py', false, 'false')} >"$4"`,
};

async function suite(services: string) {
  await loadBox(IMAGE, FILES);
  const folder = project({
    'compose.yaml': `x-box: &box { image: "${IMAGE}", command: counter 1 }
networks:
  default: { ipam: { config: [{ subnet: 172.28.0.0/24 }] } }
  back: { ipam: { config: [{ subnet: 10.0.0.0/24 }] } }
services:${services}`,
  });
  const file = join(folder, 'compose.test.mjs');
  const run = async (body?: string) => {
    if (body !== undefined)
      writeFileSync(
        file,
        `import assert from 'node:assert/strict';
import { test } from 'momus/test';
test('suite', async ({ compose, host }) => { ${body} });`,
      );
    const { code, out, err } = await momus(
      'test',
      file,
      '--seed',
      '1',
      '--no-report',
      '--store',
      join(folder, '.momus'),
    );
    return { code, text: `${out}\n${err}`.replaceAll(/\s+/g, ' ') };
  };
  return { folder, file, run };
}

const SERVER = '\n  server: { <<: *box, networks: { default: { ipv4_address: 172.28.0.9 } } }';
const WORKLOAD = '\n  workload: { <<: *box, command: bash workload }';

test.runIf(can)('the generated test runs a workload that is an entrypoint under faults', async () => {
  const { folder, file, run } = await suite(SERVER + WORKLOAD);
  await momus('init', join(folder, 'compose.yaml'));
  const kills = "templates: { for: '5 s', faults: { 'kill:interval=500ms,duration=1s': ['server'] } },";
  writeFileSync(file, readFileSync(file, 'utf8').replace(/templates: .*/, kills));
  const { code, text } = await run();
  expect(text).toContain('"the server responds" did not hold');
  expect(code).toBe(1);
});

test.runIf(can).each([
  ['a correct suite passes', SERVER + WORKLOAD, '{ templates: { for: "5 s", faults: {} } }', 0, 'valid'],
  ['assertions count without the option', WORKLOAD, '{}', 1, '"the server responds" did not hold'],
  [
    'a suite that asserts nothing does not pass',
    '\n  workload: { <<: *box, command: /idle }',
    '{ templates: { for: "1 s", faults: { partition: true, packet: true } } }',
    2,
    'a service evaluates an Antithesis assertion',
  ],
  [
    'the assertions of a hook count',
    '\n  a: { <<: *box, post_start: [{ command: /workload }] }',
    '{}',
    1,
    '"the server responds" did not hold',
  ],
  [
    'a hook that fails ends the start',
    '\n  a: { <<: *box, post_start: [{ command: ls /missing }] }',
    '{}',
    1,
    'a: its post_start hook ls ends with code 2',
  ],
])('%s', async (_, services, options, expected, message) => {
  const { code, text } = await (await suite(services)).run(`await compose('compose.yaml', ${options});`);
  expect(text).toContain(message);
  expect(code, text).toBe(expected);
});

test.runIf(can).each([
  ['./scanner:/usr/bin/python3', '"in app.py"', 2],
  ['./scanner:/unused', 'unreached Python assertions on workload are unknown', 0],
])('unreached Python assertions are a blind spot with %s', async (mount, message, expected) => {
  const volumes = `volumes: ["${mount}", "./src:/opt/antithesis/catalog/src"]`;
  const { folder, run } = await suite(`${SERVER}\n  workload: { <<: *box, command: /workload, ${volumes} }`);
  writeFileSync(join(folder, 'scanner'), FILES.scanner, { mode: 0o755 });
  mkdirSync(join(folder, 'src/.venv'), { recursive: true });
  for (const name of ['app.py', '.venv/hidden.py'])
    writeFileSync(join(folder, 'src', name), 'import antithesis');
  writeFileSync(join(folder, 'src/other.py'), 'import os');
  const { code, text } = await run(
    "await compose('compose.yaml', { templates: { for: '2 s', faults: {} } });",
  );
  expect(text).toContain(message);
  expect(code, text).toBe(expected);
});

test.runIf(can)('services have their addresses, and hooks end before dependent services start', async () => {
  const { run } = await suite(`
  db:
    <<: *box
    networks: { default: { ipv4_address: 172.28.0.9 }, back: { ipv4_address: 10.0.0.2 } }
    volumes: ["./shared:/shared"]
    environment: { A: service, B: service }
    post_start:
      - { command: [sh, -c, "sleep 3; echo $$A $$B $$(id -u) $$PWD >/shared/hook"], user: "7", working_dir: /usr, environment: [B=hook] }
      - { command: mv /shared/hook /shared/done }
  api:
    <<: *box
    command: [sh, -c, "cat /shared/done && exec counter 1"]
    depends_on: [db]
    volumes: ["./shared:/shared"]
    extra_hosts: ["other:172.28.0.9"]
  inner: { <<: *box, networks: [back] }`);
  const { code, text } = await run(`const { db, api, inner } = await compose('compose.yaml');
  assert.deepEqual([db.address, api.address, inner.address], ['172.28.0.9', '172.28.0.2', '10.0.0.3']);
  assert.equal(api.output.trim(), 'service hook 7 /usr');
  await api.run('bash', '-c', 'read </dev/tcp/172.28.0.9/80 && read </dev/tcp/other/80');
  await inner.run('bash', '-c', 'read </dev/tcp/10.0.0.2/80 && ! read </dev/tcp/172.28.0.2/80');
  assert.equal(host('late').address, '10.0.0.5');`);
  expect(code, text).toBe(0);
});
