import { blindSpot } from '../../../checkers/blind-spot.ts';
import type { Anomaly, BlindSpot } from '../../../checkers/checker.ts';
import type { BlindSpotName } from '../../../checkers/glossary/blind-spots.ts';
import { formatTime } from '../../../checkers/history/describe.ts';
import type { ExcuseFields, ExcuseKind } from '../../../histories/excuses.ts';
import type { History } from '../../../histories/history.ts';
import { NEMESIS } from '../../../histories/op.ts';
import type { Thrown } from '../errors/thrown.ts';
import { type Nanos, SECOND } from '../world/nanos.ts';
import { namesProgrammingError } from './error-patterns.ts';

/** An error that did not reach the test as an exception or the history as an event. Plain data. */
export interface RaisedError extends Thrown {
  /** `failed` and `crashed` are violations. A `blind-spot` might be a violation, but Momus cannot be sure. */
  readonly kind: 'failed' | 'crashed' | 'blind-spot';
  /** The name under which it is reported as a blind spot. Default: `uncaught-error`. */
  readonly name?: BlindSpotName | undefined;
  /** The circumstances, as the subject and verb of a sentence: `a child process crashed`. */
  readonly how: string;
  /** Whether `how` also explains the error if it ends the test. */
  readonly explains?: boolean;
}

interface Entry extends RaisedError {
  readonly host: string;
  /** Undefined for an error that was found in its host's output. */
  readonly time: Nanos | undefined;
}

/** Maximum number of entries, for violations and for blind spots separately. */
const MAX_ENTRIES = 100;

/** If a program fails within this time after one of its processes crashed, the failure is attributed to that crash. */
const PROPAGATES_WITHIN: Nanos = 2 * SECOND;

/** The errors that were raised in a run, keyed by the identity of the error object. */
export class RaisedErrors {
  private readonly violations = new Map<unknown, Entry>();
  private readonly suspects = new Map<unknown, Entry>();

  /** Adds an error. If the same object is raised again, a violation replaces a blind spot. */
  add(id: unknown, entry: Entry): void {
    if (this.violations.has(id)) return;
    this.suspects.delete(id);
    const entries = entry.kind === 'blind-spot' ? this.suspects : this.violations;
    if (entries.size < MAX_ENTRIES) entries.set(id, entry);
  }

  /** Removes an error, and returns its entry. */
  withdraw(id: unknown): RaisedError | undefined {
    const entry = this.violations.get(id) ?? this.suspects.get(id);
    this.violations.delete(id);
    this.suspects.delete(id);
    return entry;
  }

  /** Whether there is an entry for this host, other than `except`. */
  has(host: string, except: unknown): boolean {
    return [...this.violations, ...this.suspects].some(([id, entry]) => id !== except && entry.host === host);
  }

  /** Returns the violations, without duplicates. */
  anomalies(history: History): Anomaly[] {
    return distinct(this.violations, history).map((entry) => ({
      kind: entry.kind,
      message: `${entry.how} on ${entry.host}${entry.time === undefined ? '' : ` at ${formatTime(entry.time)}`}: ${described(entry)}`,
      ops: [],
      error: entry.error,
      ...(entry.at && { at: entry.at }),
      stack: entry.stack.map((frame) => `at ${frame}`),
    }));
  }

  blindSpots(history: History): BlindSpot[] {
    return distinct(this.suspects, history).map((entry) =>
      blindSpot(entry.name ?? 'uncaught-error', `on host "${entry.host}", ${entry.how}: ${described(entry)}`),
    );
  }
}

function described({ error, at }: Thrown): string {
  return at === undefined ? error : `${error} at ${at}`;
}

/**
 * Returns one entry per host and source location. Omits crashes that made their program fail, since the history already has that failure.
 * An exit that is excused for an unrelated reason hides no crash.
 */
function distinct(entries: ReadonlyMap<unknown, Entry>, history: History): Entry[] {
  if (entries.size === 0) return [];
  const exits = programFailures(history);
  const hasPropagated = ({ kind, host, time, error }: Entry) => {
    const hostExits = exits.filter(
      (exit) =>
        exit.host === host &&
        exit.excuse !== 'parent-signal' &&
        !(exit.excuse === 'disk-error' && namesProgrammingError(error)),
    );
    if (time === undefined) return hostExits.length > 0;
    return (
      kind === 'crashed' &&
      hostExits.some((exit) => exit.time >= time && exit.time <= time + PROPAGATES_WITHIN)
    );
  };
  const byLocation = new Map<string, Entry>();
  for (const entry of entries.values()) {
    const location = `${entry.host} ${entry.how} ${entry.at ?? entry.error}`;
    if (!byLocation.has(location) && !hasPropagated(entry)) byLocation.set(location, entry);
  }
  return [...byLocation.values()];
}

interface Failure {
  readonly host: string | undefined;
  readonly time: Nanos;
  readonly excuse: ExcuseKind | undefined;
}

function programFailures(history: History): Failure[] {
  const failures = [];
  for (let i = 0; i < history.length; i++)
    if (history.process[i] === NEMESIS && ['process/exit', 'process/crash'].includes(history.fName(i)))
      failures.push({
        host: history.node(i),
        time: history.time[i]!,
        excuse: (history.value(i) as ExcuseFields | null)?.excuse,
      });
  return failures;
}
