import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import { INIT, type InitFlags, type SetExitCode } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Adds `momus init`. */
export function initCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  withFlags(program.command('init'), INIT)
    .description('Create a starter test that runs as it is and finds a bug')
    .argument(
      '[kind]',
      'what to test: service, library, server, algorithm, or the path of a compose file',
      'service',
    )
    .action(async (kind: string, flags: InitFlags) => {
      const { init } = await import('../commands/init.ts');
      finish(await init(kind, flags, terminal));
    });
}
