import { resolve } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { placeInSystem } from '../place.ts';
import { missingExport, rejectOtherRunner } from '../reject-unrelated.ts';
import { ModuleGraph } from './module-graph.ts';
import { definedProperty, merged } from './values.ts';

/** For each kind of module, fields that distinguish its export from an application's export of the same name. One of them suffices. */
const FIELDS = {
  system: ['assumes', 'guarantees', 'serves', 'deploy'],
  workload: ['generator', 'checkers'],
  nemesis: ['generator', 'permits', 'uses'],
  checker: ['check'],
} as const;

export type ExportName = keyof typeof FIELDS;

/** The sources that have passed the check, by export and path, because every run repeats it. */
const accepted = new Map<string, string>();

/**
 * Throws a `UsageError` unless the source of a module, or of the modules that it imports, shows this export. Importing any other
 * file would run it outside the simulation, on real files and databases.
 */
export function requireExport(path: string, source: string, name: ExportName): void {
  const key = `${name} ${resolve(path)}`;
  if (accepted.get(key) === source) return;
  checkExport(path, source, name);
  accepted.set(key, source);
}

/** Whether the source of a module shows that it exports a system. */
export function exportsSystem(path: string, source: string): boolean {
  try {
    requireExport(path, source, 'system');
    return true;
  } catch (error) {
    if (error instanceof UsageError) return false;
    throw error;
  }
}

function checkExport(path: string, source: string, name: ExportName): void {
  const exports = new ModuleGraph().moduleAt(path).exports();
  const owners = merged(exports).properties.has(name) ? exports : definedProperty(exports, 'default');
  if (!merged(owners).properties.has(name)) {
    rejectOtherRunner(path, source);
    const { properties, isOpen } = merged(exports);
    if (!isOpen) throw missingExport(path, [...properties.keys()], name);
    throw new UsageError(
      `${path}: its source shows no export "${name}", so Momus did not run it; if it re-exports a ${name}, name it: export { ${name} } from '...', or exports.${name} = ... in CommonJS`,
    );
  }
  const { properties, isOpen } = merged(definedProperty(owners, name));
  if (isOpen || FIELDS[name].some((field) => properties.has(field))) return;
  throw new UsageError(
    name === 'system'
      ? `${placeInSystem(path, [])}: system: expected { name, about, assumes, ... }; it has none of ${FIELDS.system.join(', ')}`
      : `${path}: ${name} has no function "${FIELDS[name][0]}"; it needs ${FIELDS[name].join(', ')}`,
  );
}
