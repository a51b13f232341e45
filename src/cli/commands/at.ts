import { UsageError } from '../../core/errors/usage-error.ts';
import { inSeconds, MILLISECOND } from '../../core/world/nanos.ts';
import { enterPast } from '../../debug/at/enter-past.ts';
import { judgedRun, readMoment } from '../../debug/at/moment.ts';
import { cutToDifference } from '../../report/layout.ts';
import type { Difference } from '../../run/stored-runs/compare-runs.ts';
import { Store } from '../../store/store.ts';
import type { AtFlags } from '../flags/flags.ts';
import { recordedByText } from '../reports/earlier-release.ts';
import { printOutput } from '../terminal/program-output.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { TypedInput } from '../terminal/typed-input.ts';
import { openSimulated } from './replay/open-spec.ts';

/** `momus at`: runs a command at a moment of a run. Returns the exit code of the command. */
export async function at(
  run: string,
  moment: string,
  command: readonly string[],
  { store, host, eval: expression }: AtFlags,
  terminal: Terminal,
): Promise<number> {
  if (expression !== undefined && command.length > 0)
    throw new UsageError('--eval: cannot be combined with a command');
  const [program, ...args] = command;
  const { resolved, recorded, recordedBy } = await openSimulated(run, new Store(store));
  const history = await recorded?.history();
  const at = await readMoment(moment, 'moment', () => judgedRun(resolved, recorded));
  const { paintErr, err } = terminal;
  // If the stored run was cut short, events after its end are not a difference.
  const isDivergence = (difference: Difference) =>
    recorded?.record !== undefined || difference.recorded !== undefined;
  const input = new TypedInput();
  const end = await enterPast(
    resolved,
    {
      at,
      task: { host, expression, command: program === undefined ? undefined : [program, ...args] },
      recorded: history,
    },
    {
      onReached(difference) {
        if (difference !== undefined && isDivergence(difference))
          err(differenceText(difference, run, recordedBy, terminal));
      },
      onNote: (text) => err(paintErr.yellow(text)),
      onOutput: printOutput,
      onInput: (name, now) => input.next(paintErr.dim(`${name} ${inSeconds(now)} $ `)),
    },
  )
    .catch((error) => {
      // The moment, the host or the process may not exist in today's run.
      if (recordedBy === undefined || !(error instanceof UsageError)) throw error;
      throw new UsageError(`${error.message}. The run may differ today: ${recordedByText(recordedBy)}`, {
        cause: error,
      });
    })
    .finally(() => input.close());
  const elapsed = end.took === 0 ? 'no time' : `${(end.took / MILLISECOND).toFixed(1)} ms`;
  err(
    paintErr.dim(
      `${end.host ?? 'all nodes'} at ${inSeconds(at)}; ${elapsed} passed in the run during the command`,
    ),
  );
  return end.exitCode;
}

function differenceText(
  { index, recorded = 'has ended', replayed = 'has ended' }: Difference,
  run: string,
  recordedBy: string | undefined,
  { paintErr, width }: Terminal,
): string {
  const [before, after] = cutToDifference(recorded, replayed, width - 14);
  const cause = recordedBy ? recordedByText(recordedBy) : `momus replay ${run} shows the differences`;
  return [
    `${paintErr.red.bold('✗ this is not the stored run')}: ${cause}. The following output is from a different run`,
    `    ${run} diverges at event ${index}`,
    `    ${paintErr.dim('recorded')}  ${before}`,
    `    ${paintErr.dim('replayed')}  ${after}`,
  ].join('\n');
}
