// @module-tag slow
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { momus } from '../../cli/momus.ts';
import { GCC } from '../../suite/requirements.ts';
import { keepProjects, project } from '../node/project.ts';
import { loadBox } from './box.ts';

keepProjects();

const can = (await whyNoVirtualTime()) === undefined && GCC.isMet();

/** Runs a test with this body on these services. In the body, `sh(service, script)` returns the output of a script. */
async function run(services: string, body: string, ...flags: string[]) {
  await loadBox('momus-test-box:1', { 'app/main.js': '', 'app/node_modules/lib/index.js': 'image' });
  const folder = project({
    'src/local.js': '',
    'compose.yaml': `x-box: &box { image: "momus-test-box:1", command: counter 1 }\nvolumes: { common: , bare: }\nservices:${services}`,
    'a.test.mjs': `import assert from 'node:assert/strict';
import { test } from 'momus/test';
test('services', async ({ compose, host, sleep }) => {
  const sh = async (service, script) => (await host(service).run('bash', '-c', script)).stdout.trim().replaceAll('\\n', ' ');
  const began = Date.now();
  const seconds = () => Math.floor((Date.now() - began) / 1000);
  await compose('compose.yaml');
  ${body}
});`,
  });
  for (const name of ['empty', 'exchange']) mkdirSync(join(folder, name));
  const { code, out, err } = await momus(
    'test',
    join(folder, 'a.test.mjs'),
    '--store',
    join(folder, '.momus'),
    ...flags,
  );
  return { code, text: `${out}\n${err}` };
}

test.runIf(can)('mounts, limits and chroot behave as in Docker', async () => {
  const { code, text } = await run(
    `
  node:
    <<: *box
    volumes: ["./src:/app", /app/node_modules, "./exchange:/exchange"]
    tmpfs: ["/scratch:mode=750,uid=7,gid=8", "/fixed:ro"]
    ulimits: { nofile: { soft: 65536, hard: 1048576 }, memlock: -1 }
    cap_add: [NET_ADMIN]
  first: { <<: *box, volumes: ["./src:/app", "common:/app/node_modules", "./exchange:/exchange"] }
  second: { <<: *box, volumes: ["common:/modules", "./empty:/app"] }
  uncopied: { <<: *box, volumes: ["bare:/app:nocopy"] }
`,
    `assert.equal(await sh('node', 'ls /app; cat /app/node_modules/lib/index.js'), 'local.js node_modules image');
  await sh('node', 'echo changed >/app/node_modules/lib/index.js; echo hello >/exchange/note');
  assert.equal(await sh('node', 'cat /app/node_modules/lib/index.js'), 'changed');
  assert.equal(await sh('first', 'cat /exchange/note /app/node_modules/lib/index.js; : >/app/node_modules/new'), 'hello image');
  assert.equal(await sh('second', 'ls /modules; ls /app; : >/app/own; ls /app'), 'lib new own');
  assert.equal(await sh('uncopied', 'ls /app'), '');
  assert.equal(await sh('node', 'stat -c "%a %u %g" /scratch; echo >/fixed/a || echo read-only'), '750 7 8 read-only');
  assert.equal(await sh('node', 'ulimit -Sn; ulimit -Hn; ulimit -l'), '65536 1048576 unlimited');
  assert.equal(await sh('node', '/usr/sbin/chroot --userspec=7:8 / id -u'), '7');
  assert.equal(await sh('node', '/usr/sbin/chroot --userspec=7:8 / /usr/sbin/chroot / id || echo denied'), 'denied');`,
  );
  expect(code, text).toBe(0);
  expect(text).toMatch(/no effect in a test: cap_add/);
});

test.runIf(can)('health checks keep their schedule, and a published port need not listen', async () => {
  const { code, text } = await run(
    `
  debugged: { <<: *box, ports: ["80:80", "9229:9229"] }
  slow:
    <<: *box
    healthcheck: { test: "echo >>/checks; [ $$(stat -c %s /checks) -ge 4 ]", start_period: 5s, start_interval: 2s, interval: 150s }
`,
    `assert.equal(seconds(), 156);
  await host('debugged').restart();
  await host('slow').ready();
  assert.equal(seconds(), 156);`,
  );
  expect(code, text).toBe(0);
});

test.runIf(can)('an unhealthy dependency fails the start after its retries', async () => {
  const { code, text } = await run(
    `
  db: { <<: *box, healthcheck: { test: "echo not yet; exit 1", interval: 2s, retries: 4 } }
  api: { <<: *box, depends_on: { db: { condition: service_healthy } } }
`,
    '',
  );
  expect(text).toMatch(/db is unhealthy after 4 failed checks: its health check ends with code 1: not yet/);
  expect(code).toBe(1);
});
