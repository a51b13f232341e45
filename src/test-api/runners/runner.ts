import { createRequire } from 'node:module';
import { basename, relative } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import { seedsOf } from '../../core/function-test/test-file/declared-tests.ts';
import type { Mark } from '../../core/world/function-tests.ts';
import type { Seed } from '../../core/world/random.ts';
import type { Add } from './add-to-runner.ts';
import { realTimeTest, worldFor } from './real-time-test.ts';
import type { Declare, DeclareEach, Test } from './test.ts';

/**
 * Creates `test` for the test runner that is loading the file. The code that runs tests is imported only under a runner, since
 * programs also import `momus/test` and should start quickly.
 */
export async function runnerOf(): Promise<Test> {
  const isVitest = process.env.VITEST !== undefined;
  if (!isVitest && !isNodeTest()) return testWith(printUsageOnce());
  const { addToNode, addToVitest } = await import('./add-to-runner.ts');
  // Programs that a test starts inherit `VITEST`, but importing vitest fails in them.
  const add = isVitest ? await addToVitest().catch(unlessTooOld) : null;
  return testWith(add ?? (isNodeTest() ? addToNode() : printUsageOnce()));
}

/** Like `runnerOf`, but synchronous, for files that use `require`. */
export function requiredRunner(): Test {
  if (process.env.VITEST !== undefined)
    throw new Error("under vitest, test files must be ES modules: write import { test } from 'momus/test'");
  if (!isNodeTest()) return testWith(printUsageOnce());
  const require = createRequire(import.meta.url);
  const { addToNode } = require('./add-to-runner.js') as typeof import('./add-to-runner.ts');
  return testWith(addToNode());
}

function isNodeTest(): boolean {
  return process.env.NODE_TEST_CONTEXT !== undefined || process.execArgv.includes('--test');
}

function testWith(add: Add): Test {
  const declare = (mark?: Mark): DeclareEach => {
    const each =
      (seeds: number | readonly Seed[]): Declare =>
      (name: string, ...rest: unknown[]): void => {
        const all = seedsOf(name, seeds);
        const world = worldFor(name, rest);
        const here = realTimeTest(name, rest, world);
        add(name, all, mark, here, world);
      };
    return Object.assign(each(1), { each });
  };
  const todo = (name: string) => add(name, [1], 'todo', undefined, 'sim');
  return Object.assign(declare(), { only: declare('only'), skip: declare('skip'), todo });
}

/** Turns a failure to import vitest into null, but rethrows the error for a version that is too old. */
function unlessTooOld(error: unknown): null {
  if (error instanceof UsageError) throw error;
  return null;
}

/** The `Add` for a file that no test runner has loaded. It prints how to run the tests, once. */
function printUsageOnce(): Add {
  let hasPrinted = false;
  return () => {
    if (hasPrinted) return;
    hasPrinted = true;
    const file = process.argv[1] ?? '';
    const path = `./${relative('', file)}`;
    console.error(`${basename(file)} has tests for the simulator; run them with: npx momus test ${path}`);
    process.exitCode = 1;
  };
}
