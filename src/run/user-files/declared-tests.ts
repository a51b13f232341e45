import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import { InvariantError } from '../../core/faults/invariant.ts';
import { chosenWorld } from '../../core/spec/auto-world.ts';
import type { UsedVariables } from '../../core/spec/test-spec.ts';
import type { FunctionTests } from '../../core/world/function-tests.ts';
import type { AUTO, WorldKind } from '../../core/world/world.ts';
import { isRealWorld } from '../../worlds/hosts/real-time/providers.ts';
import { declaredInRealTime } from '../../worlds/hosts/real-time/run-in-real-time.ts';
import { declaredInWorker, prepareProcess } from '../../worlds/hosts/worker-process/run-in-worker.ts';
import { stampOf } from './follow-imports.ts';
import { sourcesOf } from './source-files.ts';
import { asksForRealTime } from './static/real-time-tests.ts';
import { exportsSystem } from './static/required-export.ts';

/** Matches an import of `momus/test`, which marks a file of function tests. Such files load only inside the simulation. */
const IMPORTS_TEST = /\b(from|import|require\()\s*(['"`])momus\/test\2/;

/** Matches the export of a system. A system may import `momus/test` for its invariants without being a test file. */
const EXPORTS_SYSTEM = /^export\s+(const\s+system\b|\{[^}]*\bsystem\s*[,}])/m;

/** Matches options that may select a real-time world. It only decides whether an error gets the hint. */
const SETS_WORLD = /[{,]\s*(world|running)\s*[:,}]/;

const REAL_TIME_HINT =
  'The file was loaded in the simulator. To run it on your real files and network, pass --world linux or --world running.';

const EXPORTS_ANYTHING = /^export\s|\bexports\b/m;
const RELATIVE_IMPORT = /\b(?:from|import|require\()\s*(['"])(\.\.?\/[^'"]*)\1/g;

/** Caches the tests of each file until the file changes, because every run needs them. */
const cache = new Map<string, { readonly stamp: string; readonly tests: FunctionTests }>();

/** The files from which a test runner has loaded function tests. They may import `test` through another package. */
const runnerFiles = new Set<string>();

/** The settings that determine how a file of function tests is loaded. */
export interface TestSelection {
  readonly world?: WorldKind | typeof AUTO | undefined;
  /** The name of the chosen test. */
  readonly workload?: string | undefined;
  /** A part of the names of the chosen tests. */
  readonly test?: string | undefined;
  /** The environment variables of a recorded run. */
  readonly variables?: UsedVariables | undefined;
}

/** Starts the process that `declaredTests` will need for this file, if it needs one. */
export function prepareFor(path: string): void {
  if (hasFunctionTests(path)) prepareProcess();
}

/**
 * The function tests that a file declares with `momus/test`, or undefined for any other file. Rejects with a
 * `UsageError` if the file cannot be loaded or declares none.
 */
export async function declaredTests(
  path: string,
  selection: TestSelection = {},
): Promise<FunctionTests | undefined> {
  const { variables } = selection;
  const file = resolve(path);
  const stamp = `${stampOf(file)} ${JSON.stringify(variables)}`;
  const cached = cache.get(file);
  if (cached?.stamp === stamp) return cached.tests;
  if (!runnerFiles.has(file) && !hasFunctionTests(file)) return undefined;
  const tests = await declaredInWorker(file, variables).catch((error) => {
    if (error instanceof InvariantError) throw error;
    // A real-time test may import modules that the simulator cannot load. No other file may run outside the simulation.
    if (isRealTime(file, selection)) return declaredInRealTime(file);
    if (selection.world !== undefined || !SETS_WORLD.test(textOf(file))) throw error;
    throw new UsageError([...error.message.split('\n'), REAL_TIME_HINT], { cause: error });
  });
  if (tests.length === 0)
    throw new UsageError(
      `${path}: declares no test; write test('what must hold', async ({ host }) => { ... })`,
    );
  cache.set(file, { stamp, tests: { file, tests } });
  return { file, tests };
}

/** The simulated tests of a file that a test runner has loaded. */
export async function testsOfRunnerFile(path: string): Promise<FunctionTests['tests']> {
  runnerFiles.add(resolve(path));
  return (await declaredTests(path, { world: 'sim' }))!.tests;
}

function isRealTime(file: string, { world, workload, test }: TestSelection): boolean {
  const chosen = chosenWorld<WorldKind>(world);
  if (chosen !== undefined) return isRealWorld(chosen);
  try {
    return asksForRealTime(file, workload ?? test);
  } catch (error) {
    // The simulator has reported the syntax error.
    if (error instanceof UsageError) return false;
    throw error;
  }
}

/** Whether a file contains function tests, judging by its source text and that of the project's files that it imports. */
export function hasFunctionTests(file: string): boolean {
  const text = textOf(file);
  if (EXPORTS_SYSTEM.test(text) && exportsSystem(file, text)) return false;
  if (IMPORTS_TEST.test(text)) return true;
  // A file that exports nothing cannot be a system, so a helper may declare its tests.
  return !EXPORTS_ANYTHING.test(text) && matchesWithImports(file, IMPORTS_TEST);
}

/** Whether a pattern occurs in a file, or in the project's files that it imports. */
function matchesWithImports(file: string, pattern: RegExp): boolean {
  const files = new Set([resolve(file)]);
  for (const importer of files) {
    const source = textOf(importer);
    if (pattern.test(source)) return true;
    for (const [, , path] of source.matchAll(RELATIVE_IMPORT))
      for (const candidate of sourcesOf(resolve(dirname(importer), path!))) files.add(candidate);
  }
  return false;
}

/** The text of a file, or an empty string if it cannot be read. Importing the file reports that error later. */
function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
