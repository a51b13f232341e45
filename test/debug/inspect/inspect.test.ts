// @module-tag slow
import { copyFileSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { beforeAll, expect, test } from 'vitest';
import { type Answer, momus, momusWatched } from '../../cli/momus.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { ROOT } from '../../source-files.ts';
import { Debugger } from './debugger.ts';

const SERVER = `
import { createServer } from 'node:http';
let count = 0;
createServer(async (request, response) => {
  await null;
  count++;
  response.end(String(count));
}).listen(80);
`;

const TEST = `
import { test } from 'momus/test';
test('it counts', async ({ host, always }) => {
  await host('api').start('server.mjs');
  for (let i = 0; i < 3; i++) {
    const count = Number(await (await fetch('http://api/')).text());
    always('there are few', count < 3);
  }
});
`;

const temporary = temporaryFolder();

let folder: string;
let store: string;

beforeAll(async () => {
  folder = temporary('debugged');
  store = join(folder, 'store');
  mkdirSync(join(folder, 'node_modules'), { recursive: true });
  symlinkSync(ROOT, join(folder, 'node_modules/momus'));
  writeFileSync(join(folder, 'server.mjs'), SERVER);
  writeFileSync(join(folder, 'counter.test.mjs'), TEST);
  copyFileSync(join(ROOT, 'examples/algorithm/register.mjs'), join(folder, 'register.mjs'));
  await momus('test', join(folder, 'counter.test.mjs'), '--store', store);
  await momus('test', join(folder, 'register.mjs'), '--time-limit', '2s', '--seed', '1', '--store', store);
});

/** Replays a run, and attaches a debugger as soon as it waits for one. */
async function replay(run: string, ...flags: readonly string[]) {
  let ended!: Promise<Answer>;
  const address = new Promise<string>((resolve, reject) => {
    ended = momusWatched(['replay', run, '--inspect=0', ...flags, '--store', store], (line) => {
      const [, found] = /Debugger listening on (\S+);/.exec(line) ?? [];
      if (found !== undefined) resolve(found);
    });
    ended.then(({ err }) => reject(new Error(err)));
  });
  const tool = await Debugger.attach(await address);
  for (const method of ['Runtime.enable', 'Debugger.enable', 'NodeWorker.enable']) await tool.ask(method);
  // Editors ask for this at once.
  await tool.ask('Debugger.setAsyncCallStackDepth', { maxDepth: 32 });
  return { tool, ended };
}

test('a service stops at a breakpoint, time stands still meanwhile, and the run stays the same', async () => {
  const { tool, ended } = await replay('counter.test-it_counts-1');
  const { breakpointId } = await tool.ask('Debugger.setBreakpointByUrl', {
    url: pathToFileURL(join(folder, 'server.mjs')).href,
    lineNumber: 5,
  });
  await tool.ask('Runtime.runIfWaitingForDebugger');
  const paused = await tool.next('Debugger.paused');
  expect(paused.hitBreakpoints).toEqual([breakpointId]);
  expect(await tool.evaluate(paused, 'request.url + count')).toBe('/0');
  // Nothing of Momus is on the stack.
  expect(tool.filesOf(paused).join()).toMatch(/^file:.*server\.mjs(,node:[\w/]+)*$/);
  expect(paused.asyncStackTrace.description).toBe('await');
  const now = await tool.evaluate(paused, 'Date.now()');
  await sleep(100);
  expect(await tool.evaluate(paused, 'Date.now()')).toBe(now);
  await tool.ask('Debugger.removeBreakpoint', { breakpointId });
  await tool.ask('Debugger.resume');
  expect((await ended).out).toContain('✓ the same run');
});

test('an algorithm stops at a moment on a host, and goes on when the debugger leaves', async () => {
  const { tool, ended } = await replay('register-1', '--at', '1s', '--node', 'n3');
  // Other hosts come by there first.
  await tool.ask('Debugger.setBreakpointByUrl', { urlRegex: 'register\\.mjs$', lineNumber: 20 });
  await tool.ask('Runtime.runIfWaitingForDebugger');
  const paused = await tool.next('Debugger.paused');
  expect(await tool.evaluate(paused, 'this.context.id')).toBe('n3');
  expect((await tool.next('Runtime.consoleAPICalled')).args[0].value).toMatch(/^n3 at 1\.0\d\d s$/);
  // Elsewhere a simulated program is refused the real clock.
  expect(await tool.evaluate(paused, 'Date.now() > 0')).toBe(true);
  tool.leave();
  const { out, err } = await ended;
  expect(out).toContain('✓ the same run');
  expect(err).toContain('the run continues without it');
});

test.each([
  [['--at', '1s'], /^momus: --at: .*add --inspect/],
  [
    ['--inspect=1.2.3.4:99999'],
    /^momus: --inspect: "1\.2\.3\.4:99999" is not an address; write \[host:\]port/,
  ],
  [['--inspect=::1'], /^momus: --inspect: "::1" is not an address/],
  [['--inspect', '--node', 'n9'], /^momus: --node: unknown value "n9"/],
])('%s is refused', async (flags, message) => {
  expect((await momus('replay', 'register-1', ...flags, '--store', store)).err).toMatch(message);
});
