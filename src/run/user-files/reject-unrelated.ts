import { UsageError } from '../../core/errors/usage-error.ts';

const IMPORTS_RUNNER =
  /\b(?:from|import|import\(|require\()\s*(['"`])(node:test|bun:test|vitest|@jest\/globals|@playwright\/test|mocha|ava|tape?|uvu)\1/;

/** Matches a test or a suite whose function is a global, as in Jest and Mocha, or comes from a helper. */
const DECLARES_TEST = /^(?:await )?(?:describe|suite|it|test)(?:\.\w+)*\(/m;

const MAX_LISTED = 8;

/** Throws a `UsageError` if a file is the suite of another test runner. */
export function rejectOtherRunner(path: string, source: string): void {
  const runner = runnerOfModule(source);
  if (runner !== undefined)
    throw new UsageError(
      `${path}: its tests are written for ${runner}, so Momus did not run them; declare them with import { test } from 'momus/test', which options such as interleave also need`,
    );
}

/** Names the test runner for which a file is written. */
export function otherRunnerOf(path: string, source: string): string | undefined {
  if (path.endsWith('.py')) return /^[^\S\r\n]*(async )?def test/m.test(source) ? 'pytest' : undefined;
  if (path.endsWith('.json')) return isPostmanCollection(source) ? 'Postman' : undefined;
  return runnerOfModule(source);
}

/** Whether a text is a collection that Postman exported. */
export function isPostmanCollection(text: string): boolean {
  return /"info"\s*:\s*\{/.test(text) && /"item"\s*:\s*\[/.test(text) && /"request"\s*:/.test(text);
}

function runnerOfModule(source: string): string | undefined {
  return IMPORTS_RUNNER.exec(source)?.[2] ?? (DECLARES_TEST.test(source) ? 'another test runner' : undefined);
}

/** The error for a module that exports only `names`. */
export function missingExport(path: string, names: readonly string[], exportName: string): UsageError {
  const listed = names
    .slice(0, MAX_LISTED)
    .map((name) => `"${name}"`)
    .join(', ');
  const found =
    names.length > MAX_LISTED ? `${listed} and ${names.length - MAX_LISTED} more` : listed || 'nothing';
  const example = `write export const ${exportName} = { ... }, or exports.${exportName} = { ... } in CommonJS`;
  return new UsageError(`${path}: exports ${found}, but no "${exportName}"; ${example}`);
}
