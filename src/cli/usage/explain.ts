import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import { EXPLAIN, type ExplainFlags, type SetExitCode } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Adds `momus explain`. */
export function explainCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  withFlags(program.command('explain'), EXPLAIN)
    .description('Explain a system, a bug, a model, an anomaly or a test file')
    .argument('[name]', 'raft, stale-leader-read, snapshot-isolation, fair-loss, G-single, ./my.test.mjs ...')
    .action(async (name: string | undefined, flags: ExplainFlags) => {
      const { explain } = await import('../commands/explain.ts');
      finish(await explain(name, flags.json ?? false, terminal));
    });
}
