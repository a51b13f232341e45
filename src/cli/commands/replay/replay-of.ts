import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import { testArguments } from '../../../core/spec/short-form.ts';
import { commandForRun } from '../../../report/record/commands.ts';
import type { RunResult } from '../../../run/pool/run-task.ts';
import type { Store } from '../../../store/store.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** Returns the command that replays a run: by ID if the run was stored, and otherwise with all of its settings. */
export function replayOf(
  { run, seed }: Pick<RunResult, 'run' | 'seed'>,
  resolved: ResolvedSpec,
  store: Store,
  { momus }: Terminal,
): string {
  if (run !== undefined) return commandForRun('replay', { momus, run, store: store.named });
  return [momus, ...testArguments({ ...resolved, spec: { ...resolved.spec, seed } })].join(' ');
}
