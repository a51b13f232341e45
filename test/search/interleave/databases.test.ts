// @module-tag slow
import { cpSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import type { Verdict } from '../../../checkers/checker.ts';
import { momus } from '../../cli/momus.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import {
  MARIADB,
  MONGOD,
  MYSQL,
  PHP_SQLITE,
  POSTGRES,
  PYMONGO,
  PYTHON,
  PYTHON_DRIVERS,
  PYTHON_REDIS,
  REDIS,
  type Requirement,
  TRACING,
  VALKEY,
} from '../../suite/requirements.ts';
import { nightlyUnless } from '../../suite/tags.ts';

type Version = 'broken' | 'fixed';

/** A database, the language of its client, what they need, and the versions that each commit tests. The nightly tier tests the others. */
type Row = readonly [
  database: string,
  language: string,
  needs: readonly Requirement[],
  onCommit: readonly Version[],
];

const TABLE: readonly Row[] = [
  // Each commit searches a service on PostgreSQL in interleave.test.ts.
  ['PostgreSQL', 'Node.js', [POSTGRES], []],
  ['PostgreSQL', 'Python', [POSTGRES, PYTHON_DRIVERS], []],
  ['MariaDB', 'Node.js', [MARIADB], []],
  ['MariaDB', 'Python', [MARIADB, PYTHON_DRIVERS], []],
  ['MySQL', 'Node.js', [MYSQL], []],
  ['MySQL', 'Python', [MYSQL, PYTHON_DRIVERS], []],
  ['SQLite', 'Python', [PYTHON], ['broken', 'fixed']],
  ['SQLite', 'PHP', [PHP_SQLITE], []],
  ['Redis', 'Node.js', [REDIS], ['fixed']],
  ['Redis', 'Python', [REDIS, PYTHON_REDIS], []],
  ['Valkey', 'Node.js', [VALKEY], []],
  ['Valkey', 'Python', [VALKEY, PYTHON_REDIS], []],
  ['MongoDB', 'Node.js', [MONGOD], []],
  ['MongoDB', 'Python', [MONGOD, PYMONGO], []],
];

const temporary = temporaryFolder();

beforeAll(() => {
  cpSync(join(import.meta.dirname, 'databases-project'), temporary('project'), { recursive: true });
  mkdirSync(temporary('node_modules'));
  for (const name of ['pg', 'mariadb', 'ioredis', 'mongodb'])
    symlinkSync(
      join(import.meta.dirname, '../../../node_modules', name),
      join(temporary('node_modules'), name),
    );
});

/** Runs `momus test --json`. Returns its exit code, its findings and its verdicts. */
async function searched(name: string, ...flags: string[]) {
  const file = join(temporary('project'), 'bank.test.mjs');
  const options = ['--threads', '1', '--json', '--no-report', '--store', temporary('store')];
  const { code, out, err } = await momus('test', file, '-t', name, ...options, ...flags);
  if (out === '') throw new Error(err);
  const verdicts = out.split('\n').flatMap((line) => (JSON.parse(line) as { verdicts: Verdict[] }).verdicts);
  const findings = verdicts.flatMap(({ anomalies }) =>
    anomalies.map(({ kind, subtype }) => `${kind}: ${subtype}`),
  );
  return { code, findings: findings.sort(), verdicts: JSON.stringify(verdicts) };
}

const CHECKS: Readonly<Record<Version, readonly [title: string, check: (name: string) => Promise<void>]>> = {
  broken: [
    'a duplicate insert and a half-done transfer are found without a read',
    async (name) => {
      expect(await searched(name, '--interleave=12')).toMatchObject({
        code: 1,
        findings: [
          expect.stringMatching(/^half-done: POST \/transfers/),
          expect.stringMatching(/^race: POST \/users twice/),
        ],
      });
    },
  ],
  fixed: [
    'the atomic versions pass with --strict',
    async (name) => {
      const { code, findings, verdicts } = await searched(name, '--interleave', '--strict');
      expect([code, findings], verdicts).toEqual([0, []]);
    },
  ],
};

for (const [database, language, needs, onCommit] of TABLE) {
  const name = `${database} from ${language}`;
  describe.runIf([TRACING, ...needs].every((need) => need.isMet()))(name, () => {
    for (const version of ['broken', 'fixed'] as const) {
      const [title, check] = CHECKS[version];
      test(title, { timeout: 600_000, ...nightlyUnless(onCommit.includes(version)) }, () =>
        check(`${name}, ${version}`),
      );
    }
  });
}
