// Judges the trials that release 0.5.0 stored. Their serial runs vary too little to show which values are generated, so values are
// recognized by their appearance.

import {
  type ComparisonRules,
  type Difference,
  differencesBetween,
  fieldsOf,
  isRecord,
  isWithin,
  without,
} from '../comparison/differences.ts';
import { looksGenerated, matchGenerated, ownIdsIn, shapeOf } from '../comparison/generated-values.ts';
import { RETRYABLE } from './aborts.ts';
import type { Match } from './mismatch.ts';
import {
  isInterrupted,
  isSuccess,
  type Label,
  NO_RESPONSE,
  type Observation,
  type Participant,
  type Reference,
  type TrialOutcome,
} from './outcome.ts';
import { generalPath, nameOf } from './paths.ts';

/** Compares a trial with its references. `acceptedPaths` are the fields whose differences the test accepts. */
export function legacyMatchOf(
  outcome: TrialOutcome,
  references: readonly Reference[],
  acceptedPaths: readonly string[],
): Match {
  const known = new Set([outcome, ...references].flatMap((run) => run.known));
  const setting = { ...outcome, known };
  const volatile = volatileFields(references, setting);
  const compareWith = (reference: Reference, skipped: readonly Label[], accepted = new Set<string>()) => {
    const ignores = ({ kind, path }: Pick<Difference, 'kind' | 'path'>) =>
      volatile.has(`${kind} ${generalPath(path)}`) || isAccepted(path, accepted);
    const differences = outcome.observations.flatMap((actual, i) => {
      const expected = reference.observations[i]!;
      const tables = Object.keys({ ...actual.tables, ...expected.tables });
      return differencesOf(actual, expected, i === 0 ? skipped : [], setting, ignores).map((difference) => ({
        ...difference,
        isAfterRetry: i > 0,
        isVisible: !tables.some((table) => isWithin(difference.path, table)),
      }));
    });
    return { order: reference.order, differences, reference, skipped, accepted };
  };
  const isAccepted = (path: string, used: Set<string>) => {
    const prefix = acceptedPaths.find((accepted) => isWithin(generalPath(path), generalPath(accepted)));
    return prefix !== undefined && Boolean(used.add(prefix));
  };
  const candidates = references
    .flatMap((reference) =>
      skippedResponses(outcome, reference).map((skipped) => compareWith(reference, skipped)),
    )
    .sort(
      (a, b) =>
        a.differences.length - b.differences.length ||
        a.skipped.length - b.skipped.length ||
        a.accepted.size - b.accepted.size,
    );
  const best = candidates[0]!;
  const isExplained = best.differences.length === 0;
  const unhandled = outcome.participants.filter(({ label }) => {
    const { status = 0 } = outcome.observations[0]!.responses[label] ?? {};
    const path = `${nameOf(label, outcome.participants)}.status`;
    const isNew = status !== best.reference.observations[0]!.responses[label]?.status;
    const isError = status >= 500 && !RETRYABLE.includes(status) && isNew;
    return isExplained && !isInterrupted(outcome) && isError && !isAccepted(path, best.accepted);
  });
  const ignored = [...new Set([...volatile].map((entry) => entry.slice(entry.indexOf(' ') + 1)))];
  const fields = outcome.observations.flatMap((actual, i) => [
    ...fieldsOf(comparable(actual, best.reference.observations[i]!, best.skipped, setting)[0]),
  ]);
  return {
    mismatches: (isExplained ? [] : candidates)
      .filter(({ order }, i) => candidates.findIndex((other) => other.order === order) === i)
      .map(({ order, differences }) => ({ order, differences })),
    unhandled,
    compared: [...new Set(fields.map(generalPath))].filter((path) => !volatile.has(`value ${path}`)),
    volatile: ignored,
    accepted: [...best.accepted],
    harmless: [],
  };
}

/** The operations of a trial that have failed in a way that allows them to have had no effect. */
export function legacyAbortedIn(outcome: TrialOutcome): Label[] {
  const { responses } = outcome.observations[0]!;
  const isAborted = ({ label, isRead }: Participant) => {
    const response = responses[label];
    if (isSuccess(response)) return false;
    if (isInterrupted(outcome)) return true;
    // A request that hangs has not been rejected. A read that finds nothing has seen a state, which must be a serial one.
    if (response?.error === NO_RESPONSE) return false;
    const { status = 500 } = response ?? {};
    return !isRead || status >= 500 || RETRYABLE.includes(status);
  };
  return outcome.participants.filter(isAborted).map(({ label }) => label);
}

/**
 * Lists the ways to compare a trial with a reference, each as the responses to leave out. An operation that the reference lacks must
 * have been aborted. An aborted operation may have failed with any error, and an interrupted one may have taken effect.
 */
function skippedResponses(outcome: TrialOutcome, { order, observations }: Reference): Label[][] {
  const aborted = legacyAbortedIn(outcome);
  const missing = outcome.participants.map(({ label }) => label).filter((label) => !order.includes(label));
  if (missing.some((label) => !aborted.includes(label))) return [];
  if (isInterrupted(outcome)) return [aborted];
  const failed = aborted.filter((label) => !isSuccess(observations[0]!.responses[label]));
  return failed.length > missing.length ? [missing, failed] : [missing];
}

/**
 * Learns the fields that differ between serial runs of the same order, each as `KIND PATH`. Runs with different statuses took different
 * paths through the service, so their differences are not noise.
 */
function volatileFields(references: readonly Reference[], setting: Setting): Set<string> {
  const volatile = new Set<string>();
  const keyOf = ({ kind, path }: Pick<Difference, 'kind' | 'path'>) => `${kind} ${generalPath(path)}`;
  const firstOfFamily = new Map<string, Reference>();
  for (const reference of references) {
    const { order, restarts, observations } = reference;
    const statuses = observations.map(({ responses, reads }) =>
      Object.values({ ...responses, ...reads }).map((one) => [one.status, isSuccess(one)]),
    );
    const family = JSON.stringify([order, restarts, statuses]);
    const first = firstOfFamily.get(family);
    if (first === undefined) firstOfFamily.set(family, reference);
    // The second pass finds the renamings that conflict, which show only once all else is equal.
    for (let pass = 0; first !== undefined && pass < 2; pass++)
      for (const [i, observation] of observations.entries()) {
        const ignores = (difference: Pick<Difference, 'kind' | 'path'>) => volatile.has(keyOf(difference));
        for (const difference of differencesOf(observation, first.observations[i]!, [], setting, ignores))
          volatile.add(keyOf(difference));
      }
  }
  return volatile;
}

/** The facts that are the same for all runs of one trial. */
interface Setting {
  readonly participants: readonly Participant[];
  readonly known: ReadonlySet<string>;
  readonly now: number;
}

/** Returns two observations as comparable values. The responses of `skipped`, and reads that only one of them has, are left out. */
function comparable(
  actual: Observation,
  expected: Observation,
  skipped: readonly Label[],
  { participants, known }: Setting,
): readonly [Readonly<Record<string, unknown>>, Readonly<Record<string, unknown>>] {
  const sideOf = (own: Observation, other: Observation) => {
    const responses = participants
      .filter(({ label }) => !skipped.includes(label))
      .map(({ label }) => [nameOf(label, participants), own.responses[label]]);
    const reads = Object.entries(own.reads).filter(([name]) => Object.hasOwn(other.reads, name));
    // A row that only the other run has changed is still here in its original form.
    const tables = Object.keys({ ...own.tables, ...other.tables }).map((name) => {
      const { added = [], removed = [] } = own.tables[name] ?? {};
      return [name, [...added, ...without(other.tables[name]?.removed ?? [], removed)]];
    });
    const requests = Object.keys({ ...own.requests, ...other.requests }).map((host) => [
      `requests.${host}`,
      own.requests[host] ?? [],
    ]);
    const fields = [...responses, ...reads, ...requests, ...tables] as [string, unknown][];
    return Object.fromEntries(fields.map(([name, value]) => [name, structured(value, known)]));
  };
  return [sideOf(actual, expected), sideOf(expected, actual)];
}

/** Lists the differences between two observations, up to a renaming of generated values. */
function differencesOf(
  actual: Observation,
  expected: Observation,
  skipped: readonly Label[],
  setting: Setting,
  ignores: NonNullable<ComparisonRules['ignores']>,
): Difference[] {
  const context = { ...setting, actualIds: newIdsIn(actual), expectedIds: newIdsIn(expected) };
  return differencesBetween(...comparable(actual, expected, skipped, setting), {
    match: (a, b, path) => matchGenerated(a, b, path, context),
    // Without ORDER BY, or sorted by an ID or a time, records come in an order that no client can rely on.
    isOrdered: (list) => list.every((one) => typeof one !== 'object' && !looksGenerated(String(one))),
    ignores,
  });
}

function newIdsIn({ responses, tables }: Observation): Set<string> {
  const rows = Object.values(tables).flatMap(({ added, removed }) =>
    without(ownIdsIn(added), ownIdsIn(removed)),
  );
  return new Set([...ownIdsIn(responses), ...rows]);
}

/**
 * Gives structure to documents and to maps with generated keys. A document becomes its lines, grouped by their shape, so that one
 * volatile line does not make the whole document volatile.
 */
function structured(value: unknown, known: ReadonlySet<string>): unknown {
  if (Array.isArray(value)) return value.map((element) => structured(element, known));
  const groups = new Map<string, unknown[]>();
  const add = (group: string, element: unknown) => {
    if (!groups.has(group)) groups.set(group, []);
    groups.get(group)!.push(element);
  };
  if (typeof value === 'string') {
    const lines = value.trim().split(/(?<!\s)\s*\n\s*|(?<=>)(?=<)/);
    if (lines.length === 1) return value;
    for (const line of lines) add(shapeOf(line).slice(0, 60), { line });
    return Object.fromEntries(groups);
  }
  if (!isRecord(value)) return value;
  const named = Object.entries(value).flatMap(([key, field]): [string, unknown][] => {
    if (known.has(key) || !looksGenerated(key)) return [[key, structured(field, known)]];
    add('#', { key, value: structured(field, known) });
    return [];
  });
  return Object.fromEntries([...named, ...groups]);
}
