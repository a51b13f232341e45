import { resolve } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import { statsAt } from '../../core/runtime/stats-at.ts';
import { importOwn } from './import-own.ts';

const MODULE = /\.[cm]?[jt]s$/;

/** Whether a name is a file path. Built-in names have neither slashes nor extensions. */
export function isPath(system: string): boolean {
  return /[\\/]/.test(system) || MODULE.test(system);
}

/** Imports a user module and returns one export, unvalidated. Throws a `UsageError` if it is missing. */
export async function exportedBy(
  path: string,
  what: 'system' | 'workload' | 'nemesis' | 'checker' = 'system',
): Promise<unknown> {
  const exports: Readonly<Record<string, unknown>> = { ...(await importOwn(moduleAt(path, what))) };
  if (what in exports) return exports[what];
  // Node may expose a CommonJS module's exports only as properties of the default export.
  const whole = exports.default;
  if (typeof whole === 'object' && whole !== null && what in whole)
    return (whole as Readonly<Record<string, unknown>>)[what];
  const example = `write export const ${what} = { ... }, or exports.${what} = { ... } in CommonJS`;
  throw new UsageError(`${path}: exports ${namesIn(exports)}, but no "${what}"; ${example}`);
}

function namesIn(exports: Readonly<Record<string, unknown>>): string {
  const names = Object.keys(exports).filter((name) => name !== 'module.exports');
  return names.length === 0 ? 'nothing' : names.map((name) => `"${name}"`).join(', ');
}

/** Resolves a path to an importable module. Throws a `UsageError` for anything else. */
function moduleAt(path: string, what: string): string {
  const file = resolve(path);
  const found = statsAt(file);
  if (found === undefined)
    throw new UsageError(`${path}: no such file; name a module that exports a ${what}`);
  if (!found.isFile() || !MODULE.test(file))
    throw new UsageError(
      `${path}: ${found.isDirectory() ? 'is a directory' : 'not JavaScript or TypeScript'}; name a module that exports a ${what}`,
    );
  return file;
}
