import * as z from 'zod';
import { CONTRACTS } from '../../../workloads/operations/contracts.ts';
import { thrownBy } from '../../core/errors/thrown.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { Registry } from '../../core/spec/registry.ts';
import { oneOf } from '../../core/spec/settings/values.ts';
import { didYouMean } from '../../core/text/did-you-mean.ts';
import { GUARANTEES } from '../../core/world/guarantee.ts';
import { LIVENESS } from '../../core/world/liveness.ts';
import { NETWORK_MODELS, NODE_MODELS, TIMING_MODELS } from '../../core/world/system-model.ts';
import { WORLD_KINDS } from '../../core/world/world.ts';
import { SYSTEM, unknownFields } from './module-fields.ts';

const stringList = z.array(z.string('expected a string'), 'expected a list of strings');
const time = z.number('expected a time in ns').nonnegative('expected a time in ns');

const livenessGuarantee = z.union(
  [
    z.string(),
    z.object({
      property: oneOf(Object.keys(LIVENESS)),
      given: z.string('expected a clause'),
      within: time.optional(),
      tolerates: z.number('expected a number of nodes').optional(),
    }),
  ],
  `expected a property, a sentence, or { property, given } where property is one of ${Object.keys(LIVENESS).join(', ')}`,
);

const parameter = z.object(
  {
    type: oneOf(['duration', 'integer', 'number', 'probability', 'boolean', 'text', 'choice', 'choices']),
    default: z.union(
      [z.number(), z.boolean(), z.string(), stringList],
      'expected a number, a string, true, false or a list of strings',
    ),
  },
  'expected { type, default, about }',
);

const bug = z.object(
  {
    about: z.string('expected a string'),
    workload: z.string('expected the name of a workload'),
    nemeses: stringList,
  },
  'expected { about, workload, nemeses }',
);

/** Schemas of the fields that Momus depends on. */
const SHAPE = {
  name: z.string('expected a string').min(1, 'expected a string'),
  about: z.string('expected a string'),
  assumes: z.object(
    {
      network: oneOf(NETWORK_MODELS),
      nodes: oneOf(NODE_MODELS),
      timing: oneOf(TIMING_MODELS),
      clockError: time.optional(),
    },
    'expected { network, nodes, timing }',
  ),
  guarantees: z.object(
    {
      safety: z.array(oneOf(Object.keys(GUARANTEES)), 'expected a list of guarantees'),
      liveness: z.array(livenessGuarantee, 'expected a list of liveness guarantees; it may be empty'),
    },
    'expected { safety, liveness }, each a list',
  ),
  serves: z
    .record(
      z.string(),
      stringList,
      'expected workloads with their functions, as in { register: ["read", "write"] }',
    )
    .refine((served) => Object.keys(served).length > 0, 'expected at least one workload'),
  deploy: functionOf('expected a function that returns { program, client }'),
  parameters: z.record(z.string(), parameter).optional(),
  bugs: z.record(z.string(), bug).optional(),
  worlds: z.array(oneOf(WORLD_KINDS), 'expected a list of worlds').min(1, 'expected a world').optional(),
  checksummedFiles: z.string('expected a glob').optional(),
  slowStart: z.boolean('expected true or false').optional(),
  coverage: z
    .object(
      { include: stringList.optional(), exclude: stringList.optional() },
      'expected lists of packages or paths, as in { include: ["wal"] }',
    )
    .optional(),
  promises: functionOf('expected a function that returns a list of guarantees').optional(),
  promisesInTime: functionOf('expected a function that returns a list of liveness guarantees').optional(),
  weaknesses: functionOf('expected a function that returns a list of documented weaknesses').optional(),
  upstreamBugs: functionOf('expected a function that returns a list of known bugs').optional(),
  assumesWith: functionOf('expected a function that returns a system model').optional(),
};

function functionOf(message: string) {
  return z.custom((value) => typeof value === 'function', message);
}

/** Returns the source location of a system's property. */
export type Locate = (path: readonly string[]) => string;

/** Validates a system. Throws a `UsageError` with one line per problem, each starting with its source location. */
export function validateSystem(system: unknown, registry: Registry, locate: Locate): void {
  const parsed = parseSystem(system, locate);
  const lines = parsed.success
    ? unknownWorkloadErrors(parsed.data.serves, registry, locate)
    : parsed.error.issues.map(({ path, message }) => {
        const missing = valueAt(system, path) === undefined ? ' is missing' : '';
        return `${locate(wordsOf(system, path))}: ${['system', ...path].join('.')}${missing}: ${message}`;
      });
  for (const { path, message } of unknownFields('system', system, SYSTEM))
    lines.push(`${locate(path.filter((name) => !/^\d+$/.test(name)))}: ${message}`);
  if (lines.length > 0) throw new UsageError(lines);
}

function parseSystem(system: unknown, locate: Locate) {
  try {
    return z.object(SHAPE, 'expected { name, about, assumes, ... }').safeParse(system);
  } catch (error) {
    // A getter of the system has thrown.
    throw new UsageError(`${locate([])}: ${thrownBy(error).error}`);
  }
}

/** Returns errors for unknown workloads in `serves`, and for functions that the workload never invokes. */
function unknownWorkloadErrors(
  serves: Readonly<Record<string, readonly string[]>>,
  { systems, workloads }: Registry,
  locate: Locate,
): string[] {
  return Object.entries(serves).flatMap(([workload, functions]) => {
    if (!Object.hasOwn(workloads, workload))
      return `${locate(['serves', workload])}: unknown workload ${withSuggestions(workload, Object.keys(workloads))}`;
    const validNames = new Set([
      ...Object.values(systems).flatMap(({ serves }) => serves[workload] ?? []),
      ...Object.keys(CONTRACTS[workload]?.operations ?? {}),
    ]);
    return functions
      .filter((f) => !validNames.has(f))
      .map(
        (f) =>
          `${locate(['serves', workload, f])}: workload ${workload} has no ${withSuggestions(f, [...validNames])}`,
      );
  });
}

function withSuggestions(typed: string, validNames: readonly string[]): string {
  return `"${typed}"${didYouMean(typed, validNames)}; choose from ${validNames.join(', ')}`;
}

/** The words to search for to locate a path in the source. A list index is replaced by the item's text. */
function wordsOf(system: unknown, path: readonly PropertyKey[]): string[] {
  return path.flatMap((key, i) => {
    const word = typeof key === 'number' ? valueAt(system, path.slice(0, i + 1)) : key;
    return typeof word === 'string' ? word : [];
  });
}

function valueAt(value: unknown, path: readonly PropertyKey[]): unknown {
  return path.reduce<unknown>(
    (part, key) => (part as Record<PropertyKey, unknown> | undefined)?.[key],
    value,
  );
}
