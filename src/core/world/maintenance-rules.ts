import type { NodeId } from '../faults/fault.ts';
import { didYouMean } from '../text/did-you-mean.ts';
import type { UpgradeRules } from './process-deployment.ts';

/** The name of the built-in procedure that replaces a disk. */
export const WIPE = 'wipe';

/** The maintenance that a test permits, besides restarts and operations. */
export interface MaintenanceRules {
  /** Whether the nodes start in the previous release. */
  readonly hasPrevious: boolean;
  readonly permitsRollback: boolean;
  readonly upgrade?: UpgradeRules;
  /** For `wipe` and each declared procedure: the nodes on which it may begin, or why the test rules it out. */
  readonly procedures: Readonly<Record<string, readonly NodeId[] | string>>;
  /** The operations with `isTraffic`. */
  readonly traffic?: readonly string[];
  /** The operations with `needsPeers`. */
  readonly withPeers?: readonly string[];
}

type Fields = Readonly<Record<string, unknown>>;

const UPGRADE_TYPES: Record<keyof UpgradeRules, string> = {
  leadersLast: 'boolean',
  needsCleanStop: 'boolean',
  permitsRollback: 'boolean',
  finalize: 'function',
  whyUnsupported: 'function',
};

const PROCEDURE_TYPES: Fields = {
  about: 'string',
  roles: 'object',
  needsPeers: 'boolean',
  losesWrites: 'boolean',
  changesVersion: 'boolean',
  mayBeAbandoned: 'boolean',
  prepare: 'function',
  run: 'function',
};

/** Describes the first mistake in a deployment's declarations for maintenance. */
export function problemWithMaintenance(deployment: Fields): string | undefined {
  const { toleratesWipes = false, caughtUp, upgrade = {} } = deployment;
  const roles = Object.keys(deployment.roles ?? {});
  if (typeof upgrade !== 'object' || upgrade === null || Array.isArray(upgrade))
    return 'upgrade must be an object, such as { leadersLast: true }';
  const mistake = problemWithTypes(upgrade as Fields, UPGRADE_TYPES);
  if (mistake !== undefined) return `upgrade ${mistake}`;
  if ((upgrade as Fields).leadersLast && typeof deployment.leads !== 'function')
    return 'upgrade.leadersLast needs the function "leads"';
  if ((upgrade as Fields).whyUnsupported && !(deployment.requires as Fields[] | undefined)?.[0]?.version)
    return 'upgrade.whyUnsupported needs "version" in the first entry of "requires"';
  if (toleratesWipes !== false) {
    if (roles.length === 0 && toleratesWipes !== true)
      return 'without roles, toleratesWipes must be true or false';
    if (roles.length > 0 && !isSubset(toleratesWipes, roles))
      return `toleratesWipes must list some of the roles ${roles.join(', ')}`;
    if (typeof caughtUp !== 'function')
      return 'toleratesWipes needs the function "caughtUp", which decides when the next node may be wiped';
  }
  const taken = [WIPE, 'restart', ...Object.keys(deployment.maintenance ?? {})];
  for (const [name, procedure] of Object.entries<Fields>({ ...(deployment.procedures as object) })) {
    const problem = taken.includes(name)
      ? 'has the name of another operation'
      : problemWith(procedure ?? {}, roles);
    if (problem !== undefined) return `procedures.${name} ${problem}`;
  }
  return undefined;
}

function problemWith(procedure: Fields, roles: readonly string[]): string | undefined {
  if (typeof procedure.run !== 'function') return 'needs a function "run"';
  if (!isSubset(procedure.roles ?? [], roles)) return 'needs a list of declared roles in "roles"';
  return problemWithTypes(procedure, PROCEDURE_TYPES);
}

function problemWithTypes(fields: Fields, types: Fields): string | undefined {
  for (const [field, value] of Object.entries(fields)) {
    const type = types[field];
    if (type === undefined) return `has the unknown field "${field}"${didYouMean(field, Object.keys(types))}`;
    if (value !== undefined && typeof value !== type) return `needs a ${type} in "${field}"`;
  }
  return undefined;
}

function isSubset(names: unknown, known: readonly string[]): boolean {
  return Array.isArray(names) && names.every((name) => known.includes(name));
}
