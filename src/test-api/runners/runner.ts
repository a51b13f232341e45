import { createRequire } from 'node:module';
import { basename, relative } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import { seedsOf } from '../../core/function-test/test-file/declared-tests.ts';
import type { Mark } from '../../core/world/function-tests.ts';
import type { Seed } from '../../core/world/random.ts';
import type { Add } from './add-to-runner.ts';
import type { Declare, DeclareEach, Test } from './test.ts';
import { testHere, worldFor } from './test-here.ts';

/**
 * Creates `test` for the test runner that loads the file now. What runs tests is loaded only for a runner: programs import the tools of `momus/test`
 * too, and should not start later for it.
 */
export async function runnerOf(): Promise<Test> {
  const isVitest = process.env.VITEST !== undefined;
  if (!isVitest && !isNodeTest()) return testWith(sayHow());
  const { addToNode, addToVitest } = await import('./add-to-runner.ts');
  // Programs that a test starts inherit the variable, and there vitest refuses.
  const add = isVitest ? await addToVitest().catch(unlessTooOld) : null;
  return testWith(add ?? (isNodeTest() ? addToNode() : sayHow()));
}

/** Creates it for a file that can't await that. */
export function requiredRunner(): Test {
  if (process.env.VITEST !== undefined)
    throw new Error("vitest needs its tests as modules: write import { test } from 'momus/test'");
  if (!isNodeTest()) return testWith(sayHow());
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
        const here = testHere(name, rest, world);
        add(name, all, mark, here, world);
      };
    return Object.assign(each(1), { each });
  };
  const todo = (name: string) => add(name, [1], 'todo', undefined, 'sim');
  return Object.assign(declare(), { only: declare('only'), skip: declare('skip'), todo });
}

/** Gives null where vitest can't be imported; the error of a version that is too old is thrown on. */
function unlessTooOld(error: unknown): null {
  if (error instanceof UsageError) throw error;
  return null;
}

/** Prints how to run the tests, where no test runner has loaded the file. */
function sayHow(): Add {
  let isSaid = false;
  return () => {
    if (isSaid) return;
    isSaid = true;
    const file = process.argv[1] ?? '';
    const path = `./${relative('', file)}`;
    console.error(`${basename(file)} has tests for the simulator; run them with: npx momus test ${path}`);
    process.exitCode = 1;
  };
}
