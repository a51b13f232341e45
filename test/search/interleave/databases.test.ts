// @module-tag slow
import { cpSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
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

type Version = 'broken' | 'fixed';

/** Each commit searches PostgreSQL in the other files of this directory, and tests each database's decoder in test/core/protocols. */
const TABLE: readonly (readonly [
  database: string,
  language: string,
  Version,
  needs: readonly Requirement[],
])[] = [
  ['SQLite', 'Python', 'broken', [PYTHON]],
  ['SQLite', 'PHP', 'fixed', [PHP_SQLITE]],
  ['PostgreSQL', 'Python', 'fixed', [POSTGRES, PYTHON_DRIVERS]],
  ['MariaDB', 'Node.js', 'broken', [MARIADB]],
  ['MySQL', 'Python', 'fixed', [MYSQL, PYTHON_DRIVERS]],
  ['Redis', 'Node.js', 'fixed', [REDIS]],
  ['Valkey', 'Python', 'broken', [VALKEY, PYTHON_REDIS]],
  ['MongoDB', 'Python', 'broken', [MONGOD, PYMONGO]],
  ['MongoDB', 'Python', 'fixed', [MONGOD, PYMONGO]],
];

const temporary = temporaryFolder();

beforeAll(() => {
  cpSync(join(import.meta.dirname, 'databases-project'), temporary('project'), { recursive: true });
  mkdirSync(temporary('node_modules'));
  for (const name of ['pg', 'mariadb', 'ioredis'])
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

for (const [database, language, version, needs] of TABLE) {
  const name = `${database} from ${language}`;
  const [title, check] = CHECKS[version];
  test.runIf([TRACING, ...needs].every((need) => need.isMet()))(
    `${name}: ${title}`,
    { timeout: 600_000, tags: ['nightly'] },
    () => check(`${name}, ${version}`),
  );
}
