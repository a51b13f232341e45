import { together } from '../../../checkers/compose.ts';
import { withStrictVerdict } from '../../core/spec/blind-spots.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { summarizeFindings } from '../../report/record/judged.ts';
import type { RunPool } from '../pool/run-pool.ts';
import type { JudgedRun, RunResult } from '../pool/run-task.ts';
import { historyOf } from '../shrink/trial-runs.ts';
import { confirmedOutcome, SNAPSHOT_CHECKER } from '../snapshots/confirm.ts';
import type { Focus } from './focus.ts';
import { searchCrashPoints } from './search.ts';
import { verdictOf } from './verdict.ts';

export interface PoolSearchOptions {
  readonly pool: RunPool;
  /** The store's directory. */
  readonly store: string;
  readonly limit: number;
  readonly focus?: Focus | undefined;
  onPlan?(states: number): void;
}

/**
 * Searches the crash points of a test. Returns the failing run (which is stored) or else a passing run, with the search's
 * verdict added.
 */
export async function searchInPool(resolved: ResolvedSpec, options: PoolSearchOptions): Promise<RunResult> {
  const { pool, store } = options;
  const run = async (spec: TestSpec, keep: 'brought' | 'all', isTrial = false): Promise<RunResult> => {
    const [result] = await pool.runInOneThread({
      spec,
      seeds: [spec.seed],
      store,
      keep,
      untilInvalid: false,
      isTrial,
      skipsSnapshots: !isTrial,
    });
    return result ?? { state: 'stopped', seed: spec.seed, run: undefined };
  };
  const search = await searchCrashPoints<JudgedRun>(resolved.spec, {
    ...options,
    drawsFileSystem:
      resolved.kind === 'function' ? resolved.declared.fileSystem === undefined : resolved.servers,
    parallel: pool.threads,
    async perform(spec) {
      const trial = await run(spec, 'brought', true);
      return trial.state === 'judged' ? trial : undefined;
    },
    async confirm(spec, trial) {
      const repeated = await run(spec, 'brought');
      if (repeated.state !== 'judged') return undefined;
      return { ...repeated, outcome: confirmedOutcome(repeated.outcome, trial.outcome) };
    },
  });
  const { failure, passed } = search;
  const reported = failure === undefined ? passed! : await run(failure.spec, 'all');
  if (reported.state !== 'judged') return reported;
  const history = failure?.trial?.history;
  const { outcome, judged } = reported;
  const verdict = verdictOf(search, history === undefined ? undefined : historyOf({ history }));
  const snapshotVerdicts =
    failure?.trial?.outcome.verdicts.filter(({ checker }) => checker === SNAPSHOT_CHECKER) ?? [];
  const verdicts = withStrictVerdict([...outcome.verdicts, ...snapshotVerdicts, verdict], outcome.spec);
  const { crashes, output, injected, findings } = judged;
  return {
    ...reported,
    // On a pass, report the original spec: the pass describes the whole search, not the last trial.
    outcome: {
      ...outcome,
      ...(failure === undefined && { spec: resolved.spec }),
      valid: together(verdicts.map(({ valid }) => valid)),
      verdicts,
    },
    judged: summarizeFindings(verdicts, findings, { crashes, output, injected }),
    printed: undefined,
  };
}
