// @module-tag slow
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import type { AddressInfo, Server } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { buildSync } from 'esbuild';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { ObservedCall } from '../../../../checkers/serial/outcome.ts';
import { codeOf } from '../../../../checkers/serial/report/trial-report.ts';
import { chooseFrames } from '../../../../src/run/trials/source-lines/choose-frames.ts';
import { matchCalls } from '../../../../src/run/trials/source-lines/find-source-lines.ts';
import { SourceFiles } from '../../../../src/run/trials/source-lines/source-files.ts';
import {
  CALLER_FIELD,
  withPreloads,
} from '../../../../src/worlds/hosts/virtual-time/interleaving/callers/preloads.ts';
import { temporaryFolder } from '../../../histories/temporary.ts';
import { fakePostgres, fakeRedis } from './fake-servers.ts';

const run = promisify(execFile);
const temporary = temporaryFolder();

async function portOf(server: Server): Promise<string> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return String((server.address() as AddressInfo).port);
}

test('concurrent requests on shared pools get their own lines, with pg, Knex, Kysely and ioredis', async () => {
  const ports = await Promise.all([fakePostgres(), fakeRedis()].map(portOf));
  const log = temporary('callers.jsonl');
  await run(process.execPath, ['-r', './print-writes.cjs', 'drivers.mjs', ...ports], {
    cwd: import.meta.dirname,
    env: withPreloads({ LOG: log }, undefined, log),
  });
  const writes = new Map<string, { tag: string; stack: string }>();
  let last = { tag: '', stack: '' };
  for (const line of readFileSync(log, 'utf8').split('\n')) {
    if (line.startsWith('sending ')) last.tag = line.slice('sending '.length);
    const [type, id, ...rest] = line.startsWith('{') ? JSON.parse(line)[CALLER_FIELD] : [];
    if (type === 'begin') writes.set(id, (last = { tag: '', stack: rest[1] }));
    else if (type === 'correct' && writes.has(id)) writes.get(id)!.stack = rest[0];
  }
  const files = new SourceFiles();
  const found = [...writes.values()]
    .filter(({ tag }) => tag !== '')
    .map(({ tag, stack }) => {
      const [driver, line] = tag.split('@');
      return {
        driver,
        expected: Number(line),
        actual: files.framesOf(stack).find(({ of }) => of === 'user')?.line,
      };
    });
  expect(found).toHaveLength(3 * 14);
  const lines = readFileSync(join(import.meta.dirname, 'drivers.mjs'), 'utf8').split('\n');
  const others = found.filter(({ actual, expected }) => actual !== undefined && actual !== expected);
  expect(others.filter(({ actual }) => !lines[actual! - 2]!.endsWith('// waits'))).toEqual([]);
  expect(others.length).toBeLessThanOrEqual(3 * 3);
  expect(found.filter(({ driver, actual }) => actual === undefined && driver !== 'callback')).toEqual([]);
});

test.each(['linked', 'inline'] as const)(
  'a frame of a bundle leads to its original line through a map that is %s',
  async (sourcemap) => {
    const [source, outfile] = [temporary(`${sourcemap}.ts`), temporary(`dist/${sourcemap}.js`)];
    writeFileSync(
      source,
      '\ufeffinterface Unused {\r\n  a: 1;\r\n}\r\n\r\nconsole.log(new Error().stack as string);\r\n',
    );
    buildSync({ entryPoints: [source], outfile, sourcemap, bundle: true, minify: true });
    const files = new SourceFiles();
    const [frame] = files.framesOf((await run(process.execPath, [outfile])).stdout);
    expect(frame).toMatchObject({ file: source, line: 5, of: 'user' });
    expect(codeOf(files.lineOf(frame!))).toBe('console.log(new Error().stack as string);');
  },
);

describe('the chosen frame', () => {
  /** Each call is its pattern and its frames, as in `find@db.js:3`. The lines of the function `named` mention the call's data. */
  const chosen = (...calls: readonly (readonly [pattern: string, ...frames: string[]])[]) => {
    const stackOf = (frames: readonly string[]) =>
      frames.map((frame) => frame.replace(/(\w*)@(.*)/, '    at $1 (/app/$2:1)')).join('\n');
    const stacks = calls.map(([, ...frames]) => new SourceFiles().framesOf(stackOf(frames)));
    return chooseFrames(
      calls.map(([pattern]) => ({ pattern })),
      stacks,
      ({ called }) => called === 'named',
    ).map((frames) => frames.map(({ file, line }) => `${file.slice('/app/'.length)}:${line}`).join(' < '));
  };

  test('is in the project rather than in a library', () => {
    expect(chosen(['a', 'send@node_modules/orm/index.js:9', 'pay@pay.js:4'])).toEqual(['pay.js:4']);
  });

  test('is not in a helper that sends all statements, nor in the router', () => {
    const outer = 'route@router.js:7';
    expect(
      chosen(['a', 'sql@db.js:2', 'pay@pay.js:4', outer], ['b', 'sql@db.js:2', 'pay@pay.js:6', outer]),
    ).toEqual(['pay.js:4', 'pay.js:6']);
    expect(
      chosen(['a', 'sql@pay.js:2', 'pay@pay.js:4', outer], ['b', 'sql@pay.js:2', 'pay@pay.js:6', outer]),
    ).toEqual(['pay.js:4', 'pay.js:6']);
  });

  test('is not in the router if a handler passes a callback to a transaction', () => {
    const outer = ['@pay.js:19', 'transaction@db.js:14', 'handle@pay.js:19', 'route@http.js:23'];
    expect(
      chosen(
        ['a', 'sql@db.js:6', 'pay@pay.js:13', ...outer],
        ['b', 'post@http.js:41', 'charge@pay.js:9', 'pay@pay.js:14', ...outer],
        ['c', 'sql@db.js:6', 'charge@pay.js:10', 'pay@pay.js:14', ...outer],
      ),
    ).toEqual(['pay.js:13', 'pay.js:9 < http.js:41', 'pay.js:10']);
  });

  test('names the data, unless that line leads to several statements', () => {
    expect(chosen(['a', 'sql@db.js:2', 'named@pay.js:4'])).toEqual(['pay.js:4']);
    expect(
      chosen(['a', 'guess@otp.js:2', 'named@otp.js:9'], ['b', 'guess@otp.js:4', 'named@otp.js:9']),
    ).toEqual(['otp.js:2', 'otp.js:4']);
  });

  test('is in the function that makes both calls, followed by the statement', () => {
    expect(
      chosen(['a', 'find@users.js:2', 'signUp@auth.js:4'], ['b', 'add@users.js:8', 'signUp@auth.js:6']),
    ).toEqual(['auth.js:4 < users.js:2', 'auth.js:6 < users.js:8']);
  });
});

test('an operation that makes other calls in the further run gets no lines from there on', () => {
  const calls = (text: string) =>
    text.split(' ').map(([by, pattern]) => ({ by, pattern, from: 'api', to: 'db' }) as ObservedCall);
  expect(matchCalls(calls('Aa Ba Ab Bb Aa'), calls('Ba Aa Ac Bb Ab Aa'))).toEqual([1, 0, -1, 3, -1]);
});
