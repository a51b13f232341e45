// Learns from the variants of a serial run which of its values are generated, and which fields are noise.

import { isRecord, pathTo } from '../comparison/differences.ts';
import { ownIdsIn } from '../comparison/generated-values.ts';
import { isSuccess, type Observation, type Participant, type Reference } from './outcome.ts';
import { likelyPartners } from './partners.ts';
import { generalPath } from './paths.ts';
import { requestCounters } from './request-counters.ts';
import {
  patternOf,
  patternWithIds,
  type Samples,
  type SerialFacts,
  Template,
  withTimesOf,
} from './template.ts';
import { isInDocument, type View, viewOf } from './view.ts';

/** A serial run that may explain a trial. */
export interface Model {
  readonly reference: Reference;
  /** One for each observation. Generated values are `Template`s. */
  readonly views: readonly View[];
}

export interface Models {
  readonly models: readonly Model[];
  /** The kinds and paths of the differences between variants that no renaming explains, each as `KIND PATH`. */
  readonly volatile: ReadonlySet<string>;
}

const ID_FIELD = /(?:(?:^|[._])(?:ids?|pk)|Ids?|IDs?)(?:\[\])?$/;

export function modelsOf(
  references: readonly Reference[],
  participants: readonly Participant[],
  known: ReadonlySet<string>,
): Models {
  const volatile = new Set(requestCounters(references, participants).map((path) => `value ${path}`));
  const viewsOf = new Map(
    references.map((one) => [one, one.observations.map((o) => viewOf(o, participants))]),
  );
  const models = references
    .filter(({ hasOtherSeed }) => !hasOtherSeed)
    .map((reference): Model => {
      const variants = references.filter(
        (other) => other !== reference && scheduleOf(other) === scheduleOf(reference),
      );
      const hasOtherSeed = variants.map((variant) => variant.hasOtherSeed === true);
      const isOnlyForTimes = variants.map((variant) => hasOtherStatuses(variant, reference));
      const learner = new Learner(
        { now: reference.now!, known, hasOtherSeed, isOnlyForTimes },
        volatile,
        withFixedKeys(reference, variants, participants),
        participants,
      );
      const views = viewsOf.get(reference)!.map((view, i) => {
        const others = variants.map((variant) => viewsOf.get(variant)![i]);
        return learner.learn(view, others, '') as View;
      });
      return { reference, views };
    });
  return { models, volatile };
}

function scheduleOf({ order, restarts, timing }: Reference): string {
  return JSON.stringify([order, restarts, timing]);
}

/** Runs with different statuses took different paths through the service, so their differences are not noise. They may make different reads. */
function hasOtherStatuses(variant: Reference, { observations }: Reference): boolean {
  return observations.some(({ responses, reads }, i) => {
    const others = {
      ...variant.observations[i]?.responses,
      ...variant.observations[i]?.reads,
    } as typeof reads;
    return Object.entries({ ...responses, ...reads }).some(([name, own]) => {
      const other = Object.hasOwn(others, name) ? others[name]! : own;
      return other.status !== own.status || isSuccess(other) !== isSuccess(own);
    });
  });
}

/** Marks the keys that the service assigns itself, as from a block of a sequence: no request contains them, and no variant changes them. */
function withFixedKeys(
  { observations }: Reference,
  variants: readonly Reference[],
  participants: readonly Participant[],
): Observation[] {
  const sent = new Set(participants.flatMap(({ text }) => text.replace(/\/\/[^/]*/, '').match(/\d+/g) ?? []));
  return observations.map((observation, i) => {
    const tables = Object.entries(observation.tables).map(([table, changes]) => {
      const isKey = (column: string) => isKeyOf(table, column);
      const key = Object.keys(isRecord(changes.added[0]) ? changes.added[0] : {}).find(isKey);
      if (key === undefined || changes.idColumns?.length || variants.length === 0) return [table, changes];
      const keysIn = (rows: readonly unknown[] = []) => rows.map((row) => String((row as View)[key])).sort();
      const keys = keysIn(changes.added);
      const isFixed =
        !keys.some((id) => sent.has(id)) &&
        variants.every(
          (variant) => keysIn(variant.observations[i]?.tables[table]?.added).join() === keys.join(),
        );
      return [table, isFixed ? { ...changes, idColumns: [key] } : changes];
    });
    return { ...observation, tables: Object.fromEntries(tables) };
  });
}

/** Whether a column is named like the table's own key: `id`, or `order_id` in `orders`. */
function isKeyOf(table: string, column: string): boolean {
  const noun = column.replace(/_?(id|pk)$/i, '');
  const name = table.split('.').at(-1);
  return ID_FIELD.test(column) && (noun === '' || name === noun || name === `${noun}s`);
}

/** Stands for the value of a variant that lacks the enclosing field. */
const UNKNOWN = Symbol('unknown');

interface VariantEvidence extends SerialFacts {
  /** For each variant, whether it took another path through the service. It then shows only which words are times. */
  readonly isOnlyForTimes: readonly boolean[];
}

class Learner {
  private readonly evidence: VariantEvidence;
  private readonly volatile: Set<string>;
  /** The new IDs that no variant can change, such as SQLite's row IDs or a counter in memory, and the columns that hold such IDs. */
  private readonly fixedIds = new Set<string>();
  private readonly idColumns = new Set<string>();

  constructor(
    evidence: VariantEvidence,
    volatile: Set<string>,
    observations: readonly Observation[],
    participants: readonly Participant[],
  ) {
    this.evidence = evidence;
    this.volatile = volatile;
    const sent = new Set(participants.flatMap(({ text }) => text.match(/(?<=\/)\d+\b/g) ?? []));
    for (const { responses, tables } of observations) {
      const writes = participants.filter(({ isRead }) => !isRead).map(({ label }) => responses[label]);
      const old = new Set(Object.values(tables).flatMap(({ removed }) => ownIdsIn(removed)));
      for (const id of ownIdsIn(writes)) if (!sent.has(id) && !old.has(id)) this.fixedIds.add(id);
      for (const [table, { added, removed, idColumns = [] }] of Object.entries(tables)) {
        for (const column of idColumns) this.idColumns.add(`${table}[].${column}`);
        const idsIn = (rows: readonly unknown[]) => rows.map((row) => String((row as View)[idColumns[0]!]));
        const before = new Set(idsIn(removed));
        for (const id of idsIn(added)) if (/^\d+$/.test(id) && !before.has(id)) this.fixedIds.add(id);
      }
    }
  }

  /** Returns a value with templates in the place of its generated scalars. `others` are its counterparts in the variants. */
  learn(value: unknown, all: readonly unknown[], path: string): unknown {
    const others = all.map((other, i) => {
      if (other === UNKNOWN || typeOf(other) === typeOf(value)) return other;
      this.note(other === undefined ? 'presence' : 'value', path, i);
      return UNKNOWN;
    });
    if (Array.isArray(value)) return this.learnList(value, others, path);
    if (!isRecord(value)) return this.learnScalar(value, others, path);
    const fieldOf = (other: unknown, key: string) =>
      other === UNKNOWN ? other : Object.hasOwn(other as View, key) ? (other as View)[key] : undefined;
    for (const [i, other] of others.entries())
      for (const key of other === UNKNOWN ? [] : Object.keys(other as View))
        if (!Object.hasOwn(value, key)) this.note('presence', pathTo(path, key), i);
    return Object.fromEntries(
      Object.entries(value).map(([key, field]) => [
        key,
        this.learn(
          field,
          others.map((other) => fieldOf(other, key)),
          pathTo(path, key),
        ),
      ]),
    );
  }

  private learnList(list: readonly unknown[], others: readonly unknown[], path: string): unknown[] {
    const partners = others.map((other, i) => {
      if (!Array.isArray(other)) return [];
      if (other.length !== list.length) this.note('presence', `${path}[]`, i);
      const aligned = align(list, other);
      if (aligned.some((element, k) => element !== other[k])) this.note('order', path, i);
      return aligned;
    });
    return list.map((element, k) =>
      this.learn(
        element,
        partners.map((aligned) => (k in aligned ? aligned[k] : UNKNOWN)),
        `${path}[]`,
      ),
    );
  }

  private learnScalar(value: unknown, others: readonly unknown[], path: string): unknown {
    if (typeof value !== 'string' && typeof value !== 'number') {
      for (const [i, other] of others.entries())
        if (other !== UNKNOWN && other !== value) this.note('value', path, i);
      return value;
    }
    const { isOnlyForTimes, now } = this.evidence;
    const text = String(value);
    const samples: Samples = [
      text,
      ...others.map((other, i) => {
        if (other === UNKNOWN) return undefined;
        return isOnlyForTimes[i] ? withTimesOf(text, String(other), now) : String(other);
      }),
    ];
    const isConstant = samples.every((sample) => sample === undefined || sample === text);
    const pattern = isConstant ? text : patternOf(samples, this.evidence);
    if (pattern === text) return this.withFixedIds(value, path);
    // A header such as ETag may be a hash of a time, so two of them can be equal by chance.
    const isNoise = (pattern as { kind?: string }).kind === 'volatile' || path.includes('.headers.');
    if (isNoise && !isInDocument(path)) this.volatile.add(`value ${generalPath(path)}`);
    return new Template(value, pattern);
  }

  private withFixedIds(value: string | number, path: string): unknown {
    const text = String(value);
    const isId = ID_FIELD.test(path) || this.idColumns.has(path);
    const segments = isId ? [text] : /^(\/|https?:)/.test(text) ? text.split('/') : [];
    return segments.some((segment) => this.fixedIds.has(segment))
      ? new Template(value, patternWithIds(text, this.fixedIds, generalPath(path)))
      : value;
  }

  /** Another seed also changes the state before the trial, so only the generated words of such a variant count. */
  private note(kind: string, path: string, variant: number): void {
    if (this.evidence.isOnlyForTimes[variant]) return;
    if (!this.evidence.hasOtherSeed[variant] || kind === 'order')
      this.volatile.add(`${kind} ${generalPath(path)}`);
  }
}

function typeOf(value: unknown): string {
  return value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value;
}

/** Gives each element the most similar element of `other`, preferring its own position. The result has gaps if `other` is shorter. */
function align(list: readonly unknown[], other: readonly unknown[]): unknown[] {
  const aligned: unknown[] = [];
  const taken = new Set<number>();
  const likely = likelyPartners(list, other);
  const pairs = list.flatMap((element, i) => {
    if (i < other.length && distance(element, other[i]) === 0) return [{ i, j: i, cost: 0 }];
    return likely[i]!.map((j) => ({ i, j, cost: distance(element, other[j]) }));
  });
  for (const { i, j } of pairs.sort((a, b) => a.cost - b.cost || Math.abs(a.i - a.j) - Math.abs(b.i - b.j))) {
    if (i in aligned || taken.has(j)) continue;
    aligned[i] = other[j];
    taken.add(j);
  }
  return aligned;
}

/** The number of scalars in which two values differ. */
function distance(a: unknown, b: unknown): number {
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return Number(a !== b);
  let sum = 0;
  for (const key of new Set([...Object.keys(a), ...Object.keys(b)]))
    sum += distance((a as View)[key], (b as View)[key]);
  return sum;
}
