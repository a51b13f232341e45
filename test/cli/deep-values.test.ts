// @module-tag slow
import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../histories/temporary.ts';
import { keepThreads } from './keep-threads.ts';
import { momus } from './momus.ts';

keepThreads();

const temporary = temporaryFolder();

/** Whole runs take their time on a busy machine (ms). */
const SLOW = 120_000;

/** More levels than the main thread's stack has room for, though other threads' have. */
const DEEP = `${'['.repeat(5000)}1${']'.repeat(5000)}`;

const STALE = [
  `{"process":0,"type":"invoke","f":"write","value":${DEEP}}`,
  `{"process":0,"type":"ok","f":"write","value":${DEEP}}`,
  '{"process":1,"type":"invoke","f":"read","value":null}',
  '{"process":1,"type":"ok","f":"read","value":null}\n',
].join('\n');

/** A system whose register reads a value that nobody wrote. Some reads return a number, or the client would be blamed. */
const SYSTEM = `
let deep = 1;
for (let i = 0; i < 5000; i++) deep = [deep];
const program = (context) => ({
  onMessage() {},
  onRequest: (request, { f }) => context.reply(request, { type: 'ok', value: f === 'read' ? (context.random.chance(0.1) ? 1 : deep) : undefined }),
});
const client = (context) => {
  let node;
  return { open: async (to) => { node = to; }, invoke: (op) => context.request(node, op), close: async () => {} };
};
export const system = {
  name: 'deep', about: 'answers with a deep value',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] }, serves: { register: ['read', 'write'] },
  deploy: () => ({ program, client }),
};
`;

test(
  'a history with values nested 5,000 deep is judged, converted and compared',
  async () => {
    const [file, edn] = [temporary('deep.jsonl'), temporary('deep.edn')];
    writeFileSync(file, STALE);
    expect(await momus('convert', file, edn)).toMatchObject({ code: 0 });
    for (const each of [file, edn]) {
      const { code, out } = await momus('check', each);
      expect(out).toContain('✗ stale-read');
      expect(code).toBe(1);
    }
    expect(await momus('diff', file, edn)).toMatchObject({ code: 0 });
  },
  SLOW,
);

test(
  'a run whose answers are nested 5,000 deep ends with a verdict, and so does its replay',
  async () => {
    const [file, store] = [temporary('deep.mjs'), temporary('store')];
    writeFileSync(file, SYSTEM);
    const test = ['test', file, '--seed', '1', '--time-limit', '1s', '--store', store];
    expect(await momus(...test)).toMatchObject({ code: 1, out: expect.stringContaining('✗ thin-air-read') });
    const diagram = ['--diagram', temporary('deep.svg')];
    const replayed = await momus('replay', 'deep-1', '--store', store, ...diagram);
    expect(replayed).toMatchObject({ code: 1, out: expect.stringContaining('✓ the same run') });
    expect(await momus(...test, '--verify-determinism')).toMatchObject({ code: 0 });
  },
  SLOW,
);
