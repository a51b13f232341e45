import { comparableEvent, hasFingerprint, isSameEvent } from '../../../histories/fingerprint.ts';
import type { History } from '../../../histories/history.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { RecordedRun } from '../../store/recorded-run.ts';

/** The comparison of a replay with the recorded run. */
export type Comparison =
  /** All recorded events are equal. If the run was cut short, the replay may have more. */
  | {
      readonly same: true;
      readonly events: number;
      readonly cutShort: boolean;
      /** The stored fingerprint, if it matches the stored history. An earlier release may have computed it in another way. */
      readonly fingerprint?: string;
    }
  | { readonly same: false; readonly difference: Difference };

/** The first event at which two histories differ. Each side is JSON, or undefined if that history has ended. */
export interface Difference {
  readonly index: number;
  readonly recorded: string | undefined;
  readonly replayed: string | undefined;
}

/** Compares two runs by their fingerprints where possible, else event by event. Throws a `HistoryFileError` for a bad history. */
export async function compareRuns(
  recorded: Pick<RecordedRun, 'record' | 'history'>,
  replayed: History,
  fingerprint: string,
): Promise<Comparison> {
  const cutShort = recorded.record === undefined;
  if (recorded.record?.fingerprint === fingerprint)
    return { same: true, events: replayed.length, cutShort, fingerprint };
  const history = await recorded.history();
  const index = firstDifference(history, replayed);
  if (index === history.length && (cutShort || index === replayed.length)) {
    const stored = recorded.record?.fingerprint;
    const isIntact = stored !== undefined && hasFingerprint(history, stored);
    return { same: true, events: index, cutShort, ...(isIntact && { fingerprint: stored }) };
  }
  const difference = { index, recorded: eventAt(history, index), replayed: eventAt(replayed, index) };
  return { same: false, difference };
}

/** The index of the first event at which two histories differ, or the shorter length if one is a prefix. */
export function firstDifference(a: History, b: History): number {
  const common = Math.min(a.length, b.length);
  for (let i = 0; i < common; i++) if (!isSameEvent(a, b, i)) return i;
  return common;
}

/** The first event before time `at` at which two runs differ, or undefined if they agree until then. */
export function differenceBefore(at: Nanos, recorded: History, replayed: History): Difference | undefined {
  const lengthOf = ({ time, length }: History) => {
    const after = time.subarray(0, length).findIndex((eventTime) => eventTime >= at);
    return after < 0 ? length : after;
  };
  const index = firstDifference(recorded, replayed);
  if (index >= Math.max(lengthOf(recorded), lengthOf(replayed))) return undefined;
  return { index, recorded: eventAt(recorded, index), replayed: eventAt(replayed, index) };
}

function eventAt(history: History, i: number): string | undefined {
  return i < history.length ? comparableEvent(history, i) : undefined;
}
