// @module-tag slow
import { expect, test } from 'vitest';
import { TEST_WORLDS } from '../../../src/core/world/function-tests.ts';
import { WORLDS } from '../../../src/run/worlds/table.ts';
import * as tools from '../../../src/worlds/hosts/real-time/current-tools.ts';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { sourceFiles } from '../../source-files.ts';
import { nightlyUnless } from '../../suite/tags.ts';
import {
  expectAllReported,
  expectSystemReports,
  PLACES,
  RUNNERS,
  runsOnCommit,
  SPEC_ROWS,
} from './matrix.ts';

const runners = Object.keys(RUNNERS) as (keyof typeof RUNNERS)[];
const cannotTrace = (await whyNoVirtualTime()) !== undefined;

for (const world of ['default', 'sim', 'virtual'] as const)
  for (const runner of runners)
    test.skipIf(world !== 'sim' && cannotTrace)(
      `no violation is lost in the ${world} world under ${runner}`,
      { timeout: 600_000, ...nightlyUnless(runsOnCommit(world, runner)) },
      () => expectAllReported(world, runner),
    );

for (const [name, row] of Object.entries(SPEC_ROWS))
  if (typeof row !== 'string' && /^(sim|virtual) /.test(name))
    test.skipIf(name.startsWith('virtual') && cannotTrace)(
      `no violation is lost in a spec test: ${name}`,
      () => expectSystemReports(...row),
    );

// Each list below fails when Momus gets a new way to run code. Add a row to matrix.ts first, then extend the list.

test('every world has its rows', () => {
  expect(Object.keys(PLACES).sort()).toEqual(['default', ...TEST_WORLDS].sort());
  const deployments = Object.entries(WORLDS).flatMap(([world, kinds]) =>
    Object.keys(kinds).map((kind) => `${world} ${kind}`),
  );
  expect(Object.keys(SPEC_ROWS).sort()).toEqual(deployments.sort());
});

test('every tool that calls a function of the user has its row', () => {
  const withRow = ['always', 'check', 'clients', 'host', 'record'];
  const withoutViolations = ['compose', 'faults', 'network', 'random', 'sleep', 'sometimes'];
  // It retries errors by design, and reports its own result as `always` does.
  expect(Object.keys(tools).sort()).toEqual([...withRow, ...withoutViolations, 'eventually'].sort());
});

test('every way to start a simulated process, and every test runner, has its row', () => {
  const found = (pattern: RegExp) =>
    sourceFiles('src').flatMap(({ path, code }) => [...code.matchAll(pattern)].map(() => path));
  expect(found(/\bnew Process\(/g).sort()).toEqual([
    'src/worlds/node/machine/host.ts', // child
    'src/worlds/node/machine/host.ts', // program
    'src/worlds/node/process/process.ts', // thread
  ]);
  expect(found(/\bfunction addTo\w+\(/g)).toHaveLength(runners.length - 1);
});
