import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { testArguments } from '../../core/spec/short-form.ts';
import { isChanged } from '../../core/spec/test-spec.ts';
import { recordOf } from '../../report/record/record.ts';
import { testedOf } from '../../report/record/tested.ts';
import type { Store } from '../../store/store.ts';
import { replayOf } from '../commands/replay/replay-of.ts';
import type { Terminal } from '../terminal/terminal.ts';
import type { RunDescriptions } from './many-runs.ts';

/**
 * Creates the descriptions for runs that have just finished. `explored` is the number of runs of an `--explore` search,
 * and `crashLimit` the limit of a crash-point search.
 */
export function descriptionsOf(
  resolved: ResolvedSpec,
  store: Store,
  terminal: Terminal,
  explored?: number,
  crashLimit?: number,
): RunDescriptions {
  const { momus } = terminal;
  const search =
    explored === undefined
      ? undefined
      : [momus, ...testArguments(resolved), '--explore', '--runs', explored].join(' ');
  const replay: RunDescriptions['replay'] = (run) => {
    if (crashLimit === undefined || run.run !== undefined) return replayOf(run, resolved, store, terminal);
    const words = testArguments({ ...resolved, spec: { ...resolved.spec, seed: run.seed } });
    // Crash points take the place of the nemeses.
    const nemesis = words.indexOf('--nemesis');
    if (resolved.kind === 'system') words.splice(nemesis, 2);
    return [momus, ...words, `--crash-points=${crashLimit}`].join(' ');
  };
  return {
    replay,
    tested: ({ seed }) => testedOf({ ...resolved.spec, seed }),
    record(result) {
      // A steered run that passed is not stored and its seed alone gives a different run, so only the search replays it.
      const again = search !== undefined && isChanged(result.outcome.spec) ? search : replay(result);
      const place = result.run === undefined ? { replay: again } : store.place(result.run);
      return recordOf(result.outcome, result.judged, { momus, ...place });
    },
  };
}
