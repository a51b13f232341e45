// Large programs of five runtimes. Each test records its program's output, so the fingerprint covers that output and its time.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { test } from 'momus/test';

const exec = Array.from(
  { length: 25 },
  (_, i) => `pm.test('check ${i}', () => pm.response.to.have.status(200));`,
);
const item = Array.from({ length: 40 }, (_, i) => ({
  name: `r${i}`,
  request: { url: `http://api/${i}` },
  event: [{ listen: 'test', script: { exec } }],
}));

const PROGRAMS = {
  node: [/check 24/, 'newman', 'run', 'collection.json', '--folder', 'r0'],
  // The source launcher runs the Java compiler first.
  java: [/^done/m, 'java', 'Work.java'],
  go: [/^done/m, 'env', 'GOCACHE=/tmp/go', 'GOPROXY=off', 'CGO_ENABLED=0', 'go', 'run', 'work.go'],
};

for (const [name, [expected, ...command]] of Object.entries(PROGRAMS))
  test(name, async ({ host, record }) => {
    await host('api').run(() => createServer((_, response) => response.end('ok')).listen(80));
    const client = host('client');
    await client.run(() => writeFileSync('collection.json', JSON.stringify({ item })));
    const { stdout, stderr } = await client.run(...command);
    assert.match(await record('output', null, async () => stdout + stderr), expected);
  });
