import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import { DIFF, type DiffFlags, type SetExitCode } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

const EXIT_CODES = `
Exit codes: 0 the runs have the same events, 1 they diverge.`;

/** Adds `momus diff`. */
export function diffCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  withFlags(program.command('diff'), DIFF)
    .description('Show the first event at which two runs diverge')
    .argument('<run>', "a run's id or directory, or a history file")
    .argument('<other>', 'the run or history file to compare it with')
    .addHelpText('after', EXIT_CODES)
    .action(async (run: string, other: string, flags: DiffFlags) => {
      const { diff } = await import('../commands/diff.ts');
      finish(await diff(run, other, flags, terminal));
    });
}
