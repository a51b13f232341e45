// @module-tag slow
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { temporaryFolder } from '../histories/temporary.ts';
import { keepThreads } from './keep-threads.ts';
import { momus } from './momus.ts';
import { DATABASE, SYSTEM, TESTS } from './mutate-project.ts';

keepThreads();

const temporary = temporaryFolder();
const file = (name: string) => join(temporary('project'), name);
let stores = 0;

beforeAll(() => {
  mkdirSync(file(''));
  const files = {
    'db.mjs': DATABASE,

    'db.test.mjs': TESTS,
    'system.mjs': SYSTEM,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(file(name), text);
});

interface Mutant {
  readonly sabotage: string;
  readonly status: string;
  readonly reason: string;
}

/** The exit code of a mutation test, and its mutants as `status: reason` by their sabotage. */
async function mutated(...argv: string[]) {
  const store = temporary(`store-${stores++}`);
  const { code, out } = await momus('test', ...argv, '--mutate', '--json', '--store', store);
  const { mutants } = JSON.parse(out) as { mutants: Mutant[] };
  const fates = Object.fromEntries(
    mutants.map(({ sabotage, status, reason }) => [sabotage, `${status}: ${reason}`]),
  );
  return { code, fates, store };
}

const ofTest = (name: string, ...flags: string[]) => mutated(file('db.test.mjs'), '-t', name, ...flags);

describe('function tests', () => {
  test('a test that reads after a power loss notices every sabotage, and nothing is stored', async () => {
    const { code, fates, store } = await ofTest('reads last');
    expect(fates).toEqual({
      'ignore-fsync:db': 'noticed: lost',
      'old-data:db': 'noticed: lost',
      'empty-data:db': 'noticed: lost',
      'twice:add': 'noticed: duplicated',
      'skip:add': 'noticed: lost',
      'stale:read': 'not-applicable: no read is repeated with another result',
    });
    expect(code).toBe(0);
    expect(existsSync(store) ? readdirSync(store) : []).toEqual([]);
  });

  test('a survivor is explained, and fails only in strict mode', async () => {
    const { code, fates } = await ofTest('reads first');
    expect(fates['ignore-fsync:db']).toBe(
      'survived: your test would not notice lost writes on db: nothing reads after the last fault',
    );
    expect(code).toBe(0);
    expect(await ofTest('reads first', '--strict')).toMatchObject({ code: 2, fates });
  });

  test('sabotage that cannot take effect is not applicable', async () => {
    expect((await ofTest('no faults')).fates).toMatchObject({
      'ignore-fsync:db': 'not-applicable: db never loses power',
      'empty-data:db': 'not-applicable: db is never killed',
    });
    expect((await ofTest('writes nothing')).fates).toMatchObject({
      'ignore-fsync:db': 'not-applicable: there was no fsync on db after its start',
      'old-data:db': 'not-applicable: nothing was written to disk on db between its start and a kill',
    });
  });

  test('a test that fails unchanged is reported as usual', async () => {
    const { code, out, err } = await momus(
      'test',
      file('db.test.mjs'),
      '-t',
      'fails',
      '--mutate',
      '--store',
      temporary('red'),
    );
    expect(code).toBe(1);
    expect(out).toContain('as expected');
    expect(err).toContain('did not pass without sabotage');
  });

  test('one mutant can be repeated, with the same fingerprint, and is not stored', async () => {
    const store = temporary('single');
    const run = (sabotage: string) =>
      momus('test', file('db.test.mjs'), '-t', 'reads last', '--sabotage', sabotage, '--store', store);
    const first = await run('old-data:db');
    expect(first.code).toBe(1);
    expect(first.out).toContain('sabotaged on purpose: old-data:db');
    expect((await run('old-data:db')).out).toBe(first.out);
    expect(readdirSync(join(store, 'runs'))).toEqual([]);
    expect(existsSync(join(store, 'index.jsonl'))).toBe(false);
    expect((await run('twice:remove')).out).toContain('the sabotage had no effect');
    expect((await run('melt:db')).code).toBe(64);
  });
});

describe('spec tests', () => {
  const short = ['--seed', '1', '--rate', '20', '--time-limit', '8s'];

  test('a built-in system notices lost data', async () => {
    const faults = ['--nemesis', 'disk:kinds=lose-unsynced,interval=2s,duration=300ms'];
    const { fates } = await mutated('raft', '--workload', 'set', '--nodes', '1', ...faults, ...short);
    for (const sabotage of ['ignore-fsync:n1', 'old-data:n1', 'empty-data:n1', 'skip:add', 'stale:read'])
      expect(fates[sabotage], sabotage).toMatch(/^noticed/);
    expect(fates['twice:add']).toMatch(/^survived: .*add may be idempotent/);
  });

  test('a world in real time is a usage error', async () => {
    const { code, err } = await momus('test', file('system.mjs'), '--world', 'linux', '--mutate');
    expect(code).toBe(64);
    expect(err).toContain('runs in real time and cannot be sabotaged');
  });
});
