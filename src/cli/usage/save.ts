import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import { SAVE, type SaveFlags, type SetExitCode } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Adds `momus save`. */
export function saveCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  withFlags(program.command('save'), SAVE)
    .description('Save the spec of a run as a regression test')
    .argument('<run>', "a run's id or directory, or a spec file with a seed")
    .argument('<dir>', 'directory of regression tests, for momus regress')
    .action(async (run: string, dir: string, flags: SaveFlags) => {
      const { save } = await import('../commands/save.ts');
      finish(await save(run, dir, flags, terminal));
    });
}
