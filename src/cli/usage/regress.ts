import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import { REGRESS, type RegressFlags, type SetExitCode } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

const EXAMPLES = `
Examples:
  momus save raft-stale-leader-read-4711 regressions   save a failed run as a regression test
  momus regress regressions                            check that every saved test now passes
  momus regress known-bugs --known                     check that every known bug still reproduces

Exit codes: 1 unexpected result, 70 a run crashed, 64 invalid spec file, 2 unknown. The first of these that applies to
any spec is used; otherwise 0.`;

/** Adds `momus regress`. */
export function regressCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  withFlags(program.command('regress'), REGRESS)
    .description('Run every saved spec in a directory')
    .argument('<dir>', 'directory of spec files written by momus save, or one such file')
    .addHelpText('after', EXAMPLES)
    .action(async (dir: string, flags: RegressFlags) => {
      const { regress } = await import('../commands/regress.ts');
      finish(await regress(dir, flags, terminal));
    });
}
