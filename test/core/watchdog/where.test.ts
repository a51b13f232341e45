import { spawnSync } from 'node:child_process';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';

const LOOPS = fileURLToPath(new URL('loops.mjs', import.meta.url));
const WHERE = pathToFileURL(
  fileURLToPath(new URL('../../../dist/src/core/watchdog/thread-location.js', import.meta.url)),
).href;

test.each([
  ['worker', null],
  ['main', 'api'],
])('a thread in an endless loop is found at its line (%s)', (thread, host) => {
  const { stdout } = spawnSync(process.execPath, [LOOPS, thread, WHERE], { encoding: 'utf8' });
  expect(JSON.parse(stdout)).toEqual({
    host,
    stack: expect.stringMatching(/^ {4}at spin \(\/program\/server\.js:2:\d+\)\n/),
  });
});
