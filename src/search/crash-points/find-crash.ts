import { UsageError } from '../../core/errors/usage-error.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { isSimulated } from '../../core/world/world.ts';
import type { JudgedRun } from '../../run/pool/run-task.ts';
import { withVerdict } from '../results.ts';
import type { SearchEnd, SearchHost } from '../search.ts';
import { historyOf } from '../shrink/trial-runs.ts';
import type { Focus } from './focus.ts';
import { searchCrashPoints } from './search.ts';
import { verdictOf } from './verdict.ts';

/** Searches the crash points of a test, and reports the first state that does not recover. */
export async function findCrash(
  resolved: ResolvedSpec,
  host: SearchHost,
  limit: number,
  focus: Focus | undefined,
): Promise<SearchEnd | undefined> {
  const { world } = resolved.spec;
  if (!isSimulated(world))
    throw new UsageError(`crash points need virtual time, which the ${world} world does not have`);
  const search = await searchCrashPoints<JudgedRun>(resolved.spec, {
    ...host,
    limit,
    focus,
    drawsFileSystem:
      resolved.kind === 'function' ? resolved.declared.fileSystem === undefined : resolved.servers,
    async perform(spec) {
      const trial = await host.run(spec, { keep: 'brought', isTrial: true, bringsLogs: false });
      return trial.state === 'judged' ? trial : undefined;
    },
  });
  const { failure, passed } = search;
  if (failure === undefined) {
    // The pass describes the whole search, so it has the test's spec and not the last trial's.
    const run = passed && { judged: passed.judged, outcome: { ...passed.outcome, spec: resolved.spec } };
    return run && { run, verdict: verdictOf(search) };
  }
  const { spec, point, trial } = failure;
  const failed =
    point && trial?.history
      ? { outcome: trial.outcome, history: trial.history, logs: trial.logs }
      : undefined;
  const run = await (failed ? host.confirm(failed, { spec }) : host.run(spec));
  if (run.state !== 'judged') return void host.report(run);
  const verdict = verdictOf({ ...search, failure: { ...failure, trial: run } }, failed && historyOf(failed));
  return void host.report(withVerdict({ ...run, printed: undefined }, verdict));
}
