import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { testArguments } from '../../core/spec/short-form.ts';
import { hasNonFlagSettings } from '../../core/spec/test-spec.ts';
import { recordOf } from '../../report/record/record.ts';
import { testedOf } from '../../report/record/tested.ts';
import type { Store } from '../../store/store.ts';
import { replayOf } from '../commands/replay/replay-of.ts';
import type { Terminal } from '../terminal/terminal.ts';
import type { RunDescriptions } from './many-runs.ts';

/**
 * Creates the descriptions for runs that have just finished. `explored` is the number of runs of an `--explore` search,
 * and `crashLimit` is the limit of a crash-point search.
 */
export function descriptionsOf(
  resolved: ResolvedSpec,
  store: Store,
  terminal: Terminal,
  explored?: number,
  crashLimit?: number,
): RunDescriptions {
  const { momus } = terminal;
  const searchCommand =
    explored === undefined
      ? undefined
      : [momus, ...testArguments(resolved), '--explore', '--runs', explored].join(' ');
  const replay: RunDescriptions['replay'] = (run) => {
    if (crashLimit === undefined || run.run !== undefined) return replayOf(run, resolved, store, terminal);
    const args = testArguments({ ...resolved, spec: { ...resolved.spec, seed: run.seed } });
    // Drop `--nemesis`, because crash points replace the nemeses.
    const nemesis = args.indexOf('--nemesis');
    if (resolved.kind === 'system') args.splice(nemesis, 2);
    return [momus, ...args, `--crash-points=${crashLimit}`].join(' ');
  };
  return {
    replay,
    tested: ({ seed }) => testedOf({ ...resolved.spec, seed }),
    record(result) {
      // A steered run that passed is not stored, and its seed alone gives a different run. Only repeating the whole search
      // replays it.
      const replayCommand =
        searchCommand !== undefined && hasNonFlagSettings(result.outcome.spec)
          ? searchCommand
          : replay(result);
      const location = result.run === undefined ? { replay: replayCommand } : store.place(result.run);
      return recordOf(result.outcome, result.judged, { momus, ...location });
    },
  };
}
