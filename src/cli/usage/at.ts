import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import { AT, type AtFlags, type SetExitCode } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Adds `momus at`. */
export function atCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  withFlags(program.command('at'), AT)
    .description('Run a command on a host at any moment of a stored run, without changing the run')
    .argument('<run>', "a run's id or directory, or a spec file with a seed")
    .argument('<moment>', 'a time such as 21.3s, or "violation" for the end of the first violation')
    .argument('[command...]', 'the command and its arguments, after -- (default: a shell)')
    .action(async (run: string, moment: string, command: string[], flags: AtFlags) => {
      const { at } = await import('../commands/at.ts');
      finish(await at(run, moment, command, flags, terminal));
    });
}
