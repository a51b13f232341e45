// Decides whether a serial run explains the outcome of a trial. This is linearizability with the implementation as its own
// sequential model, as in Line-Up (Burckhardt et al. 2010).

import { type Difference, fieldsOf, isWithin } from '../comparison/differences.ts';
import { generatedWordsIn, shapeOf } from '../comparison/generated-values.ts';
import { abortedIn, RETRYABLE } from './aborts.ts';
import { isClaim } from './claims.ts';
import { compare, emptyComparison, merge } from './compare.ts';
import { lenienciesOf } from './leniencies.ts';
import type { Match, Mismatch, TrialDifference } from './mismatch.ts';
import { type Model, modelsOf } from './model.ts';
import {
  isInterrupted,
  isSuccess,
  type Label,
  type Observation,
  type Reference,
  type Response,
  type TrialOutcome,
} from './outcome.ts';
import { generalPath, isFileTable, nameOf, REPEATS } from './paths.ts';
import { findConflict } from './renaming.ts';
import { temporaryFilesOf } from './temporary-files.ts';
import { expiringRows, hasLastingChanges, untouchedRows, type View, viewOf } from './view.ts';

/** The comparison of a trial with one serial run, without the responses of `skipped`. */
interface Candidate extends Mismatch {
  readonly reference: Reference;
  readonly skipped: readonly Label[];
  readonly accepted: ReadonlySet<string>;
  readonly fields: ReadonlySet<string>;
  /** The tables and hosts with the harmless leftovers of an interruption. */
  readonly leftovers: readonly string[];
  readonly claims: readonly string[];
  /** Descriptions of the properties of lists that were not compared. */
  readonly unchecked: ReadonlySet<string>;
}

/** The facts that are the same for all comparisons of one trial. */
interface Setting {
  readonly outcome: TrialOutcome;
  readonly views: readonly View[];
  readonly known: ReadonlySet<string>;
  readonly volatile: ReadonlySet<string>;
  readonly temporary: ReadonlySet<string>;
  readonly acceptedPaths: readonly string[];
  /** Whether the operations are GETs that store nothing lasting. Their requests to other hosts are then queries, as for a price. */
  readonly onlyQueries: boolean;
}

/** Compares a trial with its references. `acceptedPaths` are the fields whose differences the test accepts. */
export function matchOf(
  outcome: TrialOutcome,
  references: readonly Reference[],
  acceptedPaths: readonly string[],
): Match {
  const { participants, observations } = outcome;
  const runs = [outcome, ...references.filter(({ hasOtherSeed }) => !hasOtherSeed)];
  const known = new Set(runs.flatMap((run) => [...run.known, ...run.observations.flatMap(replacedWords)]));
  const { models, volatile } = modelsOf(references, participants, known);
  const { temporary, ambiguous } = temporaryFilesOf(references);
  const views = observations.map((observation) =>
    viewOf(withoutUnwrittenFiles(observation, references), participants),
  );
  const onlyQueries =
    participants.every(({ route }) => route.startsWith('GET ')) &&
    references.every(({ observations }) => !observations.some(hasLastingChanges));
  const setting = { outcome, views, known, volatile, temporary, acceptedPaths, onlyQueries };
  const aborted = abortedIn(outcome, references);
  const candidates = models
    .flatMap((model) =>
      skippedResponses(outcome, model.reference, aborted).map((skipped) =>
        compareWith(model, skipped, setting),
      ),
    )
    .sort(
      (a, b) =>
        a.differences.length - b.differences.length ||
        a.skipped.length - b.skipped.length ||
        a.accepted.size - b.accepted.size,
    );
  const best = candidates[0]!;
  const isExplained = best.differences.length === 0;
  const accepted = new Set(best.accepted);
  const unhandled = participants.filter(({ label }) => {
    const { status = 0 } = observations[0]!.responses[label] ?? {};
    const isNew = status !== best.reference.observations[0]!.responses[label]?.status;
    const isError = status >= 500 && !RETRYABLE.includes(status) && isNew;
    const path = `${nameOf(label, participants)}.status`;
    return isExplained && !isInterrupted(outcome) && isError && !isAccepted(path, acceptedPaths, accepted);
  });
  const ignored = [...volatile].filter((entry) => !entry.startsWith('order '));
  return {
    mismatches: (isExplained ? [] : candidates)
      .filter(({ order }, i) => candidates.findIndex((other) => other.order === order) === i)
      .map(({ order, differences }) => ({ order, differences })),
    unhandled,
    compared: [...new Set([...best.fields].map(generalPath))].filter(
      (path) => !volatile.has(`value ${path}`),
    ),
    volatile: [...new Set(ignored.map((entry) => entry.slice(entry.indexOf(' ') + 1))), ...best.unchecked],
    accepted: [...accepted],
    harmless: isExplained ? [...harmlessTables(outcome, best.reference, temporary), ...best.leftovers] : [],
    ambiguous,
    ...(isExplained && lenienciesOf(outcome, references, best)),
  };
}

/** Leaves out the files that were created but never written. They hold no data, unless serial runs also use empty files. */
function withoutUnwrittenFiles(observation: Observation, references: readonly Reference[]): Observation {
  const isEmpty = (row: unknown) => (row as View).content === '' && typeof (row as View).path === 'string';
  const tables = Object.entries(observation.tables).map(([table, changes]) => {
    const isUsual = references.some(({ observations }) =>
      observations.some((one) => one.tables[table]?.added.some(isEmpty)),
    );
    const isNew = isFileTable(table) && changes.removed.length === 0;
    return [
      table,
      isNew && !isUsual ? { ...changes, added: changes.added.filter((row) => !isEmpty(row)) } : changes,
    ];
  });
  return { ...observation, tables: Object.fromEntries(tables) };
}

/** Keeps the first of each group of identical requests. `requests` are the originals of the elements of `list`. */
function withoutRepeats(list: readonly unknown[], requests: readonly unknown[]): unknown[] {
  const texts = new Set<string>();
  return list.filter((_, i) => texts.size < texts.add(JSON.stringify(requests[i])).size);
}

/** The generated words of the rows that existed before the trial. */
function replacedWords({ tables }: Observation): string[] {
  return generatedWordsIn(JSON.stringify(Object.values(tables).map(({ removed }) => removed)));
}

function isAccepted(path: string, acceptedPaths: readonly string[], used: Set<string>): boolean {
  const prefix = acceptedPaths.find((accepted) => isWithin(generalPath(path), generalPath(accepted)));
  return prefix !== undefined && Boolean(used.add(prefix));
}

/**
 * Lists the ways to compare a trial with a reference, each as the responses to leave out. An operation that the reference lacks must
 * have been aborted. An aborted operation may have failed with any error, and an interrupted one may have taken effect.
 */
function skippedResponses(
  outcome: TrialOutcome,
  { order, observations }: Reference,
  aborted: readonly Label[],
): (readonly Label[])[] {
  const missing = outcome.participants.map(({ label }) => label).filter((label) => !order.includes(label));
  if (missing.some((label) => !aborted.includes(label))) return [];
  if (isInterrupted(outcome)) return [aborted];
  const failed = aborted.filter((label) => !isSuccess(observations[0]!.responses[label]));
  return failed.length > missing.length ? [missing, failed] : [missing];
}

function compareWith({ reference, views }: Model, skipped: readonly Label[], setting: Setting): Candidate {
  const { outcome, known, volatile, temporary, acceptedPaths } = setting;
  const accepted = new Set<string>();
  const fields = new Set<string>();
  const unchecked = new Set<string>();
  const ignores = ({ kind, path }: Pick<Difference, 'kind' | 'path'>) => {
    const isNoise = volatile.has(`${kind} ${generalPath(path)}`);
    if (isNoise && kind === 'order') unchecked.add(`the order of ${generalPath(path)}`);
    return isNoise || isAccepted(path, acceptedPaths, accepted);
  };
  const all = emptyComparison();
  const leftovers: string[] = [];
  const claims: string[] = [];
  const differences: TrialDifference[] = [];
  const tables = new Set<string>();
  const isVisible = (path: string) => ![...tables].some((table) => isWithin(path, table));
  for (const [i, own] of outcome.observations.entries()) {
    const other = reference.observations[i]!;
    const [actual, expected] = [{ ...setting.views[i] }, { ...views[i] }];
    const omit = (name: string) => [actual, expected].map((view) => delete view[name]);
    for (const { label } of outcome.participants)
      if (!own.responses[label] || (i === 0 && skipped.includes(label)))
        omit(nameOf(label, outcome.participants));
    for (const name of Object.keys({ ...own.reads, ...other.reads }))
      if (!Object.hasOwn(own.reads, name) || !Object.hasOwn(other.reads, name)) omit(name);
    for (const host of Object.keys({ ...own.requests, ...other.requests })) {
      const name = `requests.${host}`;
      const [sent = [], serial = []] = [own.requests[host], other.requests[host]];
      for (const view of [actual, expected]) view[name] ??= [];
      const hasRepeats = [sent, serial].some((list) => withoutRepeats(list, list).length < list.length);
      if (hasRepeats && isAccepted(`${name}${REPEATS}`, acceptedPaths, accepted)) {
        actual[name] = withoutRepeats(actual[name] as unknown[], sent);
        expected[name] = withoutRepeats(expected[name] as unknown[], serial);
      }
      // Queries may be batched or shared by concurrent reads, and abandoned or repeated by an interrupted one.
      const isFewer = sent.length > 0 && sent.length < serial.length;
      const isHarmless = isInterrupted(outcome) ? sent.length > serial.length : isFewer;
      if (isHarmless && setting.onlyQueries) {
        omit(name);
        leftovers.push(name);
      }
      // The host may have used its database in only one of the runs.
      const isOmitted = ({ omitted = {} }: Observation) => Object.hasOwn(omitted, host);
      if (isOmitted(own) !== isOmitted(other)) omit(name);
    }
    for (const table of Object.keys({ ...own.tables, ...other.tables })) {
      tables.add(table);
      actual[table] = [...((actual[table] ?? []) as unknown[]), ...untouchedRows(table, own, other)];
      expected[table] = [...((expected[table] ?? []) as unknown[]), ...untouchedRows(table, other, own)];
      if (temporary.has(table)) omit(table);
    }
    for (const name of Object.keys(actual))
      [actual[name], expected[name]] = withoutValidators(actual[name], expected[name]);
    const tolerance = Math.max(own.time!, other.time!);
    const rules = { known, now: outcome.now, shift: outcome.now - reference.now!, tolerance, ignores };
    const comparison = compare(actual, expected, '', rules);
    for (const one of comparison.differences)
      if (isLeftover(one, outcome, i)) leftovers.push(one.path.slice(0, -2));
      else if (i === 0 && isClaim(one, outcome)) claims.push(one.path.slice(0, -2));
      else differences.push({ ...one, isAfterRetry: i > 0, isVisible: isVisible(one.path) });
    merge(all, comparison);
    fieldsOf(actual, '', fields);
  }
  const isVolatile = (path: string) => volatile.has(`value ${generalPath(path)}`);
  const onUndecided = (path: string) =>
    void unchecked.add(`some relations between the values of ${generalPath(path)}`);
  // Renamings are unreliable if the values also differ in other ways.
  const conflict =
    differences.length === 0 && findConflict(all, isVolatile, onUndecided) !== undefined
      ? findConflict(all, (path) => ignores({ path, kind: 'value' }))
      : undefined;
  if (conflict !== undefined) {
    const { path, word, hole } = conflict;
    differences.push({
      path,
      kind: 'identity',
      actual: word,
      expected: hole.samples[0],
      isAfterRetry: false,
      isVisible: isVisible(path),
    });
  }
  return {
    order: reference.order,
    differences,
    reference,
    skipped,
    accepted,
    fields,
    leftovers,
    claims,
    unchecked,
  };
}

/** Whether an interruption has only left something that does no harm. `i` is the number of the observation, counting from 0. */
function isLeftover({ path, expected }: Difference, outcome: TrialOutcome, i: number): boolean {
  if (!isInterrupted(outcome) || expected !== undefined) return false;
  // A file that nothing refers to yet prepares an atomic change. It is harmless if the retry takes it over.
  return isFileTable(path) && path.endsWith('[]') && i < outcome.observations.length - 1;
}

/** The validators of a response follow from its body, so they add nothing if the bodies differ, even in an ignored field. */
function withoutValidators(actual: unknown, expected: unknown): [unknown, unknown] {
  const [a, b] = [actual, expected] as (Response | undefined)[];
  if (!a?.headers || !b?.headers || JSON.stringify(a.body) === JSON.stringify(b.body))
    return [actual, expected];
  const reduced = ({ headers: { etag: _, 'last-modified': __, ...headers } = {}, ...rest }: Response) => ({
    ...rest,
    headers,
  });
  return [reduced(a), reduced(b)];
}

/** The tables whose expiring rows or temporary files differ. No client has seen that difference, or the trial would have no match. */
function harmlessTables(
  { observations }: TrialOutcome,
  reference: Reference,
  temporary: ReadonlySet<string>,
): string[] {
  const tables = observations.flatMap((own, i) => {
    const other = reference.observations[i]!;
    const contentsOf = (table: string, observation: Observation) =>
      temporary.has(table)
        ? (observation.tables[table]?.added.length ?? 0)
        : expiringRows(table, observation)
            .map((row) => JSON.stringify(row).replace(/[\w+/=-]{8,}/g, shapeOf))
            .sort()
            .join();
    return Object.keys({ ...own.tables, ...other.tables }).filter(
      (table) => contentsOf(table, own) !== contentsOf(table, other),
    );
  });
  return [...new Set(tables)];
}
