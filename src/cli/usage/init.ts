import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import { INIT, type InitFlags, type SetExitCode } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Adds `momus init`. */
export function initCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  withFlags(program.command('init'), INIT)
    .description('Create a first test for the project in this directory, or an example that finds a bug')
    .argument(
      '[kind]',
      'what to test: service, library, server, algorithm, or the path of a compose file or of your API tests; default: this project, or else service',
    )
    .action(async (kind: string | undefined, flags: InitFlags) => {
      const { init } = await import('../commands/init/init.ts');
      finish(await init(kind, flags, terminal));
    });
}
