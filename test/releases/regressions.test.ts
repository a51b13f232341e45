// @module-tag slow
// The regression files of every release. Each commit runs those of the last release, and the oldest files of clusters.
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { inShell } from '../cli/in-shell.ts';
import { POSTGRES, REDIS, type Requirement, TRACING } from '../suite/requirements.ts';
import { nightlyUnless } from '../suite/tags.ts';
import { jsonAt, keepWarm } from '../suite/warm-commands.ts';
import { copyOf, fixedCopyOf, RELEASES, STORES } from './copy-of.ts';

keepWarm();

/** The directories of regression files besides `saved`, with the programs that they need. */
const SUITES: Readonly<Record<string, readonly Requirement[]>> = {
  clusters: [],
  primary: [],
  operations: [],
  measured: [],
  'trials/files': [],
  'trials/postgres': [TRACING, POSTGRES],
  'trials/redis': [TRACING, REDIS],
};

/** Nothing repairs the wallet's findings, so its trials need not wait 15 minutes for that. The earlier releases keep the wait. */
function shortenRecovery(project: string): void {
  const file = join(project, 'wallet.test.mjs');
  writeFileSync(
    file,
    readFileSync(file, 'utf8').replace('{ interleave:', "{ recoveryTime: '2 s', interleave:"),
  );
}

describe.each(Object.entries(SUITES))('the failures in %s', { timeout: 600_000 }, (suite, needs) => {
  const releases = RELEASES.filter((release) => existsSync(join(STORES, release, suite)));
  for (const release of releases) {
    const isOldest = release === releases[0] && suite === 'clusters';
    test.runIf(needs.every(({ isMet }) => isMet()))(
      `of ${release} still fail`,
      nightlyUnless(isOldest || release === releases.at(-1)),
      async () => {
        const project = copyOf(release);
        if (release === releases.at(-1)) shortenRecovery(project);
        const results = await jsonAt(project, 'regress', suite, '--known', '--threads', '1');
        const stillFails = { state: 'passed', found: expect.stringMatching(/^still fails/) };
        expect(results).toMatchObject(readdirSync(join(STORES, release, suite)).map(() => stillFails));
      },
    );
  }
});

test.each([
  ['red', copyOf, 1],
  ['green', fixedCopyOf, 0],
])('a %s suite of 0.9.0 keeps its exit code', { timeout: 600_000 }, async (_, projectOf, code) => {
  const result = await inShell(
    projectOf('0.9.0'),
    {},
    'regress',
    'measured',
    '--runs',
    '4',
    '--threads',
    '1',
  );
  expect(result.code, result.text).toBe(code);
});
