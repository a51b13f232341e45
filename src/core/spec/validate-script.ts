import * as z from 'zod';
import { CALL_FAULTS, FAULT_EVENTS } from '../faults/aim.ts';
import { CLIENTS, type Fault, type NodeId } from '../faults/fault.ts';
import { FAULT_KINDS, type FaultKind, type Field, type FieldType, KINDS } from '../faults/kinds.ts';
import { LIES } from '../faults/lie.ts';
import { inQuotes } from '../text/in-quotes.ts';
import { type DataPath, rewordZodMessage } from './file/yaml-file.ts';
import type { Script } from './script.ts';
import { EXPECTED_DURATION } from './settings/values.ts';
import type { SpecErrors } from './spec-errors.ts';

const node = z.string();
const time = z.number(EXPECTED_DURATION);
const duration = time.min(0);

const FIELDS: Readonly<Record<FieldType, z.ZodType>> = {
  node,
  grudge: z.record(node, z.array(node)),
  links: z.array(z.tuple([node, node])),
  'link policy': z.object({ latency: z.object({ base: duration, tail: duration }).optional() }),
  time,
  number: z.number(),
  probability: z.number().min(0).max(1),
  count: z.int().min(1),
  index: z.int().min(0),
  boolean: z.boolean(),
  text: z.string(),
  lies: z.array(z.enum(LIES)),
};

/** Narrower ranges for particular fields. A value outside its range would schedule events in the past. */
const RANGES: Readonly<Record<string, z.ZodType>> = { fsync: duration, ppm: z.number().gt(-1e6) };

const AIM = {
  on: z.enum(Object.keys(FAULT_EVENTS)).optional(),
  call: z.string().optional(),
  site: z.string().optional(),
  optional: z.boolean().optional(),
  only: z.enum(CALL_FAULTS).optional(),
  nth: FIELDS.count.optional(),
  within: time.min(0).optional(),
};

/** The schema of each fault kind, without `kind` and `at`. Without validation, a fault with a missing field would silently do nothing. */
const SCHEMAS = new Map(FAULT_KINDS.map((kind) => [kind, schemaOf(kind)]));

/** The fault kinds that may target `CLIENTS`, which is not a node and so has only links. */
const CLIENT_FAULTS: readonly FaultKind[] = FAULT_KINDS.filter((kind) => kind.startsWith('network/'));

function schemaOf(kind: FaultKind): z.ZodType {
  const fields = Object.entries<Field>(KINDS[kind].fields).map(([name, type]) => {
    if (typeof type !== 'string') return [name, z.enum(type)] as const;
    const isOptional = type.endsWith('?');
    const schema = RANGES[name] ?? FIELDS[type.replace('?', '') as FieldType];
    return [name, isOptional ? schema.optional() : schema] as const;
  });
  return z.object({ ...Object.fromEntries(fields), ...AIM });
}

/**
 * Rejects a script with unknown threads or nodes, or with invalid faults. `names` is null for a function test, whose nodes
 * are not known before it runs.
 */
export function validateScript(
  { operations = [], faults, until, floating }: Script,
  names: readonly NodeId[] | null,
  clients: number,
  mistakes: SpecErrors,
): void {
  const rejectNode = (name: string, path: DataPath) => {
    if (names?.includes(name) === false) mistakes.add(path, `unknown node ${inQuotes(name)}`);
  };
  if (names !== null && until !== undefined)
    mistakes.add(
      ['script', 'until'],
      'until: applies only to function tests; timeLimit sets the duration of the workload and the faults',
    );
  if (names !== null && floating)
    mistakes.add(['script', 'floating'], 'floating: applies only to function tests');
  for (const [i, { thread, node }] of operations.entries()) {
    const path = ['script', 'operations', i];
    if (thread >= clients)
      mistakes.add([...path, 'thread'], `no thread ${thread}: the ${clients} clients are numbered from 0`);
    if (node !== undefined) rejectNode(node, [...path, 'node']);
  }
  for (const [i, fault] of faults.entries()) {
    const path = ['script', 'faults', i];
    const parsed = SCHEMAS.get(fault.kind)!.safeParse(fault);
    if (!parsed.success) {
      for (const issue of parsed.error.issues)
        mistakes.add(
          [...path, ...issue.path],
          `${fault.kind}: ${issue.path.join('.')}: ${rewordZodMessage(issue)}`,
        );
      continue;
    }
    if (names !== null && 'afterCalls' in fault)
      mistakes.add([...path, 'afterCalls'], 'afterCalls: applies only to function tests');
    const named = nodesNamedBy(fault).filter(
      (name) => name !== CLIENTS || !CLIENT_FAULTS.includes(fault.kind),
    );
    for (const name of named) rejectNode(name, 'node' in fault ? [...path, 'node'] : path);
  }
}

export function nodesNamedBy(fault: Fault): NodeId[] {
  if (fault.kind === 'members/leave' && fault.via !== undefined) return [fault.node, fault.via];
  if ('node' in fault) return [fault.node];
  if ('grudge' in fault) return Object.entries(fault.grudge ?? {}).flatMap(([to, from]) => [to, ...from]);
  return 'links' in fault ? (fault.links ?? []).flat() : [];
}
