import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import { CONFIRM, type ConfirmFlags, type SetExitCode } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Adds `momus confirm`. */
export function confirmCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  withFlags(program.command('confirm'), CONFIRM)
    .description('Reproduce a failed run in real time, and count how often it fails')
    .argument('<run>', "a run's id or directory, or a spec file with a seed")
    .action(async (run: string, flags: ConfirmFlags) => {
      const { confirm } = await import('../commands/confirm/confirm.ts');
      finish(await confirm(run, flags, terminal));
    });
}
