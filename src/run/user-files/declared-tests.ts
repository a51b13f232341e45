import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import { InvariantError } from '../../core/faults/invariant.ts';
import type { UsedVariables } from '../../core/spec/test-spec.ts';
import type { FunctionTests } from '../../core/world/function-tests.ts';
import { isReal } from '../../worlds/hosts/real-time/providers.ts';
import { declaredInRealTime } from '../../worlds/hosts/real-time/run-in-real-time.ts';
import { declaredInWorker, prepareProcess } from '../../worlds/hosts/worker-process/run-in-worker.ts';
import { stampOf } from './follow-imports.ts';

/** An import of `momus/test`, by which files of function tests are known: they can only be loaded inside the simulation. */
const IMPORTS_TEST = /\b(from|import|require\()\s*(['"`])momus\/test\2/;

/** The export of a system, which may import `momus/test` for its invariants. */
const EXPORTS_SYSTEM = /^export\s+(const\s+system\b|\{[^}]*\bsystem\s*[,}])/m;

/** Files that were loaded, and in which version, since each run asks again. */
const known = new Map<string, { readonly stamp: string; readonly tests: FunctionTests }>();

/** Starts the process that `declaredTests` will need for this file, if it needs one. */
export function prepareFor(path: string): void {
  if (hasFunctionTests(path)) prepareProcess();
}

/**
 * The function tests that a file declares by `momus/test`; undefined for any other file. Rejects with a `UsageError` when the file can't be
 * loaded, or declares none. `variables`: those of a recorded run, on which the tests may depend.
 */
export async function declaredTests(
  path: string,
  variables?: UsedVariables,
): Promise<FunctionTests | undefined> {
  const file = resolve(path);
  const stamp = `${stampOf(file)} ${JSON.stringify(variables)}`;
  const before = known.get(file);
  if (before?.stamp === stamp) return before.tests;
  if (!hasFunctionTests(file)) return undefined;
  // A test that only runs in real time may import what no simulator can load.
  const tests = await declaredInWorker(file, variables).catch(async (error) => {
    if (error instanceof InvariantError) throw error;
    const really = await declaredInRealTime(file).catch(() => []);
    if (really.some(({ world }) => isReal(world))) return really;
    throw error;
  });
  if (tests.length === 0)
    throw new UsageError(
      `${path}: declares no test; write test('what must hold', async ({ host }) => { ... })`,
    );
  known.set(file, { stamp, tests: { file, tests } });
  return { file, tests };
}

/** Whether a file is one of function tests, by its text alone. */
export function hasFunctionTests(file: string): boolean {
  const text = textOf(file);
  return IMPORTS_TEST.test(text) && !EXPORTS_SYSTEM.test(text);
}

/** The text of a file; empty where it can't be read, which its import will report. */
function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
