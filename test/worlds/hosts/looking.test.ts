// @module-tag slow
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { fingerprint } from '../../../histories/fingerprint.ts';
import type { TestTask } from '../../../src/core/function-test/run/task.ts';
import { runInWorker } from '../../../src/worlds/hosts/worker-process/run-in-worker.ts';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { keepProjects } from '../node/project.ts';
import { projectWith } from './project-with.ts';

keepProjects();

const unsupported = await whyNoVirtualTime();

const SERVICE = `
import { appendFile } from 'node:fs/promises';
import { createServer } from 'node:http';
createServer(async (_, response) => {
  LOOK
  await appendFile('visits', '.');
  response.end(String(Math.random()));
}).listen(80);
`;

const IN_PYTHON = `
import http.server, os, random, sys, time
class Visits(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        LOOK
        self.send_response(200)
        self.end_headers()
        self.wfile.write(str(random.random()).encode())
http.server.HTTPServer(('', 80), Visits).serve_forever()
`;

const TEST = `
import { test } from 'momus/test';
test('visits', async ({ host, record, always, random, sleep }) => {
  await host('api').start(...PROGRAM);
  for (let i = 0; i < 5; i++) {
    LOOK
    await record('visit', null, async () => (await fetch('http://api/')).text());
    await sleep(random(50));
    always('few', i < 3, { i });
  }
  throw new Error('the end');
});
`;

/** The fingerprint of a run in which one of the files has this line. */
async function runWith(
  files: Readonly<Record<string, string>>,
  file: string,
  line: string,
  task: Partial<TestTask>,
) {
  const written = Object.entries(files).map(([name, text]) => [
    name,
    text.replace('LOOK', name === file ? line : ''),
  ]);
  const folder = projectWith([], Object.fromEntries(written));
  const { history, thrown } = await runInWorker({
    file: join(folder, 'it.test.mjs'),
    test: 'visits',
    seed: 1,
    ...task,
  });
  expect(thrown?.message).toBe('the end');
  return fingerprint(history);
}

const testOf = (...program: readonly string[]) => TEST.replace('PROGRAM', JSON.stringify(program));

describe('a run is the same with one more line of output', () => {
  test('of a simulated program, or of the test', async () => {
    const files = { 'it.test.mjs': testOf('api.mjs'), 'api.mjs': SERVICE };
    const before = await runWith(files, '', '', {});
    for (const line of [
      `console.log('a visit', new Date());`,
      `await new Promise((done) => process.stderr.write('a visit', done));`,
      `for (let i = 0; i < 100; i++) console.log(process.hrtime(), 'x'.repeat(2_000));`,
    ])
      for (const file of ['api.mjs', 'it.test.mjs'])
        expect({ file, line, print: await runWith(files, file, line, {}) }).toEqual({
          file,
          line,
          print: before,
        });
  });

  test('of a traced program', async ({ skip }) => {
    skip(unsupported !== undefined, `programs can't be traced here: ${unsupported}`);
    const files = { 'it.test.mjs': testOf('/usr/bin/python3', 'api.py'), 'api.py': IN_PYTHON };
    const before = await runWith(files, 'api.py', 'pass', { traced: 'as needed' });
    const line = `print(time.time(), os.getpid(), 'a visit', flush=True)`;
    expect(await runWith(files, 'api.py', line, { traced: 'as needed' })).toBe(before);
  });
});
