import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import { statUserPath } from '../../core/runtime/stat-user-path.ts';
import { importUserModule } from './import-user-module.ts';
import { missingExport } from './reject-unrelated.ts';
import { type ExportName, requireExport } from './static/required-export.ts';

const MODULE = /\.[cm]?[jt]s$/;

/** Whether a name is a file path. Built-in names have neither slashes nor extensions. */
export function isPath(system: string): boolean {
  return /[\\/]/.test(system) || MODULE.test(system);
}

/** The parts of a test that may be given as paths to user files. */
export interface ModulePaths {
  readonly system?: string | undefined;
  readonly workload?: string | undefined;
  readonly nemeses?: readonly { readonly name: string }[] | undefined;
  readonly checkers?: readonly string[] | undefined;
}

/** The absolute paths of the user's modules in a system test. */
export function modulesOf({ system, workload, nemeses = [], checkers = [] }: ModulePaths): string[] {
  return [system, workload, ...nemeses.map(({ name }) => name), ...checkers].flatMap((name) =>
    name !== undefined && isPath(name) ? [resolve(name)] : [],
  );
}

/** Imports a user module and returns one export, unvalidated. Throws a `UsageError` if it is missing. */
export async function exportedBy(path: string, exportName: ExportName = 'system'): Promise<unknown> {
  const file = moduleAt(path, exportName);
  const source = await readFile(file, 'utf8').catch(() => null);
  // The import reports why a file is unreadable.
  if (source !== null) requireExport(path, source, exportName);
  const exports: Readonly<Record<string, unknown>> = { ...(await importUserModule(file)) };
  if (exportName in exports) return exports[exportName];
  // Node may expose a CommonJS module's exports only as properties of the default export.
  const defaultExport = exports.default;
  if (typeof defaultExport === 'object' && defaultExport !== null && exportName in defaultExport)
    return (defaultExport as Readonly<Record<string, unknown>>)[exportName];
  const names = Object.keys(exports).filter((name) => name !== 'module.exports');
  throw missingExport(path, names, exportName);
}

/** Resolves a path to an importable module. Throws a `UsageError` for anything else. */
function moduleAt(path: string, exportName: string): string {
  const file = resolve(path);
  const stats = statUserPath(file);
  if (stats === undefined)
    throw new UsageError(`${path}: no such file; name a module that exports a ${exportName}`);
  if (!stats.isFile() || !MODULE.test(file))
    throw new UsageError(
      `${path}: ${stats.isDirectory() ? 'is a directory' : 'not JavaScript or TypeScript'}; name a module that exports a ${exportName}`,
    );
  return file;
}
