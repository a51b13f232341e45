import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { testArguments } from '../../core/spec/short-form.ts';
import { isChanged } from '../../core/spec/test-spec.ts';
import { recordOf } from '../../report/record/record.ts';
import { testedOf } from '../../report/record/tested.ts';
import type { Store } from '../../store/store.ts';
import { replayOf } from '../commands/replay/replay-of.ts';
import type { Terminal } from '../terminal/terminal.ts';
import type { RunDescriptions } from './many-runs.ts';

/** Makes the descriptions of runs that have just been performed. `explored`: how many there were, if a search has drawn them. `crashLimit`: that of a search of crash points. */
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
      // A steered run that has passed is not kept, and its seed is another run: only the whole search repeats it.
      const again = search !== undefined && isChanged(result.outcome.spec) ? search : replay(result);
      const place = result.run === undefined ? { replay: again } : store.place(result.run);
      return recordOf(result.outcome, result.judged, { momus, ...place });
    },
  };
}
