import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import { LIST, type ListFlags, type SetExitCode } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Adds `momus list`. */
export function listCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  withFlags(program.command('list'), LIST)
    .description(
      'List systems, bugs, workloads, nemeses, checkers, or the stored runs, findings and coverage',
    )
    .argument(
      '[what]',
      'systems, bugs, workloads, nemeses, checkers, runs, findings, coverage, or a test file',
    )
    .argument(
      '[system]',
      'with "bugs": list only the bugs of this system; with "findings": only those of this campaign; with "coverage": a function, package or file',
    )
    .action(async (what: string | undefined, system: string | undefined, flags: ListFlags) => {
      const { list } = await import('../commands/list/list.ts');
      finish(await list(what, system, flags, terminal));
    });
}
