import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import { type SetExitCode, SHRINK, type ShrinkFlags } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Adds `momus shrink`. */
export function shrinkCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  withFlags(program.command('shrink'), SHRINK)
    .description('Shrink a failed run to the smallest test that fails the same way')
    .argument('<run>', "a run's id or directory, or a spec file with a seed")
    .action(async (run: string, flags: ShrinkFlags) => {
      const { shrink } = await import('../commands/shrink/shrink.ts');
      finish(await shrink(run, flags, terminal));
    });
}
