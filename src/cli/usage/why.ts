import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import { type SetExitCode, WHY, type WhyFlags } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Adds `momus why`. */
export function whyCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  withFlags(program.command('why'), WHY)
    .description('Find the moment at which the failure of a run became inevitable')
    .argument('<run>', "a run's id or directory, or a spec file with a seed")
    .action(async (run: string, flags: WhyFlags) => {
      const { why } = await import('../commands/why.ts');
      finish(await why(run, flags, terminal));
    });
}
