import { healingOf } from '../../../checkers/history/final-reads.ts';
import { comparableEvent, hasFingerprint, isSameEvent } from '../../../histories/fingerprint.ts';
import type { History } from '../../../histories/history.ts';
import { NEMESIS } from '../../../histories/op.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import { hadOtherRecoveryCheck } from '../../core/world/semantics.ts';
import type { RecordedRun } from '../../store/recorded-run.ts';
import { symptomsOf } from '../campaign/findings/symptoms.ts';

/** The comparison of a replay with the recorded run. */
export type Comparison =
  /** All recorded events are equal. If the run was cut short, the replay may have more. */
  | {
      readonly same: true;
      readonly events: number;
      readonly cutShort: boolean;
      /** Set if only the events up to the final reads are equal, and the findings: an earlier release checked recovery in another way. */
      readonly untilFinalReads?: true;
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
  recorded: Pick<RecordedRun, 'record' | 'history'> & Partial<Pick<RecordedRun, 'valid' | 'verdicts'>>,
  replayed: History,
  fingerprint: string,
  outcome?: Pick<Outcome, 'spec' | 'valid' | 'verdicts'>,
): Promise<Comparison> {
  const cutShort = recorded.record === undefined;
  if (recorded.record?.fingerprint === fingerprint)
    return { same: true, events: replayed.length, cutShort, fingerprint };
  const history = await recorded.history();
  const index = firstDifference(history, replayed);
  const isEqual = index === history.length && (cutShort || index === replayed.length);
  const untilFinalReads =
    !isEqual &&
    outcome !== undefined &&
    hadOtherRecoveryCheck(outcome.spec) &&
    [history, replayed].every((events) => followsFinalReads(events, index)) &&
    recorded.valid === outcome.valid &&
    findingsOf(outcome.spec, recorded.verdicts) === findingsOf(outcome.spec, outcome.verdicts);
  if (isEqual || untilFinalReads) {
    const stored = recorded.record?.fingerprint;
    const isIntact = stored !== undefined && hasFingerprint(history, stored);
    return {
      same: true,
      events: index,
      cutShort,
      ...(untilFinalReads && { untilFinalReads }),
      ...(isIntact && { fingerprint: stored }),
    };
  }
  const difference = { index, recorded: eventAt(history, index), replayed: eventAt(replayed, index) };
  return { same: false, difference };
}

/** Whether the clients of a healed run have finished before an event. */
function followsFinalReads(history: History, index: number): boolean {
  const { index: healed } = healingOf(history);
  const later = history.process.subarray(index, history.length);
  return healed >= 0 && healed < index && later.every((process) => process === NEMESIS);
}

/** The symptoms that identify a run's findings, without their consequences. */
function findingsOf(spec: Outcome['spec'], verdicts: Outcome['verdicts'] = []): string {
  const keys = symptomsOf({ spec, verdicts }).flatMap(({ key, follows }) => (follows ? [] : key));
  return keys.sort().join();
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
