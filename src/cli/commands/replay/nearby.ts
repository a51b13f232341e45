import { anomalyKinds } from '../../../core/spec/outcome.ts';
import type { PastFailure } from '../../../core/spec/past-failure.ts';
import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import { counted } from '../../../core/text/counts.ts';
import type { RunResult } from '../../../run/pool/run-task.ts';
import type { Store } from '../../../store/store.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { type ExtraRuns, performConfirmationRuns } from './confirm.ts';
import { replayOf } from './replay-of.ts';

/** The result of a search for a recorded finding among similar runs. */
export interface Nearby {
  /** The command that replays a run with the same finding; null if no run had that finding. */
  readonly replay: string | null;
  readonly runs: number;
}

interface Search {
  readonly extra: ExtraRuns;
  readonly store: Store;
  readonly terminal: Terminal;
}

/** Searches for the finding of a run that no longer replays. It tries the recorded faults under other seeds, and other faults. */
export async function searchNearby(
  resolved: ResolvedSpec,
  past: PastFailure,
  search: Search,
): Promise<Nearby> {
  const { extra, store, terminal } = search;
  store.prepare();
  const storage = { store: store.folder, keep: 'failures' } as const;
  const { results } = await performConfirmationRuns(resolved, past, extra, storage, terminal);
  return nearbyAmong(results, past, resolved, search);
}

/** Whether a run has one of the anomalies of an earlier failure. */
export function hasFinding(anomalies: readonly string[], past: Pick<PastFailure, 'anomalies'>): boolean {
  return anomalies.some((kind) => past.anomalies.includes(kind));
}

/** Picks the first run that has the recorded finding. */
export function nearbyAmong(
  results: readonly RunResult[],
  past: PastFailure,
  resolved: ResolvedSpec,
  { store, terminal }: Search,
): Nearby {
  const found = results.find(
    (result) => result.state === 'judged' && hasFinding(anomalyKinds(result.outcome), past),
  );
  const runs = results.filter(({ state }) => state !== 'stopped').length;
  return { replay: found === undefined ? null : replayOf(found, resolved, store, terminal), runs };
}

export function nearbyText({ replay, runs }: Nearby, past: PastFailure, { paint }: Terminal): string {
  const finding = `the recorded finding (${past.anomalies.join(', ')})`;
  return replay === null
    ? `${paint.yellow('!')} ${finding} did not occur in ${counted(runs, 'nearby run')}; --budget searches longer`
    : `${paint.red('✗')} a nearby run has ${finding}: ${replay}`;
}
