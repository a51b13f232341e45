// @module-tag slow
// The regression files of the last release. `stores.test.ts` opens those of every release.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { POSTGRES, REDIS, type Requirement, TRACING } from '../suite/requirements.ts';
import { nightlyUnless } from '../suite/tags.ts';
import { jsonAt, keepWarm } from '../suite/warm-commands.ts';
import { copyOf, LAST_RELEASE, STORES } from './copy-of.ts';

keepWarm();

/** The directories of regression files besides `saved`, and whether each commit runs them. */
const SUITES: readonly (readonly [suite: string, runsOnCommit: boolean, needs?: readonly Requirement[]])[] = [
  ['clusters', false],
  ['primary', false],
  ['operations', false],
  ['measured', true],
  ['trials/files', true],
  ['trials/postgres', false, [TRACING, POSTGRES]],
  ['trials/redis', false, [TRACING, REDIS]],
];

/** Nothing repairs the wallet's findings, so its trials need not wait 15 minutes for that. */
function shortenRecovery(project: string): void {
  const file = join(project, 'wallet.test.mjs');
  writeFileSync(
    file,
    readFileSync(file, 'utf8').replace('{ interleave:', "{ recoveryTime: '2 s', interleave:"),
  );
}

for (const [suite, runsOnCommit, needs = []] of SUITES)
  test.runIf(needs.every(({ isMet }) => isMet()))(
    `the failures in ${suite} of ${LAST_RELEASE} still fail`,
    { timeout: 600_000, ...nightlyUnless(runsOnCommit) },
    async () => {
      const project = copyOf(LAST_RELEASE);
      shortenRecovery(project);
      const results = await jsonAt(project, 'regress', suite, '--known', '--threads', '1');
      const stillFails = { state: 'passed', found: expect.stringMatching(/^still fails/) };
      expect(results).toMatchObject(readdirSync(join(STORES, LAST_RELEASE, suite)).map(() => stillFails));
    },
  );
