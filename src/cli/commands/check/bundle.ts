// The entry point of a bundle with everything that `momus check` needs for the history of another tool.
import { statsAt } from '../../../core/runtime/stats-at.ts';
import { showProgramOutput } from '../../../run/perform/program-output.ts';
import { IN_CONTAINER_FLAG } from '../../flags/flags.ts';
import { run } from '../../program.ts';
import { reportWhatHappensOutsideRuns } from '../../terminal/outside-runs.ts';
import { processTerminal } from '../../terminal/terminal.ts';
import { storedRunOf } from './stored-run.ts';

/**
 * Whether the bundle runs this command line. It lacks containers, HTML reports and the checkers of stored runs. Help is
 * excluded because it would leave a code cache without the checkers.
 */
export function supports(argv: readonly string[]): boolean {
  const needsMore = (arg: string): boolean =>
    [IN_CONTAINER_FLAG, '-h', '--help'].includes(arg) ||
    arg.startsWith('--report') ||
    statsAt(arg)?.isDirectory() === true ||
    (statsAt(arg)?.isFile() === true && storedRunOf(arg, {}) !== undefined);
  return process.env.MOMUS_CALLED_AS === undefined && !argv.slice(1).some(needsMore);
}

/** Runs a supported command line and returns the exit code. */
export function runCheck(argv: readonly string[]): Promise<number> {
  const terminal = processTerminal();
  reportWhatHappensOutsideRuns(terminal);
  showProgramOutput();
  return run(argv, terminal);
}
