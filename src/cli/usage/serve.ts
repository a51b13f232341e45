import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import { SERVE, type ServeFlags, type SetExitCode } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Adds `momus serve`. */
export function serveCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  withFlags(program.command('serve'), SERVE)
    .description('Browse stored runs and campaigns on a local web server')
    .action(async (flags: ServeFlags) => {
      const { serve } = await import('../commands/serve.ts');
      finish(await serve(flags, terminal));
    });
}
