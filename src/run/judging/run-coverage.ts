import { INVARIANT_EVENT, type InvariantRecord } from '../../../checkers/any-run/promises.ts';
import type { History } from '../../../histories/history.ts';
import { INVOKE } from '../../../histories/op.ts';
import { coverageOf, type Moments } from '../../core/coverage/coverage.ts';
import { mix, nameHash, textHash } from '../../core/coverage/feature-hash.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { MILLISECOND, type Nanos } from '../../core/world/nanos.ts';
import type { UnjudgedRun } from './judge.ts';

/** The coverage of a run. Plain JSON data, and small, since a campaign stores it for each run. */
export interface RunCoverage {
  /** The features that the run covered, as base64-encoded 32-bit integers. */
  readonly features: string;
  /** The millisecond in which each feature first occurred, encoded like `features`. */
  readonly times: string;
}

/** Whether a feature is a goal, as marked by its lowest bit. A goal is a `sometimes` assertion that held, or how close it came. */
export function isGoal(feature: number): boolean {
  return (feature & 1) === 1;
}

/** Collects the coverage of a steered run from its world and its history. Returns undefined if the run is not steered. */
export function runCoverageOf(
  { moments, history }: UnjudgedRun,
  { steering }: TestSpec,
): RunCoverage | undefined {
  const coverage = coverageOf(steering);
  if (coverage === undefined) return undefined;
  for (const [feature, time] of moments ?? []) coverage.note(feature & ~1, time);
  for (let i = 0; i < history.length; i++) {
    const time = history.time[i]!;
    if (history.type[i] !== INVOKE && coverage.counts(time)) coverage.note(featureOf(history, i), time);
  }
  return packed(coverage.moments);
}

/** Hashes an event into a feature: an operation's function, outcome and error, or the result of a `sometimes` assertion. */
function featureOf(history: History, i: number): number {
  const f = history.fName(i);
  const {
    promise,
    name = '',
    held,
    closeness,
  } = (f === INVARIANT_EVENT ? history.value(i) : {}) as Partial<InvariantRecord>;
  if (promise === 'sometimes') {
    // Hash the whole name, including digits, so that numbered names are separate goals.
    const goalHash = [...`${name} ${held} ${closeness}`].reduce(
      (hash, char) => mix(hash, char.charCodeAt(0)),
      0,
    );
    return goalHash | 1;
  }
  const error = history.error(i);
  return mix(mix(nameHash(f + name), history.type[i]!), error === undefined ? 0 : textHash(error)) & ~1;
}

/** The largest time that fits in a signed 32-bit integer (about 24 days). */
const MAX_MILLISECONDS = 2 ** 31 - 1;

export function packed(moments: Moments): RunCoverage {
  const times = [...moments.values()].map((time) =>
    Math.min(MAX_MILLISECONDS, Math.floor(time / MILLISECOND)),
  );
  return { features: encode(moments.keys()), times: encode(times) };
}

/** Decodes coverage into features and their times, which are rounded down to milliseconds. */
export function unpacked({ features, times }: RunCoverage): [feature: number, time: Nanos][] {
  const milliseconds = decode(times);
  return Array.from(decode(features), (feature, i) => [feature, (milliseconds[i] ?? 0) * MILLISECOND]);
}

function encode(numbers: Iterable<number>): string {
  return Buffer.from(Int32Array.from(numbers).buffer).toString('base64');
}

function decode(base64: string): Int32Array {
  const bytes = Uint8Array.from(Buffer.from(base64, 'base64'));
  return new Int32Array(bytes.buffer, 0, bytes.length >> 2);
}
