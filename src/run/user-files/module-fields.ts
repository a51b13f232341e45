// The fields that a user's module may have. Momus rejects all others, because a misspelt field would switch a check off.

import type { Checker } from '../../../checkers/checker.ts';
import type { EpisodicNemesis } from '../../../nemeses/shared/episodes.ts';
import type { Workload } from '../../../workloads/shared/workload.ts';
import { didYouMean } from '../../core/text/did-you-mean.ts';
import type { LivenessGuarantee } from '../../core/world/liveness.ts';
import type { MessageDeployment } from '../../core/world/message-deployment.ts';
import type { Parameter } from '../../core/world/parameters.ts';
import type { ProcessDeployment, ServerProcess } from '../../core/world/process-deployment.ts';
import type { SimDeployment, System, UpstreamBug, Weakness } from '../../core/world/system.ts';

/** The fields of an object: 0 for a value that is not examined here. `*` stands for the items of a list, or for freely named entries. */
export interface Fields {
  readonly [name: string]: 0 | Fields;
}

type KeysOf<Type> = Type extends unknown ? keyof Type : never;
type Item<List> =
  NonNullable<List> extends readonly (infer One)[] ? One : NonNullable<List>[keyof NonNullable<List>];

/** The compiler checks that each table is complete. */
const fieldsOf = <Type>(fields: Record<KeysOf<NonNullable<Type>>, 0 | Fields>): Fields => fields as Fields;
const eachOf = <List>(fields: Record<KeysOf<Item<List>>, 0 | Fields>): Fields => ({ '*': fields as Fields });

// biome-ignore format: a table
const PARAMETERS = eachOf<Parameter[]>({
  type: 0, default: 0, about: 0, min: 0, max: 0, of: 0, omitsDefault: 0, enablesRoles: 0, defaultInUpgrades: 0,
});

// biome-ignore format: a table
export const SYSTEM = fieldsOf<System>({
  name: 0, about: 0, lecture: 0, how: 0, sources: 0, assumesWith: 0, serves: 0, tunables: 0, variants: 0,
  weaknesses: 0, upstreamBugs: 0, checksummedFiles: 0, tries: 0, worlds: 0, module: 0, promises: 0,
  promisesInTime: 0, slowStart: 0, firstNode: 0, nodeNames: 0, deploy: 0,
  parameters: PARAMETERS,
  coverage: fieldsOf<System['coverage']>({ include: 0, exclude: 0 }),
  assumes: fieldsOf<System['assumes']>({ network: 0, nodes: 0, timing: 0, clockError: 0 }),
  bugs: eachOf<System['bugs']>({ about: 0, workload: 0, nemeses: 0 }),
  guarantees: fieldsOf<System['guarantees']>({
    safety: 0,
    liveness: eachOf<LivenessGuarantee[]>({ property: 0, given: 0, within: 0, tolerates: 0 }),
  }),
});

type Servers = ProcessDeployment;

const NODES = fieldsOf<Servers['nodes']>({ default: 0, min: 0, max: 0, maxDrawn: 0 });

// biome-ignore format: a table
const PROGRAMS = {
  startsWithin: 0, processes: 0, newClient: 0,
  nodes: NODES,
  npm: eachOf<Servers['npm']>({ name: 0, version: 0, oldest: 0 }),
  defaults: fieldsOf<Servers['defaults']>({ concurrency: 0, rate: 0, timeLimit: 0, settle: 0, timeout: 0 }),
  requires: eachOf<Servers['requires']>({
    binary: 0, beside: 0, neededBy: 0, installedIn: 0, since: 0, package: 0, source: 0, extraPackages: 0,
    javaSources: 0, version: 0, envFor: 0,
  }),
} as const;

// Roles, assertions, procedures and `upgrade` have validators of their own.
// biome-ignore format: a table
export const SERVER_DEPLOYMENT = fieldsOf<Servers>({
  ...PROGRAMS,
  user: 0, keepsSetUp: 0, files: 0, bootstrap: 0, recover: 0, operator: 0, ready: 0, leads: 0, lastEnd: 0,
  onTrace: 0, lie: 0, notes: 0, images: 0, logs: 0, assertions: 0, upgrade: 0, procedures: 0, toleratesWipes: 0,
  caughtUp: 0, stopSignal: 0, stopsWithin: 0, repeatsStopSignal: 0, roles: 0, linkLatency: 0,
  integrity: eachOf<Servers['integrity']>({ about: 0, check: 0 }),
  maintenance: eachOf<Servers['maintenance']>({ about: 0, needsPeers: 0, isTraffic: 0, run: 0 }),
  mayEnd: eachOf<Servers['mayEnd']>({ says: 0, because: 0 }),
  wallClock: fieldsOf<Servers['wallClock']>({ ask: 0, granularity: 0 }),
  members: fieldsOf<Servers['members']>({
    leave: 0, join: 0, afterStart: 0, overlapping: 0, keepsRunning: 0, removesLeader: 0, minMembers: 0,
  }),
  api: fieldsOf<Servers['api']>({
    commands: 0, requests: 0, dump: 0, fence: 0, format: 0, settings: 0, checks: 0, caveats: 0, uncompared: 0,
    referenceParameters: 0,
  }),
});

// biome-ignore format: a table
export const MESSAGE_DEPLOYMENT = fieldsOf<MessageDeployment>({
  ...PROGRAMS, greetings: 0, journal: 0, services: 0,
  delay: fieldsOf<MessageDeployment['delay']>({ mean: 0, distribution: 0 }),
});

// biome-ignore format: a table
export const ACTOR_DEPLOYMENT = fieldsOf<SimDeployment>({
  nodes: NODES, bears: 0, program: 0, client: 0, changesMembers: 0,
});

// biome-ignore format: a table
export const PROCESSES = eachOf<ServerProcess[]>({
  name: 0, command: 0, env: 0, folder: 0, supervises: 0, installedIn: 0,
});

const FAILURE = { about: 0, anomalies: 0, after: 0, without: 0, operation: 0, message: 0 } as const;

export const WEAKNESSES = eachOf<Weakness[]>({ ...FAILURE, source: 0, fixedIn: 0, nodes: 0 });

export const UPSTREAM_BUGS = eachOf<UpstreamBug[]>({
  ...FAILURE,
  link: 0,
  versions: eachOf<UpstreamBug['versions']>({ since: 0, fixedIn: 0 }),
});

/** By the name of the export. */
// biome-ignore format: a table
export const PARTS = {
  workload: fieldsOf<Workload>({
    name: 0, about: 0, like: 0, parameters: PARAMETERS, shapes: 0, sparseShapes: 0, weight: 0, checks: 0,
    generator: 0, aroundClients: 0, afterHealing: 0, rebinding: 0, finale: 0, checkers: 0,
  }),
  nemesis: fieldsOf<EpisodicNemesis>({
    name: 0, about: 0, parameters: PARAMETERS, permits: 0, uses: 0, shapes: 0, liars: 0, ignoresBursts: 0, generator: 0,
    episodes: 0,
  }),
  checker: fieldsOf<Checker>({
    name: 0, about: 0, looksAt: 0, covers: 0, guarantees: 0, selectsValues: 0, check: 0, online: 0,
  }),
};

/** Where a field belongs that is often put into the wrong object. */
const PLACES: ReadonlyMap<Fields, readonly (readonly [names: Fields, place: string])[]> = new Map([
  [SYSTEM, [[SERVER_DEPLOYMENT, 'in the result of deploy']]],
  [
    SERVER_DEPLOYMENT,
    [
      [SYSTEM, 'next to deploy'],
      [{ permitsRollback: 0, leadersLast: 0, needsCleanStop: 0 }, 'in upgrade'],
    ],
  ],
]);

/** A field that Momus does not know. */
export interface UnknownField {
  /** The names that lead to the field, with its own. */
  readonly path: readonly string[];
  readonly message: string;
}

/** Finds the unknown fields of a value that messages call `what`. Names that begin with `_` are the module's own. */
export function unknownFields(what: string, value: unknown, fields: Fields): UnknownField[] {
  // The fields of a class instance are its state.
  if (!Array.isArray(value) && (value as object | undefined)?.constructor?.name !== 'Object') return [];
  return Object.keys(value as object).flatMap((name): UnknownField[] => {
    const inner = fields['*'] ?? (Object.hasOwn(fields, name) ? fields[name] : undefined);
    if (inner === undefined)
      return name.startsWith('_')
        ? []
        : [{ path: [name], message: `${what} has no field "${name}"${hintFor(name, fields)}` }];
    if (inner === 0) return [];
    const innerWhat = Array.isArray(value) ? `${what}[${name}]` : `${what}.${name}`;
    return unknownFields(innerWhat, Reflect.get(value as object, name), inner).map(({ path, message }) => ({
      path: [name, ...path],
      message,
    }));
  });
}

function hintFor(name: string, fields: Fields): string {
  const [, place] = PLACES.get(fields)?.find(([names]) => Object.hasOwn(names, name)) ?? [];
  if (place !== undefined) return `; it belongs ${place}`;
  const similar = Object.keys(fields).find((known) => name.startsWith(known));
  return (
    didYouMean(name, Object.keys(fields)) ||
    (similar ? ` (did you mean "${similar}"?)` : `; if it is your own field, name it "_${name}"`)
  );
}
