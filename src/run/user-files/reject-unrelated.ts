import { UsageError } from '../../core/errors/usage-error.ts';

const IMPORTS_RUNNER =
  /\b(?:from|import|import\(|require\()\s*(['"`])(node:test|bun:test|vitest|@jest\/globals|@playwright\/test|mocha|ava|tape?|uvu)\1/;

/** Matches a test or a suite whose function is a global, as in Jest and Mocha, or comes from a helper. */
const DECLARES_TEST = /^(?:await )?(?:describe|suite|it|test)(?:\.\w+)*\(/m;

/**
 * Throws a `UsageError` if the source of a file shows that it lacks an export, and is a script or the suite of another test runner.
 * Importing such a file would run it outside the simulation, on real files and databases.
 */
export function rejectUnrelated(path: string, source: string, exportName: string): void {
  if (mayExport(source, exportName)) return;
  const runner = runnerOfModule(source);
  if (runner !== undefined)
    throw new UsageError(
      `${path}: its tests are written for ${runner}, so Momus did not run them; declare them with import { test } from 'momus/test', which options such as interleave also need`,
    );
  if (!/\bexports?\b/.test(source)) throw missingExport(path, [], exportName);
}

/** Names the test runner for which a file is written, if its source shows that it is not a system. */
export function otherRunnerOf(path: string, source: string): string | undefined {
  if (path.endsWith('.py')) return /^\s*(async )?def test/m.test(source) ? 'pytest' : undefined;
  if (path.endsWith('.json')) return isPostmanCollection(source) ? 'Postman' : undefined;
  return mayExport(source, 'system') ? undefined : runnerOfModule(source);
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
  const found = names.length === 0 ? 'nothing' : names.map((name) => `"${name}"`).join(', ');
  const example = `write export const ${exportName} = { ... }, or exports.${exportName} = { ... } in CommonJS`;
  return new UsageError(`${path}: exports ${found}, but no "${exportName}"; ${example}`);
}

function mayExport(source: string, name: string): boolean {
  const named = String.raw`\bexport\s+(const|let|var|function)\s+${name}\b|\bexports\.${name}\b`;
  const listed = String.raw`\bexports?\s*(=|const|default)?\s*\{[^;]*\b${name}\b`;
  return new RegExp(String.raw`${named}|${listed}|\bexport\s*\*`).test(source);
}
