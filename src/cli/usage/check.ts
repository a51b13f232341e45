import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import { CHECK, type CheckFlags, type Finish } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

const EXAMPLES = `
Without --checker and --model, the functions in the history decide: registers, sets, counters, queues, stacks, locks,
accounts, ids, logs, decisions and transactions are known. --model is an object's, and then it is about linearizability, or
one of transactions. A run that Momus stored is checked by the checkers of its test.

Examples:
  momus check history.jsonl
  momus check etcd.log --model cas-register
  momus check store/latest/history.edn --checker set-full
  momus check history.edn --model snapshot-isolation
  momus check store/latest
  zcat old.log.gz | momus check -`;

/** Adds `momus check`. */
export function checkCommand(program: Command, terminal: Terminal, finish: Finish): void {
  withFlags(program.command('check'), CHECK)
    .description('Check a recorded history, whichever tool recorded it')
    .argument(
      '<file>',
      'JSON Lines, EDN, logs of Jepsen, what other checkers read; .gz too; or the folder of a run; - for standard input',
    )
    .addHelpText('after', EXAMPLES)
    .action(async (file: string, flags: CheckFlags) => {
      const { check } = await import('../commands/check/check.ts');
      finish(await check(file, flags, terminal));
    });
}
