import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import { CONVERT, type ConvertFlags, type SetExitCode } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Adds `momus convert`. */
export function convertCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  withFlags(program.command('convert'), CONVERT)
    .description('Convert a history to another format')
    .argument('<from>', 'input file: JSON Lines, Jepsen EDN, Porcupine or etcd log; may be gzipped')
    .argument('<to>', 'output file: .jsonl or .edn, optionally followed by .gz')
    .action(async (from: string, to: string, flags: ConvertFlags) => {
      const { convert } = await import('../commands/convert.ts');
      finish(await convert(from, to, flags, terminal));
    });
}
