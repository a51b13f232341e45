import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import { ACCEPT, type AcceptFlags, type SetExitCode } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Adds `momus accept`. */
export function acceptCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  withFlags(program.command('accept'), ACCEPT)
    .description('Add the findings of a stored campaign to the known-findings file')
    .argument('[id...]', 'the IDs of findings (default: all new findings of the latest campaign)')
    .action(async (ids: readonly string[], flags: AcceptFlags) => {
      const { accept } = await import('../commands/accept.ts');
      finish(await accept(ids, flags, terminal));
    });
}
