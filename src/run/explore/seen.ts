import { PROMISE, type Said } from '../../../checkers/any-run/promises.ts';
import type { History } from '../../../histories/history.ts';
import { INVOKE } from '../../../histories/op.ts';
import { coverageOf, type Moments } from '../../core/coverage/coverage.ts';
import { mix, nameHash, textHash } from '../../core/coverage/feature-hash.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { MILLISECOND, type Nanos } from '../../core/world/nanos.ts';
import type { Performed } from '../judging/judge.ts';

/** The coverage of a run. Plain JSON data, and small, since a campaign stores it for each run. */
export interface Seen {
  /** Features of the run, 32 bits each, in base64. */
  readonly features: string;
  /** For each the millisecond in which it was first seen, in the same form. */
  readonly times: string;
}

/** The lowest bit of a feature says whether it is a goal: a `sometimes` that came true, or how close it came. */
export function isGoal(feature: number): boolean {
  return (feature & 1) === 1;
}

/** The features that a steered run has shown in its world and in its history; undefined for another run. */
export function seenIn({ moments, history }: Performed, { steering }: TestSpec): Seen | undefined {
  const coverage = coverageOf(steering);
  if (coverage === undefined) return undefined;
  for (const [feature, time] of moments ?? []) coverage.note(feature & ~1, time);
  for (let i = 0; i < history.length; i++) {
    const time = history.time[i]!;
    if (history.type[i] !== INVOKE && coverage.counts(time)) coverage.note(featureOf(history, i), time);
  }
  return packed(coverage.moments);
}

/** The feature of an event: the function, outcome and error of an operation, or what a promise said. */
function featureOf(history: History, i: number): number {
  const f = history.fName(i);
  const { promise, name = '', held, closeness } = (f === PROMISE ? history.value(i) : {}) as Partial<Said>;
  if (promise === 'sometimes') {
    // A name may be numbered, and each number is a goal of its own.
    const said = [...`${name} ${held} ${closeness}`].reduce((hash, char) => mix(hash, char.charCodeAt(0)), 0);
    return said | 1;
  }
  const error = history.error(i);
  return mix(mix(nameHash(f + name), history.type[i]!), error === undefined ? 0 : textHash(error)) & ~1;
}

/** The last millisecond that 32 bits hold, after 24 days. */
const LAST = 2 ** 31 - 1;

export function packed(moments: Moments): Seen {
  const times = [...moments.values()].map((time) => Math.min(LAST, Math.floor(time / MILLISECOND)));
  return { features: inBase64(moments.keys()), times: inBase64(times) };
}

/** Each feature with the beginning of its millisecond. */
export function unpacked({ features, times }: Seen): [feature: number, time: Nanos][] {
  const milliseconds = numbersIn(times);
  return Array.from(numbersIn(features), (feature, i) => [feature, (milliseconds[i] ?? 0) * MILLISECOND]);
}

function inBase64(numbers: Iterable<number>): string {
  return Buffer.from(Int32Array.from(numbers).buffer).toString('base64');
}

function numbersIn(base64: string): Int32Array {
  const bytes = Uint8Array.from(Buffer.from(base64, 'base64'));
  return new Int32Array(bytes.buffer, 0, bytes.length >> 2);
}
