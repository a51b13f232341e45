// @module-tag slow
import { cpSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { inShell } from '../../cli/in-shell.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { ROOT } from '../../source-files.ts';
import { POSTGRES, REDIS, TRACING } from '../../suite/requirements.ts';
import { nightlyUnless } from '../../suite/tags.ts';

const temporary = temporaryFolder();

beforeAll(() => {
  cpSync(join(ROOT, 'test/fixtures/services'), temporary('.'), { recursive: true });
  mkdirSync(temporary('node_modules'));
  for (const name of ['pg', 'ioredis'])
    symlinkSync(join(ROOT, 'node_modules', name), temporary(`node_modules/${name}`));
});

async function search(service: string, flags: string, env = {}): Promise<string> {
  const args = `test api.test.mjs --threads 1 --no-report --seed 1 ${flags}`.split(' ');
  return (await inShell(temporary(service), env, ...args)).text;
}

/** Each service's first comment describes it. The rules themselves have unit tests, so these searches run only nightly. */
const VERDICTS = [
  ['suite-in-transaction', '-t transaction', 'the suite holds a transaction across requests'],
  ['publish', '--interleave=1', 'race: POST /pay twice'],
  ['suite-in-transaction', '-t pool', 'race: POST /views twice'],
  ['swallowed-error', '--interleave=12', 'has reported success'],
  ['pool-deadlock', '--interleave=14', 'race: POST /orders in a burst'],
  ['put-order', '--interleave=20', 'race: two different PUT /title requests'],
  ['salted-hash', '--seed 2', '✓ valid'],
  ['id-gap', '--interleave=6', '✓ valid'],
] as const;

describe.runIf([TRACING, REDIS, POSTGRES].every(({ isMet }) => isMet()))('a search', () => {
  for (const [service, flags, verdict] of VERDICTS)
    test(`of ${service} says ${verdict}`, nightlyUnless(false), async () => {
      expect(await search(service, flags)).toContain(verdict);
    });

  test('reports the messages of triggers and scripts as blind spots', nightlyUnless(false), async () => {
    const text = await search('hidden-messages', '--interleave=1 --strict');
    expect(text).toContain('the notifications that functions and triggers send on db');
    expect(text).toContain('the messages that scripts publish on cache');
  });

  test('reports a new difference of a known race, unless its entry lists none', async () => {
    const known = temporary('known-hides/known.yaml');
    expect(await search('known-hides', '--interleave=1 --update-known known.yaml')).toContain(
      '0 new findings, 1 known',
    );
    expect(readFileSync(known, 'utf8')).toContain('- db.claims[].value');
    expect(await search('known-hides', '--interleave=1 --known known.yaml', { NEW_BUG: '1' })).toContain(
      'difference POST /claims.body.wins, which the entry',
    );
  });

  test(
    'names the request and the fault of a crash, whose entry covers no other route',
    nightlyUnless(false),
    async () => {
      expect(await search('crash', '--interleave=6 --update-known known.yaml')).toContain(
        `during POST /orders: api's call "GET /tea" to prices failed`,
      );
      expect(readFileSync(temporary('crash/known.yaml'), 'utf8')).toContain('needs a failed call');
      expect(await search('crash', '--interleave=6 --known known.yaml', { NEW_BUG: '1' })).toContain(
        'request POST /refunds, which the entry',
      );
    },
  );
});
