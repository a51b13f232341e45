import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import { type SetExitCode, SHOW, type ShowFlags } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Adds `momus show`. */
export function showCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  withFlags(program.command('show'), SHOW)
    .description('Show the result of a stored run: what failed, why, and what to do next')
    .argument('[run]', "a run's id or directory (default: the newest)")
    .action(async (run: string | undefined, flags: ShowFlags) => {
      const { show } = await import('../commands/show.ts');
      finish(await show(run, flags, terminal));
    });
}
