import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import { CHECK, type CheckFlags, type SetExitCode } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

const EXAMPLES = `
Without --checker and --model, Momus picks checkers from the functions in the history. It recognizes registers, sets,
counters, queues, stacks, locks, accounts, ids, logs, decisions and transactions. --model names either an object to check
for linearizability or a transactional consistency model. A stored run is checked with the checkers of its test.

Examples:
  momus check history.jsonl
  momus check etcd.log --model cas-register
  momus check store/latest/history.edn --checker set-full
  momus check history.edn --model snapshot-isolation
  momus check store/latest
  zcat old.log.gz | momus check -`;

/** Adds `momus check`. */
export function checkCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  withFlags(program.command('check'), CHECK)
    .description('Check a history recorded by Momus, Jepsen or another tool')
    .argument(
      '<file>',
      'a history (JSON Lines, EDN, Jepsen log and more; may be gzipped), a run directory, or - for stdin',
    )
    .addHelpText('after', EXAMPLES)
    .action(async (file: string, flags: CheckFlags) => {
      const { check } = await import('../commands/check/check.ts');
      finish(await check(file, flags, terminal));
    });
}
